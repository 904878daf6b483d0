/**
 * DeleteShareGroupOffsets v0: deletes an empty share group's offsets for some topics. Any broker
 * can handle it.
 */
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR, outcomeOf } from '../error-codes.ts';
import { topicIdsOf } from '../topic-ids.ts';

export const deleteShareGroupOffsets: Handler<'DeleteShareGroupOffsets'> = async (
  { body },
  { broker },
) => {
  try {
    const topics = body.topics.map(({ topicName }) => topicName);
    const response = await broker.share({ kind: 'delete-offsets', groupId: body.groupId, topics });
    const idOf = await topicIdsOf(body.topics, broker);
    const responses = response.topics.map(({ topic, error }) => ({
      topicName: topic,
      topicId: idOf(topic),
      ...outcomeOf(error),
    }));
    return { errorCode: NO_ERROR, responses };
  } catch (error) {
    return { ...kafkaError(error), responses: [] };
  }
};
