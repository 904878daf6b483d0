/** How many replicas each broker has, and which broker should get the next one. */
import type { NodeId } from '../model/ids.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import { neighboursOf, type Rack } from './rack-aware-placement.ts';

/**
 * A partition and the brokers that hold its replicas. For a partition that is moving, these are the
 * target brokers. The first broker is the preferred leader.
 */
export interface ReplicaPlacement extends TopicPartition {
  readonly replicas: readonly NodeId[];
}

/** The brokers that accept new replicas, and the racks of all brokers. */
export interface EligibleBrokers {
  readonly ids: readonly NodeId[];
  readonly rackOf: (broker: NodeId) => Rack;
}

export class BrokerLoads {
  private readonly counts: Map<NodeId, number>;
  private readonly eligibleBrokers: EligibleBrokers;

  constructor(places: readonly ReplicaPlacement[], eligibleBrokers: EligibleBrokers) {
    this.eligibleBrokers = eligibleBrokers;
    this.counts = new Map(eligibleBrokers.ids.map((id) => [id, 0]));
    for (const { replicas } of places) for (const id of replicas) this.add(id);
  }

  of(id: NodeId): number {
    return this.counts.get(id) ?? 0;
  }

  add(id: NodeId): void {
    this.counts.set(id, this.of(id) + 1);
  }

  remove(id: NodeId): void {
    this.counts.set(id, this.of(id) - 1);
  }

  move(from: NodeId, to: NodeId): void {
    this.remove(from);
    this.add(to);
  }

  /**
   * Picks the broker for a partition's next replica, excluding the brokers in `replicas` and
   * `except`. It prefers the rack that has the fewest replicas of this partition. On a tie, it
   * picks the broker with the fewest replicas overall.
   */
  nextFor(replicas: readonly NodeId[], except: readonly NodeId[] = []): NodeId | undefined {
    const { ids, rackOf } = this.eligibleBrokers;
    const neighbours = (id: NodeId) => neighboursOf(id, replicas, rackOf);
    return ids
      .filter((id) => !replicas.includes(id) && !except.includes(id))
      .toSorted((a, b) => neighbours(a) - neighbours(b) || this.of(a) - this.of(b))[0];
  }
}
