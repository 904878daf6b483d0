import type { Cluster } from '../cluster/cluster.ts';

/** Chooses each topic's connection in a producer that typed topics share. */
export interface TopicConnections {
  /** The result may still be connecting. It is `pinned` for as long as that is open. */
  clusterOf(topic: string, bufferedBytes: number, pinned?: Cluster): Cluster;
  /** Called when all records of the topic have an outcome. */
  drained(topic: string): void;
  /** Called when a cluster other than the producer's own has reached no broker. */
  failed(cluster: Cluster): void;
  close(): Promise<void>;
}
