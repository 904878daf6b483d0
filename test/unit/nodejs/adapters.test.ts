// Goal: the thin adapters in nodejs/ fulfill the contracts in platform/. Method: one small case for
// each guarantee.
import { removeSync } from 'fs-extra/esm';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, describe, expect, it } from 'vitest';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import { createLogger } from '../../../src/nodejs/logger.ts';
import { EventLoopLag } from '../../../src/nodejs/event-loop-lag.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import { connectionsWithin, openFilesMax } from '../../../src/nodejs/file-descriptor-limit.ts';
import { NodeRandom } from '../../../src/nodejs/node-random.ts';
import { until } from '../../support/worlds.ts';

const root = mkdtempSync(`${tmpdir()}/flotilla-adapters-`);

afterAll(() => removeSync(root));

describe('NodeRandom', () => {
  it('returns uniformly distributed numbers over 2,000 draws', () => {
    const random = new NodeRandom();
    const draws = Array.from({ length: 2000 }, () => random.uint32());
    expect(new Set(draws).size).toBeGreaterThan(1990);
    const mean = draws.reduce((sum, draw) => sum + draw, 0) / draws.length;
    expect(Math.abs(mean / 2 ** 31 - 1)).toBeLessThan(0.1);
    const dice = new Set(Array.from({ length: 200 }, () => random.integer(1, 3)));
    expect([...dice].sort((a, b) => a - b)).toEqual([1, 2, 3]);
  });

  it('returns the requested number of bytes', () => {
    const random = new NodeRandom();
    expect(random.bytes(0)).toHaveLength(0);
    expect(random.bytes(16)).toHaveLength(16);
    expect([...random.bytes(16)]).not.toEqual([...random.bytes(16)]);
  });
});

describe('the open file limit', () => {
  it('is detected on Linux, and the connections of all listeners together may use at most half of the limit', async () => {
    const path = `${root}/limits`;
    writeFileSync(path, 'Max processes 7 7\nMax open files            4096    8192    files\n');
    expect(await openFilesMax(path)).toBe(4096);
    expect(await openFilesMax(`${root}/none`)).toBeUndefined();
    const wanted = { connectionsMax: 20_000, listeners: 2 };
    expect(connectionsWithin(4096, wanted)).toBe(1024);
    expect(connectionsWithin(1_048_576, wanted)).toBe(20_000);
    expect(connectionsWithin(undefined, wanted)).toBe(20_000);
  });
});

describe('the logger', () => {
  async function logged(count: number, write: (path: string) => void): Promise<unknown[]> {
    const path = `${root}/log-${Math.random()}.ndjson`;
    write(path);
    const lines = (): string[] =>
      existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
    await until(new NodeClock(), () => lines().length === count);
    return lines().map((line) => JSON.parse(line) as unknown);
  }

  it('writes one JSON object per line, with level, time, event and fields', async () => {
    const lines = await logged(3, (to) => {
      const logger = createLogger({ level: 'info', pretty: false, to });
      logger.debug('not-shown');
      logger.info('leader-elected', { term: 3 });
      const child = logger.child({ group: 'demo/0' });
      child.warn('disk-slow');
      child.error('disk-failed', { error: new Error('broken') });
    });
    expect(lines).toMatchObject([
      { level: 'info', event: 'leader-elected', term: 3 },
      { level: 'warn', event: 'disk-slow', group: 'demo/0' },
      { level: 'error', event: 'disk-failed', group: 'demo/0', error: { message: 'broken' } },
    ]);
    const { time } = lines[0] as { time: string };
    expect(new Date(time).toISOString()).toBe(time);
    expect(lines[0]).not.toHaveProperty('pid');
  });

  it('writes human-readable lines instead of JSON if the `pretty` option is set', () => {
    const to = `${root}/pretty.log`;
    const logger = createLogger({ level: 'debug', pretty: true, to });
    logger.info('leader-elected', { term: 3 });
    expect(readFileSync(to, 'utf8')).toMatch(/INFO.*leader-elected[^]*term: 3/);
  });
});

describe('PrometheusMeter', () => {
  it('renders counters, histograms and gauges in the text format', async () => {
    const meter = new PrometheusMeter({ processMetrics: false });
    meter.counter('flotilla_records_in_total', 'Records.', ['topic']).add(2, { topic: 'demo' });
    meter.counter('flotilla_records_in_total', 'Records.', ['topic']).add(1, { topic: 'demo' });
    meter.counter('flotilla_elections_total', 'Elections.').add(1);
    meter.histogram('flotilla_fsync_duration_seconds', 'Syncs.', [0.001, 0.1]).observe(0.05);
    let samples = [{ labels: { state: 'leader' }, value: 3 }];
    meter.gauge('flotilla_replicas', 'Replicas.', ['state'], () => samples);
    const text = await meter.metricsText();
    expect(text).toContain('flotilla_records_in_total{topic="demo"} 3');
    expect(text).toContain('flotilla_elections_total 1');
    expect(text).toContain('flotilla_fsync_duration_seconds_bucket{le="0.1"} 1');
    expect(text).toContain('flotilla_replicas{state="leader"} 3');
    samples = [{ labels: { state: 'follower' }, value: 1 }];
    const later = await meter.metricsText();
    expect(later).toContain('flotilla_replicas{state="follower"} 1');
    expect(later).not.toContain('state="leader"');
    expect(meter.contentType).toContain('text/plain');
  });

  it('does not share metrics with other instances, and can include process metrics', async () => {
    const [one, two] = [new PrometheusMeter(), new PrometheusMeter()];
    one.counter('flotilla_elections_total', 'Elections.').add(5);
    expect(await two.metricsText()).not.toContain('flotilla_elections_total');
    const text = await two.metricsText();
    for (const name of [
      'process_cpu_seconds_total',
      'nodejs_eventloop_lag_p99_seconds',
      'nodejs_heap_size_used_bytes',
    ]) {
      expect(text).toContain(name);
    }
  });

  it('reports event loop lag', async () => {
    const loopLag = new EventLoopLag();
    const clock = new NodeClock((ms) => loopLag.noteLate(ms));
    const meter = new PrometheusMeter({ loopLag });
    const fired = new Promise<void>((resolve) => void clock.setTimer(1, resolve));
    const busyUntilMs = performance.now() + 50;
    while (performance.now() < busyUntilMs);
    await fired;
    const lag = async (name: string): Promise<number> => {
      const line = new RegExp(`^nodejs_eventloop_lag${name}_seconds (.*)$`, 'gm');
      const found = [...(await meter.metricsText()).matchAll(line)];
      expect(found).toHaveLength(1);
      return Number(found[0]![1]);
    };
    expect(await lag('_max')).toBeGreaterThanOrEqual(0.04);
    // Each scrape covers the time since the previous one.
    expect(await lag('_p99')).toBe(0);
    expect(await lag('')).toBeGreaterThanOrEqual(0);
  });

  it('rejects names that violate Prometheus conventions', () => {
    const meter = new PrometheusMeter({ processMetrics: false });
    expect(() => meter.counter('elections', 'No unit.')).toThrow('_total');
    expect(() => meter.histogram('latency_ms', 'Not seconds.', [1])).toThrow('_seconds');
    expect(() => meter.gauge('things_total', 'Not a counter.', [], () => [])).toThrow('_total');
    meter.gauge('things', 'Once.', [], () => []);
    expect(() => meter.gauge('things', 'Twice.', [], () => [])).toThrow('one reader');
  });
});
