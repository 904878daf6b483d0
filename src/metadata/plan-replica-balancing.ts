/**
 * Plans which replicas should move so that racks, machines and brokers are used evenly. It has no side
 * effects, so operators can review a plan before it is executed.
 */
import type { NodeId } from '../model/ids.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import {
  BrokerLoads,
  type ReplicaPlacement,
  type EligibleBrokers,
  type TopicLoads,
} from './broker-loads.ts';
import { evenOutLeaders, evenOutReplicas, type MayMove } from './balance-replicas.ts';
import type { WantedMove } from './membership-requests.ts';
import { neighboursOf } from './rack-aware-placement.ts';

export interface PlannedMove extends TopicPartition {
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
}

/** A copy of the placements that a planner changes, and then turns into moves. */
class Draft {
  readonly topics: readonly { readonly loads: TopicLoads; readonly partitions: NodeId[][] }[];
  private readonly before = new Map<NodeId[], ReplicaPlacement>();

  /** Only the partitions in `changing` can change, but all of `places` count as load. */
  constructor(places: readonly ReplicaPlacement[], brokers: EligibleBrokers, changing = places) {
    const loads = new BrokerLoads(places, brokers);
    const byTopic = new Map<string, NodeId[][]>(changing.map(({ topic }) => [topic, []]));
    for (const place of changing) {
      const partition = [...place.replicas];
      this.before.set(partition, place);
      byTopic.get(place.topic)!.push(partition);
    }
    this.topics = Array.from(byTopic, ([name, partitions]) => ({
      loads: loads.of(name),
      partitions,
    }));
  }

  originalOf(partition: NodeId[]): readonly NodeId[] {
    return this.before.get(partition)!.replicas;
  }

  isCopy(partition: NodeId[], id: NodeId): boolean {
    return !this.originalOf(partition).includes(id);
  }

  /** Repeats `step` for all topics until it changes none, because they share the totals. */
  repeat(step: (partitions: NodeId[][], loads: TopicLoads) => boolean): void {
    for (let hasChanged = true; hasChanged;) {
      hasChanged = false;
      for (const { partitions, loads } of this.topics)
        if (step(partitions, loads)) hasChanged = true;
    }
  }

  moves(): PlannedMove[] {
    return [...this.before].flatMap(([after, place]) =>
      after.join() === place.replicas.join() ? [] : [moveOf(place, after)],
    );
  }
}

/**
 * How far a balance may move replicas. Brokers that are added to a machine bring no disk, so their
 * balance stays within `machines`. Leaders are always spread over the whole cluster.
 */
export type BalanceRange = 'cluster' | 'machines';

/**
 * Plans a rebalance by the rule of broker-loads.ts. The moves that a topic needs come first, because
 * they also even out the totals. Nothing is copied for leaders, or for the totals of machines.
 */
export function planBalance(
  places: readonly ReplicaPlacement[],
  eligibleBrokers: EligibleBrokers,
  range: BalanceRange = 'cluster',
): PlannedMove[] {
  const draft = new Draft(places, eligibleBrokers);
  const { machineOf } = eligibleBrokers;
  const mayMove = (_: unknown, from: NodeId, to: NodeId): boolean =>
    range === 'cluster' || machineOf(from) === machineOf(to);
  for (const { partitions, loads } of draft.topics) {
    if (range === 'cluster') for (const one of partitions) while (separateReplica(one, loads));
    evenOutReplicas(partitions, loads, 'topic', mayMove);
  }
  do {
    draft.repeat((partitions, loads) => {
      const hasMoved = evenOutReplicas(partitions, loads, 'broker-totals', mayMove);
      const undone = partitions.filter((one) =>
        undoCopy(one, draft.originalOf(one), loads, mayMove),
      );
      return hasMoved || undone.length > 0;
    });
    for (const { partitions, loads } of draft.topics) evenOutLeaders(partitions, loads, 'topic');
    draft.repeat((partitions, loads) => evenOutLeaders(partitions, loads, 'machine-totals'));
  } while (swapCopies(draft, eligibleBrokers));
  return draft.moves();
}

/**
 * Spreads the replicas and leaderships of `leaving` over the other brokers, and changes no others.
 * A replica for which there is no other broker stays.
 */
export function planEvacuation(
  places: readonly ReplicaPlacement[],
  leaving: NodeId,
  eligibleBrokers: EligibleBrokers,
): PlannedMove[] {
  const ids = without(eligibleBrokers.ids, leaving);
  const hosted = places.filter(({ replicas }) => replicas.includes(leaving));
  const draft = new Draft(places, { ...eligibleBrokers, ids }, hosted);
  // An operator may have chosen that a distant broker leads nothing.
  const leaders = new Set(places.map(({ replicas }) => replicas[0]));
  for (const { partitions, loads } of draft.topics) {
    for (const partition of partitions) {
      const next = loads.nextFor(without(partition, leaving));
      if (next !== undefined) loads.replace(partition, leaving, next);
    }
    evenOutReplicas(partitions, loads, 'broker-totals', (one, from) => draft.isCopy(one, from));
    const led = partitions.filter((partition) => draft.originalOf(partition)[0] === leaving);
    for (const [first] of led) leaders.add(first);
    evenOutLeaders(led, loads, 'broker-totals', (id) => leaders.has(id));
  }
  return draft.moves();
}

