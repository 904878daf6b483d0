/** Moves a group from one generation to the next. The states are described in group.ts. */
import { invariant } from '../../../base/invariant.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { Group } from './group.ts';
import type { Member } from './member.ts';
import type { Removal } from './coordinator-result.ts';
import type { GroupResponseOf, JoinedMember } from '../../../api/group/requests.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

const NO_BYTES = new Uint8Array();
/** The reason for removing a member whose connection broke while its join was waiting. */
export const LOST_IN_JOIN = {
  loss: 'session',
  why: 'its connection broke while it waited for the other members to join, and it did not come back',
} as const;

/**
 * Called when a member has joined, left or changed. Starts a rebalance, or completes the join phase
 * of the current one if all members have now joined.
 */
export function rebalance(step: CoordinatorStep, group: Group, reason: string): void {
  if (group.phase.kind === 'PreparingRebalance') completeJoinOnceAllJoined(step, group);
  else beginRebalance(step, group, reason);
}

function beginRebalance(step: CoordinatorStep, group: Group, reason: string): void {
  step.note({ kind: 'rebalance-began', groupId: group.id, reason });
  for (const member of group.members) {
    member.awaitsSync = false;
    if (member.waiting?.kind !== 'sync') continue;
    step.settle(member, new BrokerError('REBALANCE_IN_PROGRESS'));
    group.renew(member, step.nowMs);
  }
  if (group.phase.kind !== 'Empty') {
    prepare(step, group);
    completeJoinOnceAllJoined(step, group);
    return;
  }
  const { initialRebalanceDelayMs } = step.settings;
  const remainingMs = Math.max(group.rebalanceTimeoutMs - initialRebalanceDelayMs, 0);
  group.enter(
    {
      kind: 'PreparingRebalance',
      deadlineMs: step.nowMs + initialRebalanceDelayMs,
      initial: { remainingMs, hasNewMember: false },
    },
    step.dateMs,
  );
  if (initialRebalanceDelayMs === 0) completeJoin(step, group);
}

function prepare(step: CoordinatorStep, group: Group): void {
  const deadlineMs = step.nowMs + group.rebalanceTimeoutMs;
  group.enter({ kind: 'PreparingRebalance', deadlineMs }, step.dateMs);
}

/**
 * Completes the join phase if all members have joined. This does not apply to the group's initial
 * rebalance, which keeps waiting because more members may be about to join.
 */
function completeJoinOnceAllJoined(step: CoordinatorStep, group: Group): void {
  const { phase } = group;
  if (phase.kind !== 'PreparingRebalance' || phase.initial !== undefined) return;
  if (group.hasAllJoined) completeJoin(step, group);
}

/** Called when the deadline of the join phase has passed. */
export function joinTimedOut(step: CoordinatorStep, group: Group): void {
  const { phase } = group;
  invariant(phase.kind === 'PreparingRebalance', 'only joining times out');
  if (phase.initial?.hasNewMember !== true || phase.initial.remainingMs === 0) {
    completeJoin(step, group);
    return;
  }
  const { remainingMs } = phase.initial;
  const delayMs = Math.min(step.settings.initialRebalanceDelayMs, remainingMs);
  group.enter(
    {
      kind: 'PreparingRebalance',
      deadlineMs: step.nowMs + delayMs,
      initial: { remainingMs: remainingMs - delayMs, hasNewMember: false },
    },
    step.dateMs,
  );
}

/**
 * Starts the next generation with the members that have rejoined. Static members are kept even if
 * they have not rejoined, because they might be restarting.
 *
 * The generation is written to the log before any member learns of it. (Kafka writes it later, with
 * the assignment.) As a result, no generation id is used twice, and a new coordinator knows the
 * members of an unfinished rebalance.
 */
