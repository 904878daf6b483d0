/**
 * Plans which replicas should move so that racks and brokers are used evenly. It has no side
 * effects, so operators can review a plan before it is executed.
 */
import type { NodeId } from '../model/ids.ts';
import { GROUPS_TOPIC, type TopicPartition } from '../model/topic-partition.ts';
import { BrokerLoads, type ReplicaPlacement, type EligibleBrokers } from './broker-loads.ts';
import { evenOut } from './balance-replicas.ts';
import type { WantedMove } from './membership-requests.ts';
import { neighboursOf } from './rack-aware-placement.ts';

export interface PlannedMove extends TopicPartition {
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
}

/**
 * Plans a rebalance that copies as few replicas as possible. It has three goals, in priority order.
 * First, no two replicas of a partition share a rack unnecessarily. Second, the brokers' replica
 * counts differ by at most one, as far as racks allow. Third, their preferred leader counts differ
 * by at most one, both for `__consumer_offsets` alone and for all topics together.
 */
export function planBalance(
  places: readonly ReplicaPlacement[],
  eligibleBrokers: EligibleBrokers,
): PlannedMove[] {
  const replicas = places.map((place) => [...place.replicas]);
  const loads = new BrokerLoads(places, eligibleBrokers);
  for (const partition of replicas) {
    for (;;) {
      const step = findRackSpreadMove(partition, loads, eligibleBrokers);
      if (step === undefined) break;
      partition[partition.indexOf(step.from)] = step.to;
      loads.move(step.from, step.to);
    }
  }
  const neighbours = (id: NodeId, partition: readonly NodeId[], from: NodeId): number =>
    neighboursOf(id, without(partition, from), eligibleBrokers.rackOf);
  evenOut(replicas, {
    brokers: eligibleBrokers.ids,
    loadOf: (id) => loads.of(id),
    mayReplace: (partition, from, to) =>
      neighbours(to, partition, from) <= neighbours(from, partition, from),
    replaced: ({ from, to }) => loads.move(from, to),
  });
  // These leaders coordinate the groups, so a broker with all of them would stop every group at once.
  const offsets = replicas.filter((_, at) => places[at]!.topic === GROUPS_TOPIC);
  const others = replicas.filter((_, at) => places[at]!.topic !== GROUPS_TOPIC);
  balanceLeaders(offsets, [], eligibleBrokers);
  balanceLeaders(others, offsets, eligibleBrokers);
  return places.flatMap((place, at) => {
    const after = replicas[at]!;
    return after.join() === place.replicas.join() ? [] : [moveOf(place, after)];
  });
}

/** Returns the partitions that could be spread over racks better by moving one replica. */
export function crowdedPlacements(
  places: readonly ReplicaPlacement[],
  eligibleBrokers: EligibleBrokers,
): ReplicaPlacement[] {
  const loads = new BrokerLoads(places, eligibleBrokers);
  return places.filter(
    ({ replicas }) => findRackSpreadMove(replicas, loads, eligibleBrokers) !== undefined,
  );
}

/** Finds a replica move that spreads the partition more evenly across racks. */
function findRackSpreadMove(
  replicas: readonly NodeId[],
  loads: BrokerLoads,
  { ids, rackOf }: EligibleBrokers,
): { readonly from: NodeId; readonly to: NodeId } | undefined {
  const neighbours = (id: NodeId) => neighboursOf(id, replicas, rackOf);
  const [from] = replicas
    .filter((id) => ids.includes(id) && neighbours(id) > 0)
    .toSorted((a, b) => neighbours(b) - neighbours(a) || loads.of(b) - loads.of(a));
  if (from === undefined) return undefined;
  const others = without(replicas, from);
  const to = loads.nextFor(others, [from]);
  if (to === undefined || neighboursOf(to, others, rackOf) >= neighbours(from)) return undefined;
  return { from, to };
}

/**
 * Spreads the preferred leaders evenly across the brokers. It only reorders each partition's
 * replica list, so no data is copied. The leaders of `fixed` count, but do not move.
 */
function balanceLeaders(
  replicas: readonly NodeId[][],
  fixed: readonly NodeId[][],
  { ids }: EligibleBrokers,
): void {
  const led = new Map(ids.map((id) => [id, new Set<NodeId[]>()]));
  for (const partition of replicas) led.get(partition[0]!)?.add(partition);
  const fixedCounts = new Map(
    ids.map((id) => [id, fixed.filter(([first]) => first === id).length]),
  );
  const leads = (id: NodeId) => (led.get(id)?.size ?? Infinity) + (fixedCounts.get(id) ?? 0);
  // The brokers that have no leadership to hand over.
  const finished = new Set<NodeId>();
  for (;;) {
    const byLeads = ids.toSorted((a, b) => leads(a) - leads(b));
    const busiest = byLeads.findLast((id) => !finished.has(id));
    if (busiest === undefined) return;
    const swap = leaderSwap(led.get(busiest)!, leads, leads(byLeads[0]!));
    if (swap === undefined || leads(busiest) - leads(swap.next) < 2) {
      finished.add(busiest);
      continue;
    }
    finished.clear();
    const { partition, next } = swap;
    partition[partition.indexOf(next)] = busiest;
    partition[0] = next;
    led.get(busiest)!.delete(partition);
    led.get(next)!.add(partition);
  }
}

/**
 * Chooses one leadership to move away from the busiest broker. `led` holds the replica list of each
 * partition that the busiest broker leads. The new leader is the broker in those lists that leads
 * the fewest partitions.
 *
 * `fewest` is the lowest number of partitions that any broker leads. The search stops as soon as it
 * finds a broker with that number.
 */
function leaderSwap(
  led: Iterable<NodeId[]>,
  leads: (id: NodeId) => number,
  fewest: number,
): { readonly partition: NodeId[]; readonly next: NodeId } | undefined {
  let best: { readonly partition: NodeId[]; readonly next: NodeId } | undefined;
  for (const partition of led) {
    for (const next of partition) {
      if (best === undefined || leads(next) < leads(best.next)) best = { partition, next };
    }
    if (best !== undefined && leads(best.next) === fewest) return best;
  }
  return best;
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
