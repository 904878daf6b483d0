/**
 * The requests that group members and administrators send to a group coordinator, and its
 * responses. They cover Kafka's classic group protocol (KIP-62, 345, 394, 447, 559, 800) and the
 * new consumer protocol (KIP-848, 1251), independently of any wire format. codec.ts encodes them.
 *
 * A rejected request throws a BrokerError. Where Kafka reports errors per partition, member or
 * group, the response holds the error name.
 *
 * protocol/group.proto documents the fields that have the same name there.
 */
import type { ErrorName } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { ProducerIdentity, TransactionClaim } from '../../model/transaction-types.ts';
import type { LagSample, LagTrend } from './lag-trend.ts';

/** Identifies the member in each of its requests. */
export interface MemberIdentity {
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId?: string;
}

export interface GroupProtocol {
  readonly name: string;
  readonly metadata: Uint8Array;
}

export interface JoinGroupRequest {
  readonly kind: 'join';
  readonly groupId: string;
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly protocolType: string;
  readonly protocols: readonly GroupProtocol[];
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
  readonly isMemberIdRequired: boolean;
  readonly memberId: string;
  readonly generationId: number;
  readonly protocolType: string;
  readonly protocolName: string;
  readonly leader: string;
  readonly skipAssignment: boolean;
  readonly members: readonly JoinedMember[];
}

export interface SyncGroupRequest extends MemberIdentity {
  readonly kind: 'sync';
  readonly protocolType?: string;
  readonly protocolName?: string;
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[];
}

export interface SyncGroupResponse {
  readonly kind: 'sync';
  readonly protocolType: string;
  readonly protocolName: string;
  readonly assignment: Uint8Array;
}

/** A record on which a member's handler has failed within the last minute. */
export interface RetriedRecord extends TopicPartition {
  readonly offset: number;
  /** The consecutive failures. */
  readonly failures: number;
}

export interface HeartbeatRequest extends MemberIdentity {
  readonly kind: 'heartbeat';
  readonly retrying?: RetriedRecord;
}

export interface HeartbeatResponse {
  readonly kind: 'heartbeat';
}

export interface LeaveGroupRequest {
  readonly kind: 'leave';
  readonly groupId: string;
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
 * The heartbeat of the new consumer protocol, which members also use to join and leave the group. A
 * member can omit fields that have not changed. A "full" request includes `rebalanceTimeoutMs`,
 * `owned`, and either `topics` or `regex`. To join, a member must send a full request in which
 * `owned` is empty.
 *
 * Errors:
 * - GROUP_ID_NOT_FOUND on a join: the group is of another type and cannot be converted.
 * - FENCED_MEMBER_EPOCH or UNKNOWN_MEMBER_ID: the client must drop all partitions and rejoin.
 */
export interface ConsumerHeartbeatRequest {
  readonly kind: 'consumer-heartbeat';
  readonly retrying?: RetriedRecord;
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rackId?: string;
  readonly rebalanceTimeoutMs?: number;
  readonly topics?: readonly string[];
  readonly regex?: string;
  readonly assignor?: string;
  readonly owned?: readonly PartitionsOfTopic[];
  readonly reason?: string;
  readonly sessionTimeoutMs?: number;
  readonly waitMs?: number;
}

export interface ConsumerHeartbeatResponse {
  readonly kind: 'consumer-heartbeat';
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  readonly assignment?: readonly AssignedTopic[];
  readonly isPending?: true;
}

export interface CommitOffsetsRequest extends MemberIdentity {
  readonly kind: 'commit-offsets';
  readonly offsets: readonly OffsetToCommit[];
  readonly transaction?: TransactionClaim & ProducerIdentity;
  readonly predatesEpochs?: true;
  readonly mayWait?: boolean;
}

export interface OffsetToCommit extends TopicPartition {
  readonly offset: number;
  readonly leaderEpoch?: number;
  readonly metadata: string;
  readonly onlyForward?: true;
  readonly keyLimit?: string | undefined;
  readonly topicId?: Uuid;
  readonly replaces?: number;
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
  readonly memberId?: string;
  readonly generationId?: number;
  readonly partitions?: readonly TopicPartition[];
  readonly keepsZero?: true;
}

export interface CommittedOffset extends TopicPartition {
  readonly offset: number | undefined;
  readonly leaderEpoch?: number;
  readonly metadata: string;
  readonly isUnstable?: true;
  readonly keyLimit?: string | undefined;
  readonly topicId?: Uuid;
}

export interface FetchOffsetsResponse {
  readonly kind: 'fetch-offsets';
  readonly offsets: readonly CommittedOffset[];
}

/** The state names are Kafka's. */
export type ClassicGroupState =
  | 'Empty'
  | 'PreparingRebalance'
  | 'CompletingRebalance'
  | 'Stable'
  | 'Dead';
export type GroupState = ClassicGroupState | 'Assigning' | 'Reconciling';

/** A group id can belong to only one type of group at a time. */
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
  readonly metadata: Uint8Array;
  readonly assignment: Uint8Array;
  readonly details?: ConsumerDetails;
}

