/**
 * The requests and responses for share groups (KIP-932), independent of any wire format. A share
 * group is a queue over topics: each record is locked to one member at a time, until a member
 * acknowledges it or its attempts are used up.
 *
 * The group coordinator tracks the members and stores the delivery progress. The partition leader
 * hands out the records. An error for the whole request is thrown as a BrokerError, and an error
 * for one partition is returned with that partition.
 *
 * protocol/share.proto documents the fields that have the same name there.
 */
import type { ErrorName } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Permits, PermitsWanted } from './rate-window.ts';

/** The maximum retry delay. The record must remain in its topic during the delay. */
export const RETRY_AFTER_MS_MAX = 86_400_000;
/**
 * How long a record lock stays valid without a renewal after the member's connection closes or the
 * partition leader changes. Applies only to members that fetch with `keepsLocks`.
 */
export const LOCK_GRACE_MS = 8000;
/**
 * The maximum length of the failure reason in an acknowledgement. The broker truncates longer ones.
 */
export const REASON_LENGTH_MAX = 500;
/** The most records that one RedeliverRequest may name. */
export const REDELIVERED_MAX = 100;
/** How many ranges of unfinished records are shown to operators for each partition. */
export const RECORD_RANGES_SHOWN_MAX = 100;

/**
 * The headers of a record in a dead-letter topic. They say where the original record came from and
 * why it failed. The names are the same as in Kafka, and the values are text.
 */
export const DEAD_LETTER_HEADERS = {
  topic: '__dlq.errors.topic',
  partition: '__dlq.errors.partition',
  offset: '__dlq.errors.offset',
  group: '__dlq.errors.group',
  attempts: '__dlq.errors.delivery.count',
  reason: '__dlq.errors.message',
} as const;
/** The timestamp of the record that a dead letter is a copy of. Kafka has no such header. */
export const SOURCE_TIMESTAMP_HEADER = '__dlq.source.timestamp';
/** The header of a receipt. Its value lists the offsets of the settled dead letters, with commas. */
export const SETTLED_HEADER = '__dlq.settled.offsets';
/** The topic whose offsets a receipt names. It tells a dead-letter topic from a copy of one. */
export const SETTLED_TOPIC_HEADER = '__dlq.settled.topic';

export interface ShareMember {
  readonly groupId: string;
  /** The member's id. The client generates it, and keeps it for as long as the client runs. */
  readonly memberId: string;
}

/**
 * Returns a unique key for the member. The key starts with the length of the group id, so that two
 * different pairs of ids never produce the same string.
 */
export function memberKey({ groupId, memberId }: ShareMember): string {
  return `${groupId.length} ${groupId}${memberId}`;
}

export interface Problem {
  readonly name: ErrorName;
  readonly message: string;
  readonly next?: string;
}

export interface PartitionOutcome extends TopicPartition {
  readonly error?: Problem | undefined;
}

/**
 * Identifies a partition in a share group request. If `topicId` is set, a topic that was recreated
 * under the same name does not match.
 */
export interface SharedPartition extends TopicPartition {
  readonly topicId?: Uuid | undefined;
}

