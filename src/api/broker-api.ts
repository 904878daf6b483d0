/**
 * The broker's API, expressed in the types of model/ and independent of any wire format. Every
 * gateway translates its wire format to and from these calls. The client connection
 * (client/connection/node-connection.ts) implements the same interface over a WebSocket. Any broker
 * accepts any call and forwards it at most once, to the responsible leader. Failures are
 * `BrokerError`s.
 */
import type { NodeId, Offset, Term, Uuid } from '../model/ids.ts';
import type { BrokerAddresses } from '../model/advertised-listeners.ts';
import type { ProduceTrace } from '../model/produce-latency-trace.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { ReplicaState } from '../model/replica-state.ts';
import type {
  AddPartitionsOptions,
  ConfigEntry,
  CreatedTopic,
  CreateTopicRequest,
  ExpectedTopic,
} from '../model/topic-admin-types.ts';
import type { GroupRequestKind, GroupRequestOf, GroupResponseOf } from './group/requests.ts';
import type { ProducerIdentity, TransactionClaim } from '../model/transaction-types.ts';
import type { Isolation } from '../model/isolation-level.ts';
import type { ShareRequestKind, ShareRequestOf, ShareResponseOf } from './share/requests.ts';
import type {
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponseOf,
} from './transaction/requests.ts';
import type { AdminOperation } from './admin-operation-interface.ts';
import type { Problem, ErrorDetail } from '../model/problem.ts';

export type { ProducerIdentity } from '../model/transaction-types.ts';
export type { FollowerProgress, ReplicaState } from '../model/replica-state.ts';
export type {
  AddPartitionsOptions,
  ConfigEntry,
  CreatedTopic,
  CreateTopicRequest,
  ExpectedTopic,
} from '../model/topic-admin-types.ts';

export interface DescribeOptions {
  /**
   * For diagnosis. A broker that cannot reach a majority answers from the metadata that it has,
   * instead of with LEADER_NOT_AVAILABLE.
   */
  readonly allowStale?: boolean;
}

export interface DescribeTopicsOptions extends DescribeOptions {
  /** The broker may leave out the other partitions, and then sets `partitionCount`. */
  readonly only?: readonly number[] | undefined;
}

export interface BrokerApi {
  describeCluster(): Promise<ClusterDescription>;
  /** Returns all topics if `names` is undefined. For an unknown name, the entry has an `error`. */
  describeTopics(
    names?: readonly string[],
    options?: DescribeTopicsOptions,
  ): Promise<TopicDescription[]>;
  produce(request: ProduceRequest): Promise<ProduceReceipt>;
  /** Long poll: waits until `bytesMin` are available or `waitMsMax` has passed. Returns committed records only. */
  fetch(request: FetchRequest): Promise<FetchResult>;
  listOffsets(request: ListOffsetsRequest): Promise<ListedOffset>;
  createTopic(request: CreateTopicRequest): Promise<CreatedTopic>;
  deleteTopic(name: string, topicId?: string): Promise<void>;
  /** `partitionCount` is the new total number of partitions. */
  addPartitions(
    name: string,
    partitionCount: number,
    options?: AddPartitionsOptions,
  ): Promise<void>;
  describeTopicConfig(name: string, options?: DescribeOptions): Promise<ConfigEntry[]>;
  /** `null` resets a key to its default. */
  alterTopicConfig(
    name: string,
    changes: Readonly<Record<string, string | null>>,
    expected?: ExpectedTopic,
  ): Promise<void>;
  /**
   * Returns the state of every replica of a partition, as reported by the broker that hosts the
   * replica. This also works for the metadata partition (METADATA_TOPIC).
   */
  describePartition(tp: TopicPartition): Promise<PartitionDescription>;
  /**
   * Resolves when the new leader has taken over. With `leaderEpoch`, it is refused if another
   * election has taken place since.
   */
  transferLeadership(tp: TopicPartition, to: NodeId, leaderEpoch?: number): Promise<void>;
  clusterHealth(): Promise<ClusterHealth>;
  /** Runs an admin operation (broker/admin-operation-registry.ts). */
  ask<Request, Answer>(
    operation: AdminOperation<Request, Answer>,
    request: Request,
  ): Promise<Answer>;
  /** Returns a unique producer id with epoch 0 (KIP-98), which makes it safe to retry a batch. */
  initProducerId(): Promise<ProducerIdentity>;
  /**
   * Runs the request on the group's coordinator. `list`, `describe` and `delete` may involve
   * several coordinators.
   */
  group<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
    options?: GroupCallOptions,
  ): Promise<GroupResponseOf<Kind>>;
  /**
   * Returns the current coordinator of the group. Creates `__consumer_offsets` if it does not exist
   * yet.
   */
  findCoordinator(groupId: string): Promise<BrokerDescription>;
  /**
   * Runs the request on the coordinator of its transactional id. A `list` request goes to all
   * coordinators.
   */
  transaction<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>>;
}

