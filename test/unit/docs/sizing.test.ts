// Goal: the Helm chart's memory agrees with the estimate in docs/operate/sizing.md.
// Method: recompute the page's example from its table, and compare it with the chart's files.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { SETTINGS } from '../../../src/config/settings.ts';

const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const page = read('docs/operate/sizing.md');
const numberOf = (text: string): number => Number(text.replaceAll(',', ''));
const stated = (pattern: RegExp): number => numberOf(pattern.exec(page)![1]!);

const rows = Array.from(
  page.matchAll(/^\|[^|]+\| ([\d,.]+) kB \| ([\d,]+) \| (\d+) MB \|$/gm),
  ([, each, count, total]) => ({
    megabytes: Math.round((numberOf(each!) * numberOf(count!)) / 1000),
    shown: numberOf(total!),
  }),
);
const heapMegabytes = rows.reduce((sum, { megabytes }) => sum + megabytes, 0);
const neededMegabytes = stated(/The example needs ([\d,]+) MB/);

test("the page's example adds up", () => {
  expect(rows.length).toBeGreaterThan(5);
  expect(rows.map(({ shown }) => shown)).toEqual(rows.map(({ megabytes }) => megabytes));
  const inflight = stated(/(\d+) MB for requests in flight/);
  expect(inflight * 1e6).toBeGreaterThanOrEqual(SETTINGS['inflight.max.bytes'].default);
  expect(2 * heapMegabytes + stated(/(\d+) MB for the process/) + inflight).toBe(neededMegabytes);
});

test('the chart requests the memory that the page states, which covers the example', () => {
  const { resources } = parse(read('config/helm/values.yaml')) as { resources: unknown };
  const gibibytes = stated(/requests (\d+) GiB/);
  expect(resources).toEqual({ requests: { cpu: expect.any(String), memory: `${gibibytes}Gi` } });
  expect(gibibytes * 2 ** 30).toBeGreaterThanOrEqual(neededMegabytes * 1e6);
});

test("under a memory limit, the chart gives Node's heap half, which holds the example", () => {
  expect(page).toContain("gives Node's heap half of the limit");
  expect(read('config/helm/templates/_helpers.tpl')).toContain(
    '--max-old-space-size=$((MEMORY_LIMIT_MIB / 2))',
  );
  expect(read('config/helm/templates/_helpers.tpl')).toMatch(
    /name: MEMORY_LIMIT_MIB\s+valueFrom: .*resource: limits\.memory, divisor: 1Mi/,
  );
  expect(neededMegabytes / 2).toBeGreaterThan(1.5 * heapMegabytes);
});
