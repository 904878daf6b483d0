// Goal: the estimated age of a record is accurate to within the gap between two samples of its log,
// with bounded memory.
import { expect, test } from 'vitest';
import { RecordAgeEstimator } from '../../../../src/features/groups/record-age-estimator.ts';

const SCRAPE_MS = 15_000;

test('the age of a record is interpolated between timestamped samples of the log end offset', () => {
  const times = new RecordAgeEstimator(10);
  times.record('orders/0', 100, 0);
  times.record('orders/0', 200, 10_000);
  times.record('orders/0', 200, 20_000);
  expect(times.ageMs('orders/0', 200, 20_000)).toBe(0);
  expect(times.ageMs('orders/0', 199, 20_000)).toBe(10_000);
  expect(times.ageMs('orders/0', 149, 20_000)).toBe(15_000);
  // This offset is older than the first sample.
  expect(times.ageMs('orders/0', 5, 20_000)).toBe(20_000);
  expect(times.ageMs('unknown/0', 5, 20_000)).toBe(0);
});

test('after a day of steady writes, the estimated age of a record is accurate to within 10 percent', () => {
  const times = new RecordAgeEstimator(10);
  const dayMs = 24 * 3_600_000;
  for (let ms = 0; ms <= dayMs; ms += SCRAPE_MS) times.record('orders/0', ms, ms);
  for (const ageMs of [60_000, 600_000, 3_600_000, dayMs / 2]) {
    const age = times.ageMs('orders/0', dayMs - ageMs, dayMs);
    expect(Math.abs(age - ageMs)).toBeLessThan(ageMs / 10);
  }
});

test('the estimated age of a record that a stuck group has not read keeps growing, even without new writes', () => {
  const times = new RecordAgeEstimator(10);
  times.record('orders/0', 7, 0);
  for (let n = 1; n <= 1000; n += 1) times.record('orders/0', 8, n * SCRAPE_MS);
  expect(times.ageMs('orders/0', 7, 1000 * SCRAPE_MS)).toBe(999 * SCRAPE_MS);
});

test('the end offset samples of a partition are reset when its log is truncated', () => {
  const times = new RecordAgeEstimator(10);
  times.record('orders/0', 100, 0);
  times.record('orders/0', 10, 5000);
  expect(times.ageMs('orders/0', 3, 9000)).toBe(4000);
});

test('each partition keeps its samples up to the limit, beyond which the first is evicted', () => {
  const times = new RecordAgeEstimator(2);
  const ages = () => ['a/0', 'b/0', 'c/0'].map((name) => times.ageMs(name, 0, 9000));
  times.record('a/0', 1, 1000);
  times.record('b/0', 1, 2000);
  expect(ages()).toEqual([8000, 7000, 0]);
  times.record('c/0', 1, 3000);
  expect(ages()).toEqual([0, 7000, 6000]);
});
