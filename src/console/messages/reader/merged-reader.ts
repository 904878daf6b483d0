/**
 * Merges a topic's partitions into one sequence ordered by timestamp, either ascending or
 * descending. The records of each partition stay in offset order, even if their timestamps are out
 * of order.
 *
 * All partitions are scanned at the same pace. So a search can report the timestamp that it has
 * reached, even if it has found no match yet.
 */
import type { PartitionPosition } from './resolve-start-offsets.ts';
import type { Direction, Kept, PartitionCursor } from './partition-cursor.ts';

export interface Progress {
  /** The number of records scanned. */
  readonly scanned: number;
  /** The approximate number of records left to scan. */
  readonly left: number;
  /** The timestamp up to which all partitions have been scanned. */
  readonly reachedMs: number | undefined;
}

export interface ReadOptions {
  readonly signal?: AbortSignal;
  /** Called after each step of the search. */
  readonly onProgress?: (progress: Progress) => void;
}

const FILLS_MAX = 16;

export class MergedReader<Item extends Kept> {
  private readonly cursors: readonly PartitionCursor<Item>[];
  /**
   * The sort direction for timestamps: 1 when reading toward newer records, and -1 when reading
   * toward older ones.
   */
  private readonly sign: 1 | -1;

  constructor(cursors: readonly PartitionCursor<Item>[], direction: Direction) {
    this.cursors = cursors;
    this.sign = direction === 'newer' ? 1 : -1;
  }

  /**
   * True if the reader has reached the end of every partition and returned all records. Records
   * that were produced after it reached the end are ignored.
   */
  get isAtEnd(): boolean {
    return this.cursors.every((cursor) => cursor.isAtEnd && cursor.items.length === 0);
  }

  /**
   * The position of the next record to return from each partition. Use this only on a reader that
   * moves toward newer records.
   */
  get positions(): PartitionPosition[] {
    return this.cursors.map((cursor) => cursor.position);
  }

  get progress(): Progress {
    let [scanned, left] = [0, 0];
    let reachedMs: number | undefined;
    for (const cursor of this.cursors) {
      scanned += cursor.scanned;
      left += cursor.left;
      if (cursor.isAtEnd || cursor.reachedMs === undefined) continue;
      const isBehind = reachedMs === undefined || this.sign * (reachedMs - cursor.reachedMs) > 0;
      if (isBehind) reachedMs = cursor.reachedMs;
    }
    return { scanned, left, reachedMs };
  }

  /**
   * Returns up to `count` items. It returns fewer at the end or if the signal aborts, and the next
   * call resumes from there.
   */
  async next(count: number, { signal, onProgress }: ReadOptions = {}): Promise<Item[]> {
    const taken: Item[] = [];
    const isStopped = (): boolean => signal?.aborted === true;
    while (taken.length < count && !isStopped()) {
      const first = this.first();
      const behind = this.cursors.filter(
        (cursor) => isOpen(cursor) && !this.isAfter(cursor, first),
      );
      if (behind.length > 0) {
        const most = behind.sort(
          (a, b) => this.sign * (timeOf(a, this.sign) - timeOf(b, this.sign)),
        );
        await Promise.all(most.slice(0, FILLS_MAX).map((cursor) => cursor.fill()));
        onProgress?.(this.progress);
      } else if (first === undefined) {
        break;
      } else {
        taken.push(first.items.shift()!);
      }
    }
    return taken;
  }

  /**
   * Clears the end-of-partition flag of the cursors that have been fully read, so that `next` looks
   * for newly written records.
   */
  continue(): void {
    for (const cursor of this.cursors) cursor.isAtEnd &&= cursor.items.length > 0;
  }

  /**
   * Pushes back the most recently returned items, so that they are returned again. `items` must be
   * in the order returned.
   */
  giveBack(items: readonly Kept[]): void {
    const first = new Map<number, number>();
    for (const { partition, offset } of items) {
      if (!first.has(partition)) first.set(partition, offset);
    }
    for (const cursor of this.cursors) {
      const offset = first.get(cursor.partition);
      if (offset !== undefined) cursor.rewind(offset);
    }
  }

  /** Among the cursors with buffered items, the one whose item comes next. */
  private first(): PartitionCursor<Item> | undefined {
    let first: PartitionCursor<Item> | undefined;
    for (const cursor of this.cursors) {
      const [item] = cursor.items;
      if (item === undefined) continue;
      const isFirst =
        first === undefined || this.sign * (item.timestampMs - first.items[0]!.timestampMs) < 0;
      if (isFirst) first = cursor;
    }
    return first;
  }

  /**
   * True if `cursor` has already scanned past the timestamp of the next item in `first`. That item
   * can then be returned without reading more from `cursor`.
   */
  private isAfter(
    cursor: PartitionCursor<Item>,
    first: PartitionCursor<Item> | undefined,
  ): boolean {
    if (first === undefined || cursor.reachedMs === undefined) return false;
    return this.sign * (cursor.reachedMs - first.items[0]!.timestampMs) > 0;
  }
}

function isOpen({ items, isAtEnd }: PartitionCursor<Kept>): boolean {
  return items.length === 0 && !isAtEnd;
}

function timeOf({ reachedMs }: PartitionCursor<Kept>, sign: 1 | -1): number {
  return reachedMs ?? sign * Number.NEGATIVE_INFINITY;
}
