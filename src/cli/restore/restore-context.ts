/** The context that all steps of a restore share. */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import type { Head } from '../../features/archive/format/partition-manifest.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { Uuid } from '../../model/ids.ts';
import type { ArchiveReader } from './archive-reader.ts';

export interface RestoreJob {
  readonly source: ArchiveReader;
  /** Runs a call on the target cluster, and retries it after transient errors. */
  readonly use: <T>(call: (broker: BrokerApi & ShareApi) => Promise<T>) => Promise<T>;
  /** Reports something that could not be restored exactly. */
  readonly warn: (sentence: string) => void;
  /** The wall clock. */
  readonly now: () => number;
  readonly progress: (doneBytes: number, totalBytes: number) => void;
}

export interface ArchivedTopic {
  readonly archived: Topic;
  /** The topic's name in the target cluster. */
  readonly name: string;
  /**
   * The archive manifest (head) of each partition, indexed by partition. The manifests are read up
   * front, so the restore finishes even if the source cluster is still archiving. In a restore to a
   * time, `end` is that time's, and the last entry may reach beyond it.
   */
  readonly heads: readonly Head[];
  /** The time that the heads are as of. Undefined for the current ones. */
  readonly atMs: number | undefined;
  /** Why a head is unusable, by partition. `heads` then has one without objects. */
  readonly headDamage: ReadonlyMap<number, string>;
}

export interface RestoredTopic extends ArchivedTopic {
  /** The topic's ID in the target cluster. */
  readonly topicId: Uuid;
}