export interface TopicShare {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

// The following requests are sent to the group coordinator.

/**
 * A member's heartbeat. If it fails with UNKNOWN_MEMBER_ID or FENCED_MEMBER_EPOCH, the client must
 * rejoin. It fails with GROUP_ID_NOT_FOUND if the group id belongs to a consumer group.
 */
export interface HeartbeatRequest extends ShareMember {
  readonly kind: 'heartbeat';
  readonly memberEpoch: number;
  /**
   * The subscribed topics, which need not exist yet. Required for a join, and otherwise undefined
   * if they have not changed.
   */
  readonly topics?: readonly string[] | undefined;
  readonly rackId?: string | undefined;
  readonly clientId: string;
  readonly clientHost: string;
  readonly fromBeginning?: boolean | undefined;
  readonly takesAll?: boolean | undefined;
  readonly permits?: PermitsWanted | undefined;
}

export interface HeartbeatResponse {
  readonly kind: 'heartbeat';
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  readonly assignment?: readonly TopicShare[] | undefined;
  readonly permits?: Permits | undefined;
}

/** Describes a share group. Fails with GROUP_ID_NOT_FOUND if there is no such group. */
export interface DescribeRequest {
  readonly kind: 'describe';
  readonly groupId: string;
}

export interface DescribeResponse {
  readonly kind: 'describe';
  readonly state: 'Empty' | 'Stable';
  readonly groupEpoch: number;
  readonly members: readonly MemberDescription[];
  /**
   * True if this broker's authorization layer removed topics from the description because the
   * client lacks Describe permission on them. Not sent over the wire.
   */
  readonly hasHiddenTopics?: true;
}

export interface MemberDescription {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly rackId?: string | undefined;
  readonly clientId: string;
  readonly clientHost: string;
  readonly topics: readonly string[];
  readonly assignment: readonly TopicShare[];
}

/**
 * Requests the group's progress in all partitions of the topics that it has read. Fails with
 * GROUP_ID_NOT_FOUND if there is no such share group.
 */
export interface OffsetsRequest {
  readonly kind: 'offsets';
  readonly groupId: string;
  readonly withRecords?: boolean | undefined;
  readonly withFinished?: boolean | undefined;
}

export interface OffsetsResponse {
  readonly kind: 'offsets';
  readonly partitions: readonly PartitionProgress[];
}

export interface PartitionProgress extends TopicPartition {
  readonly topicId: Uuid;
  readonly startOffset?: number | undefined;
  readonly nextOffset?: number | undefined;
  readonly unfinished: number;
  readonly lag?: number | undefined;
  readonly records?: readonly UnfinishedRecords[] | undefined;
  readonly obstacle?: string | undefined;
  readonly obstacleKind?: 'dead-letters' | 'record-locks' | 'coordinator' | undefined;
  /** A command that removes the obstacle. */
  readonly obstacleNext?: string | undefined;
  readonly removed?: Removed | undefined;
  readonly isCompacted?: boolean | undefined;
  readonly delayed?: number | undefined;
  readonly idleMs?: number | undefined;
  readonly finished?: FinishedRanges | undefined;
}

/**
 * The records that a group has finished after its start offset: the first offset and the exclusive
 * end of each range, in ascending order.
 */
export type FinishedRanges = readonly number[];

/** The records that are running or could run now. This is the lag everywhere but in Kafka's API. */
export function dueLagOf({ lag, delayed = 0 }: PartitionProgress): number | undefined {
  return lag === undefined ? undefined : lag - delayed;
}

/** The records that retention, compaction or DeleteRecords removed before the group had finished them. */
export interface Removed {
  /**
   * The number of offsets that were removed before the group processed them. The count can include
   * transaction markers, and restarts when the group's offset is reset.
   */
  readonly count: number;
  /**
   * When the partition leader last noticed that retention, compaction or DeleteRecords had removed
   * records that the group had not finished.
   */
  readonly atMs: number;
}

/**
 * The states of a record that a share group has not finished processing:
 *
 * - `available`: it can be delivered to a member.
 * - `acquired`: it has been delivered to a member, which holds its lock.
 * - `delayed`: it will be redelivered once its retry delay has passed.
 * - `archiving`: it is waiting to be written to the dead-letter topic.
 */
export const RECORD_STATES = ['available', 'acquired', 'delayed', 'archiving'] as const;
export type RecordState = (typeof RECORD_STATES)[number];

export interface UnfinishedRecords extends OffsetRange {
  readonly state: RecordState;
  readonly attempts: number;
  readonly memberId?: string | undefined;
  readonly leftMs?: number | undefined;
  readonly heldMs?: number | undefined;
  readonly reason?: string | undefined;
}

/**
 * Sets the group's start offsets and resets all attempt counts in these partitions. Creates the
 * group if necessary. Fails with NON_EMPTY_GROUP if the group has members.
 */
export interface SetOffsetsRequest {
  readonly kind: 'set-offsets';
  readonly groupId: string;
  /**
   * The new start offset of each partition. An offset outside the log is clamped to the log's start
   * or end at the next fetch. With `topicId`, it is set only if the topic has that id.
   */
  readonly partitions: readonly (TopicPartition & {
    readonly offset: number;
    readonly topicId?: Uuid;
    /** Applies only while the topic is being restored. */
    readonly finished?: FinishedRanges | undefined;
  })[];
}

export interface SetOffsetsResponse {
  readonly kind: 'set-offsets';
  readonly partitions: readonly PartitionOutcome[];
}

/**
 * Deletes the group's offsets for these topics. Fails with NON_EMPTY_GROUP or GROUP_ID_NOT_FOUND.
 * To delete or list share groups themselves, use the requests in api/group/requests.ts.
 */
export interface DeleteOffsetsRequest {
  readonly kind: 'delete-offsets';
  readonly groupId: string;
  readonly topics: readonly string[];
}

export interface DeleteOffsetsResponse {
  readonly kind: 'delete-offsets';
  readonly topics: readonly { readonly topic: string; readonly error?: Problem | undefined }[];
}

// The following requests are sent to the partition leaders.

/**
 * Acquires records, and waits if none are available. Each member may have one fetch in flight per
 * connection. A client that abandons a fetch must send a ReleaseRequest or disconnect, because that
 * fetch may have acquired records for it.
 */
export interface FetchRequest extends ShareMember {
  readonly kind: 'fetch';
  /**
   * The topics to fetch from. The fetch covers all of their partitions, whichever brokers lead
   * them, and waits for unknown topics and leaderless partitions.
   */
  readonly topics?: readonly string[] | undefined;
  readonly partitions?: readonly SharedPartition[] | undefined;
  readonly recordsMax: number;
  readonly aheadMax?: number | undefined;
  readonly fetchNumber?: number | undefined;
  readonly firstLostFetch?: number | undefined;
  readonly prefersCommitted?: boolean | undefined;
  readonly keepsLocks?: boolean | undefined;
  readonly takesWholeBatches?: boolean | undefined;
  readonly bytesMax: number;
  readonly waitMsMax: number;
  readonly lockMs?: number | undefined;
}

export interface FetchResponse {
  readonly kind: 'fetch';
  /** How long the locks last. */
  readonly lockMs: number;
  /** The results by partition. A partition is listed only if it returned records or an error. */
  readonly partitions: readonly FetchedPartition[];
}

export interface FetchedPartition extends PartitionOutcome {
  readonly topicId?: Uuid | undefined;
  /**
   * In offset order. The batches may contain records that were not acquired, which the client must
   * skip.
   */
  readonly batches: readonly Uint8Array[];
  readonly acquired: readonly AcquiredRecords[];
}

export interface OffsetRange {
  readonly firstOffset: number;
  /** The last offset in the range (inclusive). */
  readonly lastOffset: number;
}

export interface AcquiredRecords extends OffsetRange {
  readonly attempt: number;
  readonly isSuspect?: boolean | undefined;
  readonly wasAbandoned?: boolean | undefined;
  readonly rank?: number | undefined;
}

/**
 * The acknowledgement types. Each type's index is its numeric code in the Kafka protocol. `gap`
 * means that there is no record at the offset, and `renew` restarts the record's lock timeout.
 */
export const ACKNOWLEDGE_TYPES = ['gap', 'accept', 'release', 'reject', 'renew'] as const;
export type AcknowledgeType = (typeof ACKNOWLEDGE_TYPES)[number];

export interface Acknowledgement extends OffsetRange {
  readonly types: readonly AcknowledgeType[];
  readonly afterMs?: number | undefined;
  readonly isUnstarted?: boolean | undefined;
  readonly isPostponed?: boolean | undefined;
  readonly upToFetch?: number | undefined;
  readonly reason?: string | undefined;
}

/**
 * Acknowledges records, atomically for each partition. The broker responds after it has stored the
 * acknowledgements.
 *
 * INVALID_RECORD_STATE means that the member does not hold the lock on one of the records. After
 * any other error, it is unknown whether the records will be redelivered.
 */
export interface AcknowledgeRequest extends ShareMember {
  readonly kind: 'acknowledge';
  /**
   * The new duration of the locks that this request renews. Those locks also move to the connection
   * on which this request arrived.
   *
   * A member sets this field only if its locks must survive a lost connection or a leader change
   * (`FetchRequest.keepsLocks`).
   */
  readonly lockMs?: number | undefined;
  readonly partitions: readonly (SharedPartition & {
    /** The acknowledged offset ranges, in ascending order and without overlap. */
    readonly acknowledgements: readonly Acknowledgement[];
  })[];
}

export interface AcknowledgeResponse {
  readonly kind: 'acknowledge';
  /** The group's share.record.lock.duration.ms. */
  readonly lockMs: number;
  /** One result for each partition, in the same order as in the request. */
  readonly partitions: readonly PartitionOutcome[];
}

/**
 * Ends the member's fetch and releases all records that it acquired over this connection. Closing
 * the connection has the same effect.
 */
export interface ReleaseRequest extends ShareMember {
  readonly kind: 'release';
  readonly ignoresLastFetch?: boolean | undefined;
}

/**
 * Makes finished records unfinished again, with no attempts used. This is how a dead letter is
 * retried: nothing is appended, so no other group is affected. The broker responds after it has
 * stored the change.
 *
 * Fails with POLICY_VIOLATION if the partition has too many unfinished records.
 */
export interface RedeliverRequest extends TopicPartition {
  readonly kind: 'redeliver';
  readonly groupId: string;
  readonly offsets: readonly number[];
}

export type ShareRequest =
  | HeartbeatRequest
  | DescribeRequest
  | OffsetsRequest
  | SetOffsetsRequest
  | DeleteOffsetsRequest
  | FetchRequest
  | AcknowledgeRequest
  | ReleaseRequest
  | RedeliverRequest;

export type ShareResponse =
  | HeartbeatResponse
  | DescribeResponse
  | OffsetsResponse
  | SetOffsetsResponse
  | DeleteOffsetsResponse
  | FetchResponse
  | AcknowledgeResponse
  | { readonly kind: 'release' }
  | { readonly kind: 'redeliver' };

export type ShareRequestKind = ShareRequest['kind'];
export type ShareRequestOf<Kind extends ShareRequestKind> = Extract<ShareRequest, { kind: Kind }>;
export type ShareResponseOf<Kind extends ShareRequestKind> = Extract<ShareResponse, { kind: Kind }>;

export type Obstacle = Pick<PartitionProgress, 'obstacle' | 'obstacleKind' | 'obstacleNext'>;
