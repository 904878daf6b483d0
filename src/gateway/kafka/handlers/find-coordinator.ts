/**
 * FindCoordinator v0-6: finds the coordinator of a group or transactional id, and from v4 of
 * several at once. The state of a share partition (key type 2, from v6) is kept by its group's
 * coordinator.
 */
import { BrokerError } from '../../../model/errors.ts';
import type { KafkaRequest } from '../../../protocol/kafka/frames.ts';
import { clusterOf, kafkaNodes, type KafkaNode } from '../advertised-brokers.ts';
import { REDIRECT_CLOSE_CODE, UNREACHABLE_BROKERS } from '../client-redirect.ts';
import { Disconnect, type CallContext, type Handler } from '../handler-types.ts';
import { isRetriable, kafkaError, NO_ERROR, type Rejection } from '../error-codes.ts';
import { oneLeaderFor } from '../kafkajs-workaround.ts';

const GROUP = 0;
const TRANSACTION = 1;
const SHARE = 2;
/**
 * Matches the end of the coordinator key of a share partition, which has the form
 * `groupId:topicId:partition`.
 */
const SHARE_KEY_END = /:[\w-]{22}:\d{1,10}$/;

export const findCoordinator: Handler<'FindCoordinator'> = async (request, at) => {
  const { version, body } = request;
  const { key, coordinatorKeys } = body;
  if (version < 4) return find(key, request, at);
  const found = coordinatorKeys.map(async (one) => ({
    key: one,
    ...(await find(one, request, at)),
  }));
  return { coordinators: await Promise.all(found) };
};

type Found = Pick<KafkaNode, 'host' | 'port'> & { nodeId: number } & (
    | Rejection
    | { errorCode: typeof NO_ERROR; errorMessage: null }
  );

async function find(
  key: string,
  { version, clientId, body: { keyType } }: KafkaRequest<'FindCoordinator'>,
  at: CallContext,
): Promise<Found> {
  const { broker, nodeOf, redirect, workarounds } = at;
  const isLibrdkafka = workarounds.atStaleBroker === 'librdkafka';
  try {
    const isShare = keyType === SHARE && version >= 6;
    if (keyType !== GROUP && keyType !== TRANSACTION && !isShare) {
      throw new BrokerError(
        'INVALID_REQUEST',
        'Only groups and transactional ids have coordinators.',
      );
    }
    const lookup =
      keyType === TRANSACTION
        ? broker.findTransactionCoordinator(key)
        : broker.findCoordinator(isShare ? groupIn(key, at) : key);
    // librdkafka's Metadata request is behind this one, and must be neither held up nor dropped.
    const coordinator = await (isLibrdkafka ? redirect.unlessCutOff(lookup) : lookup);
    const isReached = coordinator && broker.connectivity().isReached(coordinator.nodeId);
    const node = isReached ? nodeOf(coordinator) : undefined;
    if (node === undefined) throw new BrokerError('COORDINATOR_NOT_AVAILABLE');
    return { ...node, errorCode: NO_ERROR, errorMessage: null };
  } catch (error) {
    if (isRetriable(error)) {
      const node = workarounds.needsAnyCoordinator && (await substituteFor(clientId, at));
      if (node) return { ...node, errorCode: NO_ERROR, errorMessage: null };
      if (isLibrdkafka) redirect.respondedWithoutLeader();
      else if (broker.connectivity().isPartial())
        throw new Disconnect(UNREACHABLE_BROKERS, REDIRECT_CLOSE_CODE);
    }
    return { nodeId: -1, host: '', port: -1, ...kafkaError(error) };
  }
}

/**
 * The broker that is most likely to reach the coordinator. It forwards transactional requests, and
 * answers JoinGroup with NOT_COORDINATOR, after which the consumer backs off and asks again.
 */
async function substituteFor(
  clientId: string | null,
  { broker, nodeOf }: CallContext,
): Promise<KafkaNode | undefined> {
  const cluster = await clusterOf(broker);
  const nodes = kafkaNodes(cluster, nodeOf);
  const chosen = oneLeaderFor(clientId, { nodes }, broker) ?? cluster.nodeId;
  return nodes.find(({ nodeId }) => nodeId === chosen) ?? nodes[0];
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
