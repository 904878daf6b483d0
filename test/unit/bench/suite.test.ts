// Tests that the benchmark suite warms up Flotilla and Kafka, measures both in each round, and
// alternates which one goes first. Also tests that an interrupted run can be resumed. The brokers
// and the clock are faked.
import { describe, expect, it } from 'vitest';
import type { Results } from '../../../bench/compare/results.ts';
import { loadsOf, selectRows } from '../../../bench/compare/rows.ts';
import { remainingPairs, Suite } from '../../../bench/compare/suite.ts';
import { warmUp } from '../../../bench/compare/warm-up.ts';
import { CPU, measured, resultsOf } from './results.ts';

describe('selecting benchmarks by name', () => {
  it('selects each benchmark that matches a full name or a prefix, and lists a workload once even if two benchmarks use it', () => {
    const rows = selectRows(['produce-1', 'latency-*']);
    expect(rows.map(({ name }) => name)).toEqual(['produce-1', 'latency-p50', 'latency-p99']);
    expect(loadsOf(rows).map(({ name }) => name)).toEqual(['produce-1', 'latency']);
  });

  it('rejects an unknown name', () => {
    expect(() => selectRows(['produce'])).toThrow('There is no row "produce".');
  });
});

describe('the warm-up', () => {
  /**
   * Runs a warm-up with fake workloads that take 10 s each. `percents[i]` is the percentage of CPU
   * time that the JIT compilers use in run `i`.
   */
  function warm(rows: string[], percents: number[], secondsMax = 1000, brokersMs = 1000) {
    let runs = 0;
    return warmUp({
      loads: loadsOf(selectRows(rows)),
      secondsMax,
      nowMs: () => runs * 10_000,
      run: () => Promise.resolve({ ...CPU, brokersMs, compilersMs: (percents[runs++] ?? 0) * 10 }),
    });
  }

  it('ends once JIT compilation averages less than 5% of the CPU time over the most recent runs', async () => {
    const outcome = await warm(['produce-1'], [50, 1, 30, 5, 5, 5, 2]);
    expect(outcome).toEqual({ seconds: 70, isWarm: true, compilerShare: 0.04 });
  });

  it('runs every workload at least once', async () => {
    expect(await warm(['produce-*'], [])).toMatchObject({ seconds: 70, isWarm: true });
  });

  it('gives up at the time limit', async () => {
    expect(await warm(['produce-1'], [9, 9, 9, 9], 40)).toMatchObject({
      seconds: 40,
      isWarm: false,
    });
  });

  it('is reported as incomplete if it was skipped or did no work', async () => {
    expect(await warm(['produce-1'], [], 0)).toEqual({ seconds: 0, isWarm: false });
    expect(await warm(['produce-1'], [], 50, 0)).toMatchObject({ isWarm: false });
  });
});

describe('a run of the benchmark suite', () => {
  /**
   * Runs the suite with fake workloads that each take one simulated minute. `failing` lists the
   * workload runs that fail: for example, [2] makes the second one fail.
   */
  async function run(
    results: Results,
    { warmUpSecondsMax = 0, minutesMax = 99, failing = [0] } = {},
  ) {
    const calls: string[] = [];
    const savedCounts = new Set<number>();
    const final = await new Suite(results, {
      testbed: {
        run(side, _load, phase) {
          calls.push(`${phase} ${side}`);
          if (failing.includes(calls.length)) return Promise.reject(new Error('timeout'));
          return Promise.resolve({ figures: { recordsPerSecond: 7 }, cpu: CPU });
        },
        assertRunning: () => undefined,
      },
      warmUpSecondsMax,
      minutesMax,
      signal: new AbortController().signal,
      nowMs: () => calls.length * 60_000,
      save: ({ measurements }) => savedCounts.add(measurements.length),
      log: () => undefined,
    }).run();
    return { calls, savedCounts: [...savedCounts], final };
  }

  it('warms up both of the systems being compared, alternates which one is measured first, and saves every measurement', async () => {
    const { calls, savedCounts, final } = await run(resultsOf(['produce-1'], 2), {
      warmUpSecondsMax: 600,
    });
    expect([...new Set(calls.slice(0, 6))]).toEqual(['warm-up theirs', 'warm-up ours']);
    expect(calls.slice(6)).toEqual([
      'round-1 ours',
      'round-1 theirs',
      'round-2 theirs',
      'round-2 ours',
    ]);
    expect(savedCounts).toEqual([0, 1, 2, 3, 4]);
    expect(final.warmUps).toMatchObject([
      { side: 'theirs', seconds: 180, isWarm: true },
      { side: 'ours', seconds: 180, isWarm: true },
    ]);
  });

  it('that was interrupted halfway through a round repeats that round for both systems when it resumes', async () => {
    const { calls, final } = await run(
      resultsOf(['produce-1'], 2, measured('produce-1', [1, 2], [1])),
    );
    expect(calls).toEqual(['round-2 theirs', 'round-2 ours']);
    expect(final.measurements.map(({ figures }) => figures.recordsPerSecond)).toEqual([1, 1, 7, 7]);
  });

  it('retries a failed round once, and moves on to the next round if the retry fails too', async () => {
    const { final } = await run(resultsOf(['produce-1'], 2), { failing: [2, 3, 4] });
    expect(final.failures).toHaveLength(3);
    expect(remainingPairs(final).map(({ round }) => round)).toEqual([1]);
  });

  it('stops at the time limit', async () => {
    const { final } = await run(resultsOf(['produce-1'], 3), { minutesMax: 3 });
    expect(remainingPairs(final).map(({ round }) => round)).toEqual([3]);
  });

  it('omits skipped benchmarks', () => {
    const skipped = { 'cloud-produce-1': 'gcc is not installed.' };
    const pairs = remainingPairs({ ...resultsOf(['produce-1', 'cloud-produce-1'], 1), skipped });
    expect(pairs.map(({ load }) => load.name)).toEqual(['produce-1']);
  });
});
