/**
 * Assigns replicas to brokers, deterministically. It balances both the number of replicas per
 * broker, for disk and network load, and the number of preferred leaders per broker, for CPU load.
 *
 * The first goal is to spread each topic evenly. The cluster-wide load only breaks ties. Otherwise
 * a new, empty broker would get every partition of the next topic.
 *
 * The replicas of a partition go to different racks, even if that makes broker loads uneven
 * (rack-aware-placement.ts).
 */
import { invariant } from '../base/invariant.ts';
import type { NodeId } from '../model/ids.ts';
import type { ReplicaId } from '../model/log-entry.ts';
import { evenOut } from './balance-replicas.ts';
import { racksBy, type Rack, type RackOf } from './rack-aware-placement.ts';

/** The replicas of one partition; the first is the preferred leader. */
export type PartitionReplicas = readonly ReplicaId[];

export interface PlacementOptions {
  readonly brokers: readonly ReplicaId[];
  /**
   * Brokers that are currently unreachable. Such a broker gets a replica only if there are too few
   * reachable brokers, or if its rack would otherwise have no replica.
   */
  readonly unreachable: ReadonlySet<NodeId>;
  readonly rackOf: RackOf;
  /** The topic's existing partitions, when partitions are being added. */
  readonly topic: readonly PartitionReplicas[];
  /** All partitions of the cluster, including those of this topic. */
  readonly cluster: Iterable<PartitionReplicas>;
  readonly partitionCount: number;
  readonly replicationFactor: number;
}

interface Load {
  readonly replica: ReplicaId;
  readonly isUnreachable: boolean;
  readonly rack: Rack;
  /** The number of brokers in this broker's rack. */
  readonly neighbours: number;
  /** The broker's index when sorted by node id. */
  readonly order: number;
  topicReplicas: number;
  topicLeaders: number;
  replicas: number;
  leaders: number;
}

export function placeReplicas(options: PlacementOptions): PartitionReplicas[] {
  const { brokers, partitionCount, replicationFactor } = options;
  invariant(replicationFactor >= 1, 'a partition has at least one replica');
  invariant(replicationFactor <= brokers.length, 'there is a broker for each replica');
  const loads = measureLoads(options);
  const placed: Load[][] = [];
  for (let i = 0; i < partitionCount; i += 1) {
    const chosen = chooseReplicas(loads, replicationFactor, options.topic.length + i);
    for (const load of chosen) {
      load.topicReplicas += 1;
      load.replicas += 1;
    }
    chosen[0]!.topicLeaders += 1;
    chosen[0]!.leaders += 1;
    placed.push(chosen);
  }
  evenOut(placed, {
    brokers: loads,
    loadOf: (load) => load.topicReplicas,
    mayReplace: (partition, from, to) =>
      (from.isUnreachable || !to.isUnreachable) &&
      countInRack(partition, to.rack, from) <= countInRack(partition, from.rack, from),
    replaced: ({ partition, from, to }) => {
      for (const [load, change] of [
        [from, -1],
        [to, 1],
      ] as const) {
        load.topicReplicas += change;
        load.replicas += change;
        if (partition[0] !== to) continue;
        load.topicLeaders += change;
        load.leaders += change;
      }
    },
  });
  evenOutLeaders(loads, placed);
  return placed.map((chosen) => chosen.map((load) => load.replica));
}

function measureLoads(options: PlacementOptions): Load[] {
  const loads = new Map<NodeId, Load>();
  const sorted = [...options.brokers].sort((a, b) => a.nodeId - b.nodeId);
  const rackOf = racksBy(options.rackOf);
  const sizes = new Map<Rack, number>();
  for (const { nodeId } of sorted) {
    const rack = rackOf(nodeId);
    sizes.set(rack, (sizes.get(rack) ?? 0) + 1);
  }
  for (const [order, replica] of sorted.entries()) {
    loads.set(replica.nodeId, {
      replica,
      isUnreachable: options.unreachable.has(replica.nodeId),
      rack: rackOf(replica.nodeId),
      neighbours: sizes.get(rackOf(replica.nodeId))!,
      order,
      topicReplicas: 0,
      topicLeaders: 0,
      replicas: 0,
      leaders: 0,
    });
  }
  for (const replicas of options.cluster) {
    for (const [i, { nodeId }] of replicas.entries()) {
      const load = loads.get(nodeId);
      if (load === undefined) continue;
      load.replicas += 1;
      if (i === 0) load.leaders += 1;
    }
  }
  for (const replicas of options.topic) {
    for (const [i, { nodeId }] of replicas.entries()) {
      const load = loads.get(nodeId);
      if (load === undefined) continue;
      load.topicReplicas += 1;
      if (i === 0) load.topicLeaders += 1;
    }
  }
  return [...loads.values()];
}

/**
 * Picks the brokers for one partition, preferring those with the fewest replicas. Of those brokers,
 * the one that leads the fewest partitions comes first and so becomes the preferred leader.
 *
 * Ties are broken round-robin. Each round starts one broker later than the previous round, so that
 * the same brokers are not always grouped together.
 */
