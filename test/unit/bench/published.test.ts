// Goal: the benchmark table and chart show wins, losses and unclear rows as they were measured, and
// misleading results are not published.
// Method: fake benchmark results, and temporary copies of the documentation pages.
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { renderChart } from '../../../bench/compare/chart.ts';
import { publish } from '../../../bench/compare/publish.ts';
import { renderMarkdown } from '../../../bench/compare/table.ts';
import { judge } from '../../../bench/compare/verdict.ts';
import type { Results } from '../../../bench/compare/results.ts';
import { selectRows } from '../../../bench/compare/rows.ts';
import { ROOT } from '../../support/built-command.ts';
import { CPU, measured, publishableResults, resultsOf } from './results.ts';

function verdictOf(name: string, ours: number[], theirs: number[]) {
  const row = selectRows([name])[0]!;
  return judge(row, resultsOf([name], ours.length, measured(row.load.name, ours, theirs)));
}

describe('the comparison of two systems', () => {
  it.each([
    ['produce-1', [20, 30], [10, 19], 'ours'],
    ['produce-1', [10, 19], [20, 30], 'theirs'],
    ['produce-1', [20, 30], [10, 20], 'ours'],
    ['produce-1', [2, 2, 2, 2, 2, 2, 2, 2, 2, 1], [1, 1, 1, 1, 1, 1, 1, 1, 1, 9], 'ours'],
    ['produce-1', [2, 2, 2, 2, 2, 2, 2, 2, 1, 1], [1, 1, 1, 1, 1, 1, 1, 1, 9, 9], 'unclear'],
    ['latency-p99', [20, 30], [10, 19], 'theirs'],
    ['latency-p50', [10, 19], [20, 30], 'ours'],
  ])(
    'names a winner only if it is better in nine rounds of ten (benchmark %s, our results %j, their results %j, winner: %s)',
    (name, ours, theirs, winner) => {
      expect(verdictOf(name, ours, theirs)?.winner).toBe(winner);
    },
  );

  it('computes the ratio of their results for each benchmark round, and ignores a round that measured only one system', () => {
    expect(verdictOf('produce-1', [10, 40, 90, 1000], [5, 40, 30])).toMatchObject({
      rounds: 3,
      ours: { median: 40, min: 10, max: 90 },
      ratio: { median: 2, min: 1, max: 3 },
    });
    expect(verdictOf('produce-1', [10], [])).toBeUndefined();
  });
});

const MIXED: Results = {
  ...resultsOf(['produce-1', 'read-12', 'latency-p50', 'cloud-produce-1'], 3, [
    ...measured('produce-1', [20_000, 20_440, 22_000], [10_000, 10_220, 10_000]),
    ...measured('read-12', [200, 200, 200], [400, 400, 400]),
    ...measured('latency', [1, 2], [1.5, 1.5]),
  ]),
  skipped: { 'cloud-produce-1': 'gcc is not installed.' },
  warmUps: [{ side: 'theirs', seconds: 60, isWarm: false }],
};

describe('the table of benchmark results', () => {
  it.each([
    '| 1 KiB records, 1 partition | 20,400 records/s (20,000 to 22,000) | 10,000 records/s (10,000 to 10,200) | **2.00** (2.00 to 2.20) | Flotilla |',
    '| **0.50** (0.50 to 0.50) | Kafka 4.4.0 |',
    '| unclear (2 rounds) |',
    'Skipped `cloud-produce-1`: gcc is not installed.',
    '**Kafka 4.4.0 was not warm** after 60 s.',
  ])('shows the results and the conditions of the run (expected text: %s)', (part) => {
    expect(renderMarkdown(MIXED)).toContain(part);
  });
});

