/**
 * Handles JoinGroup from new, returning and changed members. The response may have to wait for the
 * other members.
 */
import { BrokerError } from '../../../model/errors.ts';
import type { Group } from './group.ts';
import { bytesOf, Member } from './member.ts';
import { areSameProtocols } from './protocol-support.ts';
import { joinResponse, noteJoined, rebalance } from './rebalance.ts';
import type { JoinGroupRequest } from '../../../api/group/requests.ts';
import { replaceStaticMember } from './static-member.ts';
import type { CoordinatorStep } from './coordinator-step.ts';
import { checkJoin } from './validate-requests.ts';

/**
 * The timeout for a new member's first JoinGroup, with the same value as in Kafka. A new member
 * that has been waiting longer than this has most likely lost its connection.
 */
const NEW_MEMBER_JOIN_TIMEOUT_MS = 300_000;
/**
 * The subscription size limits are multiplied by this factor for a member that rejoins. On a
 * rejoin, the subscription also lists the partitions that the member owns, so it is larger than
 * before. Rejecting the rejoin would be a fatal error for the client.
 */
const GROWTH = 3 / 2;

export function joinGroup(step: CoordinatorStep, request: JoinGroupRequest, token: number): void {
  checkJoin(request, step.settings);
  step.requireCapacityToWait();
  const { groupId, memberId } = request;
  if (memberId !== '' && step.group(groupId) === undefined) {
    throw new BrokerError('UNKNOWN_MEMBER_ID');
  }
  const group = step.groupOrNew(groupId);
  const before = memberBefore(group, request);
  requireMemberCapacity(step, group, before);
  requireSharedProtocol(step, group, request);
  if (memberId !== '' && !group.isPending(memberId)) {
    rejoin(step, group, request, token);
    return;
  }
  requireCapacity(step, group, { request, before });
  if (memberId !== '') addMember(step, group, { request, memberId, token });
  else joinAsNew(step, group, request, token);
}

/** A restarted static member has no member id, so it is looked up by its instance id. */
function memberBefore(
  group: Group,
  { memberId, groupInstanceId }: JoinGroupRequest,
): Member | undefined {
  if (memberId !== '' || groupInstanceId === undefined) return group.member(memberId);
  return group.staticMember(groupInstanceId);
}

function joinAsNew(
  step: CoordinatorStep,
  group: Group,
  request: JoinGroupRequest,
  token: number,
): void {
  const { groupInstanceId, clientId } = request;
  const memberId = `${groupInstanceId ?? clientId}-${step.state.randomId()}`;
  const before = groupInstanceId === undefined ? undefined : group.staticMember(groupInstanceId);
  if (before !== undefined) {
    replaceStaticMember(step, group, { before, memberId, request, token });
    return;
  }
  if (groupInstanceId !== undefined || !request.requiresKnownMemberId) {
    addMember(step, group, { request, memberId, token });
    return;
  }
  issueMemberId(step, group, { request, memberId, token });
}

/**
 * Issues a member id to a new client, which must then send JoinGroup again with that id (KIP-394).
 * Until it does, the client is not a member. Its id stays pending for at most the session timeout.
 */
export function issueMemberId(
  step: CoordinatorStep,
  group: Group,
  { request, memberId, token }: NewMember,
): void {
  const oldest = group.oldestPending();
  if (group.pendingCount >= step.settings.groupSizeMax && oldest !== undefined) {
    group.removePending(oldest);
  }
  group.addPending(memberId, step.nowMs + request.sessionTimeoutMs);
  step.answer(token, {
    kind: 'join',
    isMemberIdRequired: true,
    memberId,
    generationId: -1,
    protocolType: '',
    protocolName: '',
    leader: '',
    skipAssignment: false,
    members: [],
  });
}

interface NewMember {
  readonly request: JoinGroupRequest;
  readonly memberId: string;
  readonly token: number;
}

function addMember(
  step: CoordinatorStep,
  group: Group,
  { request, memberId, token }: NewMember,
): void {
  const { groupInstanceId } = request;
  const member = new Member({
    memberId,
    ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    sessionDeadlineMs: step.nowMs + NEW_MEMBER_JOIN_TIMEOUT_MS,
  });
  member.joinedAtMs = member.heardAtMs = step.nowMs;
  member.describeAs(request);
  member.isNew = request.memberId === '';
  if (group.size === 0) group.protocolType = request.protocolType;
  group.add(member);
  noteJoined(step, group, member);
  group.noteNewMember();
  step.wait(group, member, { kind: 'join', token });
  rebalance(step, group, `member ${memberId} joins${because(request)}`);
}

