/**
 * DescribeCluster v0-2: lists the brokers, and from v2 optionally the fenced (down) ones too. From
 * v1 a client can ask for controller endpoints. That is rejected: the controllers are brokers, and
 * have no separate listener for clients.
 */
import { BrokerError } from '../../../model/errors.ts';
import { operationsOn } from '../authorized-operations.ts';
import { clusterOf, controllerIdOf, kafkaNodes, type KafkaNode } from '../advertised-brokers.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

const [BROKERS, CONTROLLERS] = [1, 2];

export const describeCluster: Handler<'DescribeCluster'> = async ({ body }, at) => {
  const { broker, nodeOf, access } = at;
  const cluster = await clusterOf(broker);
  const { clusterId } = cluster;
  if (body.endpointType !== BROKERS) {
    const rejection = new BrokerError(
      body.endpointType === CONTROLLERS ? 'MISMATCHED_ENDPOINT_TYPE' : 'UNSUPPORTED_ENDPOINT_TYPE',
      'Controllers do not have a listener for clients.',
    );
    return { ...kafkaError(rejection), clusterId: '', brokers: [] };
  }
  const nodes = kafkaNodes(cluster, nodeOf);
  const isUp = ({ nodeId }: KafkaNode): boolean => nodes.some((node) => node.nodeId === nodeId);
  const shown = body.includeFencedBrokers
    ? cluster.brokers.flatMap((one) => nodeOf(one) ?? [])
    : nodes;
  return {
    errorCode: NO_ERROR,
    clusterId,
    controllerId: controllerIdOf(cluster, nodes, broker.connectivity()),
    brokers: shown.map((node) => {
      const { nodeId, ...place } = node;
      return { brokerId: nodeId, ...place, isFenced: !isUp(node) };
    }),
    ...(body.includeClusterAuthorizedOperations
      ? { clusterAuthorizedOperations: operationsOn({ kind: 'cluster' }, access) }
      : {}),
  };
};
