/**
 * kafkajs loses records when a partition moves during a `send`. It only remembers which brokers have answered, so
 * records that now belong to one of these count as sent. It also distributes records without a key again at every
 * attempt, and loses them in the same way. Neither can happen if one broker leads everything. So Metadata names one
 * broker as the leader, and that broker passes requests on to the real leaders.
 */
import type { ClusterDescription } from '../../broker/api.ts';
import type { LocalBroker } from '../../broker/local-api.ts';
import type { NodeId } from '../../model/ids.ts';
import { murmur2 } from '../../record/murmur2.ts';
import { kafkaNodes, type KafkaNode } from './brokers.ts';
import type { CallContext } from './call.ts';

/**
 * The leader that kafkajs is told of for every partition; undefined: the real ones. The same whichever broker answers,
 * as long as it runs: producers of one application keep their order, and its consumers their long polls. Clients of
 * another id may have another one, which spreads the work.
 */
export function oneLeaderFor(
  clientId: string | null,
  {
    cluster,
    nodes,
  }: { readonly cluster: ClusterDescription; readonly nodes: readonly KafkaNode[] },
  broker: Pick<LocalBroker, 'isLeaderProxy'>,
): NodeId | undefined {
  const connected = cluster.brokers.filter(({ isConnected }) => isConnected);
  // A broker of an older build names the real leaders, and refuses requests for partitions that it does not lead.
  if (connected.some(({ nodeId }) => broker.isLeaderProxy(nodeId) === false)) return undefined;
  const proxies = nodes.filter(({ nodeId }) => broker.isLeaderProxy(nodeId) === true);
  return greatestOf(proxies, ({ nodeId }) => weightOf(clientId ?? '', nodeId))?.nodeId;
}

/** Whether a read that the client sent to this broker is to be forwarded to the leader of its partition. */
export async function isForwarded(clientId: string | null, at: CallContext): Promise<boolean> {
  const { broker, nodeOf, workarounds } = at;
  if (workarounds.forwardsReads !== 'if-misdirected') return workarounds.forwardsReads === 'always';
  const cluster = await broker.describeCluster();
  const nodes = kafkaNodes(cluster, nodeOf);
  return oneLeaderFor(clientId, { cluster, nodes }, broker) === cluster.nodeId;
}

/** Each broker has its own weight. So if a broker leaves or joins, only its clients get another one. */
function weightOf(clientId: string, nodeId: NodeId): number {
  return murmur2(new TextEncoder().encode(`${nodeId} ${clientId}`)) >>> 0;
}

function greatestOf<T>(items: readonly T[], weigh: (item: T) => number): T | undefined {
  return items.toSorted((a, b) => weigh(b) - weigh(a))[0];
}
