/**
 * Merges a topic's partitions into one sequence ordered by timestamp, either ascending or
 * descending. The records of each partition stay in offset order, even if their timestamps are out
 * of order.
 *
 * All partitions are scanned at the same pace. So a search that is stopped has covered about the
 * same time in each.
 */
import type { Direction, PartitionCursor } from './partition-cursor.ts';
import type { Row } from './read-record.ts';
import type { ReadOptions } from './record-query.ts';

const FILLS_MAX = 16;

export class MergedReader {
  private readonly cursors: readonly PartitionCursor[];
  /**
   * The sort direction for timestamps: 1 when reading toward newer records, and -1 when reading
   * toward older ones.
   */
  private readonly sign: 1 | -1;

  constructor(cursors: readonly PartitionCursor[], direction: Direction) {
    this.cursors = cursors;
    this.sign = direction === 'newer' ? 1 : -1;
  }

  /** True if the reader has returned all records up to the end of the query's ranges. */
  get isAtEnd(): boolean {
    return this.cursors.every((cursor) => cursor.isAtEnd && cursor.items.length === 0);
  }

  /**
   * The position of the next record to return from each partition. Use this only on a reader that
   * moves toward newer records.
   */
  get positions(): Map<number, number> {
    return new Map(this.cursors.map((cursor) => [cursor.partition, cursor.position]));
  }

  /**
   * Returns up to `count` items. It returns fewer at the end or if the signal aborts, and the next
   * call resumes from there.
   */
  async next(count: number, { signal, onProgress }: ReadOptions = {}): Promise<Row[]> {
    const taken: Row[] = [];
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
        onProgress?.();
      } else if (first === undefined) {
        break;
      } else {
        taken.push(first.items.shift()!);
      }
    }
    return taken;
  }

  /**
   * Pushes back the most recently returned items, so that they are returned again. `items` must be
   * in the order returned.
   */
  giveBack(items: readonly Row[]): void {
    const first = new Map<number, number>();
    for (const { partition, offset } of items) {
      if (!first.has(partition)) first.set(partition, this.sign === 1 ? offset : offset + 1);
    }
    this.moveTo(first);
  }

  /** Continues reading from these offsets, by partition. */
  moveTo(offsets: ReadonlyMap<number, number>): void {
    for (const cursor of this.cursors) {
      const offset = offsets.get(cursor.partition);
      if (offset !== undefined) cursor.moveTo(offset);
    }
  }

  dropDeleted(): void {
    for (const cursor of this.cursors) cursor.dropDeleted();
  }

  /** Among the cursors with buffered items, the one whose item comes next. */
  private first(): PartitionCursor | undefined {
    let first: PartitionCursor | undefined;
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
  private isAfter(cursor: PartitionCursor, first: PartitionCursor | undefined): boolean {
    if (first === undefined || cursor.reachedMs === undefined) return false;
    return this.sign * (cursor.reachedMs - first.items[0]!.timestampMs) > 0;
  }
}

function isOpen({ items, isAtEnd }: PartitionCursor): boolean {
  return items.length === 0 && !isAtEnd;
}

function timeOf({ reachedMs }: PartitionCursor, sign: 1 | -1): number {
  return reachedMs ?? sign * Number.NEGATIVE_INFINITY;
}

/** Orders records that are already in memory as the reader would, oldest first. */
export function inTimeOrder<Item extends Pick<Row, 'partition' | 'timestampMs'>>(
  items: readonly Item[],
): Item[] {
  const latest = new Map<number, number>();
  const keyed = items.map((item) => {
    const ms = Math.max(item.timestampMs, latest.get(item.partition) ?? -1);
    latest.set(item.partition, ms);
    return { item, ms };
  });
  keyed.sort((a, b) => a.ms - b.ms || a.item.partition - b.item.partition);
  return keyed.map(({ item }) => item);
}
