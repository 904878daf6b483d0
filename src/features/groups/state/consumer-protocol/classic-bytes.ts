/**
 * Encodes and decodes Kafka's ConsumerProtocolSubscription and ConsumerProtocolAssignment. Classic
 * group members exchange these structures, and admin tools read them.
 */
import { ByteReader, MalformedBytes } from '../../../../base/byte-reader.ts';
import { ByteWriter } from '../../../../base/byte-writer.ts';
import { TOPIC_NAME_LENGTH_MAX, type PartitionKey } from '../../../../model/topic-partition.ts';
import type { AssignedTopic } from '../../../../api/group/requests.ts';
import { listOf } from '../decode-member-metadata.ts';
import { byTopic, keyOf } from './partition-set.ts';
import type { ConsumerGroupContext } from './coordinator-context.ts';

interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

export interface ClassicSubscription {
  readonly version: number;
  /** The subscribed topics, sorted and deduplicated. */
  readonly topics: readonly string[];
  /**
   * The partitions that a cooperative consumer keeps while it rejoins. Eager consumers revoke
   * everything first.
   */
  readonly owned: readonly TopicPartitions[];
  readonly rackId: string | undefined;
}

const VERSION_MAX = 3;
const RACK_BYTES_MAX = 255;

/**
 * Returns undefined if the bytes are not a valid subscription. The fields that were added after
 * version 0 are treated as optional, because some clients declare a newer version without sending
 * them.
 */
export function decodeSubscription(metadata: Uint8Array): ClassicSubscription | undefined {
  return read(metadata, (reader) => {
    const version = Math.min(Math.max(reader.int16(), 0), VERSION_MAX);
    const topics = sortedNames(listOf(reader, () => reader.string()));
    skipUserData(reader);
    const has = (since: number): boolean => version >= since && reader.remaining > 0;
    const owned = has(1) ? partitionsIn(reader) : [];
    if (has(2)) reader.int32();
    const rackBytes = has(3) ? reader.int16() : 0;
    const hasRack = rackBytes > 0 && rackBytes <= RACK_BYTES_MAX;
    return {
      version,
      topics,
      owned,
      rackId: hasRack ? new TextDecoder().decode(reader.bytes(rackBytes)) : undefined,
    };
  });
}

/**
 * Returns undefined if the bytes are not a valid assignment. Zero-length input is valid, and means
 * that no partitions are assigned.
 */
export function decodeAssignment(
  assignment: Uint8Array,
): { readonly topics: readonly TopicPartitions[]; readonly hasUserData: boolean } | undefined {
  if (assignment.length === 0) return { topics: [], hasUserData: false };
  return read(assignment, (reader) => {
    reader.int16();
    return { topics: partitionsIn(reader), hasUserData: skipUserData(reader) > 0 };
  });
}

export function encodeSubscription(topics: readonly string[]): Uint8Array {
  const writer = new ByteWriter().int16(0).int32(topics.length);
  for (const topic of topics) writer.string(topic);
  return writer.int32(0).finish();
}

/**
 * Encodes a ConsumerProtocolAssignment. All its versions have the same fields, so `version` only
 * sets the header.
 */
export function encodeAssignment(topics: readonly TopicPartitions[], version: number): Uint8Array {
  const writer = new ByteWriter().int16(version).int32(topics.length);
  for (const { topic, partitions } of topics) {
    writer.string(topic).int32(partitions.length);
    for (const partition of partitions) writer.int32(partition);
  }
  return writer.int32(0).finish();
}

/** Sorts and deduplicates topic names, and drops any that are too long to be valid. */
export function sortedNames(names: readonly string[]): string[] {
  return [...new Set(names)].filter(({ length }) => length <= TOPIC_NAME_LENGTH_MAX).toSorted();
}

/**
 * Converts partition keys (a topic id and a partition number) to a list of topics with their
 * partitions, sorted by topic name. Omits deleted topics.
 */
export function named(
  cluster: ConsumerGroupContext,
  keys: Iterable<PartitionKey>,
): AssignedTopic[] {
  const topics = byTopic(keys).flatMap((one) => {
    const topic = cluster.nameOf(one.topicId);
    return topic === undefined ? [] : [{ topic, ...one }];
  });
  return topics.toSorted((a, b) => (a.topic < b.topic ? -1 : 1));
}

/**
 * Converts topic names and partition numbers to partition keys, which use topic ids. Omits
 * partitions that do not exist.
 */
export function identified(
  cluster: ConsumerGroupContext,
  topics: readonly TopicPartitions[],
): Set<PartitionKey> {
  const keys = new Set<PartitionKey>();
  for (const { topic, partitions } of topics) {
    const known = cluster.topic(topic);
    if (known === undefined) continue;
    for (const partition of partitions) {
      if (partition >= 0 && partition < known.partitionCount)
        keys.add(keyOf(known.topicId, partition));
    }
  }
  return keys;
}

function partitionsIn(reader: ByteReader): TopicPartitions[] {
  return listOf(reader, () => ({
    topic: reader.string(),
    partitions: listOf(reader, () => reader.int32()),
  }));
}

/** Returns the length of the user data. */
function skipUserData(reader: ByteReader): number {
  return reader.remaining === 0 ? 0 : reader.bytes(Math.max(reader.int32(), 0)).length;
}

function read<T>(bytes: Uint8Array, decode: (reader: ByteReader) => T): T | undefined {
  try {
    return decode(new ByteReader(bytes));
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}
