/**
 * LeaveGroup v0-5. Up to v2 it has one member and a top-level error. From v3 it has a list of
 * members, each with its own error.
 */
import type { Handler } from '../handler-types.ts';
import { kafkaErrorCode, kafkaError, NO_ERROR } from '../error-codes.ts';
import { instanceIdOf } from '../group-request-conversion.ts';

export const leaveGroup: Handler<'LeaveGroup'> = async ({ version, body }, { broker }) => {
  const leaving =
    version < 3
      ? [{ memberId: body.memberId }]
      : body.members.map((member) => ({
          memberId: member.memberId,
          ...instanceIdOf(member),
          ...(member.reason === null ? {} : { reason: member.reason }),
        }));
  try {
    const { members } = await broker.own.group({
      kind: 'leave',
      groupId: body.groupId,
      members: leaving,
    });
    if (version < 3) return { errorCode: kafkaErrorCode(members[0]?.error) };
    return {
      errorCode: NO_ERROR,
      members: members.map(({ memberId, groupInstanceId = null, error }) => ({
        memberId,
        groupInstanceId,
        errorCode: kafkaErrorCode(error),
      })),
    };
  } catch (error) {
    return { errorCode: kafkaError(error).errorCode };
  }
};