export interface ShareApi {
  /**
   * Runs the request on the group's coordinator or on the partition leaders. Calls from one member
   * are handled in order.
   */
  share<Kind extends ShareRequestKind>(
    request: ShareRequestOf<Kind>,
    options?: ShareCallOptions,
  ): Promise<ShareResponseOf<Kind>>;
}

export interface ShareCallOptions {
  /**
   * Identifies the client's connection or session, so pass the same signal in every call from that
   * client. Aborting the signal releases the records that the client acquired in those calls.
   * Required for fetch and release requests.
   */
  readonly signal?: AbortSignal | undefined;
}

export interface GroupCallOptions {
  /** Waits for a coordinator that is still loading instead of failing. */
  readonly waitsForCoordinator?: boolean;
  /** Aborted when the client disconnects, which cancels its pending join or sync. */
  readonly signal?: AbortSignal;
  /**
   * True if the client sends heartbeats even while its message handlers are busy, and reconnects
   * immediately after a disconnect. If such a client closes its connection, the coordinator
   * shortens the member's session timeout, so that it detects a dead client sooner. Static members
   * keep their full timeout.
   */
  readonly returnsSoon?: boolean;
  /**
   * A member's subscription regex matches only the topics for which this function returns true. By
   * default, no topic is excluded.
   *
   * This option works only with the broker's local API (`own.group`), because a function cannot be
   * forwarded to another broker.
   */
  readonly mayDescribe?: (topic: string) => boolean;
}

export interface BrokerDescription extends BrokerAddresses {
  readonly nodeId: NodeId;
  readonly peerPort: number;
  /**
   * The host of the listener for other brokers (`peerPort`). Set only if it differs from `host`.
   */
  readonly peerHost?: string;
  /** True if the responding broker is connected to the broker that is described here. */
  readonly isConnected: boolean;
  /** The value of the `broker.rack` setting. */
  readonly rack?: string;
  /** A draining broker leads no partitions and gets no new replicas (`broker drain`). */
  readonly isDraining?: boolean;
}

export interface ClusterDescription {
  readonly clusterId: Uuid;
  /** The id of the responding broker. */
  readonly nodeId: NodeId;
  /** The leader of the metadata partition, if known. */
  readonly controller: NodeId | undefined;
  readonly brokers: readonly BrokerDescription[];
  /**
   * A path such as `/flotilla` if the client connected through a proxy with that path. The client
   * appends it to broker URLs.
   */
  readonly pathPrefix?: string;
}

export interface TopicDescription {
  readonly name: string;
  readonly topicId?: Uuid;
  readonly error?: ErrorDetail & { readonly name: string };
  readonly partitions: readonly PartitionLeadership[];
  /** Set if `partitions` may be incomplete. */
  readonly partitionCount?: number;
}

/** A partition's leadership as the responding broker knows it, which may be stale. */
export interface PartitionLeadership {
  readonly partition: number;
  readonly leader: NodeId | undefined;
  readonly leaderEpoch: Term;
  readonly replicas: readonly NodeId[];
  readonly inSyncReplicas: readonly NodeId[];
  /** The target replicas. Only set while the partition is being moved. */
  readonly target?: readonly NodeId[];
}

