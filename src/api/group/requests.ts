/**
 * The requests that group members and administrators send to a group coordinator, and its
 * responses. They cover Kafka's classic group protocol (KIP-62, 345, 394, 447, 559, 800) and the
 * new consumer protocol (KIP-848, 1251), independently of any wire format. codec.ts encodes them.
 *
 * A rejected request throws a BrokerError. Where Kafka reports errors per partition, member or
 * group, the response holds the error name.
 */
import type { ErrorName } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { ProducerIdentity, TransactionClaim } from '../../model/transaction-types.ts';
import type { LagSample, LagTrend } from './lag-trend.ts';

/** Identifies the member in each of its requests. */
export interface MemberIdentity {
  readonly groupId: string;
  /**
   * The group generation or, with the new consumer protocol, the member epoch. A client that is not
   * a member sends -1 and an empty `memberId`. Such a client may commit only while the group is
   * empty.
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
  /** The id of the joining member. Empty for a new member. */
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  /** Kafka's group protocol type. Consumers send 'consumer'. */
  readonly protocolType: string;
  /** The protocols in the order of the member's preference. */
  readonly protocols: readonly GroupProtocol[];
  /**
   * If true, a new dynamic member first receives its id (see `isMemberIdRequired`) and must join
   * again with it (KIP-394).
   */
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
  /**
   * If true, the client has not joined yet and must retry with this `memberId` (Kafka's
   * MEMBER_ID_REQUIRED). The other fields are meaningless.
   */
  readonly isMemberIdRequired: boolean;
  readonly memberId: string;
  readonly generationId: number;
  readonly protocolType: string;
  /** The protocol that the group chose. */
  readonly protocolName: string;
  /** The member id of the group leader, which computes the assignment. */
  readonly leader: string;
  /**
   * True if the group leader rejoined as a static member and must not compute a new assignment
   * (KIP-814).
   */
  readonly skipAssignment: boolean;
  /** The members of the group. Only the response to the group leader lists them. */
  readonly members: readonly JoinedMember[];
}

