import type { Cluster } from '../cluster/cluster.ts';

/** Chooses each topic's connection in a producer that typed topics share. */
export interface TopicConnections {
  /** Returns the producer's own cluster, or another that is connected. It prefers `pinned`. */
  clusterOf(topic: string, bufferedBytes: number, pinned?: Cluster): Cluster;
  /** Called when all records of the topic have an outcome. */
  drained(topic: string): void;
  /** True if the topic's next batch should wait for a connection that is opening. Ask again soon. */
  holds(topic: string): boolean;
  close(): Promise<void>;
}
