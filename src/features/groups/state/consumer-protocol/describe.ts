/**
 * Builds the description of a KIP-848 consumer group for admin tools, and records when a member's
 * connection ends.
 */
import { RETURN_MS_MAX } from '../group.ts';
import type {
  ClientGoneRequest,
  GroupDescription,
  GroupMemberDescription,
  MemberSigns,
} from '../../../../api/group/requests.ts';
import { encodeSubscription, named, sortedNames } from './classic-bytes.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group-state.ts';
import { classicAssignmentOf } from './classic-group-migration.ts';
import { intervalOf } from './long-poll-heartbeats.ts';
import { assignorOf } from './target-assignment.ts';

export function describeConsumers(group: ConsumerGroup): GroupDescription {
  return {
    groupId: group.id,
    type: 'consumer',
    state: group.state,
    generationId: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    protocolType: 'consumer',
    protocolName: assignorOf(group),
    members: Array.from(group.members.values(), (member) => describeMember(group, member)),
  };
}

function describeMember(group: ConsumerGroup, member: ConsumerMember): GroupMemberDescription {
  const { memberId, profile, progress, target, isClassic } = member;
  const { groupInstanceId, clientId, clientHost, rackId, topics, regex } = profile;
  return {
    memberId,
    ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    clientId,
    clientHost,
    metadata:
      profile.classicProtocols?.[0]?.metadata ??
      encodeSubscription(sortedNames(group.topicsOf(member))),
    assignment: classicAssignmentOf(group, member),
    details: {
      memberEpoch: progress.epoch,
      isClassic,
      ...(rackId === undefined ? {} : { rackId }),
      topics,
      ...(regex === undefined ? {} : { regex }),
      assigned: named(group.cluster, progress.assigned.keys()),
      target: named(group.cluster, target),
    },
  };
}

export function signsOfConsumers(group: ConsumerGroup): MemberSigns[] {
  return Array.from(group.members.values(), (member) => {
    const { memberId, joinedAtMs, heardAtMs, connection, awaited } = member;
    const { rebalanceTimeoutMs } = member.profile;
    return {
      memberId,
      ...(joinedAtMs === undefined ? {} : { joinedAtMs }),
      heardAtMs,
      sessionTimeoutMs: group.sessionTimeoutOf(member),
      rebalanceTimeoutMs,
      isAwaited: awaited !== undefined && awaited.kind !== 'sync',
      ...(awaited &&
        awaited.kind !== 'sync' && { awaitedSinceMs: awaited.byMs - rebalanceTimeoutMs }),
      ...(connection && { connection, expiresAtMs: Math.ceil(member.sessionDeadlineMs) }),
      topics: sortedNames(group.topicsOf(member)),
    };
  });
}

/**
 * Records that a member's connection has ended. The member stays in the group, because its client
 * might reconnect. Some clients are known to reconnect immediately if they are still alive, so
 * their session timeout is shortened.
 */
export function connectionEnded(
  group: ConsumerGroup,
  member: ConsumerMember,
  { how, returnsSoon }: ClientGoneRequest,
  nowMs: number,
): void {
  member.connection = { how, atMs: nowMs };
  if (
    how !== 'closed' ||
    !returnsSoon ||
    member.isClassic ||
    member.profile.groupInstanceId !== undefined
  )
    return;
  const byMs =
    nowMs +
    Math.max(RETURN_MS_MAX, group.sessionTimeoutOf(member) / 3, 2 * intervalOf(group, member));
  member.sessionDeadlineMs = Math.min(member.sessionDeadlineMs, byMs);
  group.wakeBy(member.sessionDeadlineMs);
}
