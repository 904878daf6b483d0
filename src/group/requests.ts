/**
 * What the members of a consumer group and its administrators ask of the group's coordinator, and its answers: Kafka's
 * classic group protocol (KIP-62, 345, 394, 447, 559, 800) and its new consumer protocol (KIP-848, 1251), in no door's
 * words. codec.ts has them as bytes.
 *
 * A refusal is a BrokerError; where Kafka answers per partition, per member or per group, the answer holds the name.
 */
import type { ErrorName } from '../model/errors.ts';
import type { Uuid } from '../model/ids.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { ProducerIdentity, TransactionClaim } from '../model/transactions.ts';
import type { LagSample, LagTrend } from './lag-trend.ts';

/** Identifies the member in each of its requests. */
export interface MemberIdentity {
  readonly groupId: string;
  /**
   * With the new consumer protocol, the member's epoch. -1 with an empty `memberId`: not as a member; such a commit is
   * allowed while the group is empty.
   */
  readonly generationId: number;
  readonly memberId: string;
  /** Static membership (KIP-345). */
  readonly groupInstanceId?: string;
}

export interface GroupProtocol {
  /** The name of an assignor. */
  readonly name: string;
  /** The member's subscription, opaque to the coordinator. */
  readonly metadata: Uint8Array;
}

export interface JoinGroupRequest {
  readonly kind: 'join';
  readonly groupId: string;
  /** Empty: a new member. */
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  /** 'consumer' for consumers. */
  readonly protocolType: string;
  /** The protocols in the order of the member's preference. */
  readonly protocols: readonly GroupProtocol[];
  /** KIP-394: a new dynamic member first gets its id (`memberIdRequired`) and joins again with it. */
  readonly requiresKnownMemberId: boolean;
  readonly reason?: string;
}

export interface JoinedMember {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly metadata: Uint8Array;
}

export interface JoinGroupResponse {
  readonly kind: 'join';
  /** Not joined yet: join again with this `memberId` (Kafka's MEMBER_ID_REQUIRED); the rest says nothing. */
  readonly isMemberIdRequired: boolean;
  readonly memberId: string;
  readonly generationId: number;
  readonly protocolType: string;
  /** The chosen one. */
  readonly protocolName: string;
  /** The member id of the member that assigns. */
  readonly leader: string;
  /** KIP-814: the leader came back as a static member and must not assign again. */
  readonly skipAssignment: boolean;
  /** All members, only for the leader. */
  readonly members: readonly JoinedMember[];
}

export interface SyncGroupRequest extends MemberIdentity {
  readonly kind: 'sync';
  /** Checked when they are there (KIP-559). */
  readonly protocolType?: string;
  readonly protocolName?: string;
  /** The assignments that the leader made; empty from other members. */
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[];
}

export interface SyncGroupResponse {
  readonly kind: 'sync';
  readonly protocolType: string;
  readonly protocolName: string;
  readonly assignment: Uint8Array;
}

export interface HeartbeatRequest extends MemberIdentity {
  readonly kind: 'heartbeat';
}

export interface HeartbeatResponse {
  readonly kind: 'heartbeat';
}

export interface LeaveGroupRequest {
  readonly kind: 'leave';
  readonly groupId: string;
  /** A static member may leave by its instance id alone, with an empty `memberId`. */
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId?: string;
    readonly reason?: string;
  }[];
}

export interface LeaveGroupResponse {
  readonly kind: 'leave';
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId?: string;
    readonly error?: ErrorName;
  }[];
}

