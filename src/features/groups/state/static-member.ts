/**
 * Static membership (KIP-345): a member that rejoins with the same instance id replaces the earlier
 * member with that id.
 */
import { invariant } from '../../../base/invariant.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { Group } from './group.ts';
import { Member } from './member.ts';
import { areSameProtocols } from './protocol-support.ts';
import { joinResponse, noteJoined, rebalance } from './rebalance.ts';
import type { JoinGroupRequest } from '../../../api/group/requests.ts';
import { topicsOf } from './decode-member-metadata.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

interface Replacement {
  readonly before: Member;
  /** The new member id. */
  readonly memberId: string;
  readonly request: JoinGroupRequest;
  readonly token: number;
}

export function replaceStaticMember(
  step: CoordinatorStep,
  group: Group,
  replacement: Replacement,
): void {
  const { before, memberId, request, token } = replacement;
  const { nowMs } = step;
  invariant(before.groupInstanceId !== undefined, 'only a static member is replaced');
  const member = new Member({
    memberId,
    groupInstanceId: before.groupInstanceId,
    sessionDeadlineMs: nowMs + request.sessionTimeoutMs,
  });
  member.joinedAtMs = member.heardAtMs = nowMs;
  member.describeAs(request);
  member.assignment = before.assignment;
  member.awaitsSync = before.awaitsSync;
  step.settle(before, new BrokerError('FENCED_INSTANCE_ID'));
  group.replace(before, member);
  noteJoined(step, group, member);
  if (group.phase.kind === 'Stable' && hasSameSubscription(group, before, member)) {
    step.writeGeneration(group);
    step.answer(token, rejoinResponse(group, member));
    return;
  }
  step.wait(group, member, { kind: 'join', token });
  rebalance(step, group, `static member ${before.groupInstanceId} came back`);
}

/**
 * True if a returning static member has the same subscription as before, so that no rebalance is
 * needed. Kafka checks only whether the same protocol would be chosen, and so misses a changed
 * subscription. We also compare the topics, if we can decode them. The rest of the metadata, such
 * as the owned partitions, differs after every restart.
 */
function hasSameSubscription(group: Group, before: Member, member: Member): boolean {
  if (group.chosenProtocol !== group.protocolName || !group.canRespondImmediately(member))
    return false;
  if (areSameProtocols(before.protocols, member.protocols)) return true;
  if (group.protocolType !== 'consumer') return false;
  const protocolName = group.protocolName ?? '';
  const topicsBefore = topicsOf(before.metadataFor(protocolName));
  const topics = topicsOf(member.metadataFor(protocolName));
  if (topicsBefore === undefined || topics === undefined) return false;
  return topics.size === topicsBefore.size && [...topics].every((topic) => topicsBefore.has(topic));
}

/**
 * KIP-814: a rejoining group leader does not compute an assignment, but still gets the member list
 * so that it can watch the topics that the members subscribe to.
 */
function rejoinResponse(group: Group, member: Member): ReturnType<typeof joinResponse> {
  return { ...joinResponse(group, member), skipAssignment: group.leader === member.memberId };
}
