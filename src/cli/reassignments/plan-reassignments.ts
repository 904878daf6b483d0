/**
 * Plans replica moves for removing a broker or changing a topic's replication factor. The functions
 * are pure, like those in plan-replica-balancing.ts.
 */
import {
  BrokerLoads,
  type ReplicaPlacement,
  type EligibleBrokers,
} from '../../metadata/broker-loads.ts';
import { moveOf, type PlannedMove } from '../../metadata/plan-replica-balancing.ts';
import { neighboursOf } from '../../metadata/rack-aware-placement.ts';
import type { NodeId } from '../../model/ids.ts';
import { isOwnTopic, showTopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';

const SHOWN_MAX = 5;

/**
 * Plans the moves that take every replica off the broker `leaving`.
 *
 * If a target broker (`to`) is given, it receives each partition that it does not already host. Any
 * other replica goes to a broker in the rack with the fewest replicas of that partition. Among
 * those brokers, the one with the fewest replicas overall is chosen.
 *
 * An internal topic may have grown onto `to` as soon as that broker joined. If no other broker has
 * room, the topic gives up the leaving replica, because `to` has already taken its place.
 */
export function planToLeave(
  placements: readonly ReplicaPlacement[],
  leaving: NodeId,
  eligibleBrokers: EligibleBrokers,
  to?: NodeId,
): PlannedMove[] {
  const loads = new BrokerLoads(placements, eligibleBrokers);
  const unplaced: string[] = [];
  const moves = placements.flatMap((placement) => {
    if (!placement.replicas.includes(leaving)) return [];
    const staying = placement.replicas.filter((id) => id !== leaving);
    const next = to === undefined || staying.includes(to) ? loads.nextFor(staying, [leaving]) : to;
    if (next === undefined && to !== undefined && isOwnTopic(placement.topic)) {
      return [moveOf(placement, staying)];
    }
    if (next === undefined) {
      unplaced.push(showTopicPartition(placement));
      return [];
    }
    loads.move(leaving, next);
    return [
      moveOf(
        placement,
        placement.replicas.map((id) => (id === leaving ? next : id)),
      ),
    ];
  });
  if (unplaced.length === 0) return moves;
  const shown = unplaced.slice(0, SHOWN_MAX).join(', ');
  const more = unplaced.length > SHOWN_MAX ? `, and ${unplaced.length - SHOWN_MAX} more` : '';
  throw new CliError(
    `Broker ${leaving} cannot leave: no other broker has room for a replica of ${shown}${more}.`,
    'add a broker with: npx flotilla broker join, or lower the number of replicas with: npx flotilla topic set-replication-factor',
  );
}

export function planReplicationFactor(
  placements: readonly ReplicaPlacement[],
  topic: string,
  replicationFactor: number,
  eligibleBrokers: EligibleBrokers,
): PlannedMove[] {
  const { length: brokerCount } = eligibleBrokers.ids;
  if (replicationFactor > brokerCount) {
    throw new CliError(
      `${replicationFactor} replicas need as many brokers, but there are only ${brokerCount}.`,
      'add a broker with: npx flotilla broker join',
    );
  }
  const loads = new BrokerLoads(placements, eligibleBrokers);
  return placements.flatMap((placement) => {
    if (placement.topic !== topic || placement.replicas.length === replicationFactor) return [];
    const replicas = [...placement.replicas];
    while (replicas.length > replicationFactor) {
      const leaving = mostCrowded(replicas, eligibleBrokers);
      replicas.splice(replicas.indexOf(leaving), 1);
      loads.remove(leaving);
    }
    while (replicas.length < replicationFactor) {
      const next = loads.nextFor(replicas)!;
      loads.add(next);
      replicas.push(next);
    }
    return [moveOf(placement, replicas)];
  });
}

/** Returns the replica that shares its rack with the most others. Ties go to the last one. */
function mostCrowded(replicas: readonly NodeId[], { rackOf }: EligibleBrokers): NodeId {
  const neighbours = (id: NodeId) => neighboursOf(id, replicas, rackOf);
  return replicas.toReversed().toSorted((a, b) => neighbours(b) - neighbours(a))[0]!;
}
