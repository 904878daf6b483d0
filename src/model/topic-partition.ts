import type { Uuid } from './ids.ts';

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/**
 * Identifies a partition, and thus its Raft group, by topic id. Unlike a topic name, the id is
 * never reused: a topic that is deleted and recreated gets a new one.
 */
export interface PartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

export type PartitionKey = `${Uuid}:${number}`;

/**
 * Caches the strings that `partitionKey` returns. The same few keys are needed for every message,
 * and a freshly concatenated string is slow to look up in a Map.
 */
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
/** The topic that holds the cluster metadata in its single partition. Uses Kafka's name. */
export const METADATA_TOPIC = '__cluster_metadata';

/** Stores the members and offsets of consumer groups. Uses Kafka's name. */
export const GROUPS_TOPIC = '__consumer_offsets';

/** Stores the state of the transaction coordinators. Uses Kafka's name. */
export const TRANSACTIONS_TOPIC = '__transaction_state';

/** Stores scheduled records until they are due. */
export const SCHEDULE_TOPIC = '__flotilla_scheduled';

/** Stores checkpoints of the state of durable streams. */
export const STREAM_TABLE_TOPIC = '__stream_table';

/** Internal topics, reserved for the broker as in Kafka. */
const OWN_TOPICS: ReadonlySet<string> = new Set([
  METADATA_TOPIC,
  GROUPS_TOPIC,
  TRANSACTIONS_TOPIC,
  SCHEDULE_TOPIC,
  STREAM_TABLE_TOPIC,
]);

/**
 * True for the broker's internal topics. A name is not reserved just because it begins with "__",
 * since Debezium and tools from Confluent and Spring create topics with such names.
 */
export function isOwnTopic(name: string): boolean {
  return OWN_TOPICS.has(name);
}

/** Moves the internal topics to the end, and keeps the order otherwise. */
export function internalTopicsLast<Topic extends { readonly name: string }>(
  topics: readonly Topic[],
): Topic[] {
  return topics.toSorted((a, b) => Number(isOwnTopic(a.name)) - Number(isOwnTopic(b.name)));
}

/**
 * Returns what is wrong with a topic name, as a phrase such as "is empty". Returns undefined if the
 * name is legal.
 */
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

export function byTopicAndPartition(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1;
  return a.partition - b.partition;
}
