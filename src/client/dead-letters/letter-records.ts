/** Finds the records of dead letters: in the letter, or else where the record came from. */
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { RecordView } from '../../record/records.ts';
import { recordsOf, type Reader, type Stretch } from '../parked/stored-records.ts';
import type { DeadLetter, Place } from './letters.ts';

interface Cursor {
  readonly name: string;
  readonly records: AsyncGenerator<RecordView, void, undefined>;
  last: RecordView | undefined;
}

/** To read so many records in vain is cheaper than to ask anew. */
const SKIPPED_MAX = 1000;
/** Each keeps the answer of a fetch. */
const CURSORS_MAX = 16;
const GONE: ReadonlySet<string> = new Set(['OFFSET_OUT_OF_RANGE', 'UNKNOWN_TOPIC_OR_PARTITION']);

/** Letters come in the order of their offsets, and their records nearly so. Then one fetch serves many. */
export class LetterRecords {
  private readonly broker: Reader;
  private readonly decompress: Stretch['decompress'];
  private cursors: Cursor[] = [];

  constructor(broker: Reader, decompress: Stretch['decompress']) {
    this.broker = broker;
    this.decompress = decompress;
  }

  /** Undefined if no log has it any more. */
  async of({ hasRecord, place, source }: DeadLetter): Promise<RecordView | undefined> {
    try {
      return await this.at(hasRecord ? place : source);
    } catch (error) {
      if (error instanceof BrokerError && GONE.has(error.errorName)) return undefined;
      throw error;
    }
  }

  private async at({ topic, partition, offset }: Place): Promise<RecordView | undefined> {
    const name = showTopicPartition({ topic, partition });
    const { broker, decompress } = this;
    const cursor = this.cursors.find((one) => one.name === name && isNear(one, offset)) ?? {
      ...{ name, last: undefined },
      records: recordsOf(broker, { topic, partition }, { from: offset, decompress }),
    };
    this.cursors = this.cursors.filter((one) => one.name !== name).slice(1 - CURSORS_MAX);
    while (cursor.last === undefined || cursor.last.offset < offset) {
      const next = await cursor.records.next();
      if (next.done === true) return undefined;
      cursor.last = next.value;
    }
    this.cursors.push(cursor);
    return cursor.last.offset === offset ? cursor.last : undefined;
  }
}

function isNear({ last }: Cursor, offset: number): boolean {
  return last !== undefined && last.offset <= offset && offset - last.offset <= SKIPPED_MAX;
}
