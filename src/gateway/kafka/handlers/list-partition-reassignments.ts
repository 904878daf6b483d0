/**
 * ListPartitionReassignments v0: the partitions whose replicas are being moved. A null topic list
 * requests all of them.
 */
import type { MovingPartition } from '../../../api/views/reassignments.ts';
import { listMoves } from '../../../broker/admin-operation-registry.ts';
import type { RequestBody } from '../../../protocol/kafka/api-registry.ts';
import { byTopic } from '../partitions-by-topic.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

export const listPartitionReassignments: Handler<'ListPartitionReassignments'> = async (
  { body },
  { broker },
) => {
  try {
    const moves = await broker.ask(listMoves, {});
    return {
      errorCode: NO_ERROR,
      errorMessage: null,
      topics: Array.from(byTopic(moves.filter(isIn(body.topics))), ([name, partitions]) => ({
        name,
        partitions: partitions.map(reassignmentOf),
      })),
    };
  } catch (error) {
    return { ...kafkaError(error), topics: [] };
  }
};

function isIn(
  requested: RequestBody<'ListPartitionReassignments'>['topics'],
): (move: MovingPartition) => boolean {
  if (requested === null) return () => true;
  const partitions = new Map(
    requested.map(({ name, partitionIndexes }) => [name, new Set(partitionIndexes)]),
  );
  return ({ topic, partition }) => partitions.get(topic)?.has(partition) === true;
}

function reassignmentOf({ partition, replicas, target, before }: MovingPartition) {
  return {
    partitionIndex: partition,
    replicas,
    addingReplicas: target.filter((id) => !before.includes(id)),
    removingReplicas: replicas.filter((id) => !target.includes(id)),
  };
}
