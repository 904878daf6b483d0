/**
 * The coordinator's in-memory state of one group: its members, their timeouts, and its phase.
 *
 *   Empty -> PreparingRebalance -> CompletingRebalance -> Stable
 *
 * PreparingRebalance waits for every member to join, and goes back to Empty if nobody does. A group
 * that was Empty also waits for more members (`group.initial.rebalance.delay.ms`).
 * CompletingRebalance waits for the leader's assignment. When a member joins, leaves or changes,
 * the last two phases go back to PreparingRebalance.
 *
 * This class only holds state. rebalance.ts and the request handlers make the decisions and write
 * the records.
 */
import { invariant } from '../../../base/invariant.ts';
import { BrokerError } from '../../../model/errors.ts';
import { withoutSubscription, type Member } from './member.ts';
import { ExpiredMembers } from './expired-members.ts';
import type { ConsumerGroup } from './consumer-protocol/consumer-group-state.ts';
import { selectProtocol, ProtocolSupport } from './protocol-support.ts';
import { memberRecordBytes, type RecordedGeneration } from './records.ts';
import type { GroupProtocol, MemberIdentity } from '../../../api/group/requests.ts';

export type Phase =
  | { readonly kind: 'Empty' }
  | {
      readonly kind: 'PreparingRebalance';
      readonly deadlineMs: number;
      /**
       * The state of the initial rebalance delay. Set only if the group was Empty when the
       * rebalance started. The delay is extended as long as new members keep joining. `remainingMs`
       * is the most that can still be added to it.
       */
      readonly initial?: { readonly remainingMs: number; readonly hasNewMember: boolean };
    }
  | { readonly kind: 'CompletingRebalance'; readonly syncDeadlineMs: number }
  /** Members that have not fetched their assignment by `syncDeadlineMs` are removed. */
  | { readonly kind: 'Stable'; readonly syncDeadlineMs: number };

/** The total size of the member state in all groups of one coordinator. */
export interface MemberTally {
  bytes: number;
}

/** The most recent assignment that the group's members received. */
export interface PastAssignment {
  /** The assignment bytes that the leader sent for each member, or undefined if unknown. */
  readonly assignments?: readonly Uint8Array[];
  /**
   * The creation time of each assigned topic when the assignment was made, or undefined if unknown.
   * If a topic's current creation time differs, the topic has been recreated since then.
   */
  readonly madeAtMs?: ReadonlyMap<string, number>;
  /** Replaces `madeAtMs` after a failover: every assigned topic had been created by this time. */
  readonly madeByMs?: number;
  /**
   * When the assignment was made. If the group has become empty since then, `isOver` is true and
   * this is the time when the last member left.
   */
  readonly atMs: number;
  readonly isOver: boolean;
}

const INT32_MAX = 0x7fff_ffff;
/**
 * The shortened session timeout for a member whose connection has closed. It can be short, because
 * a live client reconnects and rejoins immediately.
 */
export const RETURN_MS_MAX = 10_000;

export class Group {
  readonly id: string;
  private currentPhase: Phase = { kind: 'Empty' };
  private generation = 0;
  private readonly membersById = new Map<string, Member>();
  private readonly memberIdsByInstance = new Map<string, string>();
  /** Member ids that were issued (KIP-394) but not yet used to join, with their expiry times. */
  private readonly pending = new Map<string, number>();
  private readonly tally: MemberTally;
  private wakeAt = Number.POSITIVE_INFINITY;
  private readonly supporters = new ProtocolSupport();
  private memberBytes = 0;
  private neededMemberBytes = 0;
  /**
   * The protocol type of the group's members. While the group is empty, this is the type that its
   * last members had. Undefined if the group never had any members.
   */
  protocolType: string | undefined;
  protocolName: string | undefined;
  leader: string | undefined;
  stateSinceMs = 0;
  /**
   * The members that were recently removed without sending LeaveGroup, and when each was last seen.
   */
  readonly missed = new ExpiredMembers();
  /** True if the warning that the group's offsets will soon expire has already been logged. */
  isExpiryAnnounced = false;
  /**
   * The group's last assignment, used by new-partitions.ts. Undefined if the group has never had an
   * assignment.
   */
  past: PastAssignment | undefined;
  /**
   * The group's state under the new consumer protocol (KIP-848), or undefined for a classic group.
   * When this field is set, all members are stored in it, and the classic protocol's `phase` stays
   * Empty.
   */
  consumers: ConsumerGroup | undefined;
  /** The key limits of the members by topic (key-limits.ts). Stale while the group is empty. */
  keyLimits: Map<string, string> | undefined;
  /** When the group was created, or 0 if that was before this coordinator became active. */
  readonly createdAtMs: number;

  constructor(id: string, tally: MemberTally, createdAtMs: number) {
    this.id = id;
    this.tally = tally;
    this.createdAtMs = createdAtMs;
  }

  get phase(): Phase {
    return this.currentPhase;
  }

  get generationId(): number {
    return this.generation;
  }

