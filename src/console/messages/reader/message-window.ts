/**
 * A sliding window of rows over a topic's records, merged from all partitions by timestamp. It
 * grows at one end and drops rows at the other. Dropped rows are read again if the user pages back
 * to them.
 */
import { MergedReader } from './merged-reader.ts';
import { PartitionCursor, type Direction } from './partition-cursor.ts';
import type { Row } from './read-record.ts';
import type { ReadOptions, RecordQuery } from './record-query.ts';
import type { FieldColumn } from '../filter/parsed-filter-types.ts';

export interface WindowOptions {
  readonly query: RecordQuery;
  readonly columns?: readonly FieldColumn[] | undefined;
  /** For each partition, the offset at which the newer records begin. */
  readonly at: ReadonlyMap<number, number>;
}

export const WINDOW_ROWS_MAX = 1000;
/** The most rows that are read ahead for all partitions together. */
const ROWS_AHEAD_MAX = 4000;
const ROWS_AHEAD_OF_ONE_MAX = 200;
const ROWS_AHEAD_OF_ONE_MIN = 8;

export class MessageWindow {
  /** The rows in the window, oldest first. */
  rows: readonly Row[] = [];
  private readonly options: WindowOptions;
  private readonly readers: Readonly<Record<Direction, MergedReader>>;

  constructor(options: WindowOptions) {
    this.options = options;
    this.readers = { older: readerOf(options, 'older'), newer: readerOf(options, 'newer') };
  }

  isAtEnd(direction: Direction): boolean {
    return this.readers[direction].isAtEnd;
  }

  /** The offset after the newest row, for each partition. */
  get newest(): ReadonlyMap<number, number> {
    return this.readers.newer.positions;
  }

  /** Adds the rows of a live tail, which has read each partition up to its offset in `reached`. */
  append(rows: readonly Row[], reached: ReadonlyMap<number, number>, rowsMax: number): void {
    this.readers.newer.moveTo(reached);
    this.rows = [...this.rows, ...rows];
    if (rows.length === 0 || this.rows.length < rowsMax) return;
    // The tail may have dropped rows too, so the older ones begin before those that remain.
    this.rows = this.rows.slice(-rowsMax);
    const oldest = this.rows
      .toReversed()
      .map(({ partition, offset }) => [partition, offset] as const);
    this.readers.older.moveTo(new Map([...this.newest, ...oldest]));
  }

  dropDeleted(): void {
    this.rows = this.rows.filter((row) => this.options.query.holds(row));
    for (const reader of Object.values(this.readers)) reader.dropDeleted();
  }

  /**
   * Returns the number of rows added. After an abort, the next call resumes where this one stopped.
   */
  async read(direction: Direction, count: number, options: ReadOptions = {}): Promise<number> {
    const reader = this.readers[direction];
    const rows = await reader.next(count, options);
    this.rows =
      direction === 'newer' ? [...this.rows, ...rows] : [...rows.toReversed(), ...this.rows];
    this.forget(direction === 'newer' ? 'older' : 'newer');
    return rows.length;
  }

  /** Drops excess rows from the given end. */
  private forget(end: Direction): void {
    const count = this.rows.length - WINDOW_ROWS_MAX;
    if (count <= 0) return;
    const forgotten =
      end === 'older' ? this.rows.slice(0, count).toReversed() : this.rows.slice(-count);
    this.rows = end === 'older' ? this.rows.slice(count) : this.rows.slice(0, -count);
    this.readers[end].giveBack(forgotten);
  }
}

function readerOf(options: WindowOptions, direction: Direction): MergedReader {
  const { query, columns } = options;
  const ahead = Math.ceil(ROWS_AHEAD_MAX / Math.max(options.at.size, 1));
  const itemsMax = Math.min(Math.max(ahead, ROWS_AHEAD_OF_ONE_MIN), ROWS_AHEAD_OF_ONE_MAX);
  const cursors = [...options.at].map(
    ([partition, at]) =>
      new PartitionCursor({ query, columns, partition, direction, itemsMax, at }),
  );
  return new MergedReader(cursors, direction);
}
