/**
 * Reads the record that a dead letter refers to: either the copy inside the dead letter, or the
 * original in the source topic.
 */
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { recordsOf, type Reader, type ScanOptions } from './scan-partition-records.ts';
import {
  failedRecordIn,
  fingerprintOf,
  type DeadLetter,
  type GroupType,
  type RecordLocation,
} from './formats.ts';

/**
 * The result of looking up a dead letter's original record in the source topic.
 *
 * `mismatched` means that the offset holds a different record or does not exist yet. Either the
 * dead letter is forged or the topic was re-created.
 *
 * `gone` means that the record was deleted, or that this client is not authorized to read it.
 */
export type Original = RecordView | 'mismatched' | 'gone';

interface Cursor {
  readonly name: string;
  readonly records: AsyncGenerator<RecordView, void, undefined>;
  /** The offset that was last looked up. `next` is the first record at or after this offset. */
  from: number;
  next: RecordView | 'unread' | 'end';
}

/**
 * A cursor skips up to this many records to reach an offset, because that is cheaper than starting
 * another fetch.
 */
const SKIPPED_MAX = 1000;
/** The number of open cursors is limited, because each one keeps a fetch response in memory. */
const CURSORS_MAX = 16;
const GONE: ReadonlySet<string> = new Set(['OFFSET_OUT_OF_RANGE', 'UNKNOWN_TOPIC_OR_PARTITION']);

/**
 * Looks up the records of dead letters. Callers should go in offset order, so that one fetch serves
 * many dead letters.
 */
export class DeadLetterReader {
  private readonly broker: Reader;
  private readonly decompress: ScanOptions['decompress'];
  private readonly ends = new Map<string, number>();
  private cursors: Cursor[] = [];

  constructor(broker: Reader, decompress: ScanOptions['decompress']) {
    this.broker = broker;
    this.decompress = decompress;
  }

  /**
   * Returns the copy of the record that the dead letter contains, or the original record if there
   * is no copy. Returns undefined if that record is gone.
   */
  of({ hasRecord, place, source }: DeadLetter): Promise<RecordView | undefined> {
    return this.at(hasRecord ? place : source);
  }

  /** Like `of`, but without what was added to the record when it became a dead letter. */
  async failedRecordOf(groupType: GroupType, letter: DeadLetter): Promise<RecordView | undefined> {
    const stored = await this.of(letter);
    return stored && failedRecordIn(groupType, stored);
  }

  async originalOf(letter: DeadLetter): Promise<Original> {
    const { hasRecord, fingerprint, source, sourceTimestamp } = letter;
    try {
      const record = await this.at(source);
      if (!hasRecord) {
        const isOther =
          sourceTimestamp !== undefined && Number(sourceTimestamp) !== record?.timestampMs;
        return record === undefined || isOther ? 'gone' : record;
      }
      if (record !== undefined)
        return fingerprintOf(record) === fingerprint ? record : 'mismatched';
      return source.offset < (await this.endOf(source)) ? 'gone' : 'mismatched';
    } catch (error) {
      const isDenied =
        error instanceof BrokerError && error.errorName === 'TOPIC_AUTHORIZATION_FAILED';
      if (isGone(error) || (isDenied && hasRecord)) return 'gone';
      throw error;
    }
  }

  private async endOf({ topic, partition }: RecordLocation): Promise<number> {
    const name = showTopicPartition({ topic, partition });
    if (!this.ends.has(name)) {
      const { offset } = await this.broker.listOffsets({
        topic,
        partition,
        at: { kind: 'latest' },
      });
      this.ends.set(name, offset ?? 0);
    }
    return this.ends.get(name)!;
  }

  private async at({ topic, partition, offset }: RecordLocation): Promise<RecordView | undefined> {
    const name = showTopicPartition({ topic, partition });
    const { broker, decompress } = this;
    const cursor: Cursor = this.cursors.find((one) => one.name === name && isNear(one, offset)) ?? {
      name,
      records: recordsOf(broker, { topic, partition }, { from: offset, decompress }),
      from: offset,
      next: 'unread',
    };
    this.cursors = this.cursors.filter((one) => one.name !== name).slice(1 - CURSORS_MAX);
    try {
      while (cursor.next === 'unread' || (cursor.next !== 'end' && cursor.next.offset < offset)) {
        cursor.next = (await cursor.records.next()).value ?? 'end';
      }
    } catch (error) {
      if (isGone(error)) return undefined;
      throw error;
    }
    cursor.from = offset;
    this.cursors.push(cursor);
    return cursor.next !== 'end' && cursor.next.offset === offset ? cursor.next : undefined;
  }
}

function isNear({ from, next }: Cursor, offset: number): boolean {
  return from <= offset && (typeof next === 'string' || offset - next.offset <= SKIPPED_MAX);
}

function isGone(error: unknown): boolean {
  return error instanceof BrokerError && GONE.has(error.errorName);
}
