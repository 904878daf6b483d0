/**
 * The coordinator's state for a group that uses the new consumer protocol (KIP-848). The members
 * are stored here, so the member list of the owning `Group` object stays empty. That `Group` holds
 * what both the classic and the new protocol need: the offsets, their expiry, and the last
 * assignment.
 *
 * The protocol uses three epochs:
 *
 *   group epoch        increases when members, subscriptions or partitions change
 *   assignment epoch   the group epoch for which the target assignment was computed
 *   member epoch       the assignment epoch that a member has reached
 *
 * See target-assignment.ts and reconcile-member-assignment.ts. This class only holds state.
 * Persistent fields change only through changes.ts.
 */
import { BrokerError } from '../../../../model/errors.ts';
import type { Uuid } from '../../../../model/ids.ts';
import type { PartitionKey } from '../../../../model/topic-partition.ts';
import type { GroupState, MemberIdentity, MemberSigns } from '../../../../api/group/requests.ts';
import { NO_GRANTS, NO_PARTITIONS, type Partitions } from './partition-set.ts';
import type { Pattern } from './compile-subscription-regex.ts';
import type { Profile, Progress, RecordValues } from './records.ts';
import type { ConsumerGroupContext, ConsumerTimes, TopicFilter } from './coordinator-context.ts';

export const JOIN_EPOCH = 0;
/**
 * The epoch of a static member that has shut down. It keeps its partitions until it returns or its
 * session expires.
 */
export const STATIC_LEAVE_EPOCH = -2;

export const NO_PROGRESS: Progress = {
  epoch: JOIN_EPOCH,
  previousEpoch: JOIN_EPOCH,
  state: 'stable',
  assigned: NO_GRANTS,
  revoking: NO_GRANTS,
};

/** A long-polling heartbeat, whose response is held until something changes. */
export interface HeldHeartbeat {
  readonly token: number;
  readonly untilMs: number;
  readonly isFull: boolean;
  readonly wasPending: boolean;
}

/**
 * The coordinator periodically searches for the topics that match a subscription regex. This is the
 * state of that search for one regex (see resolve-regex-subscriptions.ts).
 */
export interface Resolution {
  dueAtMs: number;
  beganAtMs: number;
  /**
   * Set while the regex is being matched against the topic names. Each call to the coordinator
   * checks only some of the names.
   */
  search: Search | undefined;
}

interface Search {
  readonly pattern: Pattern;
  readonly names: readonly string[];
  readonly matched: string[];
  next: number;
}

export class ConsumerMember {
  readonly memberId: string;
  profile: Profile;
  progress = NO_PROGRESS;
  target: Partitions = NO_PARTITIONS;
  sessionDeadlineMs = Number.POSITIVE_INFINITY;
  /**
   * The action that this member must complete by the deadline `byMs`. `revoke` means giving up
   * partitions. `join` and `sync` apply only to members that use the classic protocol, and mean
   * sending JoinGroup or SyncGroup.
   */
  awaited: { readonly kind: 'revoke' | 'join' | 'sync'; readonly byMs: number } | undefined;
  held: HeldHeartbeat | undefined;
  /** True if the member has reported owning exactly its assigned partitions. */
  hasConfirmed = false;
  /**
   * Tests whether the member has permission to describe a topic. Undefined until this coordinator
   * receives a request from the member.
   */
  mayDescribe: TopicFilter | undefined;
  /**
   * When the member joined the group. Undefined if it joined before this coordinator became active.
   */
  joinedAtMs: number | undefined;
  heardAtMs = 0;
  /** How and when the member's connection ended. The member's next request clears it. */
  connection: MemberSigns['connection'];

  constructor(memberId: string, profile: Profile) {
    this.memberId = memberId;
    this.profile = profile;
  }

  get isClassic(): boolean {
    return this.profile.classicProtocols !== undefined;
  }

  get isAway(): boolean {
    return this.progress.epoch === STATIC_LEAVE_EPOCH;
  }

  get deadlineMs(): number {
    const never = Number.POSITIVE_INFINITY;
    return Math.min(
      this.sessionDeadlineMs,
      this.awaited?.byMs ?? never,
      this.held?.untilMs ?? never,
    );
  }
}

