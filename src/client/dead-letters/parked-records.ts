/**
 * Lists, retries and deletes parked records, which are the failed records that `retryLater` has set
 * aside in a separate topic. That topic is compacted: the latest record for each key counts, and a
 * tombstone removes it. The CLI and the console use this module, over any connection.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { BrokerError } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { partitionForKey } from '../../record/murmur2.ts';
import type { RecordHeader, RecordView } from '../../record/iterate-records.ts';
import {
  factsIn,
  groupOfParkedTopic,
  groupOfRetryTopic,
  isRetryHeader,
  KEY_HEADER,
  NO_VALUE_HEADER,
  parkedId,
  type RetryFacts,
  toHeaders,
} from '../consumer/retries/retry-headers.ts';
import { OrderedBatches } from './ordered-batches.ts';
import { partitionCountOf, recordsOf, type Reader } from './scan-partition-records.ts';

/**
 * A record that ran out of retries and was moved to the group's dead-letter topic ("parked"). It
 * has the contents of the original record. `facts` says where the record came from and why it
 * failed.
 */
export interface ParkedRecord {
  /** The original topic, partition and offset, for example `orders/0/17`. */
  readonly id: string;
  readonly facts: RetryFacts;
  readonly parkedAtMs: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
  /** Where the dead letter itself is stored. */
  readonly place: TopicPartition & { readonly offset: number };
}

type Writer = Pick<BrokerApi, 'describeTopics' | 'produce'>;

export interface ReadOptions {
  /** The ids of the records to select. By default, all records are selected. */
  readonly ids?: readonly string[] | undefined;
  /** Decompresses a batch. Required if the topic contains compressed batches. */
  readonly decompress?: (batch: Uint8Array) => Promise<Uint8Array>;
}

/** How many records `changeParked` holds in memory at once. */
const CHUNK_RECORDS = 100;

const decoder = new TextDecoder();
const encoder = new TextEncoder();

/** Yields the records one at a time. Only their ids are kept in memory, not their values. */
export async function* readParked(
  broker: Reader,
  topic: string,
  options: ReadOptions = {},
): AsyncGenerator<ParkedRecord, void, undefined> {
  const { ids } = options;
  const wanted = ids === undefined ? undefined : new Set(ids);
  for (let partition = 0; partition < (await partitionCountOf(broker, topic)); partition += 1) {
    const place = { topic, partition };
    const last = new Map<string, number>();
    for await (const { key, value, offset } of recordsOf(broker, place, options)) {
      const id = key === null ? '' : decoder.decode(key);
      if (value === null || (wanted && !wanted.has(id))) last.delete(id);
      else last.set(id, offset);
    }
    if (last.size === 0) continue;
    const offsets = new Set(last.values());
    for await (const record of recordsOf(broker, place, options)) {
      const parked = offsets.has(record.offset) ? parkedFrom(record, place) : undefined;
      if (parked) yield parked;
    }
  }
}

export type ParkedChange = (
  broker: Writer,
  records: readonly ParkedRecord[],
  groupId?: string,
) => Promise<void>;

/**
 * Applies `retryParked` or `deleteParked` to the selected records, a chunk at a time, and returns
 * how many there were. If `groupId` is set, the records of other groups are skipped.
 */
export async function changeParked(
  broker: Reader & Writer,
  topic: string,
  change: ParkedChange,
  { groupId, ...options }: ReadOptions & { readonly groupId?: string | undefined },
): Promise<number> {
  let count = 0;
  let chunk: ParkedRecord[] = [];
  for await (const record of readParked(broker, topic, options)) {
    if (groupId !== undefined && groupOfRetryTopic(record.facts.retryIn ?? '') !== groupId)
      continue;
    count += 1;
    if (chunk.push(record) < CHUNK_RECORDS) continue;
    await change(broker, chunk, groupId);
    chunk = [];
  }
  await change(broker, chunk, groupId);
  return count;
}

/**
 * Returns the retry topic that the record's headers name. Throws a BrokerError unless that topic
 * belongs to the group `groupId`. If `groupId` is omitted, the group that owns the record's
 * dead-letter topic is used.
 *
 * The check is needed because a client can forge headers. It could name a topic that it is not
 * allowed to write to, and an operator's retry would then write the record there.
 */
function retryTopicFor({ id, facts, place }: ParkedRecord, groupId?: string): string {
  if (facts.retryIn === undefined) {
    throw new BrokerError('INVALID_RECORD', `${id} does not name a retry topic for its group.`);
  }
  const owner = groupOfRetryTopic(facts.retryIn);
  if (owner === (groupId ?? groupOfParkedTopic(place.topic))) return facts.retryIn;
  const expected = groupId === undefined ? `the group of ${place.topic}` : `group "${groupId}"`;
  throw new BrokerError(
    'POLICY_VIOLATION',
    `${id} would go to ${facts.retryIn}, which belongs to group "${owner}" and not to ${expected}.`,
  );
}

/**
 * Writes each parked record to a retry topic of its group, so that the group handles it immediately
 * with a fresh attempt count. The record is removed from the parked topic only afterwards.
 */
export async function retryParked(
  broker: Writer,
  records: readonly ParkedRecord[],
  groupId?: string,
): Promise<void> {
  const partitions = new Map<string, number>();
  const retried = new OrderedBatches();
  for (const record of records) {
    const { facts, id, key, value, headers } = record;
    const { retryIn: _, ...others } = facts;
    const topic = retryTopicFor(record, groupId);
    const count = partitions.get(topic) ?? (await partitionCountOf(broker, topic));
    partitions.set(topic, count);
    const nowMs = Date.now();
    const retryHeaders = Object.entries(toHeaders({ ...others, failures: 0, dueMs: nowMs }));
    const all = [
      ...headers,
      ...retryHeaders.map(([name, text]) => ({ key: name, value: encoder.encode(text) })),
    ];
    const partition = partitionForKey(key ?? encoder.encode(id), count);
    retried.add({ topic, partition }, { key, value, headers: all, timestampMs: nowMs });
  }
  await retried.write(broker);
  await deleteParked(broker, records);
}

export async function deleteParked(
  broker: Pick<Writer, 'produce'>,
  records: readonly ParkedRecord[],
): Promise<void> {
  const deleted = new OrderedBatches();
  for (const { id, place } of records) {
    deleted.add(place, { key: encoder.encode(id), value: null, timestampMs: Date.now() });
  }
  await deleted.write(broker);
}

/**
 * Parses a record from the topic that holds parked (failed) records. Returns undefined if its
 * headers or key are not in the expected format.
 */
function parkedFrom(record: RecordView, place: TopicPartition): ParkedRecord | undefined {
  const valueOf = (name: string): Uint8Array | null =>
    record.headers.find(({ key }) => key === name)?.value ?? null;
  const facts = factsIn((name) => {
    const value = valueOf(name);
    return value === null ? null : decoder.decode(value);
  });
  if (facts === undefined) return undefined;
  const id = parkedId(facts);
  if (record.key === null || decoder.decode(record.key) !== id) return undefined;
  return {
    id,
    facts,
    parkedAtMs: record.timestampMs,
    key: valueOf(KEY_HEADER),
    value: valueOf(NO_VALUE_HEADER) === null ? record.value : null,
    headers: record.headers.filter(({ key }) => !isRetryHeader(key)),
    place: { ...place, offset: record.offset },
  };
}
