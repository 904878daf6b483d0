/** Applies the reassignment records of the metadata log to a topic's partitions. */
import { invariant } from '../base/invariant.ts';
import type { CopyRate } from '../model/replication-throttle-rate.ts';
import type { MovedPartition, PartitionMove, Topic } from './entities.ts';
import type { PartitionReplicas } from './replica-placement.ts';

export interface NewTarget {
  readonly partition: number;
  readonly target: PartitionReplicas;
}

/** Returns the partition's replicas or, if a reassignment is in progress, its target replicas. */
export function targetOf({ partitions, moved }: Topic, partition: number): PartitionReplicas {
  return moved?.get(partition)?.move?.target ?? partitions[partition]!;
}

export function targetsOf(topic: Topic): readonly PartitionReplicas[] {
  const { partitions, moved } = topic;
  return moved === undefined ? partitions : partitions.map((_, at) => targetOf(topic, at));
}

/**
 * Sets the target replicas of the given partitions. This starts a reassignment, unless the target
 * only reorders the current replicas.
 *
 * No replica is removed until the reassignment completes. Suppose that the new target replaces the
 * target of an unfinished reassignment. The replicas of the old target are kept too, because the
 * Raft group might already have switched to them. The old throttle rate is kept unless `rate` is
 * given.
 */
export function withTargets(
  topic: Topic,
  targets: readonly NewTarget[],
  { reason, startedAtMs, rate }: Pick<PartitionMove, 'reason' | 'startedAtMs' | 'rate'>,
): Topic {
  const partitions = [...topic.partitions];
  const moved = new Map(topic.moved);
  for (const { partition, target } of targets) {
    const replicas = partitions[partition];
    invariant(replicas !== undefined, 'a partition that moves exists');
    partitions[partition] = [...target, ...without(replicas, target)];
    const { rounds, first, move } = moved.get(partition) ?? { rounds: 0, first: replicas };
    if (move === undefined && areSameReplicas(replicas, target)) continue;
    const round = rounds + 1;
    const before = move?.before ?? replicas;
    const newMove = { target, before, round, reason, startedAtMs, ...ratePart(rate ?? move?.rate) };
    moved.set(partition, { rounds: round, first, move: newMove });
  }
  return withMoved({ ...topic, partitions }, moved);
}

export function ratePart(rate: CopyRate | null | undefined): { readonly rate?: CopyRate } {
  return rate == null ? {} : { rate };
}

export function withCompletedMoves(topic: Topic, arrived: readonly number[]): Topic {
  const partitions = [...topic.partitions];
  const moved = new Map(topic.moved);
  for (const partition of arrived) {
    const { rounds, first, move } = moved.get(partition) ?? {};
    invariant(move !== undefined, 'only a moving partition completes a move');
    partitions[partition] = move.target;
    moved.set(partition, { rounds: rounds!, first: first! });
  }
  return withMoved({ ...topic, partitions }, moved);
}

function withMoved(topic: Topic, moved: ReadonlyMap<number, MovedPartition>): Topic {
  return moved.size === 0 ? topic : { ...topic, moved };
}

/** True if both lists contain the same replicas, regardless of order. */
function areSameReplicas(a: PartitionReplicas, b: PartitionReplicas): boolean {
  const ids = new Set(a.map(({ directoryId }) => directoryId));
  return (
    a.length === b.length &&
    without(a, b).length === 0 &&
    b.every(({ directoryId }) => ids.has(directoryId))
  );
}

export function without(replicas: PartitionReplicas, others: PartitionReplicas): PartitionReplicas {
  return replicas.filter(({ nodeId }) => !others.some((other) => other.nodeId === nodeId));
}
