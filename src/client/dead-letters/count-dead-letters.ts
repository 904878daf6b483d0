/** Counts a group's dead letters. Brokers do not track these counts, so this reads the topic. */
import type { DeadLetterCount, DeadLetterSource } from '../../api/views/dead-letter-count.ts';
import { listDeadLetters } from './list-dead-letters.ts';
import type { Reader } from './scan-partition-records.ts';

/** The most records to read from each partition of a large topic. */
const RECORDS_MAX = 500;
/** A topic up to this size is read whole. */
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
  const isLarge = offsets > RECORDS_MAX && sizeBytes > BYTES_MAX;
  const lastOffsets = isLarge ? RECORDS_MAX : undefined;
  const letters = await listDeadLetters(broker, { ...source, decompress }, lastOffsets);
  return { ...source, count: letters.length, ...(isLarge && { bound: 'at least' }) };
}
