/**
 * The broker's interface for the gateways in the same process. It extends `BrokerApi` with calls
 * that use only this broker's replicas. `BrokerApi` forwards a request to the leader or
 * coordinator, whereas these calls fail with NOT_LEADER_OR_FOLLOWER or NOT_COORDINATOR, because
 * Kafka clients find the right broker themselves.
 */
import type { GroupRequestKind, GroupRequestOf, GroupResponseOf } from '../api/group/requests.ts';
import type { BrokerError } from '../model/errors.ts';
import type { NodeId, Offset, Term, Uuid } from '../model/ids.ts';
import type { LogDirectory } from '../model/log-directory-description.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { ConfigEntry } from '../model/topic-admin-types.ts';
import type { OpenTransaction } from '../model/transaction-types.ts';
import type { EpochEnd } from '../partition/epoch-end-offsets.ts';
import type { Isolation } from '../model/isolation-level.ts';
import type {
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponseOf,
} from '../api/transaction/requests.ts';
import type {
  BrokerApi,
  BrokerDescription,
  FetchRequest,
  FetchResult,
  GroupCallOptions,
  ListedOffset,
  ListOffsetsRequest,
  ProduceReceipt,
  ProduceRequest,
  ShareApi,
} from '../api/broker-api.ts';
import type { Connectivity } from './leaders/connectivity.ts';
import type { MetadataStatus } from './metadata/metadata-gate.ts';

export type TopicConfigDecision = (
  entries: readonly ConfigEntry[],
) => Readonly<Record<string, string | null>>;

export interface LocalBroker extends BrokerApi, ShareApi {
  readonly own: OwnReplicas;
  /**
   * Can be called on any broker, not only on the partition leader. Returns the new log start offset
   * once all reachable replicas have applied it.
   */
  deleteRecords(request: DeleteRecordsRequest): Promise<Offset>;
  /**
   * Like `alterTopicConfig`, for changes that depend on the current configs. Calls `decide` again
   * if the configs were changed concurrently.
   */
  changeTopicConfig(name: string, decide: TopicConfigDecision): Promise<void>;
  /**
   * Sets this broker's replication throttle, in bytes per second, for partition reassignments that
   * have no throttle of their own (cluster/reassignments/replication-throttle-rate.ts). -1 means
   * unlimited, and undefined restores the configured value.
   */
  limitCopies(rate: number | undefined): Promise<void>;
  connectivity(): Connectivity;
  metadataStatus(): MetadataStatus;
  /**
   * The time since the connection to the broker `nodeId` last closed. Undefined if that connection
   * has never closed.
   */
  lostMsAgo(nodeId: NodeId): number | undefined;
  /**
   * Returns the broker that coordinates the transactional id. Creates the `__transaction_state`
   * topic first if it does not exist yet.
   */
  findTransactionCoordinator(transactionalId: string): Promise<BrokerDescription>;
}

export interface OwnReplicas extends ShareApi {
  /** The name of a topic, if this broker knows its id. */
  topicName(topicId: Uuid): string | undefined;
  /** Resolves when this broker has all metadata that was committed before the call. */
  metadataCaughtUp(): Promise<void>;
  /**
   * Appends the batch synchronously, so the batches of a partition are written in the order of the
   * calls.
   */
  produce(request: ProduceRequest): Promise<ProduceReceipt>;
  /**
   * Immediately returns the records that the local replica knows to be committed, whether it leads
   * or not. Returns undefined if there is no replica, or if it knows of no committed records.
   */
  fetchKnown(request: FetchRequest): Promise<FetchResult | undefined>;
  /** Reads from several partitions. The results are in the order of `request.partitions`. */
  read(request: ReadRequest): Promise<readonly ReadOutcome[]>;
  /**
   * Opens a reader for a client that reads the same partitions repeatedly. Call `stop` when it is
   * no longer needed.
   */
  openReader(rights?: ReaderRights): PersistentReader;
  listOffsets(request: OwnListOffsetsRequest): Promise<ListedOffset>;
  /** Returns the end offset of a leader epoch. See partition/epoch-end-offsets.ts. */
  endOfEpoch(request: TopicPartition & LeaderCheck, epoch: number): Promise<EpochEnd | undefined>;
  /** Returns the new log start offset once all reachable replicas have applied it. */
  deleteRecords(request: DeleteRecordsRequest): Promise<Offset>;
  /** Describes the partition's idempotent producers that have at least one committed batch. */
  describeProducers(tp: TopicPartition): Promise<readonly KnownSequence[]>;
  /** Describes the logs of all local replicas, both leaders and followers. */
  describeLogs(): LogDirectory;
  /** Returns the effective configs of a new topic that is created with these overrides. */
  describeNewTopic(name: string, configs: Readonly<Record<string, string>>): readonly ConfigEntry[];
  /** The settings of this broker. */
  describeConfig(): readonly ConfigEntry[];
  /**
   * Validates topic config changes without applying them. Throws if `alterTopicConfig` would reject
   * them.
   */
  checkTopicConfig(name: string, changes: Readonly<Record<string, string | null>>): void;
  group<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
    options?: GroupCallOptions,
  ): Promise<GroupResponseOf<Kind>>;
  /** A `list` request covers only the transactional ids that this broker coordinates. */
  transaction<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>>;
}

