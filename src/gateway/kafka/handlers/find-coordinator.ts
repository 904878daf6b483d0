/**
 * FindCoordinator, 0 to 6: the broker that coordinates a group or a transactional id; several at once from 4 on. Share
 * groups (key type 2) have none here.
 */
import { BrokerError } from '../../../model/errors.ts';
import type { KafkaNode } from '../brokers.ts';
import type { CallContext, Handler } from '../call.ts';
import { groupRefusal, NO_ERROR, type Refusal } from '../error-codes.ts';
import { asFinal } from '../transactions.ts';

const GROUP = 0;
const TRANSACTION = 1;

export const findCoordinator: Handler<'FindCoordinator'> = async ({ version, body }, at) => {
  const { key, keyType, coordinatorKeys } = body;
  if (version < 4) return find(key, keyType, at);
  const found = coordinatorKeys.map(async (one) => ({
    key: one,
    ...(await find(one, keyType, at)),
  }));
  return { coordinators: await Promise.all(found) };
};

type Found = Pick<KafkaNode, 'host' | 'port'> & { nodeId: number } & (
    Refusal | { errorCode: typeof NO_ERROR; errorMessage: null }
  );

async function find(key: string, keyType: number, { broker, nodeOf }: CallContext): Promise<Found> {
  try {
    if (keyType !== GROUP && keyType !== TRANSACTION) {
      throw new BrokerError(
        'INVALID_REQUEST',
        'Only groups and transactional ids have coordinators.',
      );
    }
    const coordinator = await (keyType === GROUP
      ? broker.findCoordinator(key)
      : broker.findTransactionCoordinator(key));
    const node = nodeOf(coordinator);
    if (node === undefined || !coordinator.isConnected) {
      throw new BrokerError('COORDINATOR_NOT_AVAILABLE');
    }
    return { ...node, errorCode: NO_ERROR, errorMessage: null };
  } catch (error) {
    return { nodeId: -1, host: '', port: -1, ...asFinal(groupRefusal(error, 'FindCoordinator')) };
  }
}