export interface SyncGroupRequest extends MemberIdentity {
  readonly kind: 'sync';
  /**
   * The protocol type and name that the member expects. The coordinator validates them if they are
   * present (KIP-559).
   */
  readonly protocolType?: string;
  readonly protocolName?: string;
  /**
   * The assignment for each member. Only the group leader fills this in. Other members send an
   * empty list.
   */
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
  /**
   * The members that leave. A static member may be identified by its instance id alone, with an
   * empty `memberId`.
   */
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
 * - UNSUPPORTED_VERSION: the cluster upgrade that enables this protocol has not been finalized.
 * - GROUP_ID_NOT_FOUND on a join: the group is of another type and cannot be converted.
 * - FENCED_MEMBER_EPOCH or UNKNOWN_MEMBER_ID: the client must drop all partitions and rejoin.
 */
export interface ConsumerHeartbeatRequest {
  readonly kind: 'consumer-heartbeat';
  readonly groupId: string;
  /**
   * The member id, which the client generates and keeps. If a joining member sends an empty id, the
   * coordinator generates one.
   */
  readonly memberId: string;
  /**
   * The member epoch from the last response, or a special value: 0 to join, -1 to leave, or -2 to
   * leave temporarily as a static member.
   */
  readonly memberEpoch: number;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rackId?: string;
  /** How long the member may take to revoke partitions. */
  readonly rebalanceTimeoutMs?: number;
  readonly topics?: readonly string[];
  /**
   * The regex for the topics to subscribe to. It uses RE2 syntax and must match the whole topic
   * name. An empty string removes the regex subscription. Supported only on the Kafka listener.
   */
  readonly regex?: string;
  /** The server-side assignor that the member prefers: 'uniform' or 'range'. */
  readonly assignor?: string;
  /**
   * The partitions that the member still reads or commits offsets for.
   *
   * If a member misses a response, its next heartbeat has an outdated epoch. The coordinator
   * accepts that heartbeat only if this field is present and all the listed partitions still belong
   * to the member. Otherwise, the member is fenced.
   */
  readonly owned?: readonly PartitionsOfTopic[];
  /** Flotilla's client only: why the member leaves, for the group's history. */
  readonly reason?: string;
  /**
   * Flotilla's client only: overrides the group's session timeout, within
   * group.min.session.timeout.ms and group.max.session.timeout.ms.
   */
  readonly sessionTimeoutMs?: number;
  /**
   * Flotilla's client only: turns the heartbeat into a long poll. While the member's epoch and
   * assignment are unchanged, the coordinator can delay the response by up to this time, capped at
   * the heartbeat interval. A new heartbeat from the member ends the wait.
   */
  readonly waitMs?: number;
}

export interface ConsumerHeartbeatResponse {
  readonly kind: 'consumer-heartbeat';
  readonly memberId: string;
  readonly memberEpoch: number;
  /**
   * The time until the next heartbeat is due. A member that is waiting for partitions gets a
   * shorter interval, so that it receives them sooner. This does not apply if the member long-polls
   * with `waitMs`.
   */
  readonly heartbeatIntervalMs: number;
  /**
   * All partitions that the member may read. Present if the heartbeat request was full (it carried
   * all fields), and whenever the assignment has changed.
   */
  readonly assignment?: readonly AssignedTopic[];
  /**
   * Set while the target assignment is older than the group epoch, or the member has not reached
   * its target assignment yet. In Flotilla's client, `consumer.run()` waits for this flag to clear.
   */
  readonly isPending?: true;
}

export interface CommitOffsetsRequest extends MemberIdentity {
  readonly kind: 'commit-offsets';
  readonly offsets: readonly OffsetToCommit[];
  /**
   * If set, the offsets take effect only when this transaction commits. Unlike a regular commit, a
   * transactional commit without a member id is accepted even while the group has members.
   */
  readonly transaction?: TransactionClaim & ProducerIdentity;
  /**
   * Set if the request is a Kafka OffsetCommit older than version 9. Such a request fails with
   * UNSUPPORTED_VERSION if the member uses the new consumer protocol.
   */
  readonly predatesEpochs?: true;
}

export interface OffsetToCommit extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number;
  /** The leader epoch of the last record that was read. */
  readonly leaderEpoch?: number;
  /** Arbitrary application data, up to offset.metadata.max.bytes. */
  readonly metadata: string;
  /**
   * If set, the coordinator ignores this offset when a higher one is committed or pending, so that
   * a delayed duplicate of the request cannot rewind the group.
   */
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
  /** The member id and generation are validated if they are present. KIP-848 clients send them. */
  readonly memberId?: string;
  readonly generationId?: number;
  /**
   * The partitions whose committed offsets are requested. Default: all partitions for which the
   * group has offsets.
   */
  readonly partitions?: readonly TopicPartition[];
  /**
   * Returns a committed offset of 0 as it is, instead of the log start offset. The client then
   * notices that records were deleted before the group read them.
   */
  readonly keepsZero?: true;
}

export interface CommittedOffset extends TopicPartition {
  /** The committed offset, or undefined if nothing is committed. */
  readonly offset: number | undefined;
  readonly leaderEpoch?: number;
  readonly metadata: string;
  /**
   * Set if an open transaction has a pending offset commit for the partition. A consumer that
   * starts from `offset` might reprocess that transaction's input (KIP-447).
   */
  readonly isUnstable?: true;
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
  /** The member's metadata for the chosen protocol. Empty during a rebalance. */
  readonly metadata: Uint8Array;
  readonly assignment: Uint8Array;
  /**
   * Extra details about the member, present only if its group is not a classic group.
   *
   * For such a group, `metadata` and `assignment` are converted to the classic encoding, and are
   * filled in even during a rebalance.
   */
  readonly details?: ConsumerDetails;
}

