/**
 * Diagnostic details about members that Kafka's protocol does not expose, including the state of
 * their connections.
 */
import type { Group } from './group.ts';
import type { Member } from './member.ts';
import { connectionEnded, signsOfConsumers } from './consumer-protocol/describe.ts';
import type { ClientGoneRequest, MemberSigns } from '../../../api/group/requests.ts';
import { topicsOf } from './decode-member-metadata.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

export function signsOf(group: Group): MemberSigns[] {
  if (group.consumers) return signsOfConsumers(group.consumers);
  const isPreparing = group.phase.kind === 'PreparingRebalance';
  return group.members.map((member) => {
    const { memberId, joinedAtMs, heardAtMs, connection } = member;
    const { sessionTimeoutMs, rebalanceTimeoutMs } = member;
    return {
      memberId,
      ...(joinedAtMs === undefined ? {} : { joinedAtMs }),
      heardAtMs,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      isAwaited: isPreparing && !member.isJoining,
      ...(connection && { connection, expiresAtMs: Math.ceil(member.sessionDeadlineMs) }),
      topics: subscribedTo(member),
    };
  });
}

/**
 * Handles the end of a member's connection. The member stays in the group, because its client might
 * reconnect.
 *
 * Some clients always reconnect immediately (`returnsSoon`). If such a client does not come back,
 * its process was probably killed. So its session is shortened, and the group can reassign its
 * partitions sooner.
 */
export function clientOfMemberGone(
  step: CoordinatorStep,
  request: ClientGoneRequest,
  token: number,
): void {
  const { groupId, memberId, how, returnsSoon = false } = request;
  const group = step.group(groupId);
  const member = group?.member(memberId);
  const consumer = group?.consumers?.members.get(memberId);
  if (consumer !== undefined) connectionEnded(group!.consumers!, consumer, request, step.nowMs);
  else if (group !== undefined && member !== undefined) {
    member.connection = { how, atMs: step.nowMs };
    if (how === 'closed' && returnsSoon) group.expectReturn(member, step.nowMs);
  } else {
    const missed = group?.missed.take(memberId);
    if (missed !== undefined) {
      step.note({ kind: 'connection-ended', groupId, ...missed, connection: how });
    }
  }
  step.answer(token, { kind: 'client-gone' });
}

/**
 * Called for a request from an unknown member. Emits an event if that member was recently removed.
 */
export function noteReturn(step: CoordinatorStep, { groupId, memberId }: ReturningClient): void {
  const missed = step.group(groupId)?.missed.take(memberId);
  if (missed !== undefined) step.note({ kind: 'member-returned', groupId, ...missed });
}

type ReturningClient = Pick<ClientGoneRequest, 'groupId' | 'memberId'>;

function subscribedTo({ protocols }: Member): readonly string[] {
  return [...(topicsOf(protocols[0]?.metadata ?? new Uint8Array()) ?? [])];
}
