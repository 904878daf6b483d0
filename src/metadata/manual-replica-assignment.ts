import { BrokerError } from '../model/errors.ts';
import type { NodeId } from '../model/ids.ts';
import type { PlacedByHand } from '../model/topic-admin-types.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { PartitionReplicas } from './replica-placement.ts';

/**
 * Validates a manual replica assignment, or throws INVALID_REPLICA_ASSIGNMENT. Each partition must
 * list exactly `replicationFactor` different brokers. The brokers must be registered, but they do
 * not have to be running. When adding partitions to a topic, pass its current replication factor.
 */
export function placeManually(
  image: MetadataImage,
  placed: readonly PlacedByHand[],
  replicationFactor: number = placed[0]!.length,
): PartitionReplicas[] {
  return placed.map((nodeIds) => {
    if (nodeIds.length === 0) throw refuse('a partition has no replica');
    if (nodeIds.length !== replicationFactor) {
      throw refuse(
        `a partition has ${nodeIds.length} replicas where others have ${replicationFactor}`,
      );
    }
    if (new Set(nodeIds).size < nodeIds.length) {
      throw refuse(`the replicas ${nodeIds.join(', ')} contain a broker twice`);
    }
    return nodeIds.map((id) => {
      const fault = assignmentError(image, id);
      if (fault !== undefined) throw refuse(fault);
      const { nodeId, directoryId } = image.broker(id as NodeId)!;
      return { nodeId, directoryId };
    });
  });
}

/**
 * Returns the reason why the broker cannot take a new replica, if there is one. `id` is unvalidated
 * user input.
 */
export function assignmentError(image: MetadataImage, id: number): string | undefined {
  if (image.broker(id as NodeId) === undefined) return `there is no broker ${id}`;
  const state = image.brokerState(id as NodeId);
  if (state === 'removed') return `broker ${id} was removed`;
  return state === 'draining' ? `broker ${id} is draining` : undefined;
}

function refuse(fault: string): BrokerError {
  return new BrokerError(
    'INVALID_REPLICA_ASSIGNMENT',
    `The replica assignment is not valid: ${fault}.`,
  );
}