function chooseReplicas(loads: readonly Load[], count: number, turn: number): Load[] {
  const brokers = loads.length;
  const start = (turn + Math.floor(turn / brokers)) % brokers;
  const rotated = (load: Load) => (load.order + brokers - start) % brokers;
  const sorted = [...loads].sort(
    (a, b) =>
      Number(a.isUnreachable) - Number(b.isUnreachable) ||
      a.topicReplicas - b.topicReplicas ||
      a.replicas - b.replicas ||
      // Prefer brokers in large racks. Replicas are spread across racks, so the few brokers of a
      // small rack will get many replicas anyway.
      b.neighbours - a.neighbours ||
      a.leaders - b.leaders ||
      rotated(a) - rotated(b),
  );
  const chosen = fromAllRacks(sorted, count);
  const [leader] = [...chosen].sort(
    (a, b) =>
      Number(a.isUnreachable) - Number(b.isUnreachable) ||
      a.topicLeaders - b.topicLeaders ||
      a.leaders - b.leaders ||
      rotated(a) - rotated(b),
  );
  return [leader!, ...chosen.filter((load) => load !== leader)];
}

function countInRack(partition: readonly Load[], rack: Rack, leaving: Load): number {
  return partition.filter((load) => load !== leaving && load.rack === rack).length;
}

/**
 * Picks `count` brokers: first one from each rack, then a second from each rack, and so on, in the
 * order of `sorted`.
 *
 * Brokers in a rack that is down can be picked too, because the outage is temporary. If possible,
 * unreachable brokers are limited to a minority, so that the partition can elect a leader.
 */
function fromAllRacks(sorted: readonly Load[], count: number): Load[] {
  const taken = new Map<Rack, number>();
  const turnOf = new Map<Load, number>();
  for (const load of sorted) {
    const turn = taken.get(load.rack) ?? 0;
    turnOf.set(load, turn);
    taken.set(load.rack, turn + 1);
  }
  const byTurn = sorted.toSorted((a, b) => turnOf.get(a)! - turnOf.get(b)!);
  const minority = Math.floor((count - 1) / 2);
  const lastResort = byTurn.filter((load) => load.isUnreachable).slice(minority);
  return [...byTurn.filter((load) => !lastResort.includes(load)), ...lastResort].slice(0, count);
}

/**
 * Evens out the number of preferred leaders per broker, because placing one partition at a time
 * leaves them uneven. It only reorders each partition's replicas, and never moves a replica to
 * another broker.
 *
 * If a broker with too many leaders shares no partition with one that has too few, leadership is
 * shifted along a chain of brokers between them.
 */
function evenOutLeaders(loads: readonly Load[], placed: readonly Load[][]): void {
  // The loop terminates because every iteration that changes a leader makes the leader counts more
  // even, either for this topic or for the whole cluster. More precisely, the sum of the squared
  // counts decreases. For example, going from 3 and 1 leaders to 2 and 2 lowers it from 10 to 8.
  for (let hasChanged = true; hasChanged;) {
    hasChanged = false;
    for (const giver of loads) {
      if (!loads.some((eligibleBroker) => improvesBalance(giver, eligibleBroker))) continue;
      const path = pathToFewerLeaders(giver, placed);
      hasChanged ||= path.length > 0;
      for (const step of path) handOver(step);
    }
  }
}

interface HandOver {
  readonly partition: Load[];
  readonly to: Load;
}

function handOver({ partition, to }: HandOver): void {
  const from = partition[0]!;
  partition[partition.indexOf(to)] = from;
  partition[0] = to;
  from.topicLeaders -= 1;
  from.leaders -= 1;
  to.topicLeaders += 1;
  to.leaders += 1;
}

/**
 * Finds a chain of leadership transfers from the broker `giver` to a broker that leads fewer
 * partitions. For example, A hands a partition to its follower B, and B hands another partition to
 * its follower C. The search is breadth-first, and returns an empty list if no chain improves the
 * balance.
 */
function pathToFewerLeaders(giver: Load, placed: readonly Load[][]): readonly HandOver[] {
  const led = new Map<Load, Load[][]>();
  for (const partition of placed) {
    const partitions = led.get(partition[0]!);
    if (partitions === undefined) led.set(partition[0]!, [partition]);
    else partitions.push(partition);
  }
  const reached = new Map<Load, readonly HandOver[]>([[giver, []]]);
  for (const [from, before] of reached) {
    for (const partition of led.get(from) ?? []) {
      for (const to of partition) {
        if (reached.has(to) || to.isUnreachable) continue;
        const path = [...before, { partition, to }];
        if (improvesBalance(giver, to)) return path;
        reached.set(to, path);
      }
    }
  }
  return [];
}

function improvesBalance(giver: Load, eligibleBroker: Load): boolean {
  const topic = giver.topicLeaders - eligibleBroker.topicLeaders;
  if (topic !== 1) return topic > 1;
  return giver.leaders - eligibleBroker.leaders > 1;
}