export interface PartitionsOfTopic {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export interface AssignedTopic extends PartitionsOfTopic {
  readonly topic: string;
}

/**
 * The only request of a member with the new consumer protocol. An absent field is unchanged. A request is full if it has
 * `rebalanceTimeoutMs`, `owned`, and `topics` or `regex`. A join is full and owns nothing.
 *
 * UNSUPPORTED_VERSION: the cluster is not finalised for this protocol. GROUP_ID_NOT_FOUND at a join: the group is of another
 * type and cannot be converted. FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID: drop all partitions, and join again.
 */
export interface ConsumerHeartbeatRequest {
  readonly kind: 'consumer-heartbeat';
  readonly groupId: string;
  /** The client draws it and keeps it. If it is empty at a join, the coordinator draws one. */
  readonly memberId: string;
  /** 0 joins, -1 leaves, -2 says that a static member will return. Otherwise the epoch of the last answer. */
  readonly memberEpoch: number;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rackId?: string;
  /** How long the member may take to give partitions back. */
  readonly rebalanceTimeoutMs?: number;
  readonly topics?: readonly string[];
  /** In RE2's syntax, for whole names. Empty: no regex any more. Only through Kafka's door. */
  readonly regex?: string;
  /** 'uniform' or 'range'. */
  readonly assignor?: string;
  /** What the member still reads or commits for. Only with it is the epoch before the last accepted, after a lost answer. */
  readonly owned?: readonly PartitionsOfTopic[];
  /** Own client only: instead of the group's, within group.min.session.timeout.ms and group.max.session.timeout.ms. */
  readonly sessionTimeoutMs?: number;
  /**
   * Own client only: an answer that changes neither epoch nor assignment may wait for a change this long, and at most for
   * the heartbeat interval. The member's next heartbeat ends the wait.
   */
  readonly waitMs?: number;
}

export interface ConsumerHeartbeatResponse {
  readonly kind: 'consumer-heartbeat';
  readonly memberId: string;
  readonly memberEpoch: number;
  /** When the next heartbeat is due. Without `waitMs` it is shorter while the member waits for partitions. */
  readonly heartbeatIntervalMs: number;
  /** All that the member may read. Present after a full request, and when it has changed. */
  readonly assignment?: readonly AssignedTopic[];
  /**
   * For our own client, whose `run` waits for this to end: the group's target is older than the group epoch, or the member
   * has not reached it.
   */
  readonly isPending?: true;
}

export interface CommitOffsetsRequest extends MemberIdentity {
  readonly kind: 'commit-offsets';
  readonly offsets: readonly OffsetToCommit[];
  /** The offsets count only when this transaction commits. Then a client that names no member may always send them. */
  readonly transaction?: TransactionClaim & ProducerIdentity;
  /** Kafka's OffsetCommit before version 9. A member with the new consumer protocol gets UNSUPPORTED_VERSION for it. */
  readonly predatesEpochs?: true;
}

export interface OffsetToCommit extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number;
  /** The leader epoch of the last record that was read. */
  readonly leaderEpoch?: number;
  /** Whatever the application wants to keep with it; at most offset.metadata.max.bytes. */
  readonly metadata: string;
  /** Ignore it if a higher offset is committed or pending, so that a delayed copy of the request cannot move the group back. */
  readonly onlyForward?: true;
}

export interface CommitOffsetsResponse {
  readonly kind: 'commit-offsets';
  readonly partitions: readonly PartitionOutcome[];
}

export interface PartitionOutcome extends TopicPartition {
  readonly error?: ErrorName;
}

export interface FetchOffsetsRequest {
  readonly kind: 'fetch-offsets';
  readonly groupId: string;
  /** Checked when they are there (KIP-848 clients send them). */
  readonly memberId?: string;
  readonly generationId?: number;
  /** Default: all partitions for which the group has offsets. */
  readonly partitions?: readonly TopicPartition[];
}

export interface CommittedOffset extends TopicPartition {
  /** Undefined if nothing is committed. */
  readonly offset: number | undefined;
  readonly leaderEpoch?: number;
  readonly metadata: string;
  /** An open transaction has another offset for the partition. A reader that starts here might repeat its work (KIP-447). */
  readonly isUnstable?: true;
}

export interface FetchOffsetsResponse {
  readonly kind: 'fetch-offsets';
  readonly offsets: readonly CommittedOffset[];
}

/** Kafka's names of them. */
export type ClassicGroupState =
  'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead';
export type GroupState = ClassicGroupState | 'Assigning' | 'Reconciling';

/** A group id is of one type at a time. */
export type GroupType = 'classic' | 'consumer' | 'share';

export interface DescribeGroupsRequest {
  readonly kind: 'describe';
  readonly groupIds: readonly string[];
}

export interface GroupMemberDescription {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  /** The member's metadata for the chosen protocol. Empty during a rebalance. */
  readonly metadata: Uint8Array;
  readonly assignment: Uint8Array;
  /** In groups that are not classic. There `metadata` and `assignment` say the same in classic bytes, in every state. */
  readonly details?: ConsumerDetails;
}

export interface ConsumerDetails {
  readonly memberEpoch: number;
  /** It speaks the classic protocol in a group of the new one. */
  readonly isClassic: boolean;
  readonly rackId?: string;
  readonly topics: readonly string[];
  readonly regex?: string;
  readonly assigned: readonly AssignedTopic[];
  /** What it will have when the group is stable. */
  readonly target: readonly AssignedTopic[];
}

export interface GroupDescription {
  readonly groupId: string;
  /** Absent: classic. */
  readonly type?: GroupType;
  /** When it could not be described: the rest says nothing. A group that does not exist is 'Dead' without an error. */
  readonly error?: ErrorName;
  readonly state: GroupState;
  /** In groups that are not classic, the group epoch. */
  readonly generationId: number;
  /** The group epoch for which the targets of the members were computed. */
  readonly assignmentEpoch?: number;
  readonly protocolType: string;
  /** In groups that are not classic, the assignor. */
  readonly protocolName: string;
  readonly members: readonly GroupMemberDescription[];
  /** Set by the guard of this broker if it removed topics that the client may not describe. It is not sent. */
  readonly hasHiddenTopics?: true;
}

export interface DescribeGroupsResponse {
  readonly kind: 'describe';
  readonly groups: readonly GroupDescription[];
}

