/** Validates the offsets and partitions that an application passes in. */
import type { OffsetToCommit } from '../../api/group/requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { wholeNumber } from '../parse-numbers.ts';
import type { TopicPartitionOffsetAndMetadata } from '../types/consumer.ts';

/** Kafka's special offsets for the two ends of a log. */
export const LATEST = -1;
export const EARLIEST = -2;

export function startOf(given: unknown): 'latest' | 'earliest' | { readonly offset: number } {
  const offset = wholeNumber('offset', given);
  if (offset === LATEST) return 'latest';
  if (offset === EARLIEST) return 'earliest';
  return { offset: offsetOf(given) };
}

export function commitsOf(offsets: readonly TopicPartitionOffsetAndMetadata[]): OffsetToCommit[] {
  return offsets.map((one) => {
    const { metadata = null } = one;
    if (metadata !== null && typeof metadata !== 'string') {
      throw new KafkaJSNonRetriableError(
        `Invalid offset metadata ${String(metadata)}: it must be a string or null.`,
      );
    }
    return { ...partitionOf(one), offset: offsetOf(one.offset), metadata: metadata ?? '' };
  });
}

export function partitionOf(given: {
  readonly topic: unknown;
  readonly partition: unknown;
}): TopicPartition {
  const { topic, partition } = given;
  if (typeof topic !== 'string' || topic === '') {
    throw new KafkaJSNonRetriableError(`Invalid topic ${String(topic)}.`);
  }
  return { topic, partition: wholeNumber('partition', partition, 0) };
}

function offsetOf(value: unknown): number {
  // As a number, a date would be an offset far beyond the end of the log.
  if (value instanceof Date || 'epochMilliseconds' in Object(value)) {
    throw new KafkaJSNonRetriableError(
      'An offset cannot be a date; look it up with admin.fetchTopicOffsetsByTimestamp().',
    );
  }
  const offset = wholeNumber('offset', value);
  if (offset < 0) throw new KafkaJSNonRetriableError('Offset must not be a negative number');
  return offset;
}
