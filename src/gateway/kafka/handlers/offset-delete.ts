/**
 * OffsetDelete v0: deletes a group's committed offsets for partitions that none of its members
 * consumes. Any broker can handle it.
 */
import type { PartitionOutcome } from '../../../api/group/requests.ts';
import { ERRORS } from '../../../model/errors.ts';
import { byPartition } from '../partitions-by-topic.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaErrorCode, kafkaError, NO_ERROR } from '../error-codes.ts';
import { WAIT_FOR_COORDINATOR } from '../group-request-conversion.ts';

export const offsetDelete: Handler<'OffsetDelete'> = async ({ body }, { broker }) => {
  const { groupId, topics } = body;
  const described = await broker.describeTopics(topics.map(({ name }) => name));
  const topicOf = new Map(described.map((topic) => [topic.name, topic]));
  const isThere = (name: string, partition: number): boolean => {
    const { error, partitions } = topicOf.get(name)!;
    if (error !== undefined) return error.name !== 'UNKNOWN_TOPIC_OR_PARTITION';
    return partition >= 0 && partition < partitions.length;
  };
  const requested = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ partitionIndex }) => isThere(name, partitionIndex))
      .map(({ partitionIndex }) => ({ topic: name, partition: partitionIndex })),
  );
  try {
    const deleted =
      requested.length === 0 && topics.length > 0
        ? { partitions: [] }
        : await broker.group(
            { kind: 'delete-offsets', groupId, partitions: requested },
            WAIT_FOR_COORDINATOR,
          );
    const outcomeOf = byPartition<PartitionOutcome>(deleted.partitions);
    return {
      errorCode: NO_ERROR,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: isThere(name, partitionIndex)
            ? kafkaErrorCode(outcomeOf(name, partitionIndex)?.error)
            : ERRORS.UNKNOWN_TOPIC_OR_PARTITION.code,
        })),
      })),
    };
  } catch (error) {
    return { errorCode: kafkaError(error).errorCode, topics: [] };
  }
};