/** Returns the partitions that could be spread over racks better by moving one replica. */
export function crowdedPlacements(
  places: readonly ReplicaPlacement[],
  { ids, rackOf }: EligibleBrokers,
): ReplicaPlacement[] {
  return places.filter(({ replicas }) =>
    replicas.some((from) => {
      const others = without(replicas, from);
      const neighbours = (id: NodeId): number => neighboursOf(id, others, rackOf);
      if (neighbours(from) === 0 || !ids.includes(from)) return false;
      return ids.some((to) => !replicas.includes(to) && neighbours(to) < neighbours(from));
    }),
  );
}

/** Moves one replica to a less crowded rack or machine. False if there is no such move. */
function separateReplica(partition: NodeId[], loads: TopicLoads): boolean {
  const { ids, rackOf } = loads.brokers;
  const crowded = partition
    .filter((id) => neighboursOf(id, partition, rackOf) > 0 && ids.includes(id))
    .toSorted(
      (a, b) => loads.compareCrowding(b, a, partition) || loads.replicas.compareSources(a, b),
    );
  for (const from of crowded) {
    const others = without(partition, from);
    const to = loads.nextFor(others, [from]);
    if (to === undefined || loads.compareCrowding(to, from, others) >= 0) continue;
    loads.replace(partition, from, to);
    return true;
  }
  return false;
}

/** Returns a moved replica to a broker that had one, if later moves have made that just as even. */
function undoCopy(
  partition: NodeId[],
  original: readonly NodeId[],
  loads: TopicLoads,
  mayMove: MayMove,
): boolean {
  for (const to of original.filter((id) => !partition.includes(id))) {
    for (const from of partition.filter((id) => !original.includes(id))) {
      if (!mayMove(partition, from, to) || loads.replicas.worsens(from, to, 'broker-totals'))
        continue;
      if (loads.compareCrowding(to, from, without(partition, from)) > 0) continue;
      loads.replace(partition, from, to);
      return true;
    }
  }
  return false;
}

/**
 * A broker with too few leaders may hold no partition that it could take over. If replicas are
 * being copied anyway, it then swaps one of its followers for such a partition, with another broker
 * of its machine. True if a leader changed.
 */
function swapCopies(draft: Draft, { ids, machineOf }: EligibleBrokers): boolean {
  const all = draft.topics.flatMap(({ loads, partitions }) =>
    partitions.map((partition) => ({ loads, partition })),
  );
  const held = new Map(ids.map((id) => [id, [] as typeof all]));
  for (const one of all) for (const id of one.partition) held.get(id)?.push(one);
  const copying = new Set(
    all.flatMap(({ partition }) => partition.filter((id) => draft.isCopy(partition, id))),
  );
  const addedCopies = (partition: NodeId[], from: NodeId, to: NodeId): number =>
    Number(draft.isCopy(partition, to)) - Number(draft.isCopy(partition, from));
  let hasSwapped = false;
  for (const { loads, partition } of all) {
    for (const idle of held.has(partition[0]!) && copying.size > 0 ? ids : []) {
      if (!loads.leaders.improves(partition[0]!, idle, 'machine-totals')) continue;
      const sibling = partition.find((id) => held.has(id) && machineOf(id) === machineOf(idle));
      if (sibling === undefined || partition.includes(idle)) continue;
      if (!copying.has(idle) && !copying.has(sibling)) continue;
      const added = addedCopies(partition, sibling, idle);
      const staysEven = !loads.replicas.worsens(sibling, idle, 'topic');
      const other = held
        .get(idle)!
        .find(
          (one) =>
            (one.loads === loads ||
              (staysEven && !one.loads.replicas.worsens(idle, sibling, 'topic'))) &&
            one.partition.indexOf(idle) > 0 &&
            !one.partition.includes(sibling) &&
            added + addedCopies(one.partition, idle, sibling) <= 0,
        );
      if (other === undefined) continue;
      other.loads.replace(other.partition, idle, sibling);
      loads.replace(partition, sibling, idle);
      loads.setLeader(partition, idle);
      hasSwapped = true;
    }
  }
  return hasSwapped;
}

export function wantedOf(moves: readonly PlannedMove[]): WantedMove[] {
  return moves.map(({ topic, partition, to }) => ({ topic, partition, replicas: to }));
}

export function moveOf(
  { topic, partition, replicas }: ReplicaPlacement,
  to: readonly NodeId[],
): PlannedMove {
  return { topic, partition, from: replicas, to };
}

function without(replicas: readonly NodeId[], id: NodeId): NodeId[] {
  return replicas.filter((one) => one !== id);
}
