/** What the HTTP API and the CLI report about topics. */
import type { CleanEverywhere, CompactionStatus } from '../../model/compaction-status.ts';

export interface TopicSummary {
  readonly name: string;
  readonly topicId: string | null;
  /** True for Flotilla's internal topics. */
  readonly isInternal: boolean;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly withoutLeader: number;
  readonly underReplicated: number;
  /** True if the topic is compacted. `records` is then only an upper bound on its record count. */
  readonly isCompacted: boolean;
  /** Set if `delete.topic.enable` is false for the topic, so that it cannot be deleted. */
  readonly isProtected?: true;
  /**
   * Set if the topic is known to contain transactions. `records` is then only an upper bound,
   * because transaction markers and aborted records take up offsets.
   */
  readonly hasTransactions?: true;
  readonly records: number | null;
  /** The total number of records ever written. Its growth is the write rate. */
  readonly written: number | null;
  readonly sizeBytes: number | null;
  /**
   * The topic's retention time. -1 if there is no limit, or if retention does not apply to the
   * topic.
   */
  readonly retentionMs: number | null;
  readonly retentionBytes: number | null;
}

/** Sent as JSON. Timestamps are in epoch milliseconds. */
export interface CompactionView extends Pick<
  CompactionStatus,
  'oldestDirtyMs' | 'lastPassMs' | 'isBehind' | 'obstacle'
> {
  /** The fraction of the closed segments that has not been compacted yet, from 0 to 1. */
  readonly dirtyShare: number;
  /**
   * The unresponsive replica that compaction is waiting for, if any. Tombstones cannot be removed
   * until that replica reports that it has compacted its own log.
   */
  readonly waitsFor?: CleanEverywhere['waitsFor'];
}

/** Describes what compaction is waiting for, or returns undefined if it is not waiting. */
export function showWait(
  { obstacle, waitsFor }: CompactionView,
  showTime: (ms: number) => string,
): string | undefined {
  if (obstacle !== undefined || waitsFor === undefined) return obstacle;
  return `broker ${waitsFor.replica} has been away since ${showTime(waitsFor.sinceMs)}`;
}
