/**
 * Describes brokers to Kafka clients: only the live ones, at the addresses that this client can
 * reach.
 */
import type { BrokerDescription, ClusterDescription } from '../../api/broker-api.ts';
import type { NodeId } from '../../model/ids.ts';
import { addressThrough } from '../../model/advertised-listeners.ts';
import { NAMED_BROKER_PORT, nameOfBroker } from '../../protocol/kafka/web-socket-constants.ts';

export interface KafkaNode {
  readonly nodeId: NodeId;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/**
 * Returns the address under which a broker is advertised to this client, or undefined if the client
 * cannot reach that broker.
 */
export type Naming = (broker: BrokerDescription) => KafkaNode | undefined;

/**
 * Advertises each broker to a TCP client with the host and port that the broker has for `listener`,
 * the listener that the client connected to.
 */
export function byAddress(listener: string): Naming {
  return (broker) => {
    const address = addressThrough(broker, 'kafka', listener);
    const { nodeId, rack = null } = broker;
    return address && { nodeId, host: address.host, port: address.port, rack };
  };
}

/**
 * A WebSocket client reaches all brokers through one URL, so each broker is advertised with a host
 * name that is derived from its node id.
 */
export const byName: Naming = ({ nodeId, rack = null }) => ({
  nodeId,
  host: nameOfBroker(nodeId),
  port: NAMED_BROKER_PORT,
  rack,
});

/** Like Kafka, omits brokers that are down, because a client could not connect to them. */
export function kafkaNodes({ brokers, nodeId }: ClusterDescription, nodeOf: Naming): KafkaNode[] {
  return brokers
    .filter((broker) => broker.isConnected || broker.nodeId === nodeId)
    .flatMap((broker) => nodeOf(broker) ?? []);
}

/**
 * Returns the controller id to report to a client. This is the leader of the metadata partition if
 * that broker is in `nodes`. Otherwise this broker reports itself, which works because every broker
 * forwards admin requests to the real controller.
 */
export function controllerIdOf(cluster: ClusterDescription, nodes: readonly KafkaNode[]): number {
  const isListed = nodes.some(({ nodeId }) => nodeId === cluster.controller);
  return isListed ? cluster.controller! : cluster.nodeId;
}
