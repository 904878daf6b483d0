// Goal: compaction blocks the event loop only briefly, and time that it spends waiting for the disk
// counts toward its throttling pauses.
// Method: a fake clock that the test advances.
import { expect, it } from 'vitest';
import { CompactionThrottle } from '../../../src/partition/compaction/compaction-throttle.ts';

/**
 * Simulates a throttled compaction pass of 1,000 steps, each of which works for 0.125 ms. Every
 * fourth step first waits `readMs` for a disk read. Other work takes `turnMs` of every turn.
 */
async function pass(
  readMs: number,
  hasAppendsAt = (_nowMs: number): boolean => false,
  { turnMs = 0.5, urgency = 0 } = {},
): Promise<{ totalMs: number; longestSliceMs: number; stepsDuringAppends: number }> {
  let [nowMs, sliceMs, longestSliceMs, stepsDuringAppends] = [0, 0, 0, 0];
  const wait = (ms: number): void => {
    nowMs += ms;
    if (ms > 0) sliceMs = 0;
  };
  const rate = new CompactionThrottle(
    Infinity,
    {
      now: () => nowMs,
      monotonic: () => nowMs,
      setTimer: (delayMs, fire) => {
        wait(delayMs);
        fire();
        return { cancel: () => undefined };
      },
      nextTurn: async () => wait(turnMs),
    },
    () => urgency,
  );
  for (let step = 0; step < 1000; step += 1) {
    if (step % 4 === 0) wait(readMs);
    if (hasAppendsAt(nowMs)) stepsDuringAppends += 1;
    await rate.work(async () => {
      nowMs += 0.125;
      sliceMs += 0.125;
    });
    longestSliceMs = Math.max(longestSliceMs, sliceMs);
    await rate.spent(
      0,
      () => true,
      () => hasAppendsAt(nowMs),
    );
  }
  return { totalMs: nowMs, longestSliceMs, stepsDuringAppends };
}

it('compaction uses a thread that nobody else wants, and still yields every 0.5 ms', async () => {
  const { totalMs, longestSliceMs } = await pass(0, undefined, { turnMs: 1 / 128 });
  expect(longestSliceMs).toBeLessThanOrEqual(0.5);
  expect(125 / totalMs).toBeGreaterThan(0.95);
});

it.each([
  [0.5, 0.5],
  [1, 0.75],
])('compaction with an urgency of %d gets over %d of a busy thread', async (urgency, share) => {
  const { totalMs, longestSliceMs } = await pass(0, () => true, { urgency });
  expect(longestSliceMs).toBeLessThanOrEqual(8);
  expect(125 / totalMs).toBeGreaterThan(share);
});

it('compaction on a busy thread is throttled to a quarter of the elapsed time, and runs for at most 0.5 ms without yielding', async () => {
  const { totalMs, longestSliceMs } = await pass(0);
  expect(longestSliceMs).toBeLessThanOrEqual(0.5);
  expect(125 / totalMs).toBeCloseTo(0.25, 2);
});

it('compaction shortens its throttling pauses by the time that it has already spent waiting for a slow disk', async () => {
  const { totalMs } = await pass(10);
  expect(totalMs).toBeLessThanOrEqual(125 + 250 * 11.5);
});

it.each([
  ['for long enough to get back under the limit', Infinity, 2000],
  ['only briefly once the pass is cancelled', 250, 300],
])(
  'compaction pauses after it exceeds its I/O rate limit (%s)',
  async (_what, cancelledAtMs, expectedMs) => {
    let nowMs = 0;
    const rate = new CompactionThrottle(1000, {
      now: () => nowMs,
      monotonic: () => nowMs,
      setTimer: (delayMs, fire) => {
        nowMs += delayMs;
        fire();
        return { cancel: () => undefined };
      },
    });
    await rate.spent(2000, () => nowMs < cancelledAtMs);
    expect(nowMs).toBe(expectedMs);
  },
);

it('throttled compaction does its work in the pauses between appends, and is only slightly slower as a result', async () => {
  const { totalMs, stepsDuringAppends } = await pass(0, (nowMs) => nowMs % 10 >= 6, {
    turnMs: 1 / 128,
  });
  expect(stepsDuringAppends).toBeLessThan(20);
  expect(125 / totalMs).toBeGreaterThan(0.19);
});

it('compaction is not starved by continuous appends', async () => {
  const { totalMs } = await pass(0, () => true);
  expect(125 / totalMs).toBeGreaterThan(0.2);
});
