import { expect, it } from 'vitest';
import { trendOf } from '../../../../src/api/group/lag-trend.ts';

const STEP_MS = 10_000;

function every10s(...lags: readonly number[]) {
  return lags.map((lag, at) => ({ atMs: at * STEP_MS, lag }));
}

it.each([
  ['only one sample', [5], undefined],
  ['increasing lag', [0, 5], 'growing'],
  ['a stuck consumer', [100, 120, 140, 160], 'growing'],
  ['decreasing lag', [900, 600, 300, 0], 'draining'],
  ['no lag', [0, 0, 0], 'steady'],
  ['constant lag', [7, 7], 'steady'],
  ['a group that catches up after each burst of records', [0, 50, 0, 80, 10, 0], 'keeping-up'],
  [
    'a group that consumes continuously and commits once per second',
    [300, 900, 200, 700, 400, 500],
    'keeping-up',
  ],
  [
    'a group that commits once per second and stays far behind',
    [90_300, 90_900, 90_200, 90_700, 90_400, 90_500],
    'steady',
  ],
  [
    'a group that commits once per second and is slower than the producers',
    [300, 900, 1200, 1700, 1600, 2500],
    'growing',
  ],
  ['a change that is too small to matter', [100_000, 100_500], 'steady'],
  ['a high lag in an old sample, which is ignored', [9000, ...Array(13).fill(5)], 'steady'],
] as const)(
  "a consumer group's lag is classified as growing, draining, steady or keeping up, based on its recent samples (case: %s)",
  (_what, lags, trend) => {
    expect(trendOf(every10s(...(lags as readonly number[])))).toBe(trend);
  },
);

it('the lag trend is computed from the last two samples even if they are an hour apart', () => {
  expect(
    trendOf([
      { atMs: 0, lag: 0 },
      { atMs: 3_600_000, lag: 9 },
    ]),
  ).toBe('growing');
});
