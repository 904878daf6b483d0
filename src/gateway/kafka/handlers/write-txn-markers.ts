/**
 * WriteTxnMarkers v1-2: aborts a hanging transaction on behalf of Kafka's admin client. Commit
 * markers are rejected, because only the transaction coordinator may commit a transaction.
 */
import { BrokerError } from '../../../model/errors.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { RequestBody } from '../../../protocol/kafka/api-registry.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { NO_ERROR, kafkaError } from '../error-codes.ts';

type Marker = RequestBody<'WriteTxnMarkers'>['markers'][number];

export const writeTxnMarkers: Handler<'WriteTxnMarkers'> = async ({ body }, at) => {
  const markers = body.markers.map(async (marker) => {
    const topics = marker.topics.map(async ({ name, partitionIndexes }) => {
      const partitions = partitionIndexes.map(async (partitionIndex) => ({
        partitionIndex,
        errorCode: await abort({ topic: name, partition: partitionIndex }, marker, at),
      }));
      return { name, partitions: await Promise.all(partitions) };
    });
    return { producerId: marker.producerId, topics: await Promise.all(topics) };
  });
  return { markers: await Promise.all(markers) };
};

async function abort(tp: TopicPartition, marker: Marker, { broker }: CallContext): Promise<number> {
  const { producerId, producerEpoch, coordinatorEpoch } = marker;
  try {
    if (marker.transactionResult) throw new BrokerError('CLUSTER_AUTHORIZATION_FAILED');
    await broker.own.transaction({
      kind: 'abort-hanging',
      ...tp,
      producerId,
      producerEpoch,
      coordinatorEpoch,
    });
    return NO_ERROR;
  } catch (error) {
    return kafkaError(error).errorCode;
  }
}