export type Acks = 0 | 1 | -1;

export interface ProduceRequest extends TopicPartition {
  readonly acks: Acks;
  /** One whole record batch v2, as built by the client. The broker may change its offset and epoch fields in place. */
  readonly records: Uint8Array;
  readonly timeoutMs: number;
  /**
   * Enables tracing of this request. On success, the response includes a latency breakdown. On
   * failure, the error says which step of the produce path the batch reached.
   */
  readonly trace?: boolean | undefined;
  /**
   * The transaction that the batch belongs to. Required if the batch has the transactional
   * attribute.
   */
  readonly transaction?: TransactionClaim | undefined;
  /**
   * Makes the append conditional: the leader rejects the batch with END_OFFSET_MISMATCH unless its
   * log ends at this offset. Uncommitted records and transaction markers count as part of the log.
   */
  readonly ifEndOffset?: number | undefined;
  /**
   * Lets an idempotent producer continue its sequence after the partition has evicted its state, at
   * the risk of writing a retry twice. Brokers set it for Kafka clients.
   */
  readonly resumesSequence?: boolean | undefined;
  /**
   * The producer goes back to sequence 0 as soon as its counter reaches 2^31 - 1, and drops the
   * remainder. Brokers set it for kafkajs. From any other client, that would hide a lost batch.
   */
  readonly wrapsEarly?: boolean | undefined;
  /**
   * Declares that the producer will not send or resend an earlier batch to this partition. A leader
   * that does not know the producer can then let it continue its sequence at the first attempt.
   */
  readonly isEarliest?: boolean | undefined;
  /**
   * The connection on which a broker received the write, or `BROKER/NUMBER` for a connection to the
   * broker that forwarded it. Writes with the same origin and partition are appended in order.
   * @internal
   */
  readonly origin?: WriteOrigin | string | undefined;
  /**
   * How long the write waited at the broker that forwarded it. `timeoutMs` is what was left.
   * @internal
   */
  readonly waitedMs?: number | undefined;
}

/** @internal */
export interface WriteOrigin {
  /** How many of the connection's writes the broker holds in memory because they have to wait. */
  waitingWrites: number;
  /** Aborted when the connection closes. Undefined if its writes do not depend on that. */
  readonly closed?: AbortSignal | undefined;
}

export interface ProduceReceipt {
  readonly baseOffset: Offset;
  /** The offset of the last record in the batch. */
  readonly lastOffset: Offset;
  readonly leaderEpoch: Term;
  /** The time at which the batch was appended, or -1 if the topic does not use LogAppendTime. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: Offset;
  /**
   * The durability that the broker waited for before it returned this receipt. 'sent' (acks 0)
   * guarantees nothing, and the offsets of such a receipt are 0 and have no meaning.
   */
  readonly waitedFor: 'synced-on-majority' | 'appended-on-leader' | 'sent';
  readonly trace?: ProduceTrace;
}

export interface FetchRequest extends TopicPartition, Isolation {
  readonly offset: number;
  readonly bytesMin: number;
  readonly bytesMax: number;
  readonly waitMsMax: number;
  /**
   * The epoch of the last record that the reader saw, used to detect a truncation. Undefined if the reader does not
   * know it.
   */
  readonly lastFetchedEpoch?: Term;
  /**
   * The topic id that the reader expects. If the topic has a different id, the fetch is rejected
   * with UNKNOWN_TOPIC_ID. If undefined, the id is not checked.
   */
  readonly topicId?: Uuid;
  /** The reader only checks its offset, so the broker may leave out the records. */
  readonly omitsRecords?: boolean;
}

