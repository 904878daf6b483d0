/**
 * The dead letters of a share group that nobody has dealt with yet. Several groups may share their topic, and nothing can be
 * taken out of a log. So whoever puts letters back, or deletes them, adds a receipt to their partition that names their offsets.
 * It comes after them, and so retention never removes it before them.
 */
import {
  showTopicPartition,
  topicNameFault,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import { murmur2 } from '../../record/murmur2.ts';
import type { RecordHeader, RecordView } from '../../record/records.ts';
import { DEAD_LETTER_HEADERS, type PartitionProgress } from '../../share/requests.ts';
import {
  partitionCountOf,
  recordsOf,
  type Reader,
  type Stretch,
} from '../parked/stored-records.ts';

/** Of a receipt: the offsets of the letters, with commas between them. */
export const SETTLED_HEADER = '__dlq.settled.offsets';
/** Of a record that was put back: the group. The topic's other groups can skip the record by it. */
export const PUT_BACK_HEADER = '__dlq.put.back.for';

export interface Place extends TopicPartition {
  readonly offset: number;
}

/** Without its value, so that very many fit into memory. */
export interface DeadLetter {
  /** `orders/0/17`: the same as `source`. */
  readonly id: string;
  readonly source: Place;
  /** Of the letter. Brokers write it at least once, so `repeats` has the offsets of equal ones in that partition. */
  readonly place: Place;
  readonly repeats: readonly number[];
  readonly atMs: number;
  readonly attempts: number;
  readonly reason: string;
  /** Its beginning, as text. */
  readonly key: string | undefined;
  /** Otherwise only the source has the record. */
  readonly hasRecord: boolean;
  /** A hash of its key and value. */
  readonly fingerprint: string;
}

export interface Mailbox extends Pick<Stretch, 'decompress'> {
  readonly groupId: string;
  /** The topic of the dead letters. */
  readonly topic: string;
  /** Put back the copy in a letter whose original is gone, although anyone who may write `topic` could have forged it. */
  readonly trustsCopies?: boolean;
  /** The time of what is written. Default: `Date.now`. */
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

/** By partition, the oldest first. `lastOffsets`: looks only at so many at the end of each partition. */
export async function openLetters(
  broker: Reader,
  { groupId, topic, decompress }: Mailbox,
  lastOffsets?: number,
): Promise<DeadLetter[]> {
  const stretch = { decompress, from: lastOffsets && -lastOffsets };
  const found: DeadLetter[][] = [];
  const count = await partitionCountOf(broker, topic);
  for (let partition = 0; partition < count; partition += 1) {
    const tp = { topic, partition };
    const open = new Map<number, Found>();
    for await (const record of recordsOf(broker, tp, stretch)) {
      const group = textOf(record, DEAD_LETTER_HEADERS.group);
      if (group === groupId) {
        const letter = letterIn(record, tp);
        if (letter) open.set(record.offset, letter);
      } else if (group === undefined) {
        // No letter is a receipt: it has all the headers that the writer of its record chose.
        const settled = textOf(record, SETTLED_HEADER)?.split(',') ?? [];
        for (const offset of settled) open.delete(wholeNumber(offset) ?? -1);
      }
    }
    found.push(withoutRepeats(open.values()));
  }
  return found.flat();
}

/** A member may subscribe to any topic that it can see. Only a fetch or a seek, which need read permission, set a start offset. */
export function topicsRead(partitions: readonly PartitionProgress[]): ReadonlySet<string> {
  return new Set(
    partitions.flatMap(({ topic, startOffset }) => (startOffset === undefined ? [] : topic)),
  );
}

/** Those that the record had before it became a letter. */
export function headersOfRecord({ headers }: Pick<RecordView, 'headers'>): RecordHeader[] {
  return headers.filter(({ key }) => !OWN_HEADERS.has(key));
}

type Found = DeadLetter & { readonly repeats: number[] };

export function fingerprintOf({ key, value }: RecordView): string {
  return `${murmur2(key ?? NO_BYTES)} ${murmur2(value ?? NO_BYTES)}`;
}

/** A topic that was recreated has other records at the same offsets, so the id alone does not make a repeat. */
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

/** Undefined for what somebody else wrote there. */
function letterIn(record: RecordView, tp: TopicPartition): Found | undefined {
  const said = (what: keyof typeof DEAD_LETTER_HEADERS) =>
    textOf(record, DEAD_LETTER_HEADERS[what]);
  const topic = said('topic');
  const [partition, offset] = [wholeNumber(said('partition')), wholeNumber(said('offset'))];
  if (topic === undefined || partition === undefined || offset === undefined) return undefined;
  if (topicNameFault(topic) !== undefined || partition > PARTITION_MAX) return undefined;
  const { key, value } = record;
  return {
    id: `${showTopicPartition({ topic, partition })}/${offset}`,
    source: { topic, partition, offset },
    place: { ...tp, offset: record.offset },
    repeats: [],
    atMs: record.timestampMs,
    attempts: wholeNumber(said('attempts')) ?? 0,
    reason: said('reason') ?? '',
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
