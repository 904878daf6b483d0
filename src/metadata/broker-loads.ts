/**
 * The rule by which replicas and preferred leaders are spread. Placement, balancing and removal all
 * use it. In order of priority:
 *
 * 1. A partition's replicas are in different racks, and then on different machines.
 * 2. Each topic is even over the brokers, because any topic may be the busy one.
 * 3. Each machine has its share of each topic, rounded up or down.
 * 4. All topics together are even over the brokers, and then over the machines.
 */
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

/** The brokers that accept new replicas, and the racks and machines of all brokers. */
export interface EligibleBrokers {
  readonly ids: readonly NodeId[];
  readonly rackOf: (broker: NodeId) => Rack;
  readonly machineOf: (broker: NodeId) => string | NodeId;
}

/** The last criterion that a comparison considers. */
export type Scope = 'topic' | 'broker-totals' | 'machine-totals';

/** An eligible broker. Counts are arrays with these indexes, because planners compare them a lot. */
interface Slot {
  readonly index: number;
  readonly machine: Machine;
}

interface Machine {
  readonly index: number;
  /** The number of its eligible brokers. */
  size: number;
}

/** A number of replicas or leaders, by eligible broker and by machine. */
class Counts {
  total = 0;
  readonly slots: ReadonlyMap<NodeId, Slot>;
  readonly byBroker: Int32Array;
  readonly byMachine: Int32Array;

  constructor(slots: ReadonlyMap<NodeId, Slot>) {
    this.slots = slots;
    this.byBroker = new Int32Array(slots.size);
    this.byMachine = new Int32Array(slots.size);
  }

  of(id: NodeId): number {
    return this.byBroker[this.slots.get(id)!.index]!;
  }

  add(id: NodeId, change: number): void {
    const slot = this.slots.get(id);
    if (slot === undefined) return;
    this.total += change;
    this.byBroker[slot.index]! += change;
    this.byMachine[slot.machine.index]! += change;
  }
}

/** How the replicas, or the leaders, of one topic are spread over the eligible brokers. */
export class Spread {
  readonly topic: Counts;
  readonly cluster: Counts;

  constructor(cluster: Counts) {
    this.topic = new Counts(cluster.slots);
    this.cluster = cluster;
  }

  add(id: NodeId, change = 1): void {
    this.topic.add(id, change);
    this.cluster.add(id, change);
  }

  /** Negative if `a` should get the next one rather than `b`. */
  readonly compareTargets = (a: NodeId, b: NodeId): number => this.compare(a, 1, b, 1);

  /** Negative if `a` should give one up rather than `b`. */
  readonly compareSources = (a: NodeId, b: NodeId): number => this.compare(b, 0, a, 0);

  /**
   * True if moving one from `from` to `to` makes the spread more even. Each such move lowers the
   * sum of the costs that `compare` compares, so a search for them ends.
   */
  improves(from: NodeId, to: NodeId, scope: Scope): boolean {
    return this.compare(from, 0, to, 1, scope) > 0;
  }

  /** True if such a move makes the spread less even. */
  worsens(from: NodeId, to: NodeId, scope: Scope): boolean {
    return this.compare(from, 0, to, 1, scope) < 0;
  }

  /** True if `other` is on the machine of `id`, and giving it one would not worsen the spread. */
  isBusierSibling(other: NodeId, id: NodeId, scope: Scope): boolean {
    const { slots } = this.topic;
    const isSibling = slots.get(other)!.machine === slots.get(id)!.machine;
    return isSibling && !this.worsens(other, id, scope);
  }

  /** Compares the cost of the last one on each broker, after it has got `extra` more. */
  private compare(
    a: NodeId,
    extraOfA: number,
    b: NodeId,
    extraOfB: number,
    scope: Scope = 'machine-totals',
  ): number {
    const { topic, cluster } = this;
    const { index: atA, machine: ofA } = topic.slots.get(a)!;
    const { index: atB, machine: ofB } = topic.slots.get(b)!;
    const byBroker = topic.byBroker[atA]! + extraOfA - topic.byBroker[atB]! - extraOfB;
    if (byBroker !== 0) return byBroker;
    const byMachine = ofA === ofB ? 0 : this.excess(ofA, extraOfA) - this.excess(ofB, extraOfB);
    if (byMachine !== 0 || scope === 'topic') return byMachine;
    const byTotal = cluster.byBroker[atA]! + extraOfA - cluster.byBroker[atB]! - extraOfB;
    if (byTotal !== 0 || scope === 'broker-totals' || ofA === ofB) return byTotal;
    return this.totalPerBroker(ofA, extraOfA) - this.totalPerBroker(ofB, extraOfB);
  }

