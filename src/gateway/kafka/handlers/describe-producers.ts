/**
 * DescribeProducers v0: the idempotent producers that the partition leader tracks, with their open
 * transactions.
 */
import type { ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { NO_ERROR, kafkaError } from '../error-codes.ts';

type Described = ResponseDraft<'DescribeProducers'>['topics'][number]['partitions'][number];

export const describeProducers: Handler<'DescribeProducers'> = async ({ body }, at) => {
  const topics = body.topics.map(async ({ name, partitionIndexes }) => ({
    name,
    partitions: await Promise.all(
      partitionIndexes.map((partition) => describe({ topic: name, partition }, at)),
    ),
  }));
  return { topics: await Promise.all(topics) };
};

async function describe(tp: TopicPartition, { broker }: CallContext): Promise<Described> {
  const partitionIndex = tp.partition;
  try {
    const producers = await broker.own.describeProducers(tp);
    return {
      partitionIndex,
      errorCode: NO_ERROR,
      activeProducers: producers.map(
        ({ seenMs, coordinatorEpoch = -1, openTransaction, ...producer }) => ({
          ...producer,
          lastTimestamp: seenMs,
          coordinatorEpoch,
          currentTxnStartOffset: openTransaction?.firstOffset ?? -1,
        }),
      ),
    };
  } catch (error) {
    return { partitionIndex, ...kafkaError(error), activeProducers: [] };
  }
}
