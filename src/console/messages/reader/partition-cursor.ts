/**
 * Reads the rows of a query in one partition, forward or backward from a given offset. Brokers can
 * only fetch forward, so to go backward the cursor jumps to an earlier offset and reads up to where
 * it was before. A limited number of rows are buffered.
 */
import { baseOffsetAt, recordsCountAt } from '../../../record/batch-header.ts';
import type { FieldColumn } from '../filter/parsed-filter-types.ts';
import { endOf, type Range } from './broker-fetch-interface.ts';
import { rowOf, type ReadRecord, type Row } from './read-record.ts';
import type { RecordQuery } from './record-query.ts';

export type Direction = 'newer' | 'older';

export interface CursorOptions {
  readonly query: RecordQuery;
  readonly columns?: readonly FieldColumn[] | undefined;
  readonly partition: number;
  readonly direction: Direction;
  /**
   * The offset at which reading starts. The first record is the one at this offset when reading
   * forward, and the one before it when reading backward.
   */
  readonly at: number;
  /** Maximum number of buffered rows. */
  readonly itemsMax: number;
}

/**
 * To read backward, the cursor jumps back and then reads forward. Each jump is sized to cover about
 * this many bytes.
 */
const STEP_BYTES = 1024 * 1024;
const STEP_MAX = 100_000;

export class PartitionCursor {
  readonly partition: number;
  /** The buffered rows, in reading order. */
  items: Row[] = [];
  /** The timestamp of the last record scanned. Undefined before the first. */
  reachedMs: number | undefined;

  private readonly options: CursorOptions;
  private at: number;
  private step: number;

  constructor(options: CursorOptions) {
    this.options = options;
    this.partition = options.partition;
    this.at = options.at;
    this.step = options.itemsMax;
  }

  /** The offset of the first record that has not been returned yet. */
  get position(): number {
    return Math.max(this.items[0]?.offset ?? this.at, this.range.start);
  }

  /** True if the query's range has nothing more to read. */
  get isAtEnd(): boolean {
    const { start, end } = this.range;
    return this.options.direction === 'newer'
      ? Math.max(this.at, start) >= end
      : Math.min(this.at, end) <= start;
  }

  /**
   * Does one read if `items` is empty. `items` may still be empty afterwards, if no record matched.
   */
  async fill(): Promise<void> {
    if (this.items.length > 0 || this.isAtEnd) return;
    this.at = Math.min(this.position, this.range.end);
    await (this.options.direction === 'newer' ? this.readNewer() : this.readOlder());
  }

  moveTo(at: number): void {
    this.items = [];
    this.at = at;
    this.reachedMs = undefined;
  }

  dropDeleted(): void {
    this.items = this.items.filter((row) => this.options.query.holds(row));
  }

  private get range(): Range {
    return this.options.query.rangeOf(this.partition);
  }

  private async readNewer(): Promise<void> {
    const { query, partition, itemsMax } = this.options;
    const { end } = this.range;
    for (const batch of await query.fetch(partition, this.at)) {
      const { found, records } = await query.select(partition, batch, { start: this.at, end });
      const room = itemsMax - this.items.length;
      this.items.push(...this.rowsOf(found.slice(0, room)));
      this.reachedMs = (found[room] ?? records.at(-1))?.timestampMs ?? this.reachedMs;
      this.at = found[room]?.offset ?? Math.min(endOf(batch), end);
      if (this.items.length === itemsMax || this.at === end) return;
    }
  }

  private async readOlder(): Promise<void> {
    const { query, partition, itemsMax } = this.options;
    const end = this.at;
    const from = Math.max(this.range.start, end - this.step);
    let rows: Row[] = [];
    let [matches, bytes] = [0, 0];
    let reachedMs: number | undefined;
    for (let start = from; start < end;) {
      const batches = await query.fetch(partition, start);
      // The range has changed, so the next step starts over within it.
      if (batches.length === 0) return;
      for (const batch of batches) {
        bytes += batch.length;
        const { found, records } = await query.select(partition, batch, { start, end });
        reachedMs ??= records[0]?.timestampMs;
        matches += found.length;
        // Keep only the newest rows. The older ones are read again later.
        rows = [...rows, ...this.rowsOf(found.slice(-itemsMax))].slice(-itemsMax);
        start = endOf(batch);
        if (start >= end) break;
      }
    }
    const isCut = matches > itemsMax;
    this.at = isCut ? rows[0]!.offset : from;
    this.reachedMs = isCut ? rows[0]!.timestampMs : (reachedMs ?? this.reachedMs);
    this.items = rows.reverse();
    if (reachedMs === undefined && end - from === STEP_MAX) this.at = await this.skipGap(from);
    const wanted = Math.ceil(((end - from) * STEP_BYTES) / Math.max(bytes, 1));
    this.step = Math.max(1, Math.min(wanted, this.step * 4, STEP_MAX));
  }

  private rowsOf(records: readonly ReadRecord[]): Row[] {
    return records.map((record) => rowOf(record, this.options.columns));
  }

  /**
   * Skips backward over a long range of offsets without records, which compaction or an aborted
   * transaction can leave. `end` is an offset in that gap. The binary search stops once it is
   * within `STEP_MAX` offsets of the gap's start, and returns that offset.
   */
  private async skipGap(end: number): Promise<number> {
    let [low, high] = [this.range.start, end];
    while (high - low > STEP_MAX) {
      const middle = low + Math.floor((high - low) / 2);
      const [batch] = await this.options.query.fetch(this.partition, middle, 1);
      if (batch === undefined) break;
      // An empty batch does not always mean that the range from `middle` to `high` has no records.
      // For a large aborted transaction, the broker can return an empty batch that covers only part
      // of the range. So check that the batch reaches `high`.
      const isEmpty = recordsCountAt(batch) === 0 && endOf(batch) >= high;
      if (baseOffsetAt(batch) >= high || isEmpty) high = middle;
      else low = endOf(batch);
    }
    return high;
  }
}
