/**
 * SyncGroup v0-5: distributes the group leader's assignment. From v5 both request and response name
 * the protocol.
 */
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { identityOf } from '../group-request-conversion.ts';
import { joinOrSync } from '../held-join.ts';

export const syncGroup: Handler<'SyncGroup'> = async ({ body }, at) => {
  const { protocolType, protocolName, assignments } = body;
  try {
    const synced = await joinOrSync(at, {
      kind: 'sync',
      ...identityOf(body),
      ...(protocolType === null ? {} : { protocolType }),
      ...(protocolName === null ? {} : { protocolName }),
      assignments: assignments.map(({ memberId, assignment }) => ({
        memberId,
        assignment: assignment.slice(),
      })),
    });
    return { ...synced, errorCode: NO_ERROR };
  } catch (error) {
    return { errorCode: kafkaError(error).errorCode, assignment: NOTHING };
  }
};

const NOTHING = new Uint8Array(0);
