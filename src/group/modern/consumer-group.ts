/**
 * A group with the new consumer protocol (KIP-848) as its coordinator knows it. Its home is a `Group`, which stays empty and
 * keeps what all groups have: offsets, their expiry and the past.
 *
 *   group epoch        rises when members, subscriptions or partitions change
 *   assignment epoch   the group epoch for which the targets were computed (targets.ts)
 *   member epoch       the assignment epoch that the member has reached (reconcile.ts)
 *
 * It decides nothing. What is on record changes only through changes.ts.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import type { PartitionKey } from '../../model/topic-partition.ts';
import type { GroupState, MemberIdentity, MemberSigns } from '../requests.ts';
import { NO_GRANTS, NO_PARTITIONS, type Partitions } from './partitions.ts';
import type { Pattern } from './pattern.ts';
import type { Profile, Progress, RecordValues } from './records.ts';
import type { ConsumerGroupContext, ConsumerTimes, TopicFilter } from './cluster-context.ts';

export const JOIN_EPOCH = 0;
/** A static member has stopped, and keeps its partitions until it returns or its session ends. */
export const AWAY_EPOCH = -2;

export const NO_PROGRESS: Progress = {
  epoch: JOIN_EPOCH,
  previousEpoch: JOIN_EPOCH,
  state: 'stable',
  assigned: NO_GRANTS,
  revoking: NO_GRANTS,
};

/** A heartbeat whose answer waits for news. */
export interface HeldHeartbeat {
  readonly token: number;
  readonly untilMs: number;
  readonly isFull: boolean;
  readonly wasPending: boolean;
}

/** When the topics of a regex are looked for: regex.ts. */
export interface Resolution {
  dueAtMs: number;
  beganAtMs: number;
  /** Set while the names are gone through, a slice in each turn. */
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
  /** What the group waits for, and until when: partitions, or a classic member's join or sync. */
  duty: { readonly kind: 'revoke' | 'join' | 'sync'; readonly byMs: number } | undefined;
  held: HeldHeartbeat | undefined;
  /** It has reported just the partitions that it is assigned. */
  hasConfirmed = false;
  /** Undefined until this coordinator hears from it. */
  mayDescribe: TopicFilter | undefined;
  /** Undefined: before this coordinator. */
  joinedAtMs: number | undefined;
  heardAtMs = 0;
  /** Set from the end of its connection until something comes from it again. */
  connection: MemberSigns['connection'];

  constructor(memberId: string, profile: Profile) {
    this.memberId = memberId;
    this.profile = profile;
  }

  get isClassic(): boolean {
    return this.profile.classicProtocols !== undefined;
  }

  get isAway(): boolean {
    return this.progress.epoch === AWAY_EPOCH;
  }

  get deadlineMs(): number {
    const never = Number.POSITIVE_INFINITY;
    return Math.min(this.sessionDeadlineMs, this.duty?.byMs ?? never, this.held?.untilMs ?? never);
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
  /** Who has each partition, or must still give it back. */
  readonly owners = new Map<PartitionKey, ConsumerMember>();
  readonly resolved = new Map<string, RecordValues['regex']>();
  /** One for each regex that a member has. */
  readonly resolutions = new Map<string, Resolution>();
  /** What the last targets were made of, also the partitions of members that have gone since. */
  partitionCounts: ReadonlyMap<Uuid, number> = new Map();
  /** The size of one record for each member, without values. */
  keyBytes = 0;
  /** The size of the subscriptions of all members. */
  profileBytes = 0;
  /** Targets are not computed again before this time. */
  assignableAtMs = 0;
  /** When to look whether the subscribed topics have changed. */
  lookAtMs = Number.POSITIVE_INFINITY;
  /** Something has changed that may be news for a heartbeat that is held. */
  isStirred = false;
  /** Never later than the first of its deadlines, but perhaps before it. */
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

  /** Whether the member has its target. */
  hasArrived({ progress }: ConsumerMember): boolean {
    return progress.state === 'stable' && progress.epoch === this.assignmentEpoch;
  }

  /** The names that it subscribes to, and what its regex has matched so far. A name may be in both. */
  topicsOf({ profile: { topics, regex } }: ConsumerMember): readonly string[] {
    const matched = regex === undefined ? undefined : this.resolved.get(regex)?.topics;
    return matched === undefined ? topics : [...topics, ...matched];
  }

  sessionTimeoutOf({ profile }: ConsumerMember): number {
    return profile.sessionTimeoutMs ?? this.times.sessionTimeoutMs;
  }

  /** A member that was replaced under its instance id learns just that. */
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

  /** The member gave a sign of life. */
  hear(member: ConsumerMember, nowMs: number): void {
    member.heardAtMs = nowMs;
    member.connection = undefined;
    member.sessionDeadlineMs = nowMs + this.sessionTimeoutOf(member);
    this.wakeBy(member.sessionDeadlineMs);
  }

  /** The member has its rebalance time-out for this. Asking again does not extend it. */
  demand(member: ConsumerMember, kind: 'revoke' | 'join' | 'sync', nowMs: number): void {
    if (member.duty?.kind === kind) return;
    member.duty = { kind, byMs: nowMs + member.profile.rebalanceTimeoutMs };
    this.wakeBy(member.duty.byMs);
  }

  lookBy(atMs: number): void {
    this.lookAtMs = Math.min(this.lookAtMs, atMs);
    this.wakeBy(atMs);
  }

  stir(nowMs: number): void {
    this.isStirred = true;
    this.wakeBy(nowMs);
  }

  wakeBy(atMs: number): void {
    this.wakeAtMs = Math.min(this.wakeAtMs, atMs);
  }
}