export interface FetchResult {
  /** Whole record batches, in order. The first one may start before the requested offset. */
  readonly batches: readonly Uint8Array[];
  readonly highWatermark: Offset;
  /**
   * The first offset of the earliest open transaction. Undefined if no transaction is open below
   * the high watermark.
   */
  readonly lastStableOffset?: Offset;
  readonly logStartOffset: Offset;
  readonly leaderEpoch: Term;
}

export interface ListOffsetsRequest extends TopicPartition {
  /**
   * Which offset to look up.
   *
   * `timestamp` finds the first record at or after `timestampMs`.
   *
   * `record` finds the first record at or after offset `from`, and also returns the timestamp of
   * its batch. This lookup reads only one batch. If compaction has removed all records from that
   * batch, it returns the offset after the batch and no timestamp. If that offset is the end of the
   * readable log, it returns no offset either.
   */
  readonly at:
    | { readonly kind: 'earliest' }
    | { readonly kind: 'latest' }
    | { readonly kind: 'timestamp'; readonly timestampMs: number }
    | { readonly kind: 'record'; readonly from: number };
  /**
   * If true, the log is treated as ending at the earliest open transaction, as it does for a
   * read-committed consumer.
   */
  readonly readCommitted?: boolean | undefined;
}

export interface ListedOffset {
  /** The offset that the lookup found, or undefined if no record matches. */
  readonly offset: Offset | undefined;
  readonly timestampMs: number | undefined;
  readonly leaderEpoch: Term;
  /** For a `timestamp`: true if a record of that time or later is known to be deleted. */
  readonly isPartial?: boolean | undefined;
  /** For `earliest`: set if only transaction markers were between this offset and the log start. */
  readonly deletedEnd?: number | undefined;
}

export interface PartitionDescription extends TopicPartition {
  readonly topicId: Uuid;
  readonly leader: NodeId | undefined;
  readonly leaderEpoch: Term;
  readonly replicas: readonly ReplicaDescription[];
}

export type ReplicaDescription =
  | ({ readonly nodeId: NodeId; readonly isReachable: true } & ReplicaState)
  | { readonly nodeId: NodeId; readonly isReachable: false; readonly reason: string };

/** Later versions add kinds. `unknown` is one for which a broker of 0.13.0 gives only the text. */
type HealthKind =
  | 'no-leader'
  | 'under-replicated'
  | 'replicas-missing'
  | 'replica-failed'
  | 'rack-shared'
  | 'broker-down'
  | 'broker-rejected'
  | 'broker-lost'
  | 'broker-unlinked'
  | 'broker-silent'
  | 'wrong-address'
  | 'no-cluster'
  | 'no-controller'
  | 'voter-change'
  | 'metadata-failed'
  | 'metadata-behind'
  | 'disk-full'
  | 'largest-topics'
  | 'compaction'
  | 'clock-skew'
  | 'archive'
  | 'restore-stopped'
  | 'schedule-overdue'
  | 'recovering'
  | 'recovery-delayed'
  | 'recovery-incomplete'
  | 'records-set-aside'
  | 'no-response'
  | 'more'
  | 'unknown';

export type HealthProblem = Problem<HealthKind>;

/** A broker of 0.13.0 omits the kind and the subject. */
export interface HealthWarning extends Partial<Pick<Problem, 'kind' | 'subject'>> {
  readonly text: string;
  /** A command that deals with it. */
  readonly command: string;
}

export interface ClusterHealth {
  readonly isHealthy: boolean;
  /** Why the cluster is unhealthy. Absent if it is healthy, or if the broker runs 0.13.0. */
  readonly problems?: readonly HealthProblem[];
  /** The `text` of each problem. */
  readonly reasons: readonly string[];
  /** The `next` of each problem, or an empty string if it has none. */
  readonly commands?: readonly string[];
  /** What needs attention soon, but leaves the cluster healthy. Absent if there is nothing. */
  readonly warnings?: readonly HealthWarning[];
  readonly brokersConnected: number;
  readonly brokersKnown: number;
  readonly partitions: number;
  readonly partitionsWithoutLeader: number;
  readonly partitionsUnderReplicated: number;
}
