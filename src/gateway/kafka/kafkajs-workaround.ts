/**
 * Works around a kafkajs bug that loses records when a partition's leader changes during a `send`.
 * When kafkajs retries, it skips the brokers that have already responded. If a partition has moved
 * to one of those brokers, its unsent records are treated as sent. Keyless records can be lost in
 * the same way, because kafkajs repartitions them on every attempt.
 *
 * Neither loss can happen if one broker leads every partition. So the Metadata response for kafkajs
 * names a single broker as the leader of all partitions, and that broker forwards requests to the
 * real leaders.
 */
import type { TopicDescription } from '../../api/broker-api.ts';
import type { LocalBroker } from '../../cluster/local-broker.ts';
import type { NodeId } from '../../model/ids.ts';
import { murmur2 } from '../../record/murmur2.ts';
import { beyondReach, clusterOf, kafkaNodes, type KafkaNode } from './advertised-brokers.ts';
import type { CallContext } from './handler-types.ts';

interface ClusterView {
  readonly nodes: readonly KafkaNode[];
  /** The topics that the client has requested. */
  readonly topics?: readonly TopicDescription[];
}

/**
 * Chooses the broker that is reported to this kafkajs client as the leader of every partition.
 * Returns undefined if the real leaders must be reported.
 *
 * The choice is based on a hash of the client id, which spreads clients across brokers. Every
 * broker makes the same choice while the chosen broker reaches all running brokers. Switching
 * brokers could reorder the client's writes and would interrupt its long polls.
 */
export function oneLeaderFor(
  clientId: string | null,
  { nodes, topics = [] }: ClusterView,
  broker: Pick<LocalBroker, 'connectivity'>,
): NodeId | undefined {
  const connectivity = broker.connectivity();
  const choose = (candidates: readonly KafkaNode[]): NodeId | undefined =>
    greatestOf(candidates, ({ nodeId }) => weightOf(clientId ?? '', nodeId))?.nodeId;
  // A broker that is cut off keeps only the clients for which it can still do something.
  const others = beyondReach(nodes, connectivity);
  const hasLeader = ({ partitions }: TopicDescription): boolean =>
    partitions.some(({ leader }) => leader !== undefined);
  if (others.length > 0 && !topics.some(hasLeader)) return choose(others);
  const current = nodes.filter(
    ({ nodeId }) => connectivity.isReached(nodeId) && !connectivity.isBehind(nodeId),
  );
  return choose(current.filter(({ nodeId }) => connectivity.reachesAll(nodeId))) ?? choose(current);
}

/** Whether this broker should forward the client's read to the partition leader. */
export async function isForwarded(clientId: string | null, at: CallContext): Promise<boolean> {
  const { broker, nodeOf, workarounds } = at;
  if (workarounds.forwardsReads !== 'if-misdirected') return workarounds.forwardsReads === 'always';
  const cluster = await clusterOf(broker);
  const nodes = kafkaNodes(cluster, nodeOf);
  return oneLeaderFor(clientId, { nodes }, broker) === cluster.nodeId;
}

/**
 * Scores a broker for a client. The client uses the broker with the highest score (rendezvous
 * hashing). So when a broker joins or leaves, clients move only to or from that broker.
 */
export function weightOf(clientId: string, nodeId: NodeId): number {
  return murmur2(new TextEncoder().encode(`${nodeId} ${clientId}`)) >>> 0;
}

function greatestOf<T>(items: readonly T[], weigh: (item: T) => number): T | undefined {
  return items.toSorted((a, b) => weigh(b) - weigh(a))[0];
}
