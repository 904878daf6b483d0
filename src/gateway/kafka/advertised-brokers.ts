/**
 * Describes brokers to Kafka clients: only those that may be running, at the addresses that this
 * client can reach.
 */
import type {
  BrokerDescription,
  ClusterDescription,
  DescribeOptions,
  TopicDescription,
} from '../../api/broker-api.ts';
import type { Connectivity } from '../../cluster/leaders/connectivity.ts';
import type { LocalBroker } from '../../cluster/local-broker.ts';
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

/** Describes the cluster, with the brokers that this one cannot reach but that may be running. */
export async function clusterOf(broker: LocalBroker): Promise<ClusterDescription> {
  return broker.connectivity().completeCluster(await broker.describeCluster());
}

/** Describes topics, with the leaders that only this broker's peers can reach. */
export async function topicsOf(
  broker: LocalBroker,
  names?: readonly string[],
  options?: DescribeOptions,
): Promise<TopicDescription[]> {
  const topics = await broker.describeTopics(names, options);
  return topics.map((topic) => broker.connectivity().completeTopic(topic));
}

/** Like Kafka, omits brokers that are down, because a client could not connect to them. */
export function kafkaNodes({ brokers }: ClusterDescription, nodeOf: Naming): KafkaNode[] {
  return brokers.filter((broker) => broker.isConnected).flatMap((broker) => nodeOf(broker) ?? []);
}

/**
 * Returns the controller id to report to a client. This is the leader of the metadata partition if
 * that broker is in `nodes`. Otherwise any broker will do, because they all forward admin requests.
 * A broker that is cut off cannot, so it names one that it does not reach.
 */
export function controllerIdOf(
  cluster: ClusterDescription,
  nodes: readonly KafkaNode[],
  connectivity: Connectivity,
): number {
  if (nodes.some(({ nodeId }) => nodeId === cluster.controller)) return cluster.controller!;
  return beyondReach(nodes, connectivity)[0]?.nodeId ?? cluster.nodeId;
}

/** If this broker is cut off, returns the brokers among which a majority may be working. */
export function beyondReach(nodes: readonly KafkaNode[], connectivity: Connectivity): KafkaNode[] {
  return connectivity.isCutOff()
    ? nodes.filter(({ nodeId }) => !connectivity.isReached(nodeId))
    : [];
}
