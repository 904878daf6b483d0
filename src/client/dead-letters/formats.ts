/**
 * The two record formats of a dead letter. Brokers write those of a share group, with the headers
 * of KIP-1191. Consumers write those of a consumer group, with the headers of a retry topic and the
 * dead letter's id, or `groupParkedKey`, as the key.
 */
import { DEAD_LETTER_HEADERS, SOURCE_TIMESTAMP_HEADER } from '../../api/share/requests.ts';
import type { DeadLetterSource } from '../../api/views/dead-letter-count.ts';
import {
  showTopicPartition,
  topicNameFault,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { RecordHeader, RecordView } from '../../record/iterate-records.ts';
import { murmur2 } from '../../record/murmur2.ts';
import {
  factsIn,
  groupOfParkedTopic,
  groupOfRetryTopic,
  groupParkedKey,
  isRetryHeader,
  KEY_HEADER,
  NO_VALUE_HEADER,
  parkedId,
  type RetryFacts,
} from '../consumer/retries/retry-headers.ts';

export type GroupType = DeadLetterSource['groupType'];

/**
 * This header marks a dead letter that an operator has appended to its source topic. Its value
 * is the id of the group that is retrying, so that other groups can skip the record.
 */
export const PUT_BACK_HEADER = '__dlq.put.back.for';

export interface RecordLocation extends TopicPartition {
  readonly offset: number;
}

/** A summary of one dead letter. It omits the value, so that many of them fit in memory. */
export interface DeadLetter {
  /**
   * The topic, partition and offset of the original record, for example `orders/0/17`. If an older
   * dead letter in a list has the same, this is `longIdOf` instead.
   */
  readonly id: string;
  /** Undefined if neither the dead letter nor the name of its topic identifies the group. */
  readonly groupId: string | undefined;
  readonly source: RecordLocation;
  /**
   * Where the dead letter is stored in the dead-letter topic. The same dead letter can be written
   * more than once, and `repeats` lists the offsets of the other copies.
   */
  readonly place: RecordLocation;
  readonly repeats: readonly number[];
  readonly atMs: number;
  readonly attempts: number;
  readonly reason: string;
  /** The key as text. For a share group, only its beginning. */
  readonly key: string | undefined;
  /** False if only the source topic has the record. */
  readonly hasRecord: boolean;
  /** The failed record's timestamp as text, if a queue's dead letter has it. */
  readonly sourceTimestamp?: string | undefined;
  /** A hash of the key and value. Without a copy of them, the timestamp tells records apart. */
  readonly fingerprint: string;
  /** For a consumer group, the retry topic that a retry writes the record to. */
  readonly retryIn?: string | undefined;
}

const KEY_BYTES_SHOWN = 100;
const PARTITION_MAX = 0x7fff_ffff;
const NO_BYTES = new Uint8Array();
const SHARE_HEADERS: ReadonlySet<string> = new Set([
  ...Object.values(DEAD_LETTER_HEADERS),
  SOURCE_TIMESTAMP_HEADER,
  PUT_BACK_HEADER,
]);
const decoder = new TextDecoder();

/**
 * Returns undefined if the record is not a valid dead letter in that format. The caller chooses the
 * format, because a dead letter keeps its record's headers, which may be those of the other one.
 */
export function letterIn(
  groupType: GroupType,
  record: RecordView,
  tp: TopicPartition,
): DeadLetter | undefined {
  const place = { ...tp, offset: record.offset };
  return groupType === 'share' ? shareLetterIn(record, place) : consumerLetterIn(record, place);
}

/** True if the record has the headers of either format, even if they are not valid. */
export function hasLetterHeaders({ headers }: RecordView): boolean {
  return headers.some(({ key }) => key === DEAD_LETTER_HEADERS.group || isRetryHeader(key));
}

/** Returns the record as it was before it became a dead letter. */
export function failedRecordIn(groupType: GroupType, stored: RecordView): RecordView {
  if (groupType === 'share') return { ...stored, headers: withoutShareHeaders(stored) };
  return {
    ...stored,
    timestampMs: Number(retryFactsIn(stored)?.timestamp),
    key: bytesOf(stored, KEY_HEADER),
    value: bytesOf(stored, NO_VALUE_HEADER) === null ? stored.value : null,
    headers: stored.headers.filter(({ key }) => !isRetryHeader(key)),
  };
}

export function retryFactsIn(record: Pick<RecordView, 'headers'>): RetryFacts | undefined {
  return factsIn((name) => textOf(record, name));
}

export function fingerprintOf({ key, value }: RecordView): string {
  return `${murmur2(key ?? NO_BYTES)} ${murmur2(value ?? NO_BYTES)}`;
}

/** Tells apart the records that had the same offset before and after a topic was recreated. */
export function longIdOf({ source, fingerprint }: DeadLetter): string {
  return `${shortIdOf(source)}@${(murmur2(new TextEncoder().encode(fingerprint)) >>> 0).toString(36)}`;
}

export function shortIdOf(source: RecordLocation): string {
  return `${showTopicPartition(source)}/${source.offset}`;
}

/** The ids that select a dead letter. The long one stays valid when the older dead letter is gone. */
export function idsOf(letter: DeadLetter): string[] {
  return [letter.id, longIdOf(letter)];
}

export function textOf(record: Pick<RecordView, 'headers'>, name: string): string | undefined {
  const value = bytesOf(record, name);
  return value === null ? undefined : decoder.decode(value);
}

export function wholeNumber(text = ''): number | undefined {
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

function shareLetterIn(record: RecordView, place: RecordLocation): DeadLetter | undefined {
  const header = (what: keyof typeof DEAD_LETTER_HEADERS) =>
    textOf(record, DEAD_LETTER_HEADERS[what]);
  const [groupId, topic] = [header('group'), header('topic')];
  if (groupId === undefined || topic === undefined) return undefined;
  const [partition, offset] = [wholeNumber(header('partition')), wholeNumber(header('offset'))];
  if (partition === undefined || offset === undefined) return undefined;
  if (topicNameFault(topic) !== undefined || partition > PARTITION_MAX) return undefined;
  const { key, value } = record;
  const hasRecord = key !== null || value !== null || withoutShareHeaders(record).length > 0;
  const sourceTimestamp = textOf(record, SOURCE_TIMESTAMP_HEADER);
  return {
    id: shortIdOf({ topic, partition, offset }),
    groupId,
    source: { topic, partition, offset },
    place,
    repeats: [],
    atMs: record.timestampMs,
    attempts: wholeNumber(header('attempts')) ?? 0,
    reason: header('reason') ?? '',
    key: key === null ? undefined : decoder.decode(key.subarray(0, KEY_BYTES_SHOWN)),
    hasRecord,
    sourceTimestamp,
    fingerprint: hasRecord ? fingerprintOf(record) : (sourceTimestamp ?? ''),
  };
}

function consumerLetterIn(record: RecordView, place: RecordLocation): DeadLetter | undefined {
  const facts = retryFactsIn(record);
  if (facts === undefined || record.key === null || record.value === null) return undefined;
  const id = parkedId(facts);
  const key = decoder.decode(record.key);
  if (key !== id && key !== groupParkedKey(facts)) return undefined;
  const { topic, partition, retryIn } = facts;
  return {
    id,
    groupId: retryIn === undefined ? groupOfParkedTopic(place.topic) : groupOfRetryTopic(retryIn),
    source: { topic, partition, offset: Number(facts.offset) },
    place,
    repeats: [],
    atMs: record.timestampMs,
    attempts: facts.failures,
    reason: facts.reason,
    key: textOf(record, KEY_HEADER),
    hasRecord: true,
    fingerprint: fingerprintOf(failedRecordIn('consumer', record)),
    retryIn,
  };
}

function withoutShareHeaders({ headers }: RecordView): RecordHeader[] {
  return headers.filter(({ key }) => !SHARE_HEADERS.has(key));
}

function bytesOf({ headers }: Pick<RecordView, 'headers'>, name: string): Uint8Array | null {
  return headers.findLast(({ key }) => key === name)?.value ?? null;
}
