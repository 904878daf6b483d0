/** What the headers of a record say that waits for its next try, or is parked because none is left. */
import { topicNameFault } from '../../../model/topic-partition.ts';
import type { BytesLike } from '../../types/bytes.ts';

export interface RetryFacts {
  /** Where the record was first, and its own timestamp. */
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
  readonly timestamp: string;
  /** How often its handler has failed. */
  readonly failures: number;
  /** What it failed with last. */
  readonly reason: string;
  /** Ms since 1970: not before. */
  readonly dueMs?: number;
  /** Of a parked record: the topic in which it waits when it is put back. */
  readonly retryIn?: string;
}

const PREFIX = 'flotilla.';
const NAMES: { readonly [field in keyof Required<RetryFacts>]: string } = {
  topic: `${PREFIX}topic`,
  partition: `${PREFIX}partition`,
  offset: `${PREFIX}offset`,
  timestamp: `${PREFIX}timestamp`,
  failures: `${PREFIX}failures`,
  reason: `${PREFIX}reason`,
  dueMs: `${PREFIX}due`,
  retryIn: `${PREFIX}retry-in`,
};
/** The key of a parked record is the place where the record was first. */
export const KEY_HEADER = `${PREFIX}key`;
/** A parked record always has a value: without one, it would mean that the record is not parked any more. */
export const NO_VALUE_HEADER = `${PREFIX}no-value`;
/** Stack traces and whole answers of servers make no better list. */
const REASON_LENGTH_MAX = 500;
/** As `retryTopicOf` names them. */
const RETRY_TOPIC = /\.retry\.\d+(?:ms|s|m|h|d)$/;

export function isRetryHeader(name: string): boolean {
  return name.startsWith(PREFIX);
}

export function groupOfRetryTopic(topic: string): string {
  return topic.replace(RETRY_TOPIC, '');
}

/** Undefined if the topic does not have the default name, which is the only one that tells the group. */
export function groupOfParkedTopic(topic: string): string | undefined {
  return /^(.+)\.parked$/.exec(topic)?.[1];
}

export function toHeaders(facts: RetryFacts): Record<string, string> {
  const entries = Object.entries(facts).filter(([, value]) => value !== undefined);
  const headers = Object.fromEntries(
    entries.map(([field, value]) => [NAMES[field as keyof RetryFacts], String(value)]),
  );
  return { ...headers, [NAMES.reason]: facts.reason.slice(0, REASON_LENGTH_MAX) };
}

/** Undefined for a record that somebody else has written there. */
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

/** Names a parked record: the same one, however often it is parked. */
export function parkedId({ topic, partition, offset }: RetryFacts): string {
  return `${topic}/${partition}/${offset}`;
}
