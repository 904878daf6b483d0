/**
 * Reads one partition forward or backward from a given offset. Brokers can only fetch forward, so
 * to go backward the cursor jumps to an earlier offset and reads up to where it was before. Each
 * record is converted with the `take` option, and a limited number of the results are buffered.
 */
import type { FetchResult } from '../../../api/broker-api.ts';
import { BrokerError } from '../../../model/errors.ts';
import { baseOffsetAt, lastOffsetDeltaAt, recordsCountAt } from '../../../record/batch-header.ts';
import type { PartitionPosition } from './resolve-start-offsets.ts';
import { recordsIn, type ReadRecord } from './read-record.ts';
import { isOutOfRange, type TopicSource } from './broker-fetch-interface.ts';

export type Direction = 'newer' | 'older';

/** The fields that every buffered item must have. */
export interface Kept {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
}

export interface CursorOptions<Item extends Kept> {
  readonly source: TopicSource;
  readonly partition: number;
  readonly direction: Direction;
  /**
   * The offset at which reading starts. The first record is the one at this offset when reading
   * forward, and the one before it when reading backward.
   */
  readonly at: number;
  /** The last known log start offset. */
  readonly logStart: number;
  readonly logEnd: number;
  /** The exclusive end offset when reading forward. */
  readonly stopAt?: number;
  /** Converts a record to the item to buffer, or returns undefined to skip the record. */
  readonly take: (record: ReadRecord) => Item | undefined;
  /** Maximum number of buffered items. */
  readonly itemsMax: number;
}

const FETCH_BYTES = 512 * 1024;
/**
 * To read backward, the cursor jumps back and then reads forward. Each jump is sized to cover about
 * this many bytes.
 */
const STEP_BYTES = 1024 * 1024;
const STEP_MAX = 100_000;

export class PartitionCursor<Item extends Kept> {
  readonly partition: number;
  /** The buffered items, in reading order. */
  items: Item[] = [];
  /** The number of records scanned. */
  scanned = 0;
  /** The timestamp of the last record scanned. Undefined before the first. */
  reachedMs: number | undefined;
  /** True if there is currently nothing more to read. */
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

  /** The position of the first record that has not been returned yet. */
  get position(): PartitionPosition {
    const { at, items, logStart, logEnd, partition } = this;
    return { partition, start: logStart, end: logEnd, at: items[0]?.offset ?? at };
  }

  /** The number of offsets left to read. */
  get left(): number {
    const { at, logStart, logEnd, options } = this;
    return Math.max(0, options.direction === 'newer' ? logEnd - at : at - logStart);
  }

  /**
   * Does one read if `items` is empty. `items` may still be empty afterwards, if no record matched.
   */
  async fill(): Promise<void> {
    if (this.items.length > 0) return;
    try {
      await (this.options.direction === 'newer' ? this.readNewer() : this.readOlder());
    } catch (error) {
      // A read with an end must not skip records.
      if (!isOutOfRange(error) || this.options.stopAt !== undefined) throw error;
      await this.returnToLog();
    }
  }

  /** Moves back so that the record at `offset` is returned next. */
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
        this.inspect(record, this.items);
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
          this.inspect(record, found);
        }
        next = endOf(batch);
        if (next >= before) break;
      }
      // Keep only the newest items. The older ones are read again later.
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

  /**
   * Skips backward over a long range of offsets without records, which compaction or an aborted
   * transaction can leave. `end` is an offset in that gap. The binary search stops once it is
   * within `STEP_MAX` offsets of the gap's start, and returns that offset.
   */
  private async skipGap(end: number): Promise<number> {
    let [low, high] = [this.logStart, end];
    while (high - low > STEP_MAX) {
      const middle = low + Math.floor((high - low) / 2);
      const [batch] = (await this.fetch(middle, end, 1)).batches;
      // An empty batch does not always mean that the range from `middle` to `high` has no records.
      // For a large aborted transaction, the broker can return an empty batch that covers only part
      // of the range. So check that the batch reaches `high`.
      const isEmpty = recordsCountAt(batch!) === 0 && endOf(batch!) >= high;
      if (baseOffsetAt(batch!) >= high || isEmpty) high = middle;
      else low = endOf(batch!);
    }
    return high;
  }

  private inspect(record: ReadRecord, found: Item[]): void {
    this.scanned += 1;
    this.reachedMs = record.timestampMs;
    const item = this.options.take(record);
    if (item !== undefined) found.push(item);
  }

  private adaptStep(offsets: number, bytes: number): void {
    const wanted = Math.ceil((offsets * STEP_BYTES) / Math.max(bytes, 1));
    this.step = Math.max(1, Math.min(wanted, this.step * 4, STEP_MAX));
  }

  /**
   * Fetches records starting at `offset`. A caller that knows that the log has records up to some
   * offset passes that offset as `before`. If `offset` is below `before` and the response is empty,
   * the fetch is retried.
   */
  private async fetch(offset: number, before = 0, bytesMax = FETCH_BYTES): Promise<FetchResult> {
    const { source, partition } = this.options;
    const request = { topic: source.topic, partition, offset, bytesMin: 0, waitMsMax: 0 };
    const fetched = await source.use(async (broker) => {
      const result = await broker.fetch({ ...request, bytesMax });
      if (result.batches.length > 0 || offset >= before) return result;
      // The response is empty although records exist at this offset. A newly elected leader does
      // not know yet that they are committed, so throw a retriable error.
      throw new BrokerError('LEADER_NOT_AVAILABLE');
    });
    this.logStart = fetched.logStartOffset;
    this.logEnd = Math.min(
      fetched.lastStableOffset ?? fetched.highWatermark,
      this.options.stopAt ?? Infinity,
    );
    return fetched;
  }

  /**
   * Moves the cursor back into range after retention has deleted its position or the log was
   * replaced.
   */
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
