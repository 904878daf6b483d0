/**
 * FindCoordinator v0-6: finds the coordinator of a group or transactional id, and from v4 of
 * several at once. The state of a share partition (key type 2, from v6) is kept by its group's
 * coordinator.
 */
import { BrokerError } from '../../../model/errors.ts';
import type { KafkaNode } from '../advertised-brokers.ts';
import { REDIRECT_CLOSE_CODE, UNREACHABLE_BROKERS } from '../client-redirect.ts';
import { Disconnect, type CallContext, type Handler } from '../handler-types.ts';
import { groupError, NO_ERROR, type Rejection } from '../error-codes.ts';
import { asFinal } from '../transactions.ts';

const GROUP = 0;
const TRANSACTION = 1;
const SHARE = 2;
/**
 * Matches the end of the coordinator key of a share partition, which has the form
 * `groupId:topicId:partition`.
 */
const SHARE_KEY_END = /:[\w-]{22}:\d{1,10}$/;

export const findCoordinator: Handler<'FindCoordinator'> = async ({ version, body }, at) => {
  const { key, keyType, coordinatorKeys } = body;
  if (version < 4) return find(key, keyType, version, at);
  const found = coordinatorKeys.map(async (one) => ({
    key: one,
    ...(await find(one, keyType, version, at)),
  }));
  return { coordinators: await Promise.all(found) };
};

type Found = Pick<KafkaNode, 'host' | 'port'> & { nodeId: number } & (
    | Rejection
    | { errorCode: typeof NO_ERROR; errorMessage: null }
  );

async function find(
  key: string,
  keyType: number,
  version: number,
  at: CallContext,
): Promise<Found> {
  const { broker, nodeOf } = at;
  try {
    const isShare = keyType === SHARE && version >= 6;
    if (keyType !== GROUP && keyType !== TRANSACTION && !isShare) {
      throw new BrokerError(
        'INVALID_REQUEST',
        'Only groups and transactional ids have coordinators.',
      );
    }
    const coordinator = await (keyType === TRANSACTION
      ? broker.findTransactionCoordinator(key)
      : broker.findCoordinator(isShare ? groupIn(key, at) : key));
    const node = nodeOf(coordinator);
    if (node === undefined || !coordinator.isConnected) {
      throw new BrokerError('COORDINATOR_NOT_AVAILABLE');
    }
    return { ...node, errorCode: NO_ERROR, errorMessage: null };
  } catch (error) {
    // After an error code, kafkajs would ask this broker five more times.
    if (error instanceof BrokerError && error.retriable && broker.connectivity().isPartial()) {
      throw new Disconnect(UNREACHABLE_BROKERS, REDIRECT_CLOSE_CODE);
    }
    return {
      nodeId: -1,
      host: '',
      port: -1,
      ...asFinal(groupError(error, 'FindCoordinator'), at),
    };
  }
}

/**
 * Extracts the group id from a share partition key (`group:topicId:partition`). In Kafka, only
 * brokers look up such keys, so the caller needs the CLUSTER_ACTION permission.
 */
function groupIn(key: string, { access }: CallContext): string {
  access.check('cluster-action', { kind: 'cluster' });
  const end = key.search(SHARE_KEY_END);
  if (end > 0) return key.slice(0, end);
  throw new BrokerError('INVALID_REQUEST', 'The key must have the form group:topicId:partition.');
}
