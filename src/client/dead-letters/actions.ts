/**
 * Retries or deletes dead letters. The receipt is written only after the retry is stored. An
 * interruption between the two therefore loses nothing, but the next attempt repeats the retry.
 */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import { countOf } from '../../base/format-units.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { NewRecord } from '../../record/batch-builder.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { partitionForKey } from '../../record/murmur2.ts';
import { groupOfParkedTopic, toHeaders } from '../consumer/retries/retry-headers.ts';
import { REDELIVERED_MAX, SOURCE_TIMESTAMP_HEADER } from '../../api/share/requests.ts';
import { JOB_ID_HEADER, JOB_TIMESTAMP_HEADER, jobOriginOf } from '../share/job-id.ts';
import { DeadLetterReader } from './dead-letter-reader.ts';
import {
  failedRecordIn,
  PUT_BACK_HEADER,
  retryFactsIn,
  textOf,
  type DeadLetter,
} from './formats.ts';
import type { DeadLetterQueue } from './list-dead-letters.ts';
import { OrderedBatches, sizeOf } from './ordered-batches.ts';
import { ReceiptWriter, type Writer } from './receipt-writer.ts';
import { partitionCountOf, type Reader } from './scan-partition-records.ts';

/**
 * Why a dead letter cannot be retried. It stays listed.
 *
 * - `foreign`: the record would go to a topic that the group does not read, or that the caller may not describe.
 * - `mismatched`: its copy of the record differs from the original.
 * - `unverified`: the original is deleted or not readable. The copy needs `appendsToSource` and `trustsCopies`.
 * - `lacking`: the original is gone, and the dead letter has no copy.
 */
export type SkipReason = 'foreign' | 'mismatched' | 'unverified' | 'lacking';

/** The result for some of the dead letters. Stopping between two steps leaves nothing half done. */
export interface Step {
  readonly settled: readonly DeadLetter[];
  readonly skipped: readonly { readonly id: string; readonly reason: SkipReason }[];
}

/** A record to write, or undefined if the broker delivers the original again. */
type Retry = { readonly tp: TopicPartition; readonly record: NewRecord } | SkipReason | undefined;

const STEP_LETTERS_MAX = REDELIVERED_MAX;
const STEP_BYTES_MAX = 512 * 1024;
const encoder = new TextEncoder();

/** Delivers each dead letter's record to its group again, with a fresh attempt count. */
export async function* putBack(
  broker: Writer & ShareApi,
  queue: DeadLetterQueue,
  letters: readonly DeadLetter[],
): AsyncGenerator<Step, void, undefined> {
  const foreign = await findForeign(broker, queue, letters);
  if (foreign.size > 0) {
    yield { settled: [], skipped: [...foreign].map(({ id }) => ({ id, reason: 'foreign' })) };
  }
  const retryOf =
    queue.groupType === 'share' ? toQueue(broker, queue) : toRetryTopic(broker, queue);
  const own = letters.filter((letter) => !foreign.has(letter));
  for (const { some, receipts } of chunksOf(broker, queue, own)) {
    for (let at = 0; at < some.length;) {
      const settled: DeadLetter[] = [];
      const skipped: Step['skipped'][number][] = [];
      const offsets: number[] = [];
      const batches = new OrderedBatches();
      for (let bytes = 0; at < some.length && bytes < STEP_BYTES_MAX; at += 1) {
        const letter = some[at]!;
        const retry = await retryOf(letter);
        if (typeof retry === 'string') {
          skipped.push({ id: letter.id, reason: retry });
          continue;
        }
        settled.push(letter);
        if (retry === undefined) {
          offsets.push(letter.source.offset);
          continue;
        }
        batches.add(retry.tp, retry.record);
        bytes += sizeOf(retry.record);
      }
      if (settled.length > 0) await receipts.requireWritable();
      await batches.write(broker);
      if (offsets.length > 0) {
        const { topic, partition } = some[0]!.source;
        const groupId = queue.groupId!;
        await broker.share({ kind: 'redeliver', groupId, topic, partition, offsets });
      }
      await receipts.settle(settled).catch((error: unknown) => {
        throw stillListed(error, settled);
      });
      yield { settled, skipped };
    }
  }
}

