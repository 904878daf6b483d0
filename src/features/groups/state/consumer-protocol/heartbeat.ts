/**
 * Handles ConsumerGroupHeartbeat, with which a member joins, changes its subscription, reports the
 * partitions that it owns, or leaves.
 */
import { BrokerError } from '../../../../model/errors.ts';
import type { ConsumerHeartbeatRequest } from '../../../../api/group/requests.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { invalid } from '../validate-requests.ts';
import { requireCapacity } from './size-limits.ts';
import { setProgress } from './changes.ts';
import { sortedNames } from './classic-bytes.ts';
import {
  STATIC_LEAVE_EPOCH,
  JOIN_EPOCH,
  type ConsumerGroup,
  type ConsumerMember,
} from './consumer-group-state.ts';
import { afterLoss, upgrade } from './classic-group-migration.ts';
import {
  answer,
  hold,
  intervalOf,
  isPending,
  rejectHeld,
  release,
} from './long-poll-heartbeats.ts';
import { admit, remove, replace, update } from './membership.ts';
import { areSamePartitions, keysOf, NO_GRANTS, type Partitions } from './partition-set.ts';
import { compilePattern } from './compile-subscription-regex.ts';
import { isDeleted, reconcile } from './reconcile-member-assignment.ts';
import type { Profile } from './records.ts';
import { hideForbidden, resolveSome } from './resolve-regex-subscriptions.ts';
import type { TopicFilter } from './coordinator-context.ts';
import { assignIfDue } from './target-assignment.ts';
import { checkHeartbeat, isFull } from './validate-heartbeat.ts';
import { leavingOf } from '../coordinator-result.ts';

export interface GuardedHeartbeat extends ConsumerHeartbeatRequest {
  /**
   * Tests whether the member has Describe permission on a topic. A regex subscription matches only
   * such topics. Undefined if another broker forwarded the request, because the member's
   * permissions are then unknown.
   */
  readonly mayDescribe?: TopicFilter | undefined;
}

export function consumerHeartbeat(
  step: CoordinatorStep,
  request: GuardedHeartbeat,
  token: number,
): void {
  if (step.state.cluster === undefined) throw new BrokerError('UNSUPPORTED_VERSION');
  checkHeartbeat(request, step.settings);
  if (request.memberEpoch < 0) return leave(step, request, token);
  const owned = request.owned && keysOf(request.owned);
  const { group, member } =
    request.memberEpoch === JOIN_EPOCH
      ? join(step, request)
      : heartbeatOfExistingMember(step, request, owned);
  release(step, group, member);
  // `member.connection` is set if this is the member's first request after a disconnect. During the
  // disconnect, the coordinator might have matched topics against the member's regex without
  // checking its permissions. Remove any matched topics that the member is not allowed to describe.
  if (member.connection !== undefined) hideForbidden(step, group, member);
  group.markAlive(member, step.nowMs);
  resolveSome(step, group);
  assignIfDue(step, group);
  const before = member.progress;
  reconcile(step, group, member, { epoch: request.memberEpoch, owned });
  const { epoch, assigned } = member.progress;
  if (owned !== undefined) member.hasConfirmed = areSamePartitions(owned, assigned);
  const hasUpdate = epoch !== request.memberEpoch || !areSamePartitions(assigned, before.assigned);
  const waitMs = Math.min(
    request.waitMs ?? 0,
    intervalOf(group, member),
    group.sessionTimeoutOf(member) / 3,
  );
  if (
    member.progress === before &&
    !hasUpdate &&
    waitMs > 0 &&
    step.state.held.size < step.settings.waitingMax
  ) {
    const untilMs = step.nowMs + Math.ceil(waitMs);
    return hold(step, group, member, {
      token,
      untilMs,
      isFull: isFull(request),
      wasPending: isPending(group, member),
    });
  }
  answer(step, group, member, {
    token,
    // Keep sending the assignment until the member confirms it. An earlier response that carried it
    // may have been for a request that the member had already abandoned.
    withAssignment: hasUpdate || isFull(request) || !member.hasConfirmed,
    mayWait: request.waitMs !== undefined,
  });
}

interface Found {
  readonly group: ConsumerGroup;
  readonly member: ConsumerMember;
}

/**
 * Adds a member to the group. A member that is already in the group can join again, because the
 * response to its first attempt may have been lost.
 */
function join(step: CoordinatorStep, request: GuardedHeartbeat): Found {
  const { groupId, groupInstanceId, mayDescribe } = request;
  const memberId = request.memberId || step.state.randomId();
  const profile = profileOf(request, undefined);
  const offsetsGroup = step.groupOrNew(groupId);
  if (offsetsGroup.isPending(memberId) || offsetsGroup.member(memberId) !== undefined)
    throw idIsTaken();
  if (offsetsGroup.consumers === undefined) {
    // Check the limits first, so that a join that is rejected does not convert the group to the new
    // consumer protocol.
    requireCapacity(step, undefined, { groupId, memberId, profile, before: undefined });
  }
  const group = offsetsGroup.consumers ?? upgrade(step, offsetsGroup, groupInstanceId);
  const known = group.members.get(memberId);
  if (
    known !== undefined &&
    (known.isClassic || known.profile.groupInstanceId !== groupInstanceId)
  ) {
    throw idIsTaken();
  }
  const before = groupInstanceId === undefined ? known : group.byInstance.get(groupInstanceId);
  if (before !== undefined && before !== known) requireReleased(before);
  requireCapacity(step, group, { groupId, memberId, profile, before });
  const arrival = { memberId, profile, mayDescribe };
  if (before === undefined) return { group, member: admit(step, group, arrival) };
  if (before !== known || before.isAway)
    return { group, member: replace(step, group, before, arrival) };
  before.mayDescribe = mayDescribe;
  update(step, group, before, profile);
  return { group, member: before };
}

