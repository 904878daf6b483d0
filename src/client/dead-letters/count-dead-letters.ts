/** Counts a group's dead letters. Brokers do not track these counts, so this reads the topic. */
import type { DeadLetterCount, DeadLetterSource } from '../../api/views/dead-letter-count.ts';
import { readParked } from './parked-records.ts';
import { listDeadLetters } from './list-dead-letters.ts';
import type { Reader } from './scan-partition-records.ts';

/** The most records to read from each partition. */
const RECORDS_MAX = 500;
/** Compaction does not reduce the span of offsets, so a topic up to this size is read anyway. */
const BYTES_MAX = 4 * 1024 * 1024;

interface CountOptions {
  /** The number of offsets that the topic's partitions span together. */
  readonly offsets: number;
  readonly sizeBytes?: number;
  readonly decompress: (batch: Uint8Array) => Promise<Uint8Array>;
}

export async function countDeadLetters(
  broker: Reader,
  source: DeadLetterSource,
  { offsets, sizeBytes = Infinity, decompress }: CountOptions,
): Promise<DeadLetterCount> {
  const { groupId, groupType, topic } = source;
  const isLarge = offsets > RECORDS_MAX;
  if (groupType === 'share') {
    const letters = await listDeadLetters(broker, { groupId, topic, decompress }, RECORDS_MAX);
    return { ...source, count: letters.length, ...(isLarge && { bound: 'at least' }) };
  }
  if (isLarge && sizeBytes > BYTES_MAX) return { ...source, count: offsets, bound: 'up to' };
  let count = 0;
  for await (const _ of readParked(broker, topic, { decompress })) count += 1;
  return { ...source, count };
}