export interface ConsumerDetails {
  readonly memberEpoch: number;
  readonly isClassic: boolean;
  readonly rackId?: string;
  readonly topics: readonly string[];
  readonly regex?: string;
  readonly assigned: readonly AssignedTopic[];
  readonly target: readonly AssignedTopic[];
}

export interface GroupDescription {
  readonly groupId: string;
  readonly type?: GroupType;
  readonly error?: ErrorName;
  readonly state: GroupState;
  readonly generationId: number;
  readonly assignmentEpoch?: number;
  readonly protocolType: string;
  readonly protocolName: string;
  readonly members: readonly GroupMemberDescription[];
  /**
   * Set by this broker's authorization layer if it removed topics that the client may not describe.
   * Not sent over the wire.
   */
  readonly hasHiddenTopics?: true;
}

export interface DescribeGroupsResponse {
  readonly kind: 'describe';
  readonly groups: readonly GroupDescription[];
}

export interface ListGroupsRequest {
  readonly kind: 'list';
  readonly states?: readonly string[];
  readonly types?: readonly string[];
  readonly withLag?: boolean;
  /** If true, an unavailable coordinator is reported in `unlisted`, and does not fail the request. */
  readonly allowsPartial?: boolean;
  readonly topic?: string;
}

export interface GroupListing {
  readonly groupId: string;
  readonly type?: GroupType;
  readonly protocolType: string;
  readonly state: GroupState;
  readonly members?: number;
  readonly lag?: number;
  readonly trend?: LagTrend;
  readonly partitions?: number;
  /** Set if the group was measured and has no `lag`. It is 0 if the group reads no partition. */
  readonly unknownPartitions?: number;
  /** The lag of the other partitions, to which `trend` then refers. */
  readonly partialLag?: number;
  /** A share group's records whose retry is not due yet. */
  readonly delayed?: number;
}

export interface ListGroupsResponse {
  readonly kind: 'list';
  readonly groups: readonly GroupListing[];
  /** The partitions of `__consumer_offsets` whose groups are missing. */
  readonly unlisted?: readonly number[];
}

export interface DeleteGroupsRequest {
  readonly kind: 'delete';
  readonly groupIds: readonly string[];
}

export interface DeleteGroupsResponse {
  readonly kind: 'delete';
  readonly groups: readonly { readonly groupId: string; readonly error?: ErrorName }[];
}

export interface DeleteOffsetsRequest {
  readonly kind: 'delete-offsets';
  readonly groupId: string;
  readonly partitions: readonly TopicPartition[];
}

export interface DeleteOffsetsResponse {
  readonly kind: 'delete-offsets';
  readonly partitions: readonly PartitionOutcome[];
}

/**
 * Asks for the coordinator's in-memory view of a group, which is needed to diagnose a stalled
 * consumer.
 */
export interface InspectGroupRequest {
  readonly kind: 'inspect';
  readonly groupId: string;
}

/** How a client connection ended: the client closed it, or stopped responding. */
export type ConnectionEnd = 'closed' | 'silent';

export interface MemberSigns {
  readonly memberId: string;
  readonly joinedAtMs?: number;
  readonly heardAtMs: number;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly isAwaited: boolean;
  readonly awaitedSinceMs?: number;
  readonly connection?: { readonly how: ConnectionEnd; readonly atMs: number };
  /** Set together with `connection`, whose end can shorten the session. */
  readonly expiresAtMs?: number;
  readonly topics: readonly string[];
  readonly retrying?: RetriedRecord;
}

export interface OffsetTrail extends TopicPartition {
  readonly committedAtMs?: number;
  /** The lag samples of the partition, oldest first. */
  readonly samples: readonly LagSample[];
}

export interface InspectGroupResponse {
  readonly kind: 'inspect';
  readonly atMs: number;
  readonly members: readonly MemberSigns[];
  readonly partitions: readonly OffsetTrail[];
}

/** Reports that a member's connection has ended. Only brokers may send this request. */
export interface ClientGoneRequest {
  readonly kind: 'client-gone';
  readonly groupId: string;
  readonly memberId: string;
  readonly how: ConnectionEnd;
  readonly returnsSoon?: boolean;
}

export interface ClientGoneResponse {
  readonly kind: 'client-gone';
}

/** A call to the coordinator of a share group. Only brokers may send this request. */
export interface ShareCallRequest {
  readonly kind: 'share';
  readonly groupId: string;
  /**
   * The encoded request. Its format, and that of the response, is defined in
   * features/groups/state/share/coordinator-rpc-codec.ts.
   */
  readonly call: Uint8Array;
}

/** By topic, a hash of the keys that a client's token may read. */
export type KeyLimits = ReadonlyMap<string, string>;

/** Set by the authorization layer, never by a client. */
interface Limited {
  readonly keyLimits?: KeyLimits | undefined;
}

export type GroupRequest = ClientGroupRequest & Limited;

type ClientGroupRequest =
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