function idIsTaken(): BrokerError {
  return invalid('Another member of the group has this member id.');
}

/**
 * Throws if `owner` still holds its group instance id. Another member can take over the id in three
 * cases:
 * - The owner has left the group temporarily.
 * - The owner uses the classic protocol, which has no way to release the id.
 * - The owner's connection was closed, as happens when its process is killed.
 */
function requireReleased(owner: ConsumerMember): void {
  if (owner.isAway || owner.isClassic || owner.connection?.how === 'closed') return;
  throw new BrokerError(
    'UNRELEASED_INSTANCE_ID',
    `Member ${owner.memberId} at ${owner.profile.clientHost} still has this group instance id; stop it first.`,
  );
}

function heartbeatOfExistingMember(
  step: CoordinatorStep,
  request: GuardedHeartbeat,
  owned: Partitions | undefined,
): Found {
  const { group, member } = find(step, request);
  if (
    request.memberEpoch !== member.progress.epoch &&
    !hasMissedResponse(step, group, member, { request, owned })
  ) {
    throw new BrokerError(
      'FENCED_MEMBER_EPOCH',
      `The member has epoch ${member.progress.epoch}, not ${request.memberEpoch}; it must give up its partitions and join again.`,
    );
  }
  member.mayDescribe = request.mayDescribe ?? member.mayDescribe;
  const { rebalanceTimeoutMs, topics, regex, assignor, rackId, sessionTimeoutMs } = request;
  if (
    (rebalanceTimeoutMs ?? topics ?? regex ?? assignor ?? rackId ?? sessionTimeoutMs) !== undefined
  ) {
    const profile = profileOf(request, member.profile);
    requireCapacity(step, group, {
      groupId: group.id,
      memberId: member.memberId,
      profile,
      before: member,
    });
    update(step, group, member, profile);
  }
  return { group, member };
}

/**
 * True if the member's epoch is old only because it missed the response that carried its new epoch.
 * Returns false if the member reports a partition that the coordinator has already taken away from
 * it.
 */
function hasMissedResponse(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  { request: { memberEpoch }, owned }: { request: GuardedHeartbeat; owned: Partitions | undefined },
): boolean {
  const { epoch, previousEpoch } = member.progress;
  const isJustBefore = previousEpoch > 0 && memberEpoch >= previousEpoch && memberEpoch < epoch;
  if (!isJustBefore || owned === undefined) return false;
  return [...owned].every((key) => group.owners.get(key) === member || isDeleted(step, group, key));
}

function leave(step: CoordinatorStep, request: GuardedHeartbeat, token: number): void {
  const { group, member } = find(step, request);
  const { memberId, memberEpoch } = request;
  if (memberEpoch === STATIC_LEAVE_EPOCH) {
    rejectHeld(step, member, new BrokerError('FENCED_MEMBER_EPOCH'));
    group.markAlive(member, step.nowMs);
    member.awaited = undefined;
    setProgress(step, group, member, {
      ...member.progress,
      epoch: STATIC_LEAVE_EPOCH,
      state: 'stable',
      revoking: NO_GRANTS,
    });
  } else {
    remove(step, group, member, leavingOf(request));
    afterLoss(step, group, 'a member left');
  }
  step.answer(token, { kind: 'consumer-heartbeat', memberId, memberEpoch, heartbeatIntervalMs: 0 });
}

/**
 * Finds the member, or throws UNKNOWN_MEMBER_ID. The same error is thrown if the group no longer
 * exists or has been downgraded to the classic protocol. Kafka returns GROUP_ID_NOT_FOUND in those
 * cases, but we avoid that error because clients treat it as fatal.
 */
function find(step: CoordinatorStep, request: GuardedHeartbeat): Found {
  const group = step.group(request.groupId)?.consumers;
  const member = group?.existingMember(request);
  if (group === undefined || member === undefined || member.isClassic)
    throw new BrokerError('UNKNOWN_MEMBER_ID');
  return { group, member };
}

/** Fields that the request omits keep their previous values. */
function profileOf(request: GuardedHeartbeat, before: Profile | undefined): Profile {
  const regex = (request.regex ?? before?.regex) || undefined;
  if (regex !== undefined && regex !== before?.regex) {
    if (request.mayDescribe === undefined) {
      throw invalid(
        "Only Kafka's protocol can subscribe with a regex that the broker resolves; name the topics instead.",
      );
    }
    if (!regex.isWellFormed()) throw invalid('The regex is not well-formed text.');
    compilePattern(regex);
  }
  return {
    groupInstanceId: before ? before.groupInstanceId : request.groupInstanceId,
    rackId: (request.rackId ?? before?.rackId) || undefined,
    clientId: request.clientId,
    clientHost: request.clientHost,
    topics: request.topics ? sortedNames(request.topics) : (before?.topics ?? []),
    regex,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs ?? before?.rebalanceTimeoutMs ?? 0,
    assignor: request.assignor ?? before?.assignor,
    sessionTimeoutMs: request.sessionTimeoutMs ?? before?.sessionTimeoutMs,
    classicProtocols: undefined,
  };
}
