/**
 * What is asked about share groups (KIP-932), through every door. A share group is a queue on topics: each record goes to
 * one member at a time, under a lock, until a member acknowledges it or its attempts are used up.
 *
 * The coordinator of the group knows its members and stores how far delivery has come. The leader of a partition hands out
 * the records. An error of the whole request is a BrokerError; a partition's error stands beside the partition.
 */
import type { ErrorName } from '../model/errors.ts';
import type { Uuid } from '../model/ids.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { Permits, PermitsWanted } from './rate-window.ts';

/** The longest delay of a retry. The record must outlast it in its topic, where the default retention is a week. */
export const RETRY_AFTER_MS_MAX = 86_400_000;
/** How long the lock of a member that keeps its locks waits for a renewal, after its connection has ended or its leader has changed. */
export const LOCK_GRACE_MS = 8000;
/** The broker cuts a longer reason. */
export const REASON_LENGTH_MAX = 500;
/** For each partition, to operators. */
export const RECORD_RANGES_SHOWN_MAX = 100;

/** What a dead letter says of its record, with Kafka's names. The values are text. */
export const DEAD_LETTER_HEADERS = {
  topic: '__dlq.errors.topic',
  partition: '__dlq.errors.partition',
  offset: '__dlq.errors.offset',
  group: '__dlq.errors.group',
  attempts: '__dlq.errors.delivery.count',
  reason: '__dlq.errors.message',
} as const;

export interface ShareMember {
  readonly groupId: string;
  /** The client draws it, and keeps it while it runs. */
  readonly memberId: string;
}

/** No two members have the same, whatever characters their ids have. */
export function memberKey({ groupId, memberId }: ShareMember): string {
  return `${groupId.length} ${groupId}${memberId}`;
}

export interface Problem {
  readonly name: ErrorName;
  readonly message: string;
}

export interface PartitionOutcome extends TopicPartition {
  readonly error?: Problem | undefined;
}

/** With a `topicId`, a topic that was created again under the name is not meant. */
export interface SharedPartition extends TopicPartition {
  readonly topicId?: Uuid | undefined;
}

