import { totalOf, trendOf, type LagSample, type LagTrend } from '../../../api/group/lag-trend.ts';

interface PartitionTrend {
  readonly samples: readonly LagSample[];
  readonly trend: LagTrend | undefined;
}

/**
 * Corrects each partition's lag trend using the trend of the total lag. A consumer that works
 * through its partitions one after another makes each partition's lag rise and fall, which hides a
 * slow growth that is visible in the total.
 */
export function withGroupTrend<Partition extends PartitionTrend>(
  partitions: readonly Partition[],
): readonly Partition[] {
  // Leave partitions that are already marked `growing` or `unread` out of the total. Otherwise, a
  // single such partition would make the total grow, and the healthy partitions would be marked
  // `growing` too.
  const others = partitions.filter(({ trend }) => trend !== 'growing' && trend !== 'unread');
  const measured = others.filter(({ samples }) => samples.length > 1);
  if (trendOf(totalOf(measured.map(({ samples }) => samples))) !== 'growing') return partitions;
  return partitions.map((partition) => {
    const { trend, samples } = partition;
    const isAffected = trend === 'keeping-up' || (trend === 'steady' && samples.at(-1)?.lag !== 0);
    return isAffected ? { ...partition, trend: 'growing' } : partition;
  });
}
