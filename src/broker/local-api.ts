/**
 * The interface of a broker for the doors in its own process. It adds calls that use only the replicas of this broker
 * to what every broker can do (`BrokerApi`). Kafka clients find the leader themselves, so `own` answers
 * NOT_LEADER_OR_FOLLOWER or NOT_COORDINATOR where `BrokerApi` would forward.
 */
import type { GroupRequestKind, GroupRequestOf, GroupResponseOf } from '../group/requests.ts';
import type { BrokerError } from '../model/errors.ts';
import type { NodeId, Offset, Term, Uuid } from '../model/ids.ts';
import type { LogDirectory } from '../model/log-directory.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { ConfigEntry } from '../model/topics.ts';
import type { OpenTransaction } from '../model/transactions.ts';
import type { EpochEnd } from '../partition/epoch-ends.ts';
import type { Isolation } from '../partition/reader.ts';
import type {
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponseOf,
} from '../transaction/requests.ts';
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
} from './api.ts';

export type TopicConfigDecision = (
  entries: readonly ConfigEntry[],
) => Readonly<Record<string, string | null>>;

export interface LocalBroker extends BrokerApi, ShareApi {
  readonly own: OwnReplicas;
  /** Works for any leader. Returns the new start of the log, once all reachable replicas have it. */
  deleteRecords(request: DeleteRecordsRequest): Promise<Offset>;
  /**
   * As `alterTopicConfig`, for changes that depend on the present configs. Decides again when somebody else has changed these
   * meanwhile.
   */
  changeTopicConfig(name: string, decide: TopicConfigDecision): Promise<void>;
  /**
   * How many bytes a second this broker copies for moves without a rate of their own (broker/moves/copy-rate.ts), -1: without limit.
   * Undefined: as its configuration says.
   */
  limitCopies(rate: number | undefined): Promise<void>;
  /** Whether that broker also accepts requests of Kafka clients for any partition. Undefined if not known yet. */
  isLeaderProxy(nodeId: NodeId): boolean | undefined;
  /** Since the connection to that broker last closed. Undefined if it never did. */
  lostMsAgo(nodeId: NodeId): number | undefined;
  /** Creates the topic of the transactions if it does not exist yet. */
  findTransactionCoordinator(transactionalId: string): Promise<BrokerDescription>;
  /** Whether the whole cluster knows transactions, as far as this broker has heard. */
  hasTransactions(): boolean;
  /** Likewise for the new consumer protocol and share groups. */
  hasModernGroups(): boolean;
}

export interface OwnReplicas extends ShareApi {
  /** The name of a topic, if this broker knows its id. */
  topicName(topicId: Uuid): string | undefined;
  /** Resolves when this broker has all metadata that was committed before the call. */
  metadataCaughtUp(): Promise<void>;
  /** Appends before it returns, so the batches of a partition keep the order of the calls. */
  produce(request: ProduceRequest): Promise<ProduceReceipt>;
  /**
   * Returns at once what the local replica knows to be committed, whether it leads or not. Undefined if there is no
   * replica, or if it knows of no committed records.
   */
  fetchKnown(request: FetchRequest): Promise<FetchResult | undefined>;
  /** In the order of `request.partitions`. */
  read(request: ReadRequest): Promise<readonly ReadOutcome[]>;
  /** For a client that reads the same partitions again and again. `stop` it at the end. */
  openReader(rights?: ReaderRights): StandingReader;
  listOffsets(request: OwnListOffsetsRequest): Promise<ListedOffset>;
  /** See partition/epoch-ends.ts. */
  endOfEpoch(request: TopicPartition & LeaderCheck, epoch: number): Promise<EpochEnd | undefined>;
  /** Returns the new start of the log, once all reachable replicas have it. */
  deleteRecords(request: DeleteRecordsRequest): Promise<Offset>;
  /** The producers whose last batch is committed. */
  describeProducers(tp: TopicPartition): Promise<readonly KnownSequence[]>;
  /** Covers all local replicas, whether they lead or not. */
  describeLogs(): LogDirectory;
  /** The configs that a new topic has if its creator sets these. */
  describeNewTopic(name: string, configs: Readonly<Record<string, string>>): readonly ConfigEntry[];
  /** The settings of this broker. */
  describeConfig(): readonly ConfigEntry[];
  /** Rejects the same changes as `alterTopicConfig`, without applying any. */
  checkTopicConfig(name: string, changes: Readonly<Record<string, string | null>>): void;
  group<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
    options?: GroupCallOptions,
  ): Promise<GroupResponseOf<Kind>>;
  /** A list covers only the transactional ids that this broker coordinates. */
  transaction<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>>;
}