  private totalPerBroker({ index, size }: Machine, extra: number): number {
    return (this.cluster.byMachine[index]! + extra - 0.5) / size;
  }

  /**
   * Negative while the machine needs its last one to reach its share, and 0 if that one only rounds
   * the share up. Without that tolerance, every small topic would go to the largest machine.
   */
  private excess(machine: Machine, extra: number): number {
    const { topic } = this;
    const count = topic.byMachine[machine.index]! + extra;
    const share = (topic.total * machine.size) / topic.slots.size;
    const excess = count <= share ? count - 1 - Math.floor(share) : count - Math.ceil(share);
    return excess / machine.size;
  }
}

/** The replicas and preferred leaders of one topic. Its methods change the lists in place. */
export class TopicLoads {
  readonly brokers: EligibleBrokers;
  readonly replicas: Spread;
  readonly leaders: Spread;

  constructor(brokers: EligibleBrokers, replicas: Counts, leaders: Counts) {
    this.brokers = brokers;
    this.replicas = new Spread(replicas);
    this.leaders = new Spread(leaders);
  }

  add(partition: readonly NodeId[]): void {
    for (const id of partition) this.replicas.add(id);
    this.leaders.add(partition[0]!);
  }

  replace(partition: NodeId[], from: NodeId, to: NodeId): void {
    for (const spread of partition[0] === from ? [this.replicas, this.leaders] : [this.replicas]) {
      spread.add(from, -1);
      spread.add(to);
    }
    partition[partition.indexOf(from)] = to;
  }

  setLeader(partition: NodeId[], to: NodeId): void {
    const from = partition[0]!;
    partition[partition.indexOf(to)] = from;
    partition[0] = to;
    this.leaders.add(from, -1);
    this.leaders.add(to);
  }

  /** Negative if `a` shares its rack, or else its machine, with fewer of `others` than `b` does. */
  compareCrowding(a: NodeId, b: NodeId, others: readonly NodeId[]): number {
    const { rackOf, machineOf } = this.brokers;
    return (
      neighboursOf(a, others, rackOf) - neighboursOf(b, others, rackOf) ||
      neighboursOf(a, others, machineOf) - neighboursOf(b, others, machineOf)
    );
  }

  /** Picks the broker for a partition's next replica, other than those in `replicas` and `except`. */
  nextFor(replicas: readonly NodeId[], except: readonly NodeId[] = []): NodeId | undefined {
    let best: NodeId | undefined;
    for (const id of this.brokers.ids) {
      if (replicas.includes(id) || except.includes(id)) continue;
      best ??= id;
      if ((this.compareCrowding(id, best, replicas) || this.replicas.compareTargets(id, best)) < 0)
        best = id;
    }
    return best;
  }
}

export class BrokerLoads {
  private readonly brokers: EligibleBrokers;
  private readonly replicas: Counts;
  private readonly leaders: Counts;
  private readonly topics = new Map<string, TopicLoads>();

  constructor(places: readonly ReplicaPlacement[], brokers: EligibleBrokers) {
    this.brokers = brokers;
    const byName = new Map<string | NodeId, Machine>();
    const slots = new Map<NodeId, Slot>();
    for (const [index, id] of brokers.ids.entries()) {
      const machine = byName.get(brokers.machineOf(id)) ?? { index, size: 0 };
      machine.size += 1;
      byName.set(brokers.machineOf(id), machine);
      slots.set(id, { index, machine });
    }
    this.replicas = new Counts(slots);
    this.leaders = new Counts(slots);
    for (const { topic, replicas } of places) this.of(topic).add(replicas);
  }

  of(topic: string): TopicLoads {
    const loads = this.topics.getOrInsertComputed(
      topic,
      () => new TopicLoads(this.brokers, this.replicas, this.leaders),
    );
    return loads;
  }
}
