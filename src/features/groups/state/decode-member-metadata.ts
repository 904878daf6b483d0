/**
 * Decodes a consumer's subscribed topics and assigned partitions from the bytes that it sends to
 * the coordinator. In every version of Kafka's format, these lists come first, so the remaining
 * fields can be ignored.
 */
import { ByteReader, MalformedBytes } from '../../../base/byte-reader.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';

/** Reads Kafka's ConsumerProtocolSubscription. Returns undefined if the bytes are invalid. */
export function topicsOf(metadata: Uint8Array): ReadonlySet<string> | undefined {
  const topics = read(metadata, (reader) => reader.string());
  return topics && new Set(topics);
}

/**
 * Reads Kafka's ConsumerProtocolAssignment. Returns an empty list if the bytes are invalid or
 * nothing is assigned.
 */
export function assignedPartitions(assignment: Uint8Array): readonly TopicPartition[] {
  const topics = read(assignment, (reader) => {
    const topic = reader.string();
    return listOf(reader, () => ({ topic, partition: reader.int32() }));
  });
  return topics?.flat() ?? [];
}

function read<T>(bytes: Uint8Array, item: (reader: ByteReader) => T): readonly T[] | undefined {
  const reader = new ByteReader(bytes);
  try {
    reader.int16();
    return listOf(reader, () => item(reader));
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

/** Does not preallocate the list, because the count in the bytes cannot be trusted. */
export function listOf<T>(reader: ByteReader, item: () => T): T[] {
  const items: T[] = [];
  for (let count = reader.int32(); count > 0; count -= 1) items.push(item());
  return items;
}
