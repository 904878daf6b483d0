/**
 * Plans the moves that the cluster starts automatically, based on the latest metadata. The planners
 * return undefined if there is nothing to move.
 */
import type { NodeId } from '../model/ids.ts';
import { BrokerLoads, type ReplicaPlacement, type EligibleBrokers } from './broker-loads.ts';
import type { Topic } from './entities.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { WantedMove } from './membership-requests.ts';
import { MOVES_MAX } from './reassign-partitions.ts';
import { isPlanned, joinReason, lostReason } from './reassignment-reasons.ts';
import { targetsOf } from './apply-reassignment-records.ts';
import type { PartitionReplicas } from './replica-placement.ts';
import { planBalance, wantedOf } from './plan-replica-balancing.ts';
import { brokersByMachine, locationsOf, neighboursOf } from './rack-aware-placement.ts';
import type { MetadataRequestOf } from './controller-requests.ts';

type Moves = MetadataRequestOf<'move-partitions'>;

/**
 * Plans partition moves that put replicas on newly joined brokers. It uses the same algorithm as
 * the `cluster balance` command. Unless one of them is on a new machine, no replica changes its machine.
 */
export function planForNewBrokers(
  image: MetadataImage,
  newcomers: ReadonlySet<NodeId>,
): Moves | undefined {
  const hasNewMachine = brokersByMachine(image.brokers).some((ids) =>
    ids.every((id) => newcomers.has(id)),
  );
  const range = hasNewMachine ? 'cluster' : 'machines';
  const moves = planBalance(placementsOf(image), eligibleBrokersOf(image, new Set()), range);
  if (moves.length === 0) return undefined;
  const reason = joinReason(newcomers);
  return { kind: 'move-partitions', moves: wantedOf(moves).slice(0, MOVES_MAX), reason };
}

/**
 * Replans the partition reassignments that would add a replica on the unreachable broker `lost`.
 * Each of them gets another target broker, if one is available.
 */
export function planWithout(
  image: MetadataImage,
  lost: NodeId,
  unreachable: ReadonlySet<NodeId>,
): Moves | undefined {
  if (!image.topics.some((topic) => movesTo(topic, lost).next().done !== true)) return undefined;
  const eligibleBrokers = eligibleBrokersOf(image, unreachable);
  const loads = new BrokerLoads(placementsOf(image), eligibleBrokers);
  const { ids, machineOf } = eligibleBrokers;
  const moves: WantedMove[] = [];
  for (const topic of image.topics) {
    for (const { partition, target } of movesTo(topic, lost)) {
      const replicas = target.map(({ nodeId }) => nodeId);
      const staying = replicas.filter((id) => id !== lost);
      // Do not move the replica to a machine that already has a replica of this partition. The two
      // replicas would stay on one machine even after the outage, so it is better to wait for the
      // unreachable broker to return.
      const colocated = ids.filter((id) => neighboursOf(id, staying, machineOf) > 0);
      const next = loads.of(topic.name).nextFor(staying, [lost, ...colocated]);
      if (next === undefined || moves.length === MOVES_MAX) continue;
      loads.of(topic.name).replace(replicas, lost, next);
      moves.push({ topic: topic.name, partition, replicas });
    }
  }
  if (moves.length === 0) return undefined;
  return { kind: 'move-partitions', moves, reason: lostReason(lost) };
}

/**
 * Yields the partition moves in progress that add a new replica on broker `to`. Only moves whose
 * target brokers were chosen by the cluster are included, because an operator's choice must not be
 * changed.
 */
function* movesTo({ moved }: Topic, to: NodeId) {
  for (const [partition, { move }] of moved ?? []) {
    if (move === undefined || !isPlanned(move.reason)) continue;
    const { target, before } = move;
    const isNew = has(target, to) && !has(before, to);
    if (isNew) yield { partition, target };
  }
}

function has(replicas: PartitionReplicas, id: NodeId): boolean {
  return replicas.some(({ nodeId }) => nodeId === id);
}

export function placementsOf({ topics }: MetadataImage): ReplicaPlacement[] {
  return topics.flatMap((topic) =>
    targetsOf(topic).map((target, partition) => {
      return { topic: topic.name, partition, replicas: target.map(({ nodeId }) => nodeId) };
    }),
  );
}

export function eligibleBrokersOf(
  image: MetadataImage,
  unreachable: ReadonlySet<NodeId>,
): EligibleBrokers {
  const ids = image.brokers.map(({ nodeId }) => nodeId);
  return {
    ids: ids.filter((id) => image.brokerState(id) === 'active' && !unreachable.has(id)),
    ...locationsOf(image.brokers),
  };
}
