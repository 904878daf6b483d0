/**
 * DeleteRecords v0-2: deletes the records before the given offset. An offset of -1 deletes all
 * records.
 *
 * Clients must send this request to the partition leader. As a workaround for kafkajs, its requests
 * are forwarded to the leader.
 */
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { NO_ERROR, kafkaError } from '../error-codes.ts';
import { isForwarded } from '../kafkajs-workaround.ts';

type Deleted = ResponseDraft<'DeleteRecords'>['topics'][number]['partitions'][number];

const ALL = -1;

export const deleteRecords: Handler<'DeleteRecords'> = async ({ body, clientId }, at) => {
  const isForAny = at.workarounds.forwardsReads !== undefined && (await isForwarded(clientId, at));
  const topics = body.topics.map(async ({ name, partitions }) => ({
    name,
    partitions: await Promise.all(
      partitions.map(({ partitionIndex, offset }) =>
        remove({ topic: name, partition: partitionIndex }, offset, { ...at, isForAny }),
      ),
    ),
  }));
  return { topics: await Promise.all(topics) };
};

async function remove(
  tp: TopicPartition,
  before: number,
  { broker, retried, isForAny }: CallContext & { readonly isForAny: boolean },
): Promise<Deleted> {
  const partitionIndex = tp.partition;
  try {
    const beforeOffset = before === ALL ? undefined : before;
    const request = { ...tp, beforeOffset };
    const lowWatermark = isForAny
      ? await retried.ask(() => broker.deleteRecords(request))
      : await broker.own.deleteRecords(request);
    return { partitionIndex, lowWatermark, errorCode: NO_ERROR };
  } catch (error) {
    return { partitionIndex, lowWatermark: -1, errorCode: kafkaError(error).errorCode };
  }
}
