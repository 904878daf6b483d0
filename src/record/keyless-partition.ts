/**
 * Picks a partition for records without a key. It has a leader, unless none does. `random` is at
 * least 0 and below 1.
 */
export function keylessPartition(
  partitionCount: number,
  leaderless: readonly number[],
  random: number,
): number {
  const avoided = new Set(leaderless);
  const all = Array.from({ length: partitionCount }, (_, partition) => partition);
  const choice = avoided.size < partitionCount ? all.filter((one) => !avoided.has(one)) : all;
  return choice[Math.floor(random * choice.length)]!;
}

/** The numbers of the partitions that have no leader. In a JSON view, such a leader is null. */
export function leaderlessIn(
  partitions: readonly { readonly partition: number; readonly leader: number | null | undefined }[],
): number[] {
  return partitions.filter(({ leader }) => leader == null).map(({ partition }) => partition);
}
