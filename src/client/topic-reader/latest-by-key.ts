/**
 * Keeps the newest record of each key.
 *
 * The same key can appear in two partitions, for example after partitions were added or when a
 * producer chose the partition explicitly. Offsets cannot be compared across partitions, so in that
 * case the record with the later timestamp is kept.
 */
interface Stamp {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
}

interface Newest<Value> extends Stamp {
  readonly value: Value;
}

export const SPLIT_KEY_WARNING =
  'A key has records in two partitions, so it can come back after it is deleted. Send its tombstone to each of them';

export class LatestByKey<Value> {
  private readonly found = new Map<string, Newest<Value>>();
  /**
   * Tombstones, kept during the initial load because an older record with the same key may still
   * arrive from another partition.
   */
  private deleted: Map<string, Stamp> | undefined = new Map();
  /** The log start offset of each partition. */
  private readonly starts = new Map<number, number>();
  private readonly onSplitKey: (partitions: readonly number[]) => void;

  /** `onSplitKey` is called whenever a key is seen in a second partition. */
  constructor(onSplitKey: (partitions: readonly number[]) => void) {
    this.onSplitKey = onSplitKey;
  }

  get size(): number {
    return this.found.size;
  }

  get(key: string): Value | undefined {
    return this.found.get(key)?.value;
  }

  delete(key: string): void {
    this.found.delete(key);
  }

  keys(): MapIterator<string> {
    return this.found.keys();
  }

  *entries(): Generator<[string, Value], undefined, undefined> {
    for (const [key, { value }] of this.found) yield [key, value];
  }

  /**
   * Stores the value of a key, or deletes the key if `value` is undefined. Returns false, and
   * changes nothing, if the key already has a newer record from another partition.
   */
  take(key: string, stamp: Stamp, value: Value | undefined): boolean {
    const { partition, offset, timestampMs } = stamp;
    // The record was on its way when it was deleted.
    if (offset < (this.starts.get(partition) ?? 0)) return false;
    const before = this.found.get(key) ?? this.deleted?.get(key);
    if (before && before.partition !== partition) {
      this.onSplitKey([before.partition, partition]);
      if (before.timestampMs > timestampMs) return false;
    }
    if (value === undefined) {
      this.found.delete(key);
      this.deleted?.set(key, stamp);
    } else {
      this.found.set(key, { partition, offset, timestampMs, value });
      this.deleted?.delete(key);
    }
    return true;
  }

  /** Deletes the keys whose newest record is before the partition's log start, and returns them. */
  deleteBefore(partition: number, start: number): string[] {
    const keys: string[] = [];
    if (start <= (this.starts.get(partition) ?? 0)) return keys;
    this.starts.set(partition, start);
    for (const [key, row] of this.found) {
      if (row.partition !== partition || row.offset >= start) continue;
      this.found.delete(key);
      keys.push(key);
    }
    return keys;
  }

  /**
   * Discards the tombstones, which are kept only during the initial load. Call this when all
   * partitions have been read to the end.
   */
  loaded(): void {
    this.deleted = undefined;
  }
}
