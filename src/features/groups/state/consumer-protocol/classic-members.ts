/**
 * Handles the members of a KIP-848 consumer group that still use the classic protocol. The
 * coordinator computes their assignments, as it does for all other members.
 *
 * Such a member lists the partitions that it owns in its JoinGroup request, which is answered
 * immediately. It receives its assignment in the SyncGroup response. A Heartbeat response tells it
 * when to rejoin.
 */
import { BrokerError, type ErrorName } from '../../../../model/errors.ts';
import { issueMemberId } from '../join-group.ts';
import type {
  HeartbeatRequest,
  JoinGroupRequest,
  LeaveGroupRequest,
  MemberIdentity,
  SyncGroupRequest,
} from '../../../../api/group/requests.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { checkJoin } from '../validate-requests.ts';
import { requireCapacity } from './size-limits.ts';
import { decodeSubscription, identified, type ClassicSubscription } from './classic-bytes.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group-state.ts';
import { afterLoss, classicAssignmentOf, downgradeIfDue } from './classic-group-migration.ts';
import { admit, remove, replace, update } from './membership.ts';
import { reconcile } from './reconcile-member-assignment.ts';
import type { Profile } from './records.ts';
import { assignIfDue, isMetadataBehind } from './target-assignment.ts';
import { leavingOf } from '../coordinator-result.ts';

export function classicJoin(
  step: CoordinatorStep,
  group: ConsumerGroup,
  request: JoinGroupRequest,
  token: number,
): void {
  checkJoin(request, step.settings);
  const { groupId, groupInstanceId, clientId } = request;
  const subscription = subscriptionOf(request);
  requireKnownTopics(step, group);
  const isKnown =
    request.memberId !== '' && !step.offsetsGroupOf(group).isPending(request.memberId);
  const before = isKnown
    ? classicMember(group, request)
    : groupInstanceId === undefined
      ? undefined
      : group.byInstance.get(groupInstanceId);
  if (before === undefined && group.cluster.migrationPolicy === 'disabled') {
    throw inconsistent(
      'The group uses the new consumer protocol, and group.consumer.migration.policy is disabled.',
    );
  }
  const memberId = request.memberId || `${groupInstanceId ?? clientId}-${step.state.randomId()}`;
  const profile = {
    ...profileOf(request, subscription),
    ...(isKnown && { groupInstanceId: before!.profile.groupInstanceId }),
  };
  requireCapacity(step, group, { groupId, memberId, profile, before });
  if (request.memberId === '' && groupInstanceId === undefined && request.requiresKnownMemberId) {
    return issueMemberId(step, step.offsetsGroupOf(group), { request, memberId, token });
  }
  step.offsetsGroupOf(group).removePending(memberId);
  let member = before;
  if (member === undefined) member = admit(step, group, { memberId, profile });
  else if (isKnown) update(step, group, member, profile);
  else member = replace(step, group, member, { memberId, profile });
  group.markAlive(member, step.nowMs);
  assignIfDue(step, group);
  // Ignore the owned partitions in the request if the member is new or is a static member that has
  // restarted. Such a member is treated as owning no partitions.
  const owned = identified(group.cluster, isKnown ? subscription.owned : []);
  reconcile(step, group, member, { epoch: member.progress.epoch, owned });
  member.awaited = undefined;
  group.demand(member, 'sync', step.nowMs);
  step.answer(token, {
    kind: 'join',
    isMemberIdRequired: false,
    memberId,
    generationId: member.progress.epoch,
    protocolType: 'consumer',
    protocolName: request.protocols[0]!.name,
    leader: '',
    skipAssignment: false,
    members: [],
  });
}

export function classicSync(
  step: CoordinatorStep,
  group: ConsumerGroup,
  request: SyncGroupRequest,
  token: number,
): void {
  const member = memberOfEpoch(group, request);
  const protocols = member.profile.classicProtocols!;
  const { protocolType = 'consumer', protocolName = protocols[0]!.name } = request;
  if (protocolType !== 'consumer' || !protocols.some(({ name }) => name === protocolName)) {
    throw new BrokerError('INCONSISTENT_GROUP_PROTOCOL');
  }
  requireKnownTopics(step, group);
  group.markAlive(member, step.nowMs);
  if (member.awaited?.kind === 'sync') member.awaited = undefined;
  step.answer(token, {
    kind: 'sync',
    protocolType,
    protocolName,
    assignment: classicAssignmentOf(group, member),
  });
  downgradeIfDue(step, group);
}

