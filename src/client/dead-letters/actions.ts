/**
 * Retries or deletes dead letters. In both cases, a receipt record is written to mark the dead
 * letters as resolved.
 *
 * A retry writes the record back to its source topic, and writes the receipt only after that record
 * is committed. An interruption between the two writes therefore loses nothing, but the next
 * attempt writes the record again.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { OrderedBatches, sizeOf } from './ordered-batches.ts';
import type { Reader } from './scan-partition-records.ts';
import { DeadLetterReader } from './dead-letter-reader.ts';
import {
  headersOfRecord,
  PUT_BACK_HEADER,
  SETTLED_HEADER,
  type DeadLetter,
  type DeadLetterQueue,
} from './list-dead-letters.ts';

type Writer = Reader & Pick<BrokerApi, 'produce'>;

/**
 * The result of processing one chunk of dead letters. Stopping between two chunks leaves nothing
 * half done.
 */
export interface Step {
  readonly settled: readonly DeadLetter[];
  /**
   * Dead letters that cannot be retried, because the original record is gone and they hold no copy
   * of it. They stay unresolved, as do those in the next two lists.
   */
  readonly lacking: readonly DeadLetter[];
  /**
   * Dead letters whose copy of the record cannot be verified, because the original record has been
   * deleted or this client is not authorized to read it. With the option `trustsCopies`, such a
   * copy is retried without verification.
   */
  readonly unverified: readonly DeadLetter[];
  /** Dead letters whose copy of the record differs from the original record. */
  readonly mismatched: readonly DeadLetter[];
}

const STEP_LETTERS_MAX = 100;
const STEP_BYTES_MAX = 512 * 1024;
const encoder = new TextEncoder();

/**
 * Writes each dead letter's record back to its source partition as a new record, with a fresh
 * attempt count.
 *
 * The record is read from the source topic, although the dead letter can hold a copy. Anyone with
 * write access to the dead-letter topic could forge that copy, and an operator's retry would then
 * write it to the source topic.
 *
 * If the original has been deleted, or this client is not authorized to read it, the copy is used
 * only if `trustsCopies` is set.
 */
export async function* putBack(
  broker: Writer,
  { groupId, decompress, trustsCopies = false, now = Date.now }: DeadLetterQueue,
  letters: readonly DeadLetter[],
): AsyncGenerator<Step, void, undefined> {
  const records = new DeadLetterReader(broker, decompress);
  const mark = { key: PUT_BACK_HEADER, value: encoder.encode(groupId) };
  for (const some of stepsOf(letters)) {
    for (let at = 0; at < some.length;) {
      const step = emptyStep();
      const batches = new OrderedBatches();
      for (let bytes = 0; at < some.length && bytes < STEP_BYTES_MAX; at += 1) {
        const letter = some[at]!;
        const record = await recordToPutBack(records, letter, trustsCopies);
        step[typeof record === 'string' ? record : 'settled'].push(letter);
        if (typeof record === 'string') continue;
        const { key, value } = record;
        const headers = [...headersOfRecord(record), mark];
        const again = { key, value, headers, timestampMs: now() };
        batches.add({ topic: letter.source.topic, partition: letter.source.partition }, again);
        bytes += sizeOf(again);
      }
      await batches.write(broker);
      await writeReceipt(broker, step.settled, now());
      yield step;
    }
  }
}

async function recordToPutBack(
  records: DeadLetterReader,
  letter: DeadLetter,
  trustsCopies: boolean,
): Promise<RecordView | Exclude<keyof Step, 'settled'>> {
  const original = await records.originalOf(letter);
  if (original !== 'gone') return original;
  if (!letter.hasRecord) return 'lacking';
  return trustsCopies ? ((await records.of(letter)) ?? 'lacking') : 'unverified';
}

function emptyStep(): Record<keyof Step, DeadLetter[]> {
  return { settled: [], lacking: [], unverified: [], mismatched: [] };
}

export async function* discard(
  broker: Writer,
  { now = Date.now }: DeadLetterQueue,
  letters: readonly DeadLetter[],
): AsyncGenerator<Step, void, undefined> {
  for (const settled of stepsOf(letters)) {
    await writeReceipt(broker, settled, now());
    yield { ...emptyStep(), settled };
  }
}

/**
 * Splits the dead letters into chunks that are processed one at a time. All dead letters in a chunk
 * have the same source partition and the same dead-letter partition.
 *
 * Suppose that a chunk covered two partitions, and only one of them accepted its write. Repeating
 * the chunk would then write duplicates to that partition.
 */
function* stepsOf(letters: readonly DeadLetter[]): Generator<DeadLetter[], void, undefined> {
  const byPartitions = new Map<string, DeadLetter[]>();
  for (const letter of letters) {
    const name = `${showTopicPartition(letter.source)} ${letter.place.partition}`;
    if (!byPartitions.has(name)) byPartitions.set(name, []);
    byPartitions.get(name)!.push(letter);
  }
  for (const all of byPartitions.values()) {
    all.sort((a, b) => a.source.offset - b.source.offset);
    for (let at = 0; at < all.length; at += STEP_LETTERS_MAX) {
      yield all.slice(at, at + STEP_LETTERS_MAX);
    }
  }
}

async function writeReceipt(
  broker: Writer,
  letters: readonly DeadLetter[],
  nowMs: number,
): Promise<void> {
  if (letters.length === 0) return;
  const { topic, partition, offset } = letters[0]!.place;
  const offsets = letters.flatMap(({ place, repeats }) => [place.offset, ...repeats]);
  const receipt = new OrderedBatches();
  receipt.add(
    { topic, partition },
    {
      // Give the receipt a unique key and a non-null value, so that compaction does not remove it.
      key: encoder.encode(`${SETTLED_HEADER} ${offset}`),
      value: new Uint8Array(),
      headers: [{ key: SETTLED_HEADER, value: encoder.encode(offsets.join(',')) }],
      // Make the receipt at least as new as the dead letters that it resolves, even if the local
      // clock is behind. Otherwise, retention could delete the receipt before those dead letters.
      timestampMs: letters.reduce((latest, { atMs }) => Math.max(latest, atMs), nowMs),
    },
  );
  await receipt.write(broker);
}
