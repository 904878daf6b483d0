/**
 * One group as its coordinator knows it while it is in office: members, their time-outs, and where the group is in
 *
 *   Empty -> PreparingRebalance -> CompletingRebalance -> Stable
 *     ^              | ^ ^                  |               |
 *     +--------------+ | +------------------+---------------+
 *      nobody joined   |   somebody comes, goes or changes
 *                      +-- from Empty it waits for more members (group.initial.rebalance.delay.ms)
 *
 * PreparingRebalance waits for every member to join, CompletingRebalance for the leader's assignment. It decides
 * nothing and writes nothing; rebalance.ts and the requests do.
 */
import { invariant } from '../base/invariant.ts';
import { BrokerError } from '../model/errors.ts';
import { withoutSubscription, type Member } from './member.ts';
import { MissedMembers } from './missed-members.ts';
import type { ConsumerGroup } from './modern/consumer-group.ts';
import { selectProtocol, Supporters } from './protocols.ts';
import { memberRecordBytes, type RecordedGeneration } from './records.ts';
import type { GroupProtocol, MemberIdentity } from './requests.ts';

export type Phase =
  | { readonly kind: 'Empty' }
  | {
      readonly kind: 'PreparingRebalance';
      readonly deadlineMs: number;
      /** From Empty: it waits in steps, as long as members come, at most for `remainingMs` more. */
      readonly initial?: { readonly remainingMs: number; readonly hasNewMember: boolean };
    }
  | { readonly kind: 'CompletingRebalance'; readonly syncDeadlineMs: number }
  /** Some members may not have fetched their assignment yet; after `syncDeadlineMs` these are dropped. */
  | { readonly kind: 'Stable'; readonly syncDeadlineMs: number };

/** The bytes of all members of a coordinator. */
export interface MemberTally {
  bytes: number;
}

/** The last assignment that its members took over. */
export interface PastAssignment {
  /** The leader's bytes for each member. Undefined: unknown. */
  readonly assignments?: readonly Uint8Array[];
  /** When its topics were made. Another time is another topic of the same name. Undefined: unknown. */
  readonly madeAtMs?: ReadonlyMap<string, number>;
  /** When it was made; if it is over, when the last member went. */
  readonly atMs: number;
  readonly isOver: boolean;
}

const INT32_MAX = 0x7fff_ffff;
/** A client that lives connects and joins again at once. */
export const RETURN_MS_MAX = 10_000;

export class Group {
  readonly id: string;
  private currentPhase: Phase = { kind: 'Empty' };
  private generation = 0;
  private readonly membersById = new Map<string, Member>();
  private readonly memberIdsByInstance = new Map<string, string>();
  /** Ids that were handed out (KIP-394) and not joined with yet, and until when they are good. */
  private readonly pending = new Map<string, number>();
  private readonly tally: MemberTally;
  private wakeAt = Number.POSITIVE_INFINITY;
  private readonly supporters = new Supporters();
  private memberBytes = 0;
  private neededMemberBytes = 0;
  /** The protocol type of its members, or of the last ones while it is empty. Undefined if it never had any. */
  protocolType: string | undefined;
  protocolName: string | undefined;
  leader: string | undefined;
  stateSinceMs = 0;
  /** The last members that were let go without having left, and when each was heard last. */
  readonly missed = new MissedMembers();
  /** Whether the log already says that the group's offsets expire soon. */
  isExpiryAnnounced = false;
  /** The last assignment, for new-partitions.ts. Undefined: the group had none yet. */
  past: PastAssignment | undefined;
  /** Set while it uses the new consumer protocol. All its members are in there, and the phase here is Empty. */
  consumers: ConsumerGroup | undefined;
  /** 0: before this coordinator. */
  readonly bornAtMs: number;

  constructor(id: string, tally: MemberTally, bornAtMs: number) {
    this.id = id;
    this.tally = tally;
    this.bornAtMs = bornAtMs;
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

  /** False while it has members of either protocol, or waits for one. */
  get isEmpty(): boolean {
    return this.phase.kind === 'Empty' && (this.consumers?.members.size ?? 0) === 0;
  }

  get pendingCount(): number {
    return this.pending.size;
  }

  /** The size of what its members say about themselves. */
  get bytes(): number {
    return this.memberBytes;
  }

  /** The bytes of the group's record that cannot be left out, without the assignments. */
  get neededBytes(): number {
    return this.neededMemberBytes;
  }

  /** Never later than the first of its deadlines, but perhaps before it. */
  get wakeAtMs(): number {
    return Math.min(this.wakeAt, this.consumers?.wakeAtMs ?? this.wakeAt);
  }

  enter(phase: Phase, dateMs: number): void {
    this.currentPhase = phase;
    this.stateSinceMs = dateMs;
    this.isExpiryAnnounced = false;
    this.wakeBy(deadlineOf(phase));
  }

  /** The initial rebalance waits for more members; whatever else of the phase stays as it is. */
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

  /** The one that its members would choose now. */
  get chosenProtocol(): string | undefined {
    return selectProtocol(this.members, this.supporters);
  }

  /** Whether all members support one of them, if there are members. */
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

  /** Kafka's order of the checks: a member that was replaced under its instance id learns just that. */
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

  /** The static member came back under a new member id. */
  replace(before: Member, member: Member): void {
    const wasLeader = this.leader === before.memberId;
    this.remove(before);
    this.add(member);
    if (wasLeader) this.leader = member.memberId;
  }

  /** `change` may change what the member says of itself. */
  update(member: Member, change: () => void): void {
    this.count(member, -1);
    change();
    this.count(member, 1);
  }

  /** The member gave a sign of life. */
  hear(member: Member, nowMs: number): void {
    member.hear(nowMs);
    this.renew(member, nowMs);
  }

  /** Its session begins anew, also when the coordinator itself has kept it waiting. */
  renew(member: Member, nowMs: number): void {
    const { sessionTimeoutMs, hasLostJoin } = member;
    const timeoutMs = hasLostJoin ? Math.min(sessionTimeoutMs, RETURN_MS_MAX) : sessionTimeoutMs;
    member.sessionDeadlineMs = nowMs + timeoutMs;
    this.wakeBy(member.deadlineMs);
  }

  /**
   * Its client would send a heartbeat by then. It does not send one because it has connected again, so one that sends them
   * seldom gets more time. A static member may take its whole session for a restart.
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

  /** Members whose join waits for the others. */
  get joiningCount(): number {
    return this.members.filter((member) => member.isJoining).length;
  }

  get hasAllJoined(): boolean {
    return this.pending.size === 0 && this.joiningCount === this.size;
  }

  /** False: the member leads and needs the subscriptions of all, and some have to join again to bring theirs. */
  canAnswerAtOnce(member: Member): boolean {
    return this.leader !== member.memberId || !this.members.some((one) => one.lacksSubscription);
  }

  /** The longest that any member wants to be given. */
  get rebalanceTimeoutMs(): number {
    return this.members.reduce((most, member) => Math.max(most, member.rebalanceTimeoutMs), 0);
  }

  /** The generation as its record has it. If the record exceeds `bytesMax`, subscriptions that nobody needs are left out. */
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

  /** Call this when nothing is due any more. */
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