describe('the chart of benchmark results', () => {
  it.each([
    '>20,400 records/s <tspan class="note">(20,000 to 22,000)<',
    '>Flotilla 2.0× higher<',
    '>Kafka 2.0× higher<',
    '>unclear<',
    '>Throughput and latency of Flotilla and Kafka 4.4.0<',
    `cores (${MIXED.machine.cpu})`,
    'linear scale',
    'A sync takes 0.1 ms',
    'Kafka 4.4.0 does not sync',
  ])('is labeled with the conditions of the run (expected text: %s)', (part) => {
    expect(renderChart(MIXED)).toContain(part);
  });

  it('draws bars in proportion to their values', () => {
    const bars = renderChart(MIXED).matchAll(/<rect class="(?:ours|theirs)".* width="(\d+\.\d)"/g);
    const [, , ours, theirs] = [...bars].map(([, width]) => Number(width));
    expect(ours! / theirs!).toBe(0.5);
  });
});

describe('publishing benchmark results', () => {
  const good = publishableResults();
  const chart = join('docs', 'benchmarks.svg');

  function copyPages(): string {
    const root = mkdtempSync(join(tmpdir(), 'flotilla-publish-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    for (const page of ['README.md', 'docs/reference/benchmarks.md'])
      cpSync(join(ROOT, page), join(root, page));
    return root;
  }

  it('updates the README, the benchmarks page and the chart, replacing the previously published results', () => {
    const root = copyPages();
    const read = (path: string): string => readFileSync(join(root, path), 'utf8');
    publish({ ...good, machine: { ...good.machine, commit: 'dead00' } }, root);
    publish(good, root);
    expect(read('docs/reference/benchmarks.md')).toContain(renderMarkdown(good));
    expect(read('docs/reference/benchmarks.md')).not.toContain('dead00');
    expect(read('README.md').split('| From Node |')).toHaveLength(2);
    expect(read('README.md')).not.toContain(chart);
    expect(read(chart)).toBe(renderChart(good));
  });

  it('keeps the table and the chart of the Java client if only the Node rows were measured', () => {
    const root = copyPages();
    publish(good, root);
    const machine = { ...good.machine, commit: 'dead00' };
    publish({ ...good, machine, settings: { ...good.settings, rows: [] }, measurements: [] }, root);
    const page = readFileSync(join(root, 'docs/reference/benchmarks.md'), 'utf8');
    expect(page).toContain(renderMarkdown(good));
    expect(page.split('dead00')).toHaveLength(2);
    expect(readFileSync(join(root, chart), 'utf8')).toBe(renderChart(good));
  });

  it('states what is missing from a run that is published by force', () => {
    const root = copyPages();
    publish(
      { ...good, node: { ...good.node!, measurements: good.node!.measurements.slice(1) } },
      root,
      true,
    );
    expect(readFileSync(join(root, 'docs/reference/benchmarks.md'), 'utf8')).toContain(
      '| Flotilla | yes | 1 (1 to 1, 9 rounds) |',
    );
  });

  const withCpu = (change: object) =>
    good.measurements.map((one) => ({ ...one, cpu: { ...CPU, ...change } }));

  it.each<[string, Partial<Results>]>([
    ['every row', { settings: { ...good.settings, rows: ['produce-1'] } }],
    ['at least 10 rounds', { settings: { ...good.settings, rounds: 2 } }],
    ['another build', { settings: { ...good.settings, against: 'main.js' } }],
    ['one commit', { machine: { ...good.machine, commit: 'abc123 with changes' } }],
    ['Kafka 4.4.0 was not warm', { warmUps: [{ side: 'theirs', seconds: 900, isWarm: false }] }],
    ['incomplete', { measurements: good.measurements.slice(1) }],
    ['incomplete', { node: { ...good.node!, measurements: [] } }],
    ['the image ships Node', { machine: { ...good.machine, node: 'v20.19.0' } }],
    ['other programs', { measurements: withCpu({ othersMs: 300 }) }],
    ['the idle system', { measurements: withCpu({ idleSystemMs: 300 }) }],
  ])('is rejected for unsuitable results, with a reason that contains "%s"', (reason, change) => {
    const root = copyPages();
    expect(() => publish({ ...good, ...change }, root)).toThrow(reason);
    expect(existsSync(join(root, chart))).toBe(false);
  });
});