export interface ListGroupsRequest {
  readonly kind: 'list';
  /** Default: groups in any state. */
  readonly states?: readonly string[];
  /** Default: groups of any type. Names of `GroupType`, in any case. */
  readonly types?: readonly string[];
  /** Asks for members, lag and trend as well. */
  readonly withLag?: boolean;
  /** Only groups that read this topic, with `withLag` for their lag there. */
  readonly topic?: string;
}

export interface GroupListing {
  readonly groupId: string;
  /** Absent: classic. */
  readonly type?: GroupType;
  readonly protocolType: string;
  readonly state: GroupState;
  readonly members?: number;
  /** The lag of all partitions together, some seconds ago. Absent: not known, or not yet. */
  readonly lag?: number;
  readonly trend?: LagTrend;
  /** How many partitions of the topic it reads, if it was asked for one. */
  readonly partitions?: number;
}

export interface ListGroupsResponse {
  readonly kind: 'list';
  readonly groups: readonly GroupListing[];
}

export interface DeleteGroupsRequest {
  readonly kind: 'delete';
  readonly groupIds: readonly string[];
}

export interface DeleteGroupsResponse {
  readonly kind: 'delete';
  /** NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND, ... */
  readonly groups: readonly { readonly groupId: string; readonly error?: ErrorName }[];
}

export interface DeleteOffsetsRequest {
  readonly kind: 'delete-offsets';
  readonly groupId: string;
  readonly partitions: readonly TopicPartition[];
}

export interface DeleteOffsetsResponse {
  readonly kind: 'delete-offsets';
  /** GROUP_SUBSCRIBED_TO_TOPIC while a member reads it. */
  readonly partitions: readonly PartitionOutcome[];
}

/** What the coordinator knows beside what is committed. Who looks for a silent consumer needs it. */
export interface InspectGroupRequest {
  readonly kind: 'inspect';
  readonly groupId: string;
}

/** How a connection to a client ended: its side closed it, or nothing answered any more. */
export type ConnectionEnd = 'closed' | 'silent';

export interface MemberSigns {
  readonly memberId: string;
  /** When the member joined. Absent: before the coordinator took over. */
  readonly joinedAtMs?: number;
  /** When its last heartbeat, commit, join or sync came. */
  readonly heardAtMs: number;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  /** The group rebalances, and waits for it. */
  readonly isAwaited: boolean;
  /** Since when, in a group with the new consumer protocol. */
  readonly awaitedSinceMs?: number;
  /** How and when the member's connection ended, if nothing has come from it since. */
  readonly connection?: { readonly how: ConnectionEnd; readonly atMs: number };
  /** What it subscribes to, if it is a consumer. */
  readonly topics: readonly string[];
}

export interface OffsetTrail extends TopicPartition {
  /** Not there: nothing is committed, and a member reads it all the same. */
  readonly committedAtMs?: number;
  /** The oldest first. */
  readonly samples: readonly LagSample[];
}

export interface InspectGroupResponse {
  readonly kind: 'inspect';
  /** The time of the coordinator, for comparing with the others. */
  readonly atMs: number;
  readonly members: readonly MemberSigns[];
  readonly partitions: readonly OffsetTrail[];
}

/** The connection of a member has ended. Brokers say so among each other; clients may not. */
export interface ClientGoneRequest {
  readonly kind: 'client-gone';
  readonly groupId: string;
  readonly memberId: string;
  readonly how: ConnectionEnd;
  /** Its heartbeats do not wait for its handlers, and it connects again at once. */
  readonly returnsSoon?: boolean;
}

export interface ClientGoneResponse {
  readonly kind: 'client-gone';
}

/** For a share group. Brokers send it to each other; clients may not. */
export interface ShareCallRequest {
  readonly kind: 'share';
  readonly groupId: string;
  /** As share/coordinator-calls.ts encodes it; the answer likewise. */
  readonly call: Uint8Array;
}

export type GroupRequest =
  | ShareCallRequest
  | JoinGroupRequest
  | SyncGroupRequest
  | HeartbeatRequest
  | LeaveGroupRequest
  | ConsumerHeartbeatRequest
  | CommitOffsetsRequest
  | FetchOffsetsRequest
  | DescribeGroupsRequest
  | ListGroupsRequest
  | DeleteGroupsRequest
  | DeleteOffsetsRequest
  | InspectGroupRequest
  | ClientGoneRequest;

export type GroupResponse =
  | { readonly kind: 'share'; readonly answer: Uint8Array }
  | JoinGroupResponse
  | SyncGroupResponse
  | HeartbeatResponse
  | LeaveGroupResponse
  | ConsumerHeartbeatResponse
  | CommitOffsetsResponse
  | FetchOffsetsResponse
  | DescribeGroupsResponse
  | ListGroupsResponse
  | DeleteGroupsResponse
  | DeleteOffsetsResponse
  | InspectGroupResponse
  | ClientGoneResponse;

export type GroupRequestKind = GroupRequest['kind'];
export type GroupRequestOf<Kind extends GroupRequestKind> = Extract<GroupRequest, { kind: Kind }>;
export type GroupResponseOf<Kind extends GroupRequestKind> = Extract<GroupResponse, { kind: Kind }>;