  get members(): readonly Member[] {
    return [...this.membersById.values()];
  }

  get size(): number {
    return this.membersById.size;
  }

  /**
   * True if the group has no members under either protocol (classic or KIP-848), and no rebalance
   * is in progress.
   */
  get isEmpty(): boolean {
    return this.phase.kind === 'Empty' && (this.consumers?.members.size ?? 0) === 0;
  }

  get pendingCount(): number {
    return this.pending.size;
  }

  /** The total size of the members' metadata. */
  get bytes(): number {
    return this.memberBytes;
  }

  /**
   * The minimum space that the members need in the group metadata record. It does not count
   * assignments. Nor does it count the subscriptions of dynamic members, because the record can be
   * written without them.
   */
  get neededBytes(): number {
    return this.neededMemberBytes;
  }

  /**
   * When the group next needs a timeout check. This may be earlier than its first deadline, but
   * never later.
   */
  get wakeAtMs(): number {
    return Math.min(this.wakeAt, this.consumers?.wakeAtMs ?? this.wakeAt);
  }

  enter(phase: Phase, dateMs: number): void {
    this.currentPhase = phase;
    this.stateSinceMs = dateMs;
    this.isExpiryAnnounced = false;
    this.wakeBy(deadlineOf(phase));
  }

  /**
   * Records that a new member has joined, which makes the group's initial rebalance wait longer for
   * more members. Does nothing in any other phase.
   */
  noteNewMember(): void {
    const phase = this.currentPhase;
    if (phase.kind !== 'PreparingRebalance' || phase.initial === undefined) return;
    this.currentPhase = { ...phase, initial: { ...phase.initial, hasNewMember: true } };
  }

  nextGeneration(): void {
    invariant(this.generation < INT32_MAX, 'a generation is an int32');
    this.generation += 1;
    this.protocolName = this.chosenProtocol;
  }

  /** The protocol that the current members would choose. */
  get chosenProtocol(): string | undefined {
    return selectProtocol(this.members, this.supporters);
  }

  /** True if at least one of these protocols is supported by every current member. */
  supportsAny(protocols: readonly GroupProtocol[]): boolean {
    if (this.size === 0) return protocols.length > 0;
    return protocols.some(({ name }) => this.supporters.haveInCommon(name));
  }

  restore(recorded: RecordedGeneration): void {
    this.generation = recorded.generationId;
    this.protocolType = recorded.protocolType;
    this.protocolName = recorded.protocolName;
    this.leader = recorded.leader;
    this.stateSinceMs = recorded.stateSinceMs;
  }

  member(memberId: string): Member | undefined {
    return this.membersById.get(memberId);
  }

  staticMember(instanceId: string): Member | undefined {
    return this.membersById.get(this.memberIdsByInstance.get(instanceId) ?? '');
  }

  /**
   * Looks up a member, or throws. Like Kafka, it checks the instance id before the member id, so
   * that a static member that was replaced gets FENCED_INSTANCE_ID.
   */
  existingMember({
    memberId,
    groupInstanceId,
  }: Pick<MemberIdentity, 'memberId' | 'groupInstanceId'>): Member {
    if (groupInstanceId !== undefined) {
      const current = this.memberIdsByInstance.get(groupInstanceId);
      if (current === undefined) throw new BrokerError('UNKNOWN_MEMBER_ID');
      if (current !== memberId) throw new BrokerError('FENCED_INSTANCE_ID');
    }
    const member = this.membersById.get(memberId);
    if (member === undefined) throw new BrokerError('UNKNOWN_MEMBER_ID');
    return member;
  }

  memberOfGeneration(identity: MemberIdentity): Member {
    const member = this.existingMember(identity);
    if (identity.generationId !== this.generation) throw new BrokerError('ILLEGAL_GENERATION');
    return member;
  }

  add(member: Member): void {
    invariant(!this.membersById.has(member.memberId), 'a member is added once');
    this.pending.delete(member.memberId);
    this.membersById.set(member.memberId, member);
    if (member.groupInstanceId !== undefined) {
      this.memberIdsByInstance.set(member.groupInstanceId, member.memberId);
    }
    this.count(member, 1);
    this.wakeBy(member.deadlineMs);
  }

  remove(member: Member): void {
    invariant(this.membersById.delete(member.memberId), 'only a member is removed');
    if (member.groupInstanceId !== undefined) {
      this.memberIdsByInstance.delete(member.groupInstanceId);
    }
    if (this.leader === member.memberId) this.leader = this.membersById.keys().next().value;
    this.count(member, -1);
  }

  /** Replaces a static member that rejoined with a new member id. */
  replace(before: Member, member: Member): void {
    const wasLeader = this.leader === before.memberId;
    this.remove(before);
    this.add(member);
    if (wasLeader) this.leader = member.memberId;
  }

  /** Runs `change`, which may modify the member's metadata, and keeps the totals up to date. */
  update(member: Member, change: () => void): void {
    this.count(member, -1);
    change();
    this.count(member, 1);
  }