function rejoin(
  step: CoordinatorStep,
  group: Group,
  request: JoinGroupRequest,
  token: number,
): void {
  const member = group.existingMember(request);
  const { kind } = group.phase;
  const isUnchanged = areSameProtocols(member.protocols, request.protocols);
  // A member that rejoins with unchanged protocols has usually just missed its JoinGroup response,
  // so no rebalance is needed. However, if the leader of a stable group rejoins, it is requesting a
  // rebalance, for example because the topic metadata has changed.
  const mayLead = group.leader === undefined || group.leader === member.memberId;
  const isRetry = kind === 'CompletingRebalance' || (kind === 'Stable' && !mayLead);
  if (isRetry && isUnchanged && group.canRespondImmediately(member)) {
    step.settle(member, new BrokerError('REBALANCE_IN_PROGRESS'));
    if (kind === 'CompletingRebalance') member.awaitsSync = true;
    group.markAlive(member, step.nowMs);
    step.answer(token, joinResponse(group, member));
    return;
  }
  requireCapacity(step, group, { request, before: member });
  group.update(member, () => member.describeAs(request));
  step.wait(group, member, { kind: 'join', token });
  rebalance(step, group, `member ${member.memberId} joins again${because(request)}`);
}

export function because({ reason }: { readonly reason?: string }): string {
  return reason === undefined || reason === '' ? '' : `: ${reason.slice(0, 255)}`;
}

/**
 * Throws GROUP_MAX_SIZE_REACHED if the group is full. During a rebalance, only the members that
 * have already rejoined count toward the limit.
 */
function requireMemberCapacity(
  step: CoordinatorStep,
  group: Group,
  member: Member | undefined,
): void {
  const { groupSizeMax } = step.settings;
  const { kind } = group.phase;
  const isFull =
    kind === 'PreparingRebalance'
      ? !member?.isJoining && group.joiningCount >= groupSizeMax
      : kind !== 'Empty' && member === undefined && group.size >= groupSizeMax;
  if (!isFull) return;
  throw new BrokerError(
    'GROUP_MAX_SIZE_REACHED',
    `The group has ${groupSizeMax} members, the maximum that group.max.size allows.`,
  );
}

function requireSharedProtocol(
  step: CoordinatorStep,
  group: Group,
  request: JoinGroupRequest,
): void {
  const { protocolType, protocols } = request;
  const isOfType =
    group.phase.kind === 'Empty' ? protocolType !== '' : protocolType === group.protocolType;
  if (isOfType && group.supportsAny(protocols)) return;
  if (isOfType) requestProtocols(step, group);
  throw new BrokerError('INCONSISTENT_GROUP_PROTOCOL');
}

/**
 * Makes the members rejoin if the coordinator does not know which assignment protocols they
 * support. After a failover, the new coordinator knows only the protocol that the group chose.
 * Without the rejoin, a client that joins with another protocol would get a fatal error, even if
 * all members support that protocol too.
 */
function requestProtocols(step: CoordinatorStep, group: Group): void {
  // Rebalance only to learn the protocols of dynamic members, not those of static members. A static
  // member might be offline, and the rebalance would have to wait for it.
  const isAnswering = (one: Member) => one.hasUnknownProtocols && one.groupInstanceId === undefined;
  if (!group.members.some(isAnswering)) return;
  if (group.phase.kind !== 'PreparingRebalance') {
    rebalance(step, group, 'a member joins with a protocol that is not on record');
  }
  throw new BrokerError(
    'COORDINATOR_LOAD_IN_PROGRESS',
    'The coordinator does not know yet which protocols the members support; try again.',
  );
}

interface Joining {
  readonly request: JoinGroupRequest;
  /** The member's state before this join. Undefined for a new member. */
  readonly before: Member | undefined;
}

function requireCapacity(step: CoordinatorStep, group: Group, { request, before }: Joining): void {
  const { protocols, groupInstanceId } = request;
  const moreBytes = bytesOf(protocols) - bytesOf(before?.protocols ?? []);
  if (moreBytes <= 0) return;
  const growth = before === undefined ? 1 : GROWTH;
  const neededBytes = group.neededBytes + (groupInstanceId === undefined ? 0 : moreBytes);
  const isFull =
    neededBytes > (step.generationBytesMax / GROWTH) * growth ||
    group.bytes + moreBytes > step.membersBytesMax * growth ||
    step.state.tally.bytes + moreBytes > step.settings.stateBytesMax * growth;
  if (!isFull) return;
  throw new BrokerError(
    'GROUP_MAX_SIZE_REACHED',
    'The subscriptions of all members together are too large for the coordinator.',
  );
}
