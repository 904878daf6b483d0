/**
 * JoinGroup v0-9. From v4 a new dynamic member is first assigned its id (KIP-394). v5 adds static
 * members, and from v9 the leader can be told to skip the assignment.
 */
import { ERRORS } from '../../../model/errors.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { instanceIdOf } from '../group-request-conversion.ts';
import { joinOrSync } from '../held-join.ts';

export const joinGroup: Handler<'JoinGroup'> = async ({ version, clientId, body }, at) => {
  // The response's `protocolName` cannot be null before v7.
  const noProtocol = version >= 7 ? null : '';
  const nothing = { leader: '', protocolName: noProtocol, memberId: body.memberId, members: [] };
  try {
    const joined = await joinOrSync(at, {
      kind: 'join',
      groupId: body.groupId,
      memberId: body.memberId,
      ...instanceIdOf(body),
      clientId: clientId ?? '',
      clientHost: `/${at.client.host}`,
      sessionTimeoutMs: body.sessionTimeoutMs,
      rebalanceTimeoutMs: rebalanceTimeoutOf(body),
      protocolType: body.protocolType,
      protocols: body.protocols.map(({ name, metadata }) => ({
        name,
        metadata: metadata.slice(),
      })),
      requiresKnownMemberId: version >= 4 && body.groupInstanceId === null,
      ...(body.reason === null ? {} : { reason: body.reason }),
    });
    if (joined.isMemberIdRequired) {
      const { memberId } = joined;
      return { ...nothing, errorCode: ERRORS.MEMBER_ID_REQUIRED.code, memberId };
    }
    return { ...joined, errorCode: NO_ERROR, members: joined.members.map(memberOf) };
  } catch (error) {
    return { ...nothing, errorCode: kafkaError(error).errorCode };
  }
};

/** v0 has no rebalance timeout, and uses the session timeout instead. */
function rebalanceTimeoutOf(body: RequestBody<'JoinGroup'>): number {
  return body.rebalanceTimeoutMs < 0 ? body.sessionTimeoutMs : body.rebalanceTimeoutMs;
}

function memberOf(member: {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly metadata: Uint8Array;
}): ResponseDraft<'JoinGroup'>['members'][number] {
  const { memberId, groupInstanceId = null, metadata } = member;
  return { memberId, groupInstanceId, metadata };
}
