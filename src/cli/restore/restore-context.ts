/** The context that all steps of a restore share. */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import type { Head } from '../../archive/partition-manifest.ts';
import type { Topic } from '../../metadata/broker-and-topic-types.ts';
import type { Uuid } from '../../model/branded-id-and-offset-types.ts';
import type { ArchiveSource } from './archive-reader.ts';

export interface RestoreJob {
  readonly source: ArchiveSource;
  /** Runs a call on the target cluster, and retries it after transient errors. */
  readonly use: <T>(call: (broker: BrokerApi & ShareApi) => Promise<T>) => Promise<T>;
  /** Reports something that could not be restored exactly. */
  readonly warn: (sentence: string) => void;
  readonly progress: (doneBytes: number, totalBytes: number) => void;
}

export interface RestoredTopic {
  readonly archived: Topic;
  /** The topic's name in the target cluster. `topicId` is its id in that cluster. */
  readonly name: string;
  readonly topicId: Uuid;
  /**
   * The archive manifest (head) of each partition, indexed by partition. The manifests are read up
   * front, so the restore finishes even if the source cluster is still archiving.
   */
  readonly heads: readonly Head[];
  /** Why a head is unusable, by partition. `heads` then has one without objects. */
  readonly headDamage: ReadonlyMap<number, string>;
}
