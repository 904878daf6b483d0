// Goal: `bench sustain` finds the highest rate within the latency, in two to three minutes,
// and no single stall decides the result.
// Method: models of a queue and of a quota, without real time.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { searchRate, type Measurement, type Step } from '../../../src/cli/bench/rate-search.ts';

interface Model {
  readonly capacity: number;
  /** Seconds of the capacity that a step may use on top of it. */
  readonly burstS?: number;
  readonly p99At: (rate: number) => number;
}

/** The disk stalls once, during the measurement with this index. The warm-up's steps count too. */
interface Stall {
  readonly at: number;
  readonly ms: number;
}

async function search({ capacity, burstS = 0, p99At }: Model, stall?: Stall) {
  const steps: Step[] = [];
  let [totalMs, measurements] = [0, 0];
  const measure = async (rate: number, elapsedMs: number): Promise<Measurement> => {
    const stallMs = stall?.at === measurements ? stall.ms : 0;
    measurements += 1;
    totalMs += elapsedMs + stallMs;
    const unstalled = Math.min(rate, capacity * (1 + (1000 * burstS) / elapsedMs));
    const reached = (unstalled * elapsedMs) / (elapsedMs + stallMs);
    const p99Ms = p99At(rate) + (rate / reached - 1) * elapsedMs;
    return {
      reached,
      p50Ms: p99Ms / 2,
      p99Ms,
      elapsedMs: elapsedMs + stallMs,
      longestGapMs: stallMs,
      isCutShort: stallMs > 1100,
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
  return { found, steps, totalMs, measurements };
}

const capacities = fc.double({ min: 2.5, max: 6.5, noNaN: true }).map((power) => 10 ** power);

test('it finds the rate at which a queue reaches the latency', () =>
  fc.assert(
    fc.property(capacities, fc.integer({ min: 1, max: 45 }), async (capacity, idleMs) => {
      const { found, totalMs } = await search({
        capacity,
        p99At: (rate) => idleMs / Math.max(0, 1 - rate / capacity),
      });
      const share = found!.offered / (capacity * (1 - idleMs / 50));
      expect(share).toBeGreaterThan(0.93);
      expect(share).toBeLessThan(1.001);
      expect(totalMs).toBeLessThanOrEqual(130_000);
    }),
  ));

test("the longer step sees through a quota's burst", () =>
  fc.assert(
    fc.property(capacities, async (capacity) => {
      const { found } = await search({ capacity, burstS: 1, p99At: () => 5 });
      expect(found!.offered / capacity).toBeGreaterThan(0.88);
      expect(found!.offered / capacity).toBeLessThan(1.05);
    }),
  ));

const stallsMs = fc.constantFrom(140, 2500, 20_000);

/** Returns the results of a search with a stall in each of its measurements in turn. */
async function withEachStall(model: Model, ms: number) {
  const { measurements } = await search(model);
  return await Promise.all(
    Array.from({ length: measurements }, (_, at) => search(model, { at, ms })),
  );
}

test('a stall in any one step leaves the result for a queue within the precision', () =>
  fc.assert(
    fc.property(
      capacities,
      fc.integer({ min: 1, max: 45 }),
      stallsMs,
      async (capacity, idleMs, stallMs) => {
        const p99At = (rate: number) => idleMs / Math.max(0, 1 - rate / capacity);
        for (const { found, totalMs } of await withEachStall({ capacity, p99At }, stallMs)) {
          const share = found!.offered / (capacity * (1 - idleMs / 50));
          expect(share).toBeGreaterThan(0.93);
          expect(share).toBeLessThan(1.001);
          expect(totalMs).toBeLessThanOrEqual(240_000);
        }
      },
    ),
  ));

test('a stall in any one step leaves the result for a quota within the precision', () =>
  fc.assert(
    fc.property(capacities, stallsMs, async (capacity, stallMs) => {
      const model = { capacity, burstS: 1, p99At: () => 5 };
      for (const { found } of await withEachStall(model, stallMs)) {
        expect(found!.offered / capacity).toBeGreaterThan(0.88);
        expect(found!.offered / capacity).toBeLessThan(1.05);
      }
    }),
  ));

test('a stall does not disqualify a cluster that sustains only the lowest rate', async () => {
  const model = { capacity: 1e6, p99At: (rate: number) => (rate > 10 ? 60 : 5) };
  for (const { found } of await withEachStall(model, 140)) expect(found?.offered).toBe(10);
});

test('no rate qualifies if even the lowest is too slow', async () => {
  const { found, steps } = await search({ capacity: 1e6, p99At: () => 60 });
  expect(found).toBeUndefined();
  expect(steps.at(-1)).toMatchObject({ offered: 10, verdict: 'too-slow' });
});