export interface TopicShare {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

// To the coordinator.

/** Fails with UNKNOWN_MEMBER_ID or FENCED_MEMBER_EPOCH: join again. GROUP_ID_NOT_FOUND: the id is that of a consumer group. */
export interface HeartbeatRequest extends ShareMember {
  readonly kind: 'heartbeat';
  /** 0 joins, -1 leaves. Leaving releases no records. */
  readonly memberEpoch: number;
  /** Undefined: unchanged. A join needs them. They may not exist yet. */
  readonly topics?: readonly string[] | undefined;
  readonly rackId?: string | undefined;
  readonly clientId: string;
  readonly clientHost: string;
  /** The group begins topics that are new to it at their start, unless it has its own share.auto.offset.reset. */
  readonly fromBeginning?: boolean | undefined;
  /** The member fetches by topic, so it is assigned all partitions. */
  readonly takesAll?: boolean | undefined;
  /** Asks to start jobs under a rate limit that all members share. */
  readonly permits?: PermitsWanted | undefined;
}

export interface HeartbeatResponse {
  readonly kind: 'heartbeat';
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  /** Undefined: unchanged. */
  readonly assignment?: readonly TopicShare[] | undefined;
  /** Older brokers leave it out. */
  readonly permits?: Permits | undefined;
}

/** Fails with GROUP_ID_NOT_FOUND if there is no such share group. */
export interface DescribeRequest {
  readonly kind: 'describe';
  readonly groupId: string;
}

export interface DescribeResponse {
  readonly kind: 'describe';
  readonly state: 'Empty' | 'Stable';
  /** Also the epoch of the assignment. */
  readonly groupEpoch: number;
  readonly members: readonly MemberDescription[];
  /** Set by the guard of this broker if it removed topics that the client may not describe. It is not sent. */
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

/** All partitions of the topics that the group has read. Fails with GROUP_ID_NOT_FOUND. */
export interface OffsetsRequest {
  readonly kind: 'offsets';
  readonly groupId: string;
  /** Also asks the leaders who holds what. */
  readonly withRecords?: boolean | undefined;
}

export interface OffsetsResponse {
  readonly kind: 'offsets';
  readonly partitions: readonly PartitionProgress[];
}

export interface PartitionProgress extends TopicPartition {
  readonly topicId: Uuid;
  /** The first record that is not finished. Undefined: nobody has fetched from the partition yet. */
  readonly startOffset?: number | undefined;
  /** No record from here on was delivered. */
  readonly nextOffset?: number | undefined;
  /** How many records before `nextOffset` are not finished. */
  readonly unfinished: number;
  /** The unfinished records and the offsets from `nextOffset` to the end. Undefined if the leader did not answer. */
  readonly lag?: number | undefined;
  /** Only `withRecords`: the first ranges of unfinished records. */
  readonly records?: readonly UnfinishedRecords[] | undefined;
  /** Only `withRecords`: what holds the partition up, as a sentence. */
  readonly obstacle?: string | undefined;
  readonly removed?: Removed | undefined;
  /** The topic is compacted, so a record disappears when a later one has its key. */
  readonly isCompacted?: boolean | undefined;
}

/** The records that retention, compaction or DeleteRecords removed before the group had finished them. */
export interface Removed {
  /** Since the group's offset was last set. Counts offsets, so it can include transaction markers. */
  readonly count: number;
  /** When the leader last noticed one. */
  readonly atMs: number;
}

/** `delayed` waits for its `afterMs`, and `archiving` for its dead letter. */
export const RECORD_STATES = ['available', 'acquired', 'delayed', 'archiving'] as const;
export type RecordState = (typeof RECORD_STATES)[number];

export interface UnfinishedRecords extends OffsetRange {
  readonly state: RecordState;
  /** Includes the one under way. */
  readonly attempts: number;
  /** Who has acquired them. */
  readonly memberId?: string | undefined;
  /** Until the lock or the delay ends. */
  readonly leftMs?: number | undefined;
  /** How long the member has had the first of them. */
  readonly heldMs?: number | undefined;
  /** Why the last attempt failed. */
  readonly reason?: string | undefined;
}

/** Forgets all attempts in these partitions. Creates the group if need be. Fails with NON_EMPTY_GROUP. */
export interface SetOffsetsRequest {
  readonly kind: 'set-offsets';
  readonly groupId: string;
  /** An offset outside the log means its start or its end at the next fetch. */
  readonly partitions: readonly (TopicPartition & { readonly offset: number })[];
}

export interface SetOffsetsResponse {
  readonly kind: 'set-offsets';
  readonly partitions: readonly PartitionOutcome[];
}

/** Fails with NON_EMPTY_GROUP or GROUP_ID_NOT_FOUND. The group itself is deleted and listed like any other: group/requests.ts. */
export interface DeleteOffsetsRequest {
  readonly kind: 'delete-offsets';
  readonly groupId: string;
  readonly topics: readonly string[];
}

export interface DeleteOffsetsResponse {
  readonly kind: 'delete-offsets';
  readonly topics: readonly { readonly topic: string; readonly error?: Problem | undefined }[];
}

// To the leaders.

/**
 * Acquires records, and waits for some if there are none. One at a time for each member and connection. A client that gives
 * up on the answer must release or disconnect: it may hold records of which it does not know.
 */
export interface FetchRequest extends ShareMember {
  readonly kind: 'fetch';
  /** All partitions of these topics, wherever they are led. Unknown topics and partitions without a leader are waited for. */
  readonly topics?: readonly string[] | undefined;
  /** Instead, at the door for clients that find the leaders themselves. An error in one of them ends the wait. */
  readonly partitions?: readonly SharedPartition[] | undefined;
  readonly recordsMax: number;
  /**
   * So many more, which the member will not start at once. If it dies, they lose an attempt in vain. So an answer has more than
   * `recordsMax` only if all are at their first attempt. Older brokers give none.
   */
  readonly aheadMax?: number | undefined;
  /** Counts the member's fetches over all its connections, from 1. */
  readonly fetchNumber?: number | undefined;
  /** Skip open and aborted transactions, unless the group sets share.isolation.level. Older brokers ignore it. */
  readonly prefersCommitted?: boolean | undefined;
  /**
   * The member renews its locks every few seconds, over whichever connection it has. They are stored, and wait LOCK_GRACE_MS for a
   * renewal when the connection ends or the leader changes. Older brokers ignore it.
   */
  readonly keepsLocks?: boolean | undefined;
  /** May exceed `recordsMax` up to the end of a batch. */
  readonly takesWholeBatches?: boolean | undefined;
  /** The first batch is returned whatever its size. */
  readonly bytesMax: number;
  readonly waitMsMax: number;
  /** Undefined: the group's share.record.lock.duration.ms. */
  readonly lockMs?: number | undefined;
}

export interface FetchResponse {
  readonly kind: 'fetch';
  /** How long the locks last. */
  readonly lockMs: number;
  /** Only those with records or an error. */
  readonly partitions: readonly FetchedPartition[];
}

export interface FetchedPartition extends PartitionOutcome {
  readonly topicId?: Uuid | undefined;
  /** In order. They may have more records than were acquired: skip those. */
  readonly batches: readonly Uint8Array[];
  readonly acquired: readonly AcquiredRecords[];
}

export interface OffsetRange {
  readonly firstOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
}

export interface AcquiredRecords extends OffsetRange {
  /** From 1 on: Kafka's delivery count. */
  readonly attempt: number;
  /** The last attempt of a record that may have crashed its earlier workers. A member that keeps its locks runs it alone, and renews the lock right before: only then does the attempt count. */
  readonly isSuspect?: boolean | undefined;
}

/** In the order of Kafka's numbers. `gap`: there was no record at this offset. `renew` starts the lock again. */
export const ACKNOWLEDGE_TYPES = ['gap', 'accept', 'release', 'reject', 'renew'] as const;
export type AcknowledgeType = (typeof ACKNOWLEDGE_TYPES)[number];

export interface Acknowledgement extends OffsetRange {
  /** One for all offsets, or one for each. */
  readonly types: readonly AcknowledgeType[];
  /** With `release`: nobody gets the records before this time has passed. */
  readonly afterMs?: number | undefined;
  /** With `release`: no handler has seen the records, so that was no attempt. Older brokers count it. */
  readonly isUnstarted?: boolean | undefined;
  /** With `release`: the records wait for `afterMs`, but that was no attempt. Older brokers count it. */
  readonly isPostponed?: boolean | undefined;
  /**
   * Records from a later fetch stay with the member: a request may be late or repeated, and they may be at work by then. With
   * `isUnstarted` they are left out, and otherwise the request is refused. Older brokers heed it only with `isUnstarted`.
   */
  readonly upToFetch?: number | undefined;
  /** With `release` or `reject`: for operators, and for the dead letter. */
  readonly reason?: string | undefined;
}

/**
 * Answered when it is stored. All of a partition's count, or none. INVALID_RECORD_STATE: the member does not hold one of the
 * records (any more). After another error they may or may not come again.
 */
export interface AcknowledgeRequest extends ShareMember {
  readonly kind: 'acknowledge';
  /** Set by a member that keeps its locks. A lock that it renews lasts this long, and belongs to this connection from now on. */
  readonly lockMs?: number | undefined;
  readonly partitions: readonly (SharedPartition & {
    /** In rising order, without overlap. */
    readonly acknowledgements: readonly Acknowledgement[];
  })[];
}

export interface AcknowledgeResponse {
  readonly kind: 'acknowledge';
  /** The group's share.record.lock.duration.ms. */
  readonly lockMs: number;
  /** In the order of the request. */
  readonly partitions: readonly PartitionOutcome[];
}

/** Ends the member's fetch, and gives back all that it has acquired over this connection. The end of the connection does so too. */
export interface ReleaseRequest extends ShareMember {
  readonly kind: 'release';
  /** The member has not used the answer to its last fetch, and never will. So those records lose no attempt. */
  readonly ignoresLastFetch?: boolean | undefined;
}

export type ShareRequest =
  | HeartbeatRequest
  | DescribeRequest
  | OffsetsRequest
  | SetOffsetsRequest
  | DeleteOffsetsRequest
  | FetchRequest
  | AcknowledgeRequest
  | ReleaseRequest;

export type ShareResponse =
  | HeartbeatResponse
  | DescribeResponse
  | OffsetsResponse
  | SetOffsetsResponse
  | DeleteOffsetsResponse
  | FetchResponse
  | AcknowledgeResponse
  | { readonly kind: 'release' };

export type ShareRequestKind = ShareRequest['kind'];
export type ShareRequestOf<Kind extends ShareRequestKind> = Extract<ShareRequest, { kind: Kind }>;
export type ShareResponseOf<Kind extends ShareRequestKind> = Extract<ShareResponse, { kind: Kind }>;
