/**
 * Reads one partition from a place on, towards newer or older records. A broker reads towards newer ones only; the other way,
 * the cursor steps back and reads up to where it was. It keeps what `take` makes of the records, and a bounded number of that.
 */
import type { FetchResult } from '../../../broker/api.ts';
import { BrokerError } from '../../../model/errors.ts';
import { baseOffsetAt, lastOffsetDeltaAt, recordsCountAt } from '../../../record/batch-header.ts';
import type { PartitionPlace } from './places.ts';
import { recordsIn, type ReadRecord } from './read-record.ts';
import { isOutOfRange, type TopicSource } from './source.ts';

export type Direction = 'newer' | 'older';

/** What is kept of a record. */
export interface Kept {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
}

export interface CursorOptions<Item extends Kept> {
  readonly source: TopicSource;
  readonly partition: number;
  readonly direction: Direction;
  /** The record behind this boundary comes first: the one at it, or the one before it. */
  readonly at: number;
  /** Where the log began when somebody last asked. */
  readonly logStart: number;
  readonly logEnd: number;
  /** Towards newer records: what lies from here on is not read. */
  readonly stopAt?: number;
  /** Undefined: it is not wanted. */
  readonly take: (record: ReadRecord) => Item | undefined;
  /** How many it keeps in memory. */
  readonly itemsMax: number;
}

const FETCH_BYTES = 512 * 1024;
/** A step back is as long as to have about so many bytes. */
const STEP_BYTES = 1024 * 1024;
const STEP_MAX = 100_000;

export class PartitionCursor<Item extends Kept> {
  readonly partition: number;
  /** What comes next, first. */
  items: Item[] = [];
  /** How many records it has looked at. */
  looked = 0;
  /** Undefined until it has looked at one: the time of the last. */
  reachedMs: number | undefined;
  /** Whether there is nothing more for now. */
  isAtEnd = false;

  private readonly options: CursorOptions<Item>;
  private at: number;
  private logStart: number;
  private logEnd: number;
  private step: number;

  constructor(options: CursorOptions<Item>) {
    this.options = options;
    this.partition = options.partition;
    this.at = options.at;
    this.logStart = options.logStart;
    this.logEnd = options.logEnd;
    this.step = options.itemsMax;
    this.isAtEnd = this.left === 0;
  }

  /** What it has not given yet begins here. */
  get place(): PartitionPlace {
    const { at, items, logStart, logEnd, partition } = this;
    return { partition, start: logStart, end: logEnd, at: items[0]?.offset ?? at };
  }

  /** How many offsets are still before it. */
  get left(): number {
    const { at, logStart, logEnd, options } = this;
    return Math.max(0, options.direction === 'newer' ? logEnd - at : at - logStart);
  }

  /** Reads on once, if `items` is empty. It may still be empty then, because nothing was wanted. */
  async fill(): Promise<void> {
    if (this.items.length > 0) return;
    try {
      await (this.options.direction === 'newer' ? this.readNewer() : this.readOlder());
    } catch (error) {
      if (!isOutOfRange(error)) throw error;
      await this.returnToLog();
    }
  }

  /** Comes back to a record that it has given, so that this one is next. */
  rewind(offset: number): void {
    this.items = [];
    this.at = this.options.direction === 'newer' ? offset : offset + 1;
    this.reachedMs = undefined;
    this.isAtEnd = false;
  }

  private async readNewer(): Promise<void> {
    const fetched = await this.fetch(this.at);
    for (const batch of fetched.batches) {
      for (const record of await this.recordsIn(batch)) {
        if (record.offset < this.at && record.fault === undefined) continue;
        if (this.items.length === this.options.itemsMax) return;
        this.look(record, this.items);
        this.at = record.offset + 1;
      }
      this.at = endOf(batch);
    }
    this.isAtEnd = fetched.batches.length === 0 || this.at >= this.logEnd;
  }

