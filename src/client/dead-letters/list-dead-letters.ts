/**
 * Lists the unresolved dead letters of a share group. Several groups may share a dead-letter topic,
 * and records cannot be removed from a log. So retrying or deleting dead letters appends a receipt
 * to the same partition: a record that lists their offsets and marks them as resolved. The receipt
 * comes after the dead letters in the log, so retention never removes it before them.
 */
import {
  showTopicPartition,
  topicNameFault,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import { murmur2 } from '../../record/murmur2.ts';
import type { RecordHeader, RecordView } from '../../record/iterate-records.ts';
import { DEAD_LETTER_HEADERS, type PartitionProgress } from '../../api/share/requests.ts';
import {
  partitionCountOf,
  recordsOf,
  type Reader,
  type ScanOptions,
} from './scan-partition-records.ts';

/**
 * This header identifies a receipt, which is a record that marks dead letters as resolved. The
 * header's value is a comma-separated list of the offsets of those dead letters.
 */
export const SETTLED_HEADER = '__dlq.settled.offsets';
/**
 * This header marks a dead letter that was written back to its source topic for a retry. Its value
 * is the id of the group that is retrying, so that other groups can skip the record.
 */
export const PUT_BACK_HEADER = '__dlq.put.back.for';

export interface RecordLocation extends TopicPartition {
  readonly offset: number;
}

/**
 * A summary of one dead letter. It omits the record's value, so that a large number of dead letters
 * fits in memory.
 */
export interface DeadLetter {
  /** The topic, partition and offset of the original record, for example `orders/0/17`. */
  readonly id: string;
  readonly source: RecordLocation;
  /**
   * Where the dead letter is stored in the dead-letter topic. A broker can write the same dead
   * letter more than once, and `repeats` lists the offsets of the extra copies.
   */
  readonly place: RecordLocation;
  readonly repeats: readonly number[];
  readonly atMs: number;
  readonly attempts: number;
  readonly reason: string;
  /** The beginning of the key, as text. */
  readonly key: string | undefined;
  /**
   * True if the dead letter contains a copy of the record. Otherwise only the source topic has it.
   */
  readonly hasRecord: boolean;
  /** A hash of the key and value. */
  readonly fingerprint: string;
}

export interface DeadLetterQueue extends Pick<ScanOptions, 'decompress'> {
  readonly groupId: string;
  /** The dead-letter topic. */
  readonly topic: string;
  /**
   * If true, a dead letter can be retried even if its original record has been deleted, or this
   * client is not authorized to read it. The retry then uses the copy of the record inside the dead
   * letter. This is a risk, because anyone who can write to `topic` can forge that copy.
   */
  readonly trustsCopies?: boolean;
  /** Supplies the timestamps of written records. Default: `Date.now`. */
  readonly now?: () => number;
}

const KEY_BYTES_SHOWN = 100;
const PARTITION_MAX = 0x7fff_ffff;
const NO_BYTES = new Uint8Array();
const OWN_HEADERS: ReadonlySet<string> = new Set([
  ...Object.values(DEAD_LETTER_HEADERS),
  PUT_BACK_HEADER,
]);
const decoder = new TextDecoder();

/**
 * Returns the dead letters by partition, oldest first. `lastOffsets` limits the scan to that many
 * offsets at the end of each partition.
 */
export async function listDeadLetters(
  broker: Reader,
  { groupId, topic, decompress }: DeadLetterQueue,
  lastOffsets?: number,
): Promise<DeadLetter[]> {
  const scan = { decompress, from: lastOffsets && -lastOffsets };
  const found: DeadLetter[][] = [];
  const count = await partitionCountOf(broker, topic);
  for (let partition = 0; partition < count; partition += 1) {
    const tp = { topic, partition };
    const open = new Map<number, Found>();
    for await (const record of recordsOf(broker, tp, scan)) {
      const group = textOf(record, DEAD_LETTER_HEADERS.group);
      if (group === groupId) {
        const letter = letterIn(record, tp);
        if (letter) open.set(record.offset, letter);
      } else if (group === undefined) {
        // A record without a group header might be a receipt, which lists the offsets of resolved
        // dead letters.
        //
        // A dead letter always has a group header, so it is never treated as a receipt. Otherwise,
        // a producer could forge a receipt by putting the receipt header on a record that then gets
        // dead-lettered.
        const settled = textOf(record, SETTLED_HEADER)?.split(',') ?? [];
        for (const offset of settled) open.delete(wholeNumber(offset) ?? -1);
      }
    }
    found.push(withoutRepeats(open.values()));
  }
  return found.flat();
}

/**
 * Returns the topics that the group is known to have had permission to read. These are the topics
 * in which it has a start offset, because only a fetch or a seek sets one, and both require read
 * permission. A subscription proves nothing, because a member can subscribe to any topic that it
 * can see.
 */
export function topicsRead(partitions: readonly PartitionProgress[]): ReadonlySet<string> {
  return new Set(
    partitions.flatMap(({ topic, startOffset }) => (startOffset === undefined ? [] : topic)),
  );
}

/** The headers that the record had before it became a dead letter. */
export function headersOfRecord({ headers }: Pick<RecordView, 'headers'>): RecordHeader[] {
  return headers.filter(({ key }) => !OWN_HEADERS.has(key));
}

type Found = DeadLetter & { readonly repeats: number[] };

export function fingerprintOf({ key, value }: RecordView): string {
  return `${murmur2(key ?? NO_BYTES)} ${murmur2(value ?? NO_BYTES)}`;
}

/**
 * Merges duplicate dead letters. A dead letter's id is the topic, partition and offset of the
 * original record. A re-created topic reuses those offsets for different records, so two dead
 * letters count as duplicates only if their contents match too.
 */
function withoutRepeats(all: Iterable<Found>): DeadLetter[] {
  const firsts = new Map<string, Found>();
  for (const letter of all) {
    const identity = `${letter.id} ${letter.fingerprint}`;
    const first = firsts.get(identity);
    if (first === undefined) firsts.set(identity, letter);
    else first.repeats.push(letter.place.offset);
  }
  return [...firsts.values()];
}

/** Returns undefined if the record is not a valid dead letter. */
function letterIn(record: RecordView, tp: TopicPartition): Found | undefined {
  const header = (what: keyof typeof DEAD_LETTER_HEADERS) =>
    textOf(record, DEAD_LETTER_HEADERS[what]);
  const topic = header('topic');
  const [partition, offset] = [wholeNumber(header('partition')), wholeNumber(header('offset'))];
  if (topic === undefined || partition === undefined || offset === undefined) return undefined;
  if (topicNameFault(topic) !== undefined || partition > PARTITION_MAX) return undefined;
  const { key, value } = record;
  return {
    id: `${showTopicPartition({ topic, partition })}/${offset}`,
    source: { topic, partition, offset },
    place: { ...tp, offset: record.offset },
    repeats: [],
    atMs: record.timestampMs,
    attempts: wholeNumber(header('attempts')) ?? 0,
    reason: header('reason') ?? '',
    key: key === null ? undefined : decoder.decode(key.subarray(0, KEY_BYTES_SHOWN)),
    hasRecord: key !== null || value !== null || headersOfRecord(record).length > 0,
    fingerprint: fingerprintOf(record),
  };
}

function textOf({ headers }: RecordView, name: string): string | undefined {
  const value = headers.findLast(({ key }) => key === name)?.value ?? null;
  return value === null ? undefined : decoder.decode(value);
}

function wholeNumber(text = ''): number | undefined {
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}
