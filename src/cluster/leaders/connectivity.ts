/**
 * What this broker can tell Kafka clients about the brokers that it cannot reach. A client believes
 * whichever broker it asks, and forgets the brokers that are not listed. So "I cannot reach it"
 * must not be reported as "it is down":
 *
 * - While a link is down, the broker asks its other peers which brokers they reach, and which
 *   partitions those lead.
 * - A broker that finds no majority of the metadata voters that way is cut off. It cannot tell
 *   which brokers are running, and lists them all.
 */
import type { ClusterDescription, TopicDescription } from '../../api/broker-api.ts';
import type { NodeId } from '../../model/ids.ts';
import type { PartitionId, TopicPartition } from '../../model/topic-partition.ts';

export interface UnlinkedLeader {
  readonly leader: NodeId;
  readonly inSync: readonly NodeId[];
  /** A peer that has a link to the leader. */
  readonly via: NodeId;
}

export interface Connectivity {
  /** True if neither this broker nor its peers reach a majority of the metadata voters. */
  isCutOff(): boolean;
  /**
   * True if this broker has been unable to reach a broker for a while, and that broker may be
   * running. Clients may then be better served elsewhere.
   */
  isPartial(): boolean;
  /** Calls the listener twice a second while `isPartial`. Returns a function that removes it. */
  whilePartial(listener: () => void): () => void;
  /** True if this broker or one of its peers is connected to the broker. */
  isReached(broker: NodeId): boolean;
  /** Whether to list the broker to Kafka clients. */
  mayBeRunning(broker: NodeId): boolean;
  /** True if the broker's metadata gate is closed. */
  isBehind(broker: NodeId): boolean;
  /** True if the broker is behind and leads no partition, so that no client needs it. */
  servesNothing(broker: NodeId): boolean;
  /** False if the broker is known to lack a link to a running broker. */
  reachesAll(broker: NodeId): boolean;
  /** True if this broker knows the partition, but cannot reach a leader of it. */
  lacksLeader(tp: TopicPartition): boolean;
  /** The leader to which this broker would send a write now, if it knows one. */
  leaderOf(tp: TopicPartition): NodeId | undefined;
  /** The leader that a peer has reported, if this broker has no link to a leader itself. */
  unlinkedLeader(id: PartitionId): UnlinkedLeader | undefined;
  /**
   * The time until the peers should have reported on a link that has just closed. It is 0 if all
   * links or none are up, or if this broker is already polling its peers.
   */
  reportDueInMs(): number;
  lacksController(): boolean;
  /** Returns the description with `isConnected` set for every broker that may serve clients. */
  completeCluster(cluster: ClusterDescription): ClusterDescription;
  /** Adds the leaders that only this broker's peers can reach. */
  completeTopic(topic: TopicDescription): TopicDescription;
}
