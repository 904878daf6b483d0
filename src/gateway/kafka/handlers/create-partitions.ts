/**
 * CreatePartitions v0-3: the count is the new total. A manual assignment lists the replicas of the
 * new partitions only.
 */
import { BrokerError } from '../../../model/errors.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { isNamedTwice, onceEach } from '../deduplicate-topic-names.ts';

export const createPartitions: Handler<'CreatePartitions'> = async ({ body }, { broker }) => {
  const { topics, validateOnly } = body;
  const isTwice = isNamedTwice(topics.map(({ name }) => name));
  const results = onceEach(topics).map(async ({ name, count, assignments }) => {
    try {
      if (isTwice(name))
        throw new BrokerError('INVALID_REQUEST', `${name} appears twice in the request.`);
      const placed = assignments?.map(({ brokerIds }) => brokerIds) ?? [];
      // Treat an empty assignment list as no manual assignment, because kafkajs sends it instead of
      // null.
      await broker.addPartitions(name, count, {
        validateOnly,
        ...(placed.length === 0 ? {} : { placed }),
      });
      return { name, errorCode: NO_ERROR };
    } catch (error) {
      return { name, ...kafkaError(error) };
    }
  });
  return { results: await Promise.all(results) };
};
