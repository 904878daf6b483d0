// Goal: `bench sustain` finds the highest rate within the latency, in about two minutes.
// Method: models of a queue and of a quota, without real time.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { searchRate, type Measurement, type Step } from '../../../src/cli/bench/rate-search.ts';

interface Model {
  readonly capacity: number;
  /** Seconds of the capacity that a step may use on top of it. */
  readonly burstS?: number;
  readonly p99At: (rate: number) => number;
}

async function search({ capacity, burstS = 0, p99At }: Model) {
  const steps: Step[] = [];
  let totalMs = 0;
  const measure = async (rate: number, elapsedMs: number): Promise<Measurement> => {
    totalMs += elapsedMs;
    const reached = Math.min(rate, capacity * (1 + (1000 * burstS) / elapsedMs));
    const p99Ms = p99At(rate) + (rate / reached - 1) * elapsedMs;
    return {
      reached,
      p50Ms: p99Ms / 2,
      p99Ms,
      elapsedMs,
      longestGapMs: 0,
      isCutShort: false,
      isClientLimit: false,
    };
  };
  const found = await searchRate({
    p99MsMax: 50,
    warmupMs: 25_000,
    stepMs: 6000,
    measure,
    onStep: (step) => steps.push(step),
  });
  return { found, steps, totalMs };
}

const capacities = fc.double({ min: 2.5, max: 6.5, noNaN: true }).map((power) => 10 ** power);

test('it finds the rate at which a queue reaches the latency', () =>
  fc.assert(
    fc.asyncProperty(capacities, fc.integer({ min: 1, max: 45 }), async (capacity, idleMs) => {
      const { found, totalMs } = await search({
        capacity,
        p99At: (rate) => idleMs / Math.max(0, 1 - rate / capacity),
      });
      const share = found!.offered / (capacity * (1 - idleMs / 50));
      expect(share).toBeGreaterThan(0.93);
      expect(share).toBeLessThan(1.001);
      expect(totalMs).toBeLessThanOrEqual(120_000);
    }),
  ));

test("the longer step sees through a quota's burst", () =>
  fc.assert(
    fc.asyncProperty(capacities, async (capacity) => {
      const { found } = await search({ capacity, burstS: 1, p99At: () => 5 });
      expect(found!.offered / capacity).toBeGreaterThan(0.88);
      expect(found!.offered / capacity).toBeLessThan(1.05);
    }),
  ));

test('no rate qualifies if even the lowest is too slow', async () => {
  const { found, steps } = await search({ capacity: 1e6, p99At: () => 60 });
  expect(found).toBeUndefined();
  expect(steps.at(-1)).toMatchObject({ offered: 10, verdict: 'too-slow' });
});