  /** Records that the member is alive and renews its session. */
  markAlive(member: Member, nowMs: number): void {
    member.markAlive(nowMs);
    this.renew(member, nowMs);
  }

  /**
   * Restarts the member's session timer. This is also called when a member's pending JoinGroup or
   * SyncGroup ends, so that the time spent waiting for the response does not count against its
   * session.
   */
  renew(member: Member, nowMs: number): void {
    const { sessionTimeoutMs, hasLostJoin } = member;
    const timeoutMs = hasLostJoin ? Math.min(sessionTimeoutMs, RETURN_MS_MAX) : sessionTimeoutMs;
    member.sessionDeadlineMs = nowMs + timeoutMs;
    this.wakeBy(member.deadlineMs);
  }

  /**
   * Shortens the session timeout of a member whose connection has closed. The member still gets at
   * least two heartbeat intervals, because a client does not heartbeat right after it reconnects.
   *
   * A static member keeps its full session timeout, so that it has time to restart.
   */
  expectReturn(member: Member, nowMs: number): void {
    const { groupInstanceId, heartbeatMs, sessionTimeoutMs } = member;
    if (groupInstanceId !== undefined || heartbeatMs === undefined) return;
    const byMs = nowMs + Math.max(RETURN_MS_MAX, sessionTimeoutMs / 3, 2 * heartbeatMs);
    member.sessionDeadlineMs = Math.min(member.sessionDeadlineMs, byMs);
    this.wakeBy(member.deadlineMs);
  }

  addPending(memberId: string, expiresAtMs: number): void {
    this.pending.set(memberId, expiresAtMs);
    this.wakeBy(expiresAtMs);
  }

  removePending(memberId: string): boolean {
    return this.pending.delete(memberId);
  }

  oldestPending(): string | undefined {
    return this.pending.keys().next().value;
  }

  expiredPending(nowMs: number): readonly string[] {
    return [...this.pending].filter(([, atMs]) => atMs <= nowMs).map(([memberId]) => memberId);
  }

  isPending(memberId: string): boolean {
    return this.pending.has(memberId);
  }

  /** The number of members whose JoinGroup is waiting for the others. */
  get joiningCount(): number {
    return this.members.filter((member) => member.isJoining).length;
  }

  get hasAllJoined(): boolean {
    return this.pending.size === 0 && this.joiningCount === this.size;
  }

  /**
   * Whether the coordinator can respond to this member's JoinGroup without waiting for the other
   * members.
   *
   * The response to the group leader must list every member's subscription. If the coordinator is
   * missing a member's subscription, the group leader has to wait until that member rejoins and
   * sends it again.
   */
  canRespondImmediately(member: Member): boolean {
    return this.leader !== member.memberId || !this.members.some((one) => one.lacksSubscription);
  }

  /** The longest rebalance timeout of any member. */
  get rebalanceTimeoutMs(): number {
    return this.members.reduce((most, member) => Math.max(most, member.rebalanceTimeoutMs), 0);
  }

  /**
   * Returns the group's current generation as it is stored in the group's log record. If the record
   * would exceed `bytesMax`, the subscriptions of dynamic members are omitted, because those
   * members send them again when they rejoin.
   */
  recorded(bytesMax = Number.POSITIVE_INFINITY): RecordedGeneration {
    const { protocolName } = this;
    const members = this.members.map((member) => member.recorded(protocolName ?? ''));
    const bytes = members.reduce((sum, member) => sum + memberRecordBytes(member), 0);
    const leader = this.hasAssignedNothing ? undefined : this.leader;
    return {
      protocolType: this.protocolType ?? '',
      generationId: this.generation,
      ...(protocolName === undefined ? {} : { protocolName }),
      ...(leader === undefined ? {} : { leader }),
      stateSinceMs: this.stateSinceMs,
      members: bytes <= bytesMax ? members : members.map(withoutSubscription),
    };
  }

  private get hasAssignedNothing(): boolean {
    const { members, phase } = this;
    return phase.kind === 'Stable' && members.every(({ assignment }) => assignment.length === 0);
  }

  /**
   * Recomputes when the group next needs a timeout check. Call this after handling all timeouts
   * that were due.
   */
  settleWake(): void {
    this.wakeAt = deadlineOf(this.currentPhase);
    for (const atMs of this.pending.values()) this.wakeBy(atMs);
    for (const member of this.membersById.values()) this.wakeBy(member.deadlineMs);
  }

  private wakeBy(atMs: number): void {
    this.wakeAt = Math.min(this.wakeAt, atMs);
  }

  private count({ protocols, bytes, neededBytes }: Member, by: 1 | -1): void {
    this.supporters.count(protocols, by);
    this.memberBytes += by * bytes;
    this.neededMemberBytes += by * neededBytes;
    this.tally.bytes += by * bytes;
  }
}

function deadlineOf(phase: Phase): number {
  if (phase.kind === 'Empty') return Number.POSITIVE_INFINITY;
  return phase.kind === 'PreparingRebalance' ? phase.deadlineMs : phase.syncDeadlineMs;
}
