/**
 * A sliding window of rows over a topic's records, merged from all partitions by timestamp. It
 * grows at one end and drops rows at the other. Dropped rows are read again if the user pages back
 * to them.
 */
import type { Matches } from '../filter/match-filter.ts';
import { MergedReader, type Progress, type ReadOptions } from './merged-reader.ts';
import { PartitionCursor, type Direction } from './partition-cursor.ts';
import type { PartitionPosition } from './resolve-start-offsets.ts';
import { rowOf, type Row } from './read-record.ts';
import type { TopicSource } from './broker-fetch-interface.ts';
import type { FieldColumn } from '../filter/parsed-filter-types.ts';

export interface WindowOptions {
  readonly source: TopicSource;
  readonly matches: Matches | undefined;
  readonly columns?: readonly FieldColumn[] | undefined;
  readonly positions: readonly PartitionPosition[];
  /** Rows that are already loaded. Paging continues before the first of them and after the last. */
  readonly rows?: readonly Row[];
}

export const WINDOW_ROWS_MAX = 1000;
/** The most rows that are read ahead for all partitions together. */
const ROWS_AHEAD_MAX = 4000;
const ROWS_AHEAD_OF_ONE_MAX = 200;
const ROWS_AHEAD_OF_ONE_MIN = 8;

export class MessageWindow {
  /** The rows in the window, oldest first. */
  rows: readonly Row[];
  private readonly options: WindowOptions;
  private readonly readers: Readonly<Record<Direction, MergedReader<Row>>>;

  constructor(options: WindowOptions) {
    this.options = options;
    this.rows = options.rows ?? [];
    this.readers = { older: readerOf(options, 'older'), newer: readerOf(options, 'newer') };
  }

  isAtEnd(direction: Direction): boolean {
    return this.readers[direction].isAtEnd;
  }

  progress(direction: Direction): Progress {
    return this.readers[direction].progress;
  }

  /** The position after the newest row, for each partition. */
  get newest(): readonly PartitionPosition[] {
    return this.readers.newer.positions;
  }

  /**
   * Creates a window for the same query when live tailing stops, so that the user can page on from
   * there. `rows` are the rows on screen, and become the window's initial contents. `reached` maps
   * each partition to the first offset that tailing had not read yet.
   */
  around(rows: readonly Row[], reached: ReadonlyMap<number, number>): MessageWindow {
    const oldest = new Map<number, number>();
    for (const { partition, offset } of rows) {
      oldest.set(partition, Math.min(offset, oldest.get(partition) ?? offset));
    }
    const positions = this.newest.map((position) => {
      const at = reached.get(position.partition) ?? position.at;
      const before = oldest.get(position.partition) ?? at;
      return { ...position, at, before, end: Math.max(at, position.end) };
    });
    return new MessageWindow({ ...this.options, positions, rows });
  }

  /**
   * Returns the number of rows added. After an abort, the next call resumes where this one stopped.
   */
  async read(direction: Direction, count: number, options: ReadOptions = {}): Promise<number> {
    const reader = this.readers[direction];
    if (direction === 'newer') reader.continue();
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

function readerOf(options: WindowOptions, direction: Direction): MergedReader<Row> {
  const { source, matches, columns, positions } = options;
  const ahead = Math.ceil(ROWS_AHEAD_MAX / Math.max(positions.length, 1));
  const itemsMax = Math.min(Math.max(ahead, ROWS_AHEAD_OF_ONE_MIN), ROWS_AHEAD_OF_ONE_MAX);
  const cursors = positions.map(
    ({ partition, at, before = at, start, end }) =>
      new PartitionCursor<Row>({
        source,
        partition,
        direction,
        itemsMax,
        at: direction === 'older' ? before : at,
        logStart: start,
        logEnd: end,
        take: (record) => {
          const isWanted = matches === undefined || record.fault !== undefined || matches(record);
          return isWanted ? rowOf(record, columns) : undefined;
        },
      }),
  );
  return new MergedReader(cursors, direction);
}
