/** Heartbeat v0-4. REBALANCE_IN_PROGRESS tells a member to rejoin. */
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { identityOf } from '../group-request-conversion.ts';

export const heartbeat: Handler<'Heartbeat'> = async ({ body }, { broker, gone }) => {
  try {
    await broker.own.group({ kind: 'heartbeat', ...identityOf(body) }, { signal: gone });
    return { errorCode: NO_ERROR };
  } catch (error) {
    return { errorCode: kafkaError(error).errorCode };
  }
};