export async function* discard(
  broker: Writer,
  queue: DeadLetterQueue,
  letters: readonly DeadLetter[],
): AsyncGenerator<Step, void, undefined> {
  for (const { some, receipts } of chunksOf(broker, queue, letters)) {
    await receipts.settle(some);
    yield { settled: some, skipped: [] };
  }
}

/**
 * Finds the dead letters whose retry would write to a topic that the group does not read. A forged
 * dead letter could otherwise make an operator write to any topic.
 */
export async function findForeign(
  broker: ShareApi,
  { groupType, topic, groupId = groupOfParkedTopic(topic) }: DeadLetterQueue,
  letters: readonly DeadLetter[],
): Promise<ReadonlySet<DeadLetter>> {
  if (groupId === undefined || letters.length === 0) return new Set(letters);
  if (groupType === 'consumer') {
    return new Set(letters.filter((one) => one.retryIn === undefined || one.groupId !== groupId));
  }
  // Only a fetch or a seek sets a start offset, and both require read permission. A subscription
  // proves nothing, because a member can subscribe to any topic that it can see.
  const { partitions } = await broker.share<'offsets'>({ kind: 'offsets', groupId });
  const read = new Set(
    partitions.flatMap((one) => (one.startOffset === undefined ? [] : one.topic)),
  );
  return new Set(letters.filter(({ source }) => !read.has(source.topic)));
}

/** Why a retry must not start, and what to do about it. */
interface Refusal {
  readonly problem: string;
  readonly next: string;
}

/**
 * Refuses a retry whose records would wait in a retry topic that none of the group's members reads.
 * A group that has no members, or that cannot be inspected, may read the topic later.
 */
export async function checkSubscribed(
  broker: Reader & Pick<BrokerApi, 'group'>,
  {
    topic: parked,
    groupId = groupOfParkedTopic(parked),
    groupType,
    appendsToSource,
  }: DeadLetterQueue,
  letters: readonly DeadLetter[],
): Promise<Refusal | undefined> {
  if (appendsToSource && groupType !== 'share') {
    return {
      problem: 'Only a queue can append to the source topic.',
      next: 'retry without it.',
    };
  }
  const wanted = new Set(letters.flatMap((one) => (one.groupId === groupId && one.retryIn) || []));
  if (groupId === undefined || wanted.size === 0) return undefined;
  const { members } = await broker
    .group<'inspect'>({ kind: 'inspect', groupId })
    .catch((error: unknown) => {
      if (error instanceof BrokerError) return { members: [] };
      throw error;
    });
  const isRead = ({ retryIn, source }: DeadLetter): boolean => {
    // Any member forwards a retry, but only one that reads its source topic can handle it.
    const readers = members.filter(({ topics }) => topics.includes(source.topic));
    return (readers.length > 0 ? readers : members).some(({ topics }) => topics.includes(retryIn!));
  };
  const unread = letters.find((one) => wanted.has(one.retryIn ?? '') && !isRead(one));
  if (members.length === 0 || unread === undefined) return undefined;
  const topic = unread.retryIn!;
  // Subscriptions omit the topics that the caller may not describe. For those, this call throws.
  await partitionCountOf(broker, topic);
  return {
    problem: `Nothing was retried: the records would wait in ${topic}, which no consumer of ${unread.source.topic} in group ${groupId} reads.`,
    next: 'run a consumer of the group with deadLetters or retryLater, then retry again.',
  };
}

/**
 * A share group receives the original record again. With `appendsToSource`, the record is appended
 * to its partition instead. It is then taken from there too, because the copy could be forged.
 */
