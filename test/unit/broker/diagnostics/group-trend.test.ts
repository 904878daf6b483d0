// Goal: a group is reported as falling behind when its total lag grows. If a consumer handles its
// partitions in turn, the lag of each partition rises and falls, which can hide that growth.
import { expect, it } from 'vitest';
import { trendOf } from '../../../../src/api/group/lag-trend.ts';
import { withGroupTrend } from '../../../../src/broker/diagnostics/groups/group-view.ts';

function partitionsWith(...series: number[][]) {
  return series.map((lags) => {
    const samples = lags.map((lag, at) => ({ atMs: at * 10_000, lag }));
    return { samples, trend: trendOf(samples) };
  });
}

it("partitions whose individual lag seems steady are reported as falling behind if the group's total lag is growing", () => {
  const partitions = partitionsWith([0, 110, 20, 130, 40, 150], [100, 10, 120, 30, 140, 50]);
  expect(partitions.map(({ trend }) => trend)).toEqual(['keeping-up', 'keeping-up']);
  expect(withGroupTrend(partitions).map(({ trend }) => trend)).toEqual(['growing', 'growing']);
});

it("when one partition's lag grows, another partition with a stable lag is still reported as keeping up", () => {
  const partitions = partitionsWith([100, 200, 300, 400], [0, 9, 0, 9]);
  expect(withGroupTrend(partitions).map(({ trend }) => trend)).toEqual(['growing', 'keeping-up']);
});