/** KIP-320: a reader gets an error if it knows a different epoch than the leader. */
export interface LeaderCheck {
  readonly currentLeaderEpoch?: number;
}

export interface OwnListOffsetsRequest extends TopicPartition, LeaderCheck {
  /** `latest-timestamp` finds the first record that has the highest timestamp. */
  readonly at: ListOffsetsRequest['at'] | { readonly kind: 'latest-timestamp' };
  readonly readCommitted?: ListOffsetsRequest['readCommitted'];
}

export interface DeleteRecordsRequest extends TopicPartition {
  /** Exclusive. Undefined means all committed records. */
  readonly beforeOffset: number | undefined;
}

export interface KnownSequence {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The sequence number of the last record that it wrote. */
  readonly lastSequence: number;
  /** When the leader saw it. */
  readonly seenMs: number;
  /** Of its last marker here. */
  readonly coordinatorEpoch?: number;
  readonly openTransaction?: OpenTransaction;
}

/** One long poll over several partitions. */
export interface ReadRequest extends ReadLimits {
  readonly partitions: readonly PartitionRead[];
  /** Index of the partition to read first. Frequent readers rotate it, so that no partition is starved. */
  readonly first: number;
}

export interface ReadLimits {
  /** Counts over all partitions. An error in any of them also ends the wait. */
  readonly bytesMin: number;
  /** Counts over all partitions. The first batch is returned whatever its size. */
  readonly bytesMax: number;
  readonly waitMsMax: number;
  /** Ends the wait; the fetch returns what is available by then. */
  readonly signal: AbortSignal;
  /** Undefined: there is room for `bytesMax`. */
  readonly room?: ReadRoom | undefined;
}

/** Memory that many reads share. One that waits for records needs none. */
export interface ReadRoom {
  /** Before records are read. Returns how many bytes they may have, with those that are there already. */
  take(bytes: number): number;
  /** Says how many bytes came. */
  keep(bytes: number): void;
}

/** Knows its partitions, so that those without news cost nothing. One `read` at a time. */
export interface StandingReader {
  follow(read: PartitionRead): FollowedPartition;
  /** The reader goes on elsewhere in the partition. */
  move(partition: FollowedPartition, read: PartitionRead): void;
  leave(partition: FollowedPartition): void;
  /**
   * Waits until there is enough to read. Returns the partitions where something may have happened since the last call: all
   * others are as they were. Those with records or an error come again, until the reader moves.
   */
  read(limits: ReadLimits): Promise<readonly FoundPartition[]>;
  /** Stops reading and ends a read under way. */
  stop(): void;
}

export interface FollowedPartition {
  readonly read: PartitionRead;
}

export interface FoundPartition extends FollowedPartition {
  readonly outcome: ReadOutcome;
}

/** What the client of a standing reader may read. */
export interface ReaderRights {
  /** Throws a BrokerError for what it may not. */
  check(read: PartitionRead): void;
  /** Another one when that may have changed. */
  readonly version: unknown;
}

export interface PartitionRead extends TopicPartition, LeaderCheck, Isolation {
  /** Only this topic, also when another one has its name by now. */
  readonly topicId?: Uuid;
  readonly offset: number;
  readonly bytesMax: number;
  /** The epoch of the last record that the reader has, used to detect a truncation. */
  readonly lastFetchedEpoch?: number;
}

export type ReadOutcome = FetchResult | Divergence | BrokerError;

/** The reader has records that this log does not have. The logs agree up to this point. */
export interface Divergence {
  readonly divergingEpoch: Term;
  readonly endOffset: Offset;
}
