import { totalOf, trendOf, type LagSample, type LagTrend } from '../../../api/group/lag-trend.ts';

interface PartitionTrend {
  readonly samples: readonly LagSample[];
  readonly trend: LagTrend | undefined;
}

/**
 * Marks partitions as `growing` if the group's total lag is growing. A slow growth can be visible
 * only in the total. For example, if a consumer works through its partitions one after another, the
 * lag of each partition keeps rising and falling.
 */
export function withGroupTrend<Partition extends PartitionTrend>(
  partitions: readonly Partition[],
): readonly Partition[] {
  // Compute the total lag without the partitions that are already marked `growing` or `unread`. One
  // such partition could make the total grow on its own, and the healthy partitions would then be
  // marked `growing` too.
  const others = partitions.filter(({ trend }) => trend !== 'growing' && trend !== 'unread');
  const measured = others.filter(({ samples }) => samples.length > 1);
  if (trendOf(totalOf(measured.map(({ samples }) => samples))) !== 'growing') return partitions;
  return partitions.map((partition) => {
    const { trend, samples } = partition;
    const isAffected = trend === 'keeping-up' || (trend === 'steady' && samples.at(-1)?.lag !== 0);
    return isAffected ? { ...partition, trend: 'growing' } : partition;
  });
}