function completeJoin(step: CoordinatorStep, group: Group): void {
  const { rebalanceTimeoutMs } = group;
  for (const member of group.members) {
    if (member.isJoining || member.groupInstanceId !== undefined) continue;
    const why = `it did not rejoin within ${rebalanceTimeoutMs} ms: its handler may take longer than max.poll.interval`;
    removeMember(
      step,
      group,
      member,
      member.hasLostJoin ? LOST_IN_JOIN : { loss: 'rejoin', why, awaited: 'join' },
    );
  }
  if (!electLeader(group)) {
    // Only static members are left and none has joined, so wait until they join or their sessions
    // expire.
    prepare(step, group);
    return;
  }
  group.nextGeneration();
  const members = group.members;
  if (members.length === 0) {
    group.enter({ kind: 'Empty' }, step.dateMs);
    if (group.past) group.past = { ...group.past, atMs: step.dateMs, isOver: true };
  } else {
    const syncDeadlineMs = step.nowMs + group.rebalanceTimeoutMs;
    group.enter({ kind: 'CompletingRebalance', syncDeadlineMs }, step.dateMs);
  }
  for (const member of members) member.assignment = NO_BYTES;
  step.writeGeneration(group);
  const { id: groupId, generationId } = group;
  step.note({ kind: 'generation-began', groupId, generationId, members: members.length });
  for (const member of members) if (member.isJoining) respondToJoin(step, group, member);
}

/** Returns false if the group has members, but none that can be the leader. */
function electLeader(group: Group): boolean {
  const { members } = group;
  if (members.length === 0) {
    group.leader = undefined;
    return true;
  }
  if (group.leader !== undefined && group.member(group.leader)?.isJoining) return true;
  const leader = members.find((member) => member.isJoining);
  if (leader !== undefined) group.leader = leader.memberId;
  return leader !== undefined;
}

function respondToJoin(step: CoordinatorStep, group: Group, member: Member): void {
  step.settle(member, joinResponse(group, member));
  member.isNew = false;
  member.awaitsSync = true;
  group.renew(member, step.nowMs);
}

/** Builds the JoinGroup response for the current generation. */
export function joinResponse(group: Group, member: Member): GroupResponseOf<'join'> {
  const { memberId } = member;
  return {
    kind: 'join',
    isMemberIdRequired: false,
    memberId,
    generationId: group.generationId,
    protocolType: group.protocolType ?? '',
    protocolName: group.protocolName ?? '',
    leader: group.leader ?? '',
    skipAssignment: false,
    members: group.leader === memberId ? joinedMembers(group) : [],
  };
}

function joinedMembers(group: Group): readonly JoinedMember[] {
  return group.members.map((member) => ({
    memberId: member.memberId,
    ...(member.groupInstanceId === undefined ? {} : { groupInstanceId: member.groupInstanceId }),
    metadata: member.metadataFor(group.protocolName ?? ''),
  }));
}

export function noteJoined(step: CoordinatorStep, group: Group, member: Member): void {
  const { memberId, clientId, clientHost } = member;
  step.note({ kind: 'member-joined', groupId: group.id, memberId, clientId, clientHost });
}

/**
 * Removes a member from the group. The caller must then call `rebalance`. One call is enough for
 * several removed members.
 */
export function removeMember(
  step: CoordinatorStep,
  group: Group,
  member: Member,
  reason: Removal,
): void {
  group.remove(member);
  if (reason.loss !== 'left') group.missed.add(member);
  step.settle(member, new BrokerError('UNKNOWN_MEMBER_ID'));
  const { memberId, clientId, clientHost, heardAtMs, connection } = member;
  step.note({
    kind: 'member-removed',
    groupId: group.id,
    memberId,
    clientId,
    clientHost,
    ...reason,
    heardAtMs,
    ...(connection && { connection: connection.how, connectionEndedAtMs: connection.atMs }),
  });
}

/**
 * Called when a client disconnects while its request is waiting for a response. The member stays in
 * the group unless it is a new dynamic member that never received its member id.
 */
export function clientGone(step: CoordinatorStep, group: Group, member: Member): void {
  // A dynamic member that disconnects during JoinGroup gets a shorter session timeout, because the
  // other members might be waiting for it to rejoin. A static member keeps its full session
  // timeout, because it might just be restarting.
  member.hasLostJoin = member.isJoining && member.groupInstanceId === undefined;
  member.waiting = undefined;
  if (!member.isNew || member.groupInstanceId !== undefined) {
    group.renew(member, step.nowMs);
    return;
  }
  const why = 'its client disconnected before it received its member id';
  removeMember(step, group, member, { loss: 'disconnected', why });
  rebalance(step, group, 'a new member disconnected');
}
