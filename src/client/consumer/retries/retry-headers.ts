/**
 * The headers that a consumer adds to a failed record when it writes the record to a retry topic,
 * or to the dead-letter (`.parked`) topic after the last retry.
 */
import { RETRY_SOURCE_HEADER } from '../../../model/retry-topic.ts';
import { topicNameFault } from '../../../model/topic-partition.ts';
import type { BytesLike } from '../../types/bytes.ts';

export interface RetryFacts {
  /** The record's original location and timestamp. */
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
  readonly timestamp: string;
  /** How many times the handler has failed for this record. */
  readonly failures: number;
  /** The last failure's message. */
  readonly reason: string;
  /** The earliest time of the retry, in ms since the Unix epoch. */
  readonly dueMs?: number;
  /**
   * The retry topic to which the record is written if an operator retries it manually. Set only on
   * a record that has no automatic retries left.
   */
  readonly retryIn?: string;
}

const PREFIX = 'flotilla.';
const NAMES: { readonly [field in keyof Required<RetryFacts>]: string } = {
  topic: RETRY_SOURCE_HEADER,
  partition: `${PREFIX}partition`,
  offset: `${PREFIX}offset`,
  timestamp: `${PREFIX}timestamp`,
  failures: `${PREFIX}failures`,
  reason: `${PREFIX}reason`,
  dueMs: `${PREFIX}due`,
  retryIn: `${PREFIX}retry-in`,
};
/**
 * When a record is written to the dead-letter topic, its key is replaced by its original topic,
 * partition and offset. This header holds the original key.
 */
export const KEY_HEADER = `${PREFIX}key`;
/**
 * Set on a parked record (one that has no retries left) if its original value was null. The record
 * cannot be parked with a null value, because that would make it a tombstone.
 */
export const NO_VALUE_HEADER = `${PREFIX}no-value`;
/**
 * Failure reasons are truncated to this length. Stack traces and whole server responses would only
 * clutter the list of failed records.
 */
const REASON_LENGTH_MAX = 500;
/** Matches the names of the retry topics that all source topics of a group share. */
const RETRY_TOPIC = /\.retry\.\d+(?:ms|s|m|h|d)$/;

const OWN_HEADERS = new Set([...Object.values(NAMES), KEY_HEADER, NO_VALUE_HEADER]);

export function isRetryHeader(name: string): boolean {
  return OWN_HEADERS.has(name);
}

export function groupOfRetryTopic(topic: string): string {
  return topic.replace(RETRY_TOPIC, '');
}

/** The default name of a consumer group's dead-letter topic. */
export function parkedTopicOf(groupId: string): string {
  return `${groupId}.parked`;
}

/** The inverse of `parkedTopicOf`. Returns undefined for any other name. */
export function groupOfParkedTopic(topic: string): string | undefined {
  return /^(.+)\.parked$/.exec(topic)?.[1];
}

export function toHeaders(facts: RetryFacts): Record<string, string> {
  const entries = Object.entries(facts).filter(([, value]) => value !== undefined);
  const headers = Object.fromEntries(
    entries.map(([field, value]) => [NAMES[field as keyof RetryFacts], String(value)]),
  );
  // The producer rejects a lone surrogate, such as the half of a pair that is cut here.
  const reason = facts.reason.slice(0, REASON_LENGTH_MAX).replace(/\p{Surrogate}/gu, '\ufffd');
  return { ...headers, [NAMES.reason]: reason };
}

/**
 * Parses a record's retry headers. Returns undefined if they are missing or invalid, as in a record
 * from another producer.
 */
export function factsIn(
  header: (name: string) => BytesLike | null | undefined,
): RetryFacts | undefined {
  const text = (field: keyof RetryFacts): string => String(header(NAMES[field]) ?? '');
  const [topic, offset, timestamp] = [text('topic'), text('offset'), text('timestamp')];
  const partition = Number(text('partition') || Number.NaN);
  const isWhole = /^\d+$/.test(offset) && /^-?\d+$/.test(timestamp);
  if (topic === '' || !isWhole || !Number.isSafeInteger(partition)) return undefined;
  const [dueMs, retryIn] = [Number(text('dueMs')), text('retryIn')];
  return {
    topic,
    partition,
    offset,
    timestamp,
    failures: Number(text('failures')) || 0,
    reason: text('reason'),
    ...(dueMs > 0 && { dueMs }),
    ...(RETRY_TOPIC.test(retryIn) && topicNameFault(retryIn) === undefined && { retryIn }),
  };
}

/**
 * Identifies a parked record (one that has no retries left) by its original topic, partition and
 * offset. The id therefore stays the same if the record is retried and parked again.
 */
export function parkedId({ topic, partition, offset }: RetryFacts): string {
  return `${topic}/${partition}/${offset}`;
}

/**
 * The key of a dead letter in a topic that groups may share, and that may be compacted. Tools up to
 * 0.13.0 list only those whose key is `parkedId`.
 */
export function groupParkedKey(facts: RetryFacts): string {
  return `${parkedId(facts)} ${groupOfRetryTopic(facts.retryIn ?? '')}`;
}
