/** The compaction status of a partition, as shown to operators. */
import type { CleanEverywhere, CompactionStatus } from '../../partition/compaction-progress.ts';
import type { Replica } from '../../partition/replica.ts';

/** Sent as JSON. Timestamps are in epoch milliseconds. */
export interface CompactionView extends Pick<
  CompactionStatus,
  'oldestDirtyMs' | 'lastPassMs' | 'obstacle'
> {
  /** The part of closed segments that no pass has covered yet, from 0 to 1. */
  readonly dirtyShare: number;
  /** Tombstones are kept until this replica has been compacted too. */
  readonly waitsFor?: CleanEverywhere['waitsFor'];
}

/** Undefined if the topic is not compacted. */
export function compactionOf({
  compaction: { status, cleanEverywhere },
}: Pick<Replica, 'compaction'>): CompactionView | undefined {
  if (status === undefined) return undefined;
  const { closedBytes, dirtyBytes, ...others } = status;
  const { waitsFor } = cleanEverywhere;
  return {
    ...others,
    dirtyShare: closedBytes === 0 ? 0 : dirtyBytes / closedBytes,
    ...(waitsFor && { waitsFor }),
  };
}

/** Describes what compaction is waiting for, or returns undefined if it is not waiting. */
export function showWait(
  { obstacle, waitsFor }: CompactionView,
  showTime: (ms: number) => string,
): string | undefined {
  if (obstacle !== undefined || waitsFor === undefined) return obstacle;
  return `broker ${waitsFor.replica} has been away since ${showTime(waitsFor.sinceMs)}`;
}
