/**
 * DescribeTopicPartitions v0: the same topic information as Metadata, sorted by name and paginated.
 */
import type { TopicDescription } from '../../../api/broker-api.ts';
import { isOwnTopic } from '../../../model/topic-partition.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import { operationsOn } from '../authorized-operations.ts';
import { clusterOf, kafkaNodes, topicsOf, type KafkaNode } from '../advertised-brokers.ts';
import type { Handler } from '../handler-types.ts';
import { errorNamed, NO_ERROR } from '../error-codes.ts';
import { describedPartition } from '../partition-metadata-responses.ts';
import { NO_ID } from '../topic-ids.ts';

type TopicDraft = ResponseDraft<'DescribeTopicPartitions'>['topics'][number];
type Cursor = NonNullable<RequestBody<'DescribeTopicPartitions'>['cursor']>;

/**
 * The maximum number of partitions in one response, like Kafka's
 * `max.request.partition.size.limit`.
 */
const PARTITIONS_MAX = 2000;

/**
 * There are never any eligible leader replicas (KIP-966), because an out-of-sync replica cannot
 * become leader. The lists are empty instead of null, because the Java client fails on null even
 * though the schema allows it.
 */
const NO_ELIGIBLE = { eligibleLeaderReplicas: [], lastKnownElr: [] };

export const describeTopicPartitions: Handler<'DescribeTopicPartitions'> = async (
  { body },
  { broker, nodeOf, access },
) => {
  const { topics: requested, cursor, responsePartitionLimit } = body;
  const nodes = kafkaNodes(await clusterOf(broker), nodeOf);
  const names = requested.length === 0 ? undefined : requested.map(({ name }) => name);
  const topics = (await topicsOf(broker, names)).toSorted((a, b) => compareNames(a.name, b.name));
  let left = Math.min(Math.max(responsePartitionLimit, 1), PARTITIONS_MAX);
  const drafts: TopicDraft[] = [];
  for (const topic of topics) {
    if (cursor !== null && compareNames(topic.name, cursor.topicName) < 0) continue;
    const first = topic.name === cursor?.topicName ? Math.max(cursor.partitionIndex, 0) : 0;
    if (left === 0) return { topics: drafts, nextCursor: cursorAt(topic.name, first) };
    const end = Math.min(topic.partitions.length, first + left);
    const topicAuthorizedOperations = operationsOn({ kind: 'topic', name: topic.name }, access);
    drafts.push({ ...draftOf(topic, { first, end }, nodes), topicAuthorizedOperations });
    left -= Math.max(end - first, 0);
    if (end < topic.partitions.length) {
      return { topics: drafts, nextCursor: cursorAt(topic.name, end) };
    }
  }
  return { topics: drafts, nextCursor: null };
};

function cursorAt(topicName: string, partitionIndex: number): Cursor {
  return { topicName, partitionIndex };
}

function compareNames(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

function draftOf(
  { name, topicId = NO_ID, error, partitions }: TopicDescription,
  { first, end }: { readonly first: number; readonly end: number },
  nodes: readonly KafkaNode[],
): TopicDraft {
  return {
    errorCode: error === undefined ? NO_ERROR : errorNamed(error).code,
    name,
    topicId,
    isInternal: isOwnTopic(name),
    partitions: partitions
      .slice(first, end)
      .map((partition) => ({ ...describedPartition(partition, nodes), ...NO_ELIGIBLE })),
  };
}