export class ConsumerGroup {
  readonly id: string;
  readonly cluster: ConsumerGroupContext;
  epoch = 0;
  topicsHash = 0;
  assignmentEpoch = 0;
  readonly members = new Map<string, ConsumerMember>();
  readonly byInstance = new Map<string, ConsumerMember>();
  /** The owner of each partition, including owners that have yet to revoke it. */
  readonly owners = new Map<PartitionKey, ConsumerMember>();
  readonly resolved = new Map<string, RecordValues['regex']>();
  /**
   * For each subscribed regex, the progress of matching it against the topic names, and when the
   * next match is due.
   */
  readonly resolutions = new Map<string, Resolution>();
  /**
   * Each topic's partition count, as of the last computation of the target assignments. A topic
   * that loses all of its subscribers stays in this map until the next computation.
   */
  partitionCounts: ReadonlyMap<Uuid, number> = new Map();
  /**
   * The total size of the members' record keys, plus the overhead of each record. A change to the
   * group can write one record per member, and all those records must fit in one batch. So this
   * size is limited (size-limits.ts).
   */
  keyBytes = 0;
  /** The size of the subscriptions of all members. */
  profileBytes = 0;
  /** The members' target assignments are not computed again before this time. */
  assignableAtMs = 0;
  /** When to check whether the subscribed topics have changed. */
  checkAtMs = Number.POSITIVE_INFINITY;
  /**
   * True if the group has changed since the coordinator last checked its waiting heartbeats
   * (`releaseDue`). Heartbeats can be long polls, so after a change the coordinator must check
   * which waiting members have an update to receive.
   */
  hasChanged = false;
  /**
   * When the group next needs a timeout check. This may be earlier than its first deadline, but
   * never later.
   */
  wakeAtMs = Number.POSITIVE_INFINITY;

  constructor(id: string, cluster: ConsumerGroupContext) {
    this.id = id;
    this.cluster = cluster;
  }

  get times(): ConsumerTimes {
    return this.cluster.timesOf(this.id);
  }

  get state(): GroupState {
    if (this.members.size === 0) return 'Empty';
    if (this.epoch > this.assignmentEpoch) return 'Assigning';
    for (const member of this.members.values()) if (!this.hasArrived(member)) return 'Reconciling';
    return 'Stable';
  }

  /** True if the member has reached its target assignment. */
  hasArrived({ progress }: ConsumerMember): boolean {
    return progress.state === 'stable' && progress.epoch === this.assignmentEpoch;
  }

  /**
   * The topics that the member subscribes to by name, plus those that its regex has matched so far.
   * May contain duplicates.
   */
  topicsOf({ profile: { topics, regex } }: ConsumerMember): readonly string[] {
    const matched = regex === undefined ? undefined : this.resolved.get(regex)?.topics;
    return matched === undefined ? topics : [...topics, ...matched];
  }

  sessionTimeoutOf({ profile }: ConsumerMember): number {
    return profile.sessionTimeoutMs ?? this.times.sessionTimeoutMs;
  }

  /**
   * Looks up a member by instance id if one is given, and otherwise by member id. Throws
   * UNKNOWN_MEMBER_ID if there is none, and FENCED_INSTANCE_ID for a static member that has been
   * replaced.
   */
  existingMember({
    memberId,
    groupInstanceId,
  }: Pick<MemberIdentity, 'memberId' | 'groupInstanceId'>): ConsumerMember {
    const member =
      groupInstanceId === undefined
        ? this.members.get(memberId)
        : this.byInstance.get(groupInstanceId);
    if (member === undefined) throw new BrokerError('UNKNOWN_MEMBER_ID');
    if (member.memberId !== memberId) throw new BrokerError('FENCED_INSTANCE_ID');
    return member;
  }

  /** Records that the member is alive and renews its session. */
  markAlive(member: ConsumerMember, nowMs: number): void {
    member.heardAtMs = nowMs;
    member.connection = undefined;
    member.sessionDeadlineMs = nowMs + this.sessionTimeoutOf(member);
    this.wakeBy(member.sessionDeadlineMs);
  }

  /**
   * Starts waiting for the member to revoke partitions, join or sync, with its rebalance timeout as
   * the deadline. Repeating the call does not extend the deadline.
   */
  demand(member: ConsumerMember, kind: 'revoke' | 'join' | 'sync', nowMs: number): void {
    if (member.awaited?.kind === kind) return;
    member.awaited = { kind, byMs: nowMs + member.profile.rebalanceTimeoutMs };
    this.wakeBy(member.awaited.byMs);
  }

  checkBy(atMs: number): void {
    this.checkAtMs = Math.min(this.checkAtMs, atMs);
    this.wakeBy(atMs);
  }

  markChanged(nowMs: number): void {
    this.hasChanged = true;
    this.wakeBy(nowMs);
  }

  wakeBy(atMs: number): void {
    this.wakeAtMs = Math.min(this.wakeAtMs, atMs);
  }
}