export interface ConsumerDetails {
  readonly memberEpoch: number;
  /** True if the member uses the classic protocol in a group that uses the new one. */
  readonly isClassic: boolean;
  readonly rackId?: string;
  readonly topics: readonly string[];
  readonly regex?: string;
  readonly assigned: readonly AssignedTopic[];
  /** The partitions that the member will have once the group is stable. */
  readonly target: readonly AssignedTopic[];
}

export interface GroupDescription {
  readonly groupId: string;
  /** The type of the group. Absent for a classic group. */
  readonly type?: GroupType;
  /**
   * Set if the group could not be described, in which case the other fields are meaningless. A
   * group that does not exist is 'Dead', with no error.
   */
  readonly error?: ErrorName;
  readonly state: GroupState;
  /** The generation of a classic group. For other group types, this is the group epoch. */
  readonly generationId: number;
  /** The group epoch for which the members' target assignments were computed. */
  readonly assignmentEpoch?: number;
  readonly protocolType: string;
  /**
   * The protocol name of a classic group. For other group types, this is the name of the assignor.
   */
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
  /** Lists only groups in one of these states. Default: groups in any state. */
  readonly states?: readonly string[];
  /** `GroupType` names, matched case-insensitively. Default: groups of any type. */
  readonly types?: readonly string[];
  /**
   * If true, each listed group also includes its member count, its total lag, and the trend of that
   * lag.
   */
  readonly withLag?: boolean;
  /** Lists only groups that read this topic. With `withLag`, their lag is for this topic. */
  readonly topic?: string;
}

export interface GroupListing {
  readonly groupId: string;
  /** The type of the group. Absent for a classic group. */
  readonly type?: GroupType;
  readonly protocolType: string;
  readonly state: GroupState;
  readonly members?: number;
  /**
   * The total lag of all partitions, as of a few seconds ago. Absent if unknown or not measured
   * yet.
   */
  readonly lag?: number;
  readonly trend?: LagTrend;
  /** How many partitions of the topic the group reads, if the request named a topic. */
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
  /**
   * The result for each group, with an error such as NON_EMPTY_GROUP or GROUP_ID_NOT_FOUND if the
   * request failed for that group.
   */
  readonly groups: readonly { readonly groupId: string; readonly error?: ErrorName }[];
}

export interface DeleteOffsetsRequest {
  readonly kind: 'delete-offsets';
  readonly groupId: string;
  readonly partitions: readonly TopicPartition[];
}

export interface DeleteOffsetsResponse {
  readonly kind: 'delete-offsets';
  /**
   * The result for each partition. The error is GROUP_SUBSCRIBED_TO_TOPIC if a member subscribes to
   * the partition's topic.
   */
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
  /** When the member joined. Absent if that was before this coordinator took over. */
  readonly joinedAtMs?: number;
  /** When the coordinator last received a heartbeat, commit, join or sync from the member. */
  readonly heardAtMs: number;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  /** True if a rebalance is waiting for this member. */
  readonly isAwaited: boolean;
  /**
   * When the group started waiting for this member. Only set for groups that use the new consumer
   * protocol.
   */
  readonly awaitedSinceMs?: number;
  /**
   * How and when the member's connection ended. Absent if the member has sent a request since then.
   */
  readonly connection?: { readonly how: ConnectionEnd; readonly atMs: number };
  /** The member's subscribed topics, if it is a consumer. */
  readonly topics: readonly string[];
}

export interface OffsetTrail extends TopicPartition {
  /**
   * When the offset was committed. Absent if a member reads the partition but nothing is committed.
   */
  readonly committedAtMs?: number;
  /** The lag samples of the partition, oldest first. */
  readonly samples: readonly LagSample[];
}

export interface InspectGroupResponse {
  readonly kind: 'inspect';
  /** The coordinator's current time, against which to compare the other timestamps. */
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
  /**
   * True if the client sends heartbeats even while its message handlers are busy, and reconnects
   * immediately after a disconnect. If such a client closes its connection, the coordinator may
   * remove the member before the full session timeout has passed.
   */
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