/**
 * KIP-320: the request fails if the client's `currentLeaderEpoch` differs from the leader's epoch.
 */
export interface LeaderCheck {
  readonly currentLeaderEpoch?: number | undefined;
}

export type TierOffset = 'earliest-local' | 'latest-archived' | 'earliest-unarchived';

export interface OwnListOffsetsRequest extends TopicPartition, LeaderCheck {
  /**
   * The offset to look up. `latest-timestamp` finds the first record that has the highest
   * timestamp.
   */
  readonly at:
    | ListOffsetsRequest['at']
    | { readonly kind: 'latest-timestamp' }
    | { readonly kind: 'tier'; readonly offset: TierOffset };
  readonly readCommitted?: ListOffsetsRequest['readCommitted'];
}

export interface DeleteRecordsRequest extends TopicPartition {
  /** The records before this offset are deleted. Undefined means all committed records. */
  readonly beforeOffset: number | undefined;
}

export interface KnownSequence {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The sequence number of the producer's last record. */
  readonly lastSequence: number;
  /** When the leader last saw the producer. */
  readonly seenMs: number;
  /** The coordinator epoch of the producer's last marker in this partition. */
  readonly coordinatorEpoch?: number;
  readonly openTransaction?: OpenTransaction;
}

/** A long-poll read request that covers several partitions. */
export interface ReadRequest extends ReadLimits {
  readonly partitions: readonly PartitionRead[];
  /**
   * The index in `partitions` to read first. A caller that reads repeatedly should rotate this
   * index, so that no partition is starved.
   */
  readonly first: number;
}

export interface ReadLimits {
  /**
   * The minimum number of bytes to wait for, summed over all partitions. An error in any partition
   * also ends the wait.
   */
  readonly bytesMin: number;
  /**
   * The limit for all partitions together. The first batch is returned even if it exceeds the
   * limit.
   */
  readonly bytesMax: number;
  readonly waitMsMax: number;
  /** Aborting this signal ends the wait, and the fetch returns the records that are available. */
  readonly signal: AbortSignal;
  /**
   * A memory budget that may limit the read further. If undefined, the read may use all of
   * `bytesMax`.
   */
  readonly room?: ReadBudget | undefined;
}

/** A memory budget that many reads share. A read uses none of it while it waits for records. */
export interface ReadBudget {
  /**
   * Must be called before `take` by a read that can wait. A read that gets false must read no
   * records, and respond.
   */
  admit(signal: AbortSignal): boolean | Promise<boolean>;
  /**
   * Reserves memory for a read, and must be called before reading records. Returns the number of
   * bytes granted, including those that were already reserved for this read.
   */
  take(bytes: number): number;
  /**
   * Call this after reading, with the number of bytes that were actually read. The reservation made
   * by `take` is resized to that number.
   */
  keep(bytes: number, firstBatchBytes?: number): void;
  /**
   * Call this before waiting for more records. `respond` is called if other reads need the memory
   * of those that were found, because the client decides how long the wait lasts.
   */
  offer(respond: () => void): void;
}

/**
 * A reader that remembers its partitions between reads, so that a read can skip the partitions that
 * have not changed. Only one `read` may be in progress at a time.
 */
export interface PersistentReader {
  follow(read: PartitionRead): FollowedPartition;
  /** Changes the reader's position in the partition. */
  move(partition: FollowedPartition, read: PartitionRead): void;
  leave(partition: FollowedPartition): void;
  /**
   * Waits until there is enough data, and returns the partitions that might have changed since the
   * last call. A partition that has records or an error is returned by every call, until the caller
   * updates its position with `move`.
   */
  read(limits: ReadLimits): Promise<readonly FoundPartition[]>;
  /** Stops the reader and ends any read in progress. */
  stop(): void;
}

export interface FollowedPartition {
  readonly read: PartitionRead;
}

export interface FoundPartition extends FollowedPartition {
  readonly outcome: ReadOutcome;
}

/** The read permissions of the client for which `openReader` opens a reader. */
export interface ReaderRights {
  /** Throws a BrokerError if the read is not allowed. */
  check(read: PartitionRead): void;
  /** Like `check`, but neither throws nor writes to the audit log. */
  allows(read: PartitionRead): boolean;
  /** An opaque value that changes whenever the client's permissions may have changed. */
  readonly version: unknown;
}

export interface PartitionRead extends TopicPartition, LeaderCheck, Isolation {
  /**
   * If set, the read fails with UNKNOWN_TOPIC_ID unless the topic has this id. This prevents
   * reading from a topic that was re-created with the same name.
   */
  readonly topicId?: Uuid | undefined;
  readonly offset: number;
  readonly bytesMax: number;
  /** The epoch of the last record that the reader has, used to detect a truncation. */
  readonly lastFetchedEpoch?: number | undefined;
}

export type ReadOutcome = FetchResult | Divergence | BrokerError;

/**
 * Returned when the consumer has already read records that are not in this log, for example after a
 * truncation. It gives the last epoch and offset up to which the consumer's records match this log.
 */
export interface Divergence {
  readonly divergingEpoch: Term;
  readonly endOffset: Offset;
}