  private async readOlder(): Promise<void> {
    const { itemsMax } = this.options;
    const before = this.at;
    const from = Math.max(this.logStart, before - this.step);
    let found: Item[] = [];
    let oldest = from;
    let bytes = 0;
    let reachedMs: number | undefined;
    for (let next = from; next < before;) {
      const { batches } = await this.fetch(next, before);
      for (const batch of batches) {
        bytes += batch.length;
        for (const record of await this.recordsIn(batch)) {
          if (record.offset < from || record.offset >= before) continue;
          reachedMs ??= record.timestampMs;
          this.look(record, found);
        }
        next = endOf(batch);
        if (next >= before) break;
      }
      // Only the last of them are next; the others are read again when it is their turn.
      if (found.length <= itemsMax) continue;
      found = found.slice(-itemsMax);
      oldest = found[0]!.offset;
    }
    this.at = oldest;
    this.reachedMs = oldest > from ? found[0]!.timestampMs : (reachedMs ?? this.reachedMs);
    this.items = found.reverse();
    const isLongGap = reachedMs === undefined && before - from === STEP_MAX;
    if (isLongGap) this.at = await this.skipGap(from);
    this.isAtEnd = this.at <= this.logStart;
    this.adaptStep(before - from, bytes);
  }

  private recordsIn(batch: Uint8Array): Promise<ReadRecord[]> {
    return recordsIn(batch, { topic: this.options.source.topic, partition: this.partition });
  }

  /** Steps back over what compaction has removed or a transaction aborted, to at most a step behind the last record before `end`. */
  private async skipGap(end: number): Promise<number> {
    let [low, high] = [this.logStart, end];
    while (high - low > STEP_MAX) {
      const middle = low + Math.floor((high - low) / 2);
      const [batch] = (await this.fetch(middle, end, 1)).batches;
      // Within a large aborted transaction, a header without records may end before `high`.
      const isEmpty = recordsCountAt(batch!) === 0 && endOf(batch!) >= high;
      if (baseOffsetAt(batch!) >= high || isEmpty) high = middle;
      else low = endOf(batch!);
    }
    return high;
  }

  private look(record: ReadRecord, found: Item[]): void {
    this.looked += 1;
    this.reachedMs = record.timestampMs;
    const item = this.options.take(record);
    if (item !== undefined) found.push(item);
  }

  private adaptStep(offsets: number, bytes: number): void {
    const wanted = Math.ceil((offsets * STEP_BYTES) / Math.max(bytes, 1));
    this.step = Math.max(1, Math.min(wanted, this.step * 4, STEP_MAX));
  }

  /** `before`: there are records up to here. */
  private async fetch(offset: number, before = 0, bytesMax = FETCH_BYTES): Promise<FetchResult> {
    const { source, partition } = this.options;
    const request = { topic: source.topic, partition, offset, bytesMin: 0, waitMsMax: 0 };
    const fetched = await source.use(async (broker) => {
      const result = await broker.fetch({ ...request, bytesMax });
      if (result.batches.length > 0 || offset >= before) return result;
      // A new leader does not know yet that they are committed.
      throw new BrokerError('LEADER_NOT_AVAILABLE');
    });
    this.logStart = fetched.logStartOffset;
    this.logEnd = Math.min(
      fetched.lastStableOffset ?? fetched.highWatermark,
      this.options.stopAt ?? Infinity,
    );
    return fetched;
  }

  /** Retention has taken what was to be read, or the log is not the one that it was. */
  private async returnToLog(): Promise<void> {
    const { source, partition, direction } = this.options;
    const offsetAt = async (kind: 'earliest' | 'latest'): Promise<number> => {
      const at = { topic: source.topic, partition, at: { kind }, readCommitted: true };
      return (await source.use((broker) => broker.listOffsets(at))).offset ?? 0;
    };
    [this.logStart, this.logEnd] = [await offsetAt('earliest'), await offsetAt('latest')];
    this.at = Math.min(Math.max(this.at, this.logStart), this.logEnd);
    this.isAtEnd = direction === 'older' ? this.at === this.logStart : this.at === this.logEnd;
  }
}

function endOf(batch: Uint8Array): number {
  return baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
}
