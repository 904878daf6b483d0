/**
 * OffsetForLeaderEpoch v2-4: the end offset of a leader epoch, which lets a consumer detect log
 * truncation.
 */
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { NO_ERROR, kafkaError } from '../error-codes.ts';

type RequestedPartition =
  RequestBody<'OffsetForLeaderEpoch'>['topics'][number]['partitions'][number];
type Ended = ResponseDraft<'OffsetForLeaderEpoch'>['topics'][number]['partitions'][number];

export const offsetForLeaderEpoch: Handler<'OffsetForLeaderEpoch'> = async ({ body }, at) => {
  at.client.hasMetadata = true;
  const topics = body.topics.map(async ({ topic, partitions }) => ({
    topic,
    partitions: await Promise.all(
      partitions.map((wanted) => endOf({ topic, partition: wanted.partition }, wanted, at)),
    ),
  }));
  return { topics: await Promise.all(topics) };
};

async function endOf(
  tp: TopicPartition,
  { currentLeaderEpoch, leaderEpoch }: RequestedPartition,
  { broker }: CallContext,
): Promise<Ended> {
  const { partition } = tp;
  try {
    const check = currentLeaderEpoch < 0 ? tp : { ...tp, currentLeaderEpoch };
    const end = await broker.own.endOfEpoch(check, leaderEpoch);
    return {
      partition,
      errorCode: NO_ERROR,
      leaderEpoch: end?.epoch,
      endOffset: end?.endOffset,
    };
  } catch (error) {
    return { partition, errorCode: kafkaError(error).errorCode };
  }
}
