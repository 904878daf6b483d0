/**
 * Converts partition moves (reassignments) to and from their wire form in metadata records and
 * snapshots.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import type { NodeId, Uuid } from '../model/ids.ts';
import type { MovedPartition, PartitionMove } from './entities.ts';
import { ratePart } from './apply-reassignment-records.ts';
import type { PartitionReplicas } from './replica-placement.ts';
import {
  idFromWire,
  idToWire,
  nodeIdFromWire,
  replicaFromWire,
  replicaToWire,
  type Properties,
} from './protobuf-field-conversions.ts';

export interface TopicTargets {
  readonly topicId: Uuid;
  readonly partitions: readonly {
    readonly partition: number;
    readonly nodeIds: readonly NodeId[];
    /** The brokers whose replica has lost its log and is being rebuilt from scratch. */
    readonly renewed?: readonly NodeId[];
  }[];
}

export interface TopicPartitions {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export function targetsToWire(targets: TopicTargets): Properties<'TopicTargets'> {
  return {
    topicId: idToWire(targets.topicId),
    partitions: targets.partitions.map(({ partition, nodeIds, renewed = [] }) => ({
      partition,
      nodeIds: [...nodeIds],
      renewed: [...renewed],
    })),
  };
}

export function targetsFromWire(wire: Properties<'TopicTargets'>): TopicTargets {
  return {
    topicId: idFromWire(wire.topicId),
    partitions: (wire.partitions ?? []).map(({ partition, nodeIds, renewed }) => ({
      partition: partition ?? 0,
      nodeIds: nodeIdsFromWire(nodeIds),
      ...(renewed?.length ? { renewed: nodeIdsFromWire(renewed) } : {}),
    })),
  };
}

export function arrivedToWire(arrived: TopicPartitions): Properties<'TopicPartitions'> {
  return { topicId: idToWire(arrived.topicId), partitions: [...arrived.partitions] };
}

export function arrivedFromWire(wire: Properties<'TopicPartitions'>): TopicPartitions {
  return { topicId: idFromWire(wire.topicId), partitions: wire.partitions ?? [] };
}

export function nodeIdsFromWire(wire: readonly number[] | null | undefined): NodeId[] {
  return (wire ?? []).map(nodeIdFromWire);
}

type WireMoved = Properties<'MovedPartition'>;

export function movedToWire(moved: ReadonlyMap<number, MovedPartition> | undefined): WireMoved[] {
  return Array.from(moved ?? [], ([partition, { rounds, first, move }]) => ({
    partition,
    rounds,
    first: first.map(replicaToWire),
    ...(move === undefined ? {} : { move: moveToWire(move) }),
  }));
}

function moveToWire({
  target,
  before,
  reason,
  startedAtMs,
  rate,
}: PartitionMove): Properties<'PartitionMove'> {
  return {
    targetCount: target.length,
    before: before.map(({ nodeId }) => nodeId),
    reason,
    startedAtMs,
    ...ratePart(rate),
  };
}

/**
 * Decodes the reassignment history of a topic's partitions. `partitions` lists the current replicas
 * of each partition.
 */
export function movedFromWire(
  wire: readonly WireMoved[] | null | undefined,
  partitions: readonly PartitionReplicas[],
): Map<number, MovedPartition> {
  const moved = new Map<number, MovedPartition>();
  for (const { partition, rounds, first, move } of wire ?? []) {
    const replicas = partitions[partition ?? 0];
    if (replicas === undefined || moved.has(partition ?? 0) || !rounds) throw contradiction();
    moved.set(partition ?? 0, {
      rounds,
      first: (first ?? []).map(replicaFromWire),
      ...(move == null ? {} : { move: moveFromWire(move, replicas, rounds) }),
    });
  }
  return moved;
}

function moveFromWire(
  wire: Properties<'PartitionMove'>,
  replicas: PartitionReplicas,
  round: number,
): PartitionMove {
  const { targetCount, reason, startedAtMs } = wire;
  const target = replicas.slice(0, targetCount ?? 0);
  if (target.length === 0 || target.length !== targetCount) throw contradiction();
  const before = nodeIdsFromWire(wire.before).map((nodeId) => {
    const replica = replicas.find((one) => one.nodeId === nodeId);
    if (replica === undefined) throw contradiction();
    return replica;
  });
  const others = { reason: reason ?? '', startedAtMs: startedAtMs ?? 0, ...ratePart(wire.rate) };
  return { target, before, round, ...others };
}

function contradiction(): MalformedBytes {
  return new MalformedBytes('a metadata snapshot contradicts itself about a move');
}