/**
 * Handles a heartbeat from a member that uses the classic protocol. As in a classic group, it
 * writes nothing, so it works even while the log accepts no writes.
 */
export function classicHeartbeat(
  step: CoordinatorStep,
  group: ConsumerGroup,
  request: HeartbeatRequest,
  token: number,
): void {
  const member = memberOfEpoch(group, request);
  group.markAlive(member, step.nowMs);
  const { epoch, state, assigned } = member.progress;
  const canTakeMore =
    state === 'awaiting' &&
    [...member.target].some((key) => !assigned.has(key) && !group.owners.has(key));
  if (epoch < group.assignmentEpoch || state === 'revoking' || canTakeMore) {
    group.demand(member, 'join', step.nowMs);
    throw new BrokerError('REBALANCE_IN_PROGRESS');
  }
  step.answer(token, { kind: 'heartbeat' });
}

/**
 * Handles LeaveGroup. It accepts both classic and KIP-848 members, because administrators use this
 * request to remove any member from a group.
 */
export function classicLeave(
  step: CoordinatorStep,
  group: ConsumerGroup,
  request: LeaveGroupRequest,
  token: number,
): void {
  const sizeBefore = group.members.size;
  const members = request.members.map((leaving) => {
    const { memberId, groupInstanceId } = leaving;
    const error = leave(step, group, leaving);
    return {
      memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      ...(error && { error }),
    };
  });
  if (group.members.size < sizeBefore) afterLoss(step, group, 'a member left');
  step.answer(token, { kind: 'leave', members });
}

function leave(
  step: CoordinatorStep,
  group: ConsumerGroup,
  leaving: LeaveGroupRequest['members'][number],
): ErrorName | undefined {
  const { memberId, groupInstanceId } = leaving;
  if (groupInstanceId === undefined && step.offsetsGroupOf(group).removePending(memberId))
    return undefined;
  const member =
    groupInstanceId === undefined
      ? group.members.get(memberId)
      : group.byInstance.get(groupInstanceId);
  if (member === undefined) return 'UNKNOWN_MEMBER_ID';
  if (memberId !== '' && memberId !== member.memberId) return 'FENCED_INSTANCE_ID';
  remove(step, group, member, leavingOf(leaving));
  return undefined;
}

function classicMember(
  group: ConsumerGroup,
  identity: Pick<MemberIdentity, 'memberId' | 'groupInstanceId'>,
): ConsumerMember {
  const member = group.existingMember(identity);
  if (!member.isClassic) throw new BrokerError('UNKNOWN_MEMBER_ID');
  return member;
}

function memberOfEpoch(group: ConsumerGroup, identity: MemberIdentity): ConsumerMember {
  const member = classicMember(group, identity);
  if (identity.generationId !== member.progress.epoch) throw new BrokerError('ILLEGAL_GENERATION');
  return member;
}

/**
 * Throws if the group is assigned partitions that this broker's metadata does not have yet. The
 * classic protocol refers to topics by name, and the names come from that metadata. The error is
 * REBALANCE_IN_PROGRESS, which makes every client rejoin.
 */
function requireKnownTopics(step: CoordinatorStep, group: ConsumerGroup): void {
  if (isMetadataBehind(step, group)) throw new BrokerError('REBALANCE_IN_PROGRESS');
}

function subscriptionOf({ protocolType, protocols }: JoinGroupRequest): ClassicSubscription {
  const subscription =
    protocolType === 'consumer' && protocols[0] && decodeSubscription(protocols[0].metadata);
  if (!subscription)
    throw inconsistent('The group uses the new consumer protocol, so only consumers can join it.');
  return subscription;
}

function profileOf(request: JoinGroupRequest, { topics, rackId }: ClassicSubscription): Profile {
  const { groupInstanceId, clientId, clientHost, sessionTimeoutMs, rebalanceTimeoutMs } = request;
  return {
    groupInstanceId,
    rackId,
    clientId,
    clientHost,
    topics,
    sessionTimeoutMs,
    regex: undefined,
    assignor: undefined,
    rebalanceTimeoutMs: rebalanceTimeoutMs > 0 ? rebalanceTimeoutMs : sessionTimeoutMs,
    // Copy the bytes, because they may be views of a large frame.
    classicProtocols: request.protocols.map(({ name, metadata }) => ({
      name,
      metadata: new Uint8Array(metadata),
    })),
  };
}

function inconsistent(message: string): BrokerError {
  return new BrokerError('INCONSISTENT_GROUP_PROTOCOL', message);
}
