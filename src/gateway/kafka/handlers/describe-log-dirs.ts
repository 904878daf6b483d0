/**
 * DescribeLogDirs v1-5: this broker's single log directory and the size of each replica. From v4
 * the response includes the total and usable disk space.
 */
import type { RequestBody } from '../../../protocol/kafka/api-registry.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import { byTopic } from '../partitions-by-topic.ts';
import { refusalOf } from '../../../broker/access-control/authorizer-types.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

export const describeLogDirs: Handler<'DescribeLogDirs'> = async (
  { body },
  { broker, access, diskSpace },
) => {
  const rejected = refusalOf(access, 'describe', { kind: 'cluster' });
  if (rejected !== undefined) return { ...kafkaError(rejected), results: [] };
  const { path, logs } = broker.own.describeLogs();
  const isWanted = wanted(body.topics);
  const topics = Array.from(byTopic(logs.filter(isWanted)), ([name, partitions]) => ({
    name,
    partitions: partitions.map(({ partition, sizeBytes, lag }) => ({
      partitionIndex: partition,
      partitionSize: sizeBytes,
      offsetLag: lag,
      isFutureKey: false,
    })),
  }));
  const space = await diskSpace?.();
  const bytesLeft = space && { totalBytes: space.size, usableBytes: space.available };
  return {
    errorCode: NO_ERROR,
    results: [{ errorCode: NO_ERROR, logDir: path, topics, ...bytesLeft }],
  };
};

function wanted(topics: RequestBody<'DescribeLogDirs'>['topics']): (tp: TopicPartition) => boolean {
  if (topics === null) return () => true;
  const partitions = new Map(topics.map((one) => [one.topic, new Set(one.partitions)]));
  return ({ topic, partition }) => partitions.get(topic)?.has(partition) === true;
}
