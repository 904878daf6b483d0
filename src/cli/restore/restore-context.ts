/** The context that all steps of a restore share. */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import type { TopicHeads } from '../../features/archive/format/safe-offsets.ts';
import type { Uuid } from '../../model/ids.ts';
import type { ArchiveReader } from './archive-reader.ts';

export interface RestoreJob {
  readonly source: ArchiveReader;
  /** Runs a call on the target cluster, and retries it after transient errors. */
  readonly use: <T>(call: (broker: BrokerApi & ShareApi) => Promise<T>) => Promise<T>;
  /** Reports something that could not be restored exactly. */
  readonly warn: (sentence: string) => void;
  /** Throws if someone is at the terminal and says no. */
  readonly confirm?: (question: string) => Promise<void>;
  /** The wall clock. */
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly progress: (doneBytes: number, totalBytes: number) => void;
}

/**
 * The heads are read up front, so the restore finishes even if the source cluster is still
 * archiving. In a restore to a time, a head's `end` is that time's, and its last entry may reach
 * beyond it.
 */
export interface ArchivedTopic extends TopicHeads {
  /** The time that the heads are as of. Undefined for the current ones. */
  readonly atMs: number | undefined;
  /** True if the topic was closed and uploaded for its deletion, so that the heads are its whole log. */
  readonly isWhole?: boolean;
}

export interface RestoredTopic extends ArchivedTopic {
  /** The topic's ID in the target cluster. */
  readonly topicId: Uuid;
  /** By partition, what is added to the archived offsets of a successor (successors.ts). */
  readonly shifts?: readonly number[];
}
