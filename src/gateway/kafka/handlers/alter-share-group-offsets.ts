/**
 * AlterShareGroupOffsets v0: sets the start offsets of an empty share group. Any broker can handle
 * it.
 */
import { byPartition } from '../partitions-by-topic.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR, outcomeOf } from '../error-codes.ts';
import { topicIdsOf } from '../topic-ids.ts';

export const alterShareGroupOffsets: Handler<'AlterShareGroupOffsets'> = async (
  { body: { groupId, topics } },
  { broker },
) => {
  try {
    const partitions = topics.flatMap(({ topicName: topic, partitions: wanted }) =>
      wanted.map((one) => ({ topic, partition: one.partitionIndex, offset: one.startOffset })),
    );
    const response = await broker.share({ kind: 'set-offsets', groupId, partitions });
    const found = byPartition(response.partitions);
    const idOf = await topicIdsOf(topics, broker);
    const responses = topics.map(({ topicName, partitions: wanted }) => ({
      topicName,
      topicId: idOf(topicName),
      partitions: wanted.map(({ partitionIndex }) => ({
        partitionIndex,
        ...outcomeOf(found(topicName, partitionIndex)?.error),
      })),
    }));
    return { errorCode: NO_ERROR, responses };
  } catch (error) {
    return { ...kafkaError(error), responses: [] };
  }
};
