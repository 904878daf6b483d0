import type { Uuid } from './ids.ts';

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** Names one Raft group for good: a topic that is deleted and made again has another id. */
export interface PartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

export type PartitionKey = `${Uuid}:${number}`;

/** Every message asks for one of the same few, and a text that was just put together is slow to find in a Map. */
const keys = new Map<Uuid, PartitionKey[]>();
const TOPICS_KEPT_MAX = 10_000;
const PARTITIONS_KEPT_MAX = 10_000;

export function partitionKey({ topicId, partition }: PartitionId): PartitionKey {
  if (partition >= PARTITIONS_KEPT_MAX) return `${topicId}:${partition}`;
  let ofTopic = keys.get(topicId);
  if (ofTopic === undefined) {
    if (keys.size >= TOPICS_KEPT_MAX) keys.clear();
    ofTopic = [];
    keys.set(topicId, ofTopic);
  }
  return (ofTopic[partition] ??= `${topicId}:${partition}`);
}

export function showTopicPartition(tp: TopicPartition): string {
  return `${tp.topic}/${tp.partition}`;
}

export const TOPIC_NAME_LENGTH_MAX = 249;
/** Kafka's name for it; its single partition is the metadata partition. */
export const METADATA_TOPIC = '__cluster_metadata';

/** Where consumer groups keep their members and offsets; Kafka's name for it. */
export const GROUPS_TOPIC = '__consumer_offsets';

/** Where the coordinators of transactions keep their state; Kafka's name for it. */
export const TRANSACTIONS_TOPIC = '__transaction_state';

/** Where scheduled records wait for their time. */
export const SCHEDULE_TOPIC = '__flotilla_scheduled';

/** Kept for the broker, as in Kafka. */
const OWN_TOPICS: ReadonlySet<string> = new Set([
  METADATA_TOPIC,
  GROUPS_TOPIC,
  TRANSACTIONS_TOPIC,
  SCHEDULE_TOPIC,
]);

/** Other names that begin with "__" are for everyone: Debezium, Confluent's and Spring's tools use some. */
export function isOwnTopic(name: string): boolean {
  return OWN_TOPICS.has(name);
}

/** Undefined when the name is legal, else what is wrong with it, as the end of a sentence. */
export function topicNameFault(name: string): string | undefined {
  if (name.length === 0) return 'is empty';
  if (name === '.' || name === '..') return 'is not allowed, because it refers to a directory';
  if (name.length > TOPIC_NAME_LENGTH_MAX) {
    return `has ${name.length} characters; the maximum is ${TOPIC_NAME_LENGTH_MAX}`;
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name))
    return 'may contain only ASCII letters, digits, ".", "_" and "-"';
  return undefined;
}
