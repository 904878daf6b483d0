/**
 * Retries dead letters by writing them back to their source topic, or deletes them. Either way, a
 * receipt record then marks them as resolved. A retried record is committed on a majority before
 * its receipt is written, so an interruption loses nothing. If the process is interrupted between
 * the two writes, the next attempt writes those records again.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { Batches, sizeOf } from './ordered-batch-writer.ts';
import type { Reader } from './scan-partition-records.ts';
import { LetterRecords } from './read-dead-letter-records.ts';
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
   * Dead letters that contain no copy of the record, and whose original record is gone. Like
   * `unverified` and `mismatched`, they remain in the dead-letter list.
   */
  readonly lacking: readonly DeadLetter[];
  /**
   * Dead letters whose original record is gone, so that their copy of it cannot be verified. See
   * `trustsCopies`.
   */
  readonly unverified: readonly DeadLetter[];
  /** Dead letters whose copy of the record differs from the original record. */
  readonly mismatched: readonly DeadLetter[];
}

const STEP_LETTERS_MAX = 100;
const STEP_BYTES_MAX = 512 * 1024;
const encoder = new TextEncoder();

/**
 * Appends each dead letter's record to its source partition as a new record, with a fresh attempt
 * count. The record is taken from the source log, not from the copy in the dead letter. Otherwise
 * anyone who may write a dead letter could make an operator write arbitrary data to the source
 * topic. With `trustsCopies`, the copy is used if the original has been deleted.
 */
export async function* putBack(
  broker: Writer,
  { groupId, decompress, trustsCopies = false, now = Date.now }: DeadLetterQueue,
  letters: readonly DeadLetter[],
): AsyncGenerator<Step, void, undefined> {
  const records = new LetterRecords(broker, decompress);
  const mark = { key: PUT_BACK_HEADER, value: encoder.encode(groupId) };
  for (const some of stepsOf(letters)) {
    for (let at = 0; at < some.length;) {
      const step = emptyStep();
      const batches = new Batches();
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
  records: LetterRecords,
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
 * Splits the dead letters into chunks, each of which is written in one step. A chunk covers only
 * one source partition and one dead-letter partition. That way, a write that one partition rejects
 * does not cause duplicates in other partitions.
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
  const receipt = new Batches();
  receipt.add(
    { topic, partition },
    {
      // Give the receipt a unique key and a non-null value, so that compaction does not remove it.
      key: encoder.encode(`${SETTLED_HEADER} ${offset}`),
      value: new Uint8Array(),
      headers: [{ key: SETTLED_HEADER, value: encoder.encode(offsets.join(',')) }],
      // Make this record at least as new as the dead letters that it marks as settled, even if the
      // local clock is behind. Otherwise retention could delete this record before them.
      timestampMs: letters.reduce((latest, { atMs }) => Math.max(latest, atMs), nowMs),
    },
  );
  await receipt.write(broker);
}