function toQueue(broker: Writer, queue: DeadLetterQueue) {
  const { groupId, decompress, trustsCopies, appendsToSource, now = Date.now } = queue;
  const records = new DeadLetterReader(broker, decompress);
  const mark = { key: PUT_BACK_HEADER, value: encoder.encode(groupId) };
  const recordOf = async (letter: DeadLetter): Promise<RecordView | SkipReason> => {
    const original = await records.originalOf(letter);
    if (original !== 'gone') return original;
    if (!letter.hasRecord) return 'lacking';
    if (!trustsCopies || !appendsToSource) return 'unverified';
    const copy = await records.of(letter);
    if (copy === undefined) return 'lacking';
    const timestampMs = Number(textOf(copy, SOURCE_TIMESTAMP_HEADER) ?? copy.timestampMs);
    return { ...copy, timestampMs };
  };
  return async (letter: DeadLetter): Promise<Retry> => {
    const found = await recordOf(letter);
    if (typeof found === 'string') return found;
    if (!appendsToSource) return undefined;
    const { key, value, headers } = failedRecordIn('share', found);
    const { topic, partition, offset } = letter.source;
    const stored = { offset, timestamp: String(found.timestampMs) };
    const { id, timestamp } = jobOriginOf(letter.source, stored, (name) => textOf(found, name));
    const added = [
      { key: JOB_ID_HEADER, value: encoder.encode(id) },
      { key: JOB_TIMESTAMP_HEADER, value: encoder.encode(timestamp) },
      mark,
    ];
    const own = headers.filter((header) => added.every((one) => one.key !== header.key));
    const record = { key, value, headers: [...own, ...added], timestampMs: now() };
    return { tp: { topic, partition }, record };
  };
}

/** A consumer group's record goes to the group's own retry topic, and is due at once. */
function toRetryTopic(broker: Writer, { decompress, now = Date.now }: DeadLetterQueue) {
  const records = new DeadLetterReader(broker, decompress);
  const partitionCounts = new Map<string, number>();
  return async (letter: DeadLetter): Promise<Retry> => {
    const stored = await records.of(letter);
    const found = stored && retryFactsIn(stored);
    if (stored === undefined || found === undefined) return 'lacking';
    const topic = letter.retryIn!;
    const count = partitionCounts.get(topic) ?? (await partitionCountOf(broker, topic));
    partitionCounts.set(topic, count);
    const { retryIn: _, ...facts } = found;
    const timestampMs = now();
    const added = Object.entries(toHeaders({ ...facts, failures: 0, dueMs: timestampMs })).map(
      ([name, text]) => ({ key: name, value: encoder.encode(text) }),
    );
    const { key, value, headers } = failedRecordIn('consumer', stored);
    return {
      tp: { topic, partition: partitionForKey(key ?? encoder.encode(letter.id), count) },
      record: { key, value, headers: [...headers, ...added], timestampMs },
    };
  };
}

/**
 * Splits the dead letters into chunks from one dead-letter partition, in the order in which their
 * records are read.
 *
 * A share group's chunk also has one source partition. If it had two, and only one accepted its
 * write, repeating the chunk would deliver duplicates.
 */
function* chunksOf(broker: Writer, queue: DeadLetterQueue, letters: readonly DeadLetter[]) {
  const readFrom = (letter: DeadLetter) => letter[queue.groupType === 'share' ? 'source' : 'place'];
  const byPartitions = new Map<string, DeadLetter[]>();
  for (const letter of letters) {
    const name = `${showTopicPartition(readFrom(letter))} ${letter.place.partition}`;
    if (!byPartitions.has(name)) byPartitions.set(name, []);
    byPartitions.get(name)!.push(letter);
  }
  const writers: ReceiptWriter[] = [];
  for (const all of byPartitions.values()) {
    all.sort((a, b) => readFrom(a).offset - readFrom(b).offset);
    const { partition } = all[0]!.place;
    const receipts = (writers[partition] ??= new ReceiptWriter(broker, queue, partition));
    for (let at = 0; at < all.length; at += STEP_LETTERS_MAX) {
      yield { some: all.slice(at, at + STEP_LETTERS_MAX), receipts };
    }
  }
}

function stillListed(error: unknown, letters: readonly DeadLetter[]): unknown {
  if (!(error instanceof Error)) return error;
  const what = `${countOf(letters.length, 'dead letter')} went back to the group but may still be listed, so another retry would deliver duplicates. The receipt failed: ${error.message}`;
  return error instanceof BrokerError
    ? new BrokerError(error.errorName, what)
    : new Error(what, { cause: error });
}
