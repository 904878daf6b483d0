/** How many partitions a topic and a broker may have. */
import { BrokerError } from '../model/errors.ts';
import type { NodeId } from '../model/ids.ts';
import type { MetadataContext } from './controller-handler-types.ts';
import { unrecoveredBrokers } from './fenced-brokers.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { PartitionReplicas } from './replica-placement.ts';

/**
 * Validates the partition count that a client requested, before any placement is computed for it.
 */
export function checkTopicPartitions(partitionCount: number, context: MetadataContext): void {
  if (!Number.isInteger(partitionCount) || partitionCount < 1) {
    throw new BrokerError(
      'INVALID_PARTITIONS',
      `A topic must have at least 1 partition, not ${partitionCount}.`,
    );
  }
  const max = context.config.topicPartitionsMax;
  if (partitionCount > max) {
    throw new BrokerError(
      'POLICY_VIOLATION',
      `A topic can have at most ${max} partitions (topic.partitions.max), not ${partitionCount}.`,
    );
  }
}

/** Checks that no broker would hold more than broker.partitions.max after `added` is placed. */
export function checkBrokerCapacity(
  image: MetadataImage,
  added: readonly PartitionReplicas[],
  context: MetadataContext,
): void {
  const max = context.config.brokerPartitionsMax;
  for (const [nodeId, count] of countReplicas(image.allReplicas(), added)) {
    if (count > max && added.some((replicas) => replicas.some((r) => r.nodeId === nodeId))) {
      // No broker can join during a recovery.
      const other =
        unrecoveredBrokers(image).length > 0
          ? 'raise broker.partitions.max on the surviving brokers and restart them'
          : 'add brokers';
      throw new BrokerError(
        'POLICY_VIOLATION',
        `Broker ${nodeId} would hold ${count} partitions; the maximum is ${max} (broker.partitions.max). To make room, delete topics or ${other}.`,
      );
    }
  }
}

/**
 * Checks that the brokers have the memory for new partitions. Moves and internal topics are exempt,
 * because the cluster needs them to repair itself and to serve the state that it admits.
 */
export function checkBrokerMemory(
  image: MetadataImage,
  added: readonly PartitionReplicas[],
  { stateLimit }: MetadataContext,
): void {
  const held = countReplicas(image.allReplicas(), added);
  for (const [nodeId, count] of countReplicas(added)) {
    const refusal = stateLimit?.replicaRefusal(nodeId, held.get(nodeId)!, count);
    if (refusal !== undefined) throw new BrokerError('POLICY_VIOLATION', refusal);
  }
}

function countReplicas(...lists: Iterable<PartitionReplicas>[]): Map<NodeId, number> {
  const counts = new Map<NodeId, number>();
  for (const partitions of lists) {
    for (const replicas of partitions) {
      for (const { nodeId } of replicas) counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);
    }
  }
  return counts;
}
