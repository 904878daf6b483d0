/**
 * Checks that compaction removes only superseded records:
 *
 * - Every remaining record was sent by a producer, and is at its original offset.
 * - Each acknowledged record, or a later record with the same key, is on a majority of disks.
 * - At the end of the run, that record is on every replica.
 * - All replicas have the same last value for each key.
 * - A deleted key has either its tombstone or no record, and never an older value.
 *
 * The checker assumes that each value is sent only once per run. It also assumes that a producer of
 * tombstones sends one batch at a time, and retries each batch until it is acknowledged.
 */
import { iterateRecords } from '../../record/iterate-records.ts';
import { Checker, type Tally } from './checker-base-class.ts';
import type { SyncedDisks, WatchedPartition } from './synced-disks.ts';

export interface KeyedRecord {
  readonly offset: number;
  readonly key: string;
  /** The record's value, or null for a tombstone. */
  readonly value: string | null;
}

export class LastValues extends Checker {
  private readonly disks: SyncedDisks;
  /** The key that each value was sent with. */
  private readonly keyOf = new Map<string, string>();
  private readonly valueAt = new Map<number, string | null>();
  /** The latest acknowledged record of each key. */
  private readonly acknowledged = new Map<string, KeyedRecord>();
  /**
   * The keys whose latest write is a tombstone, whether acknowledged or only sent. The log is
   * allowed to have no record for these keys.
   */
  private readonly deleted = new Set<string>();

  constructor(tally: Tally, disks: SyncedDisks) {
    super(tally);
    this.disks = disks;
  }

  sending(key: string, value: string | null): void {
    if (value === null) this.deleted.add(key);
    else this.keyOf.set(value, key);
  }

  /** Checks a record that was just acknowledged. `brokers` lists all replicas of the partition. */
  told(partition: WatchedPartition, brokers: readonly number[], record: KeyedRecord): void {
    this.countCheck();
    this.place(record);
    const before = this.acknowledged.get(record.key);
    if (before === undefined || before.offset < record.offset) {
      this.acknowledged.set(record.key, record);
    }
    if (record.value === null) this.deleted.add(record.key);
    else this.deleted.delete(record.key);
    const holders = brokers.filter((id) => this.holds(id, partition, record));
    if (holders.length * 2 > brokers.length) return;
    this.broken(
      `${record.offset} was acknowledged, which only [${holders.join(', ')}] have synced`,
    );
  }

  /** Compares what a reader gets from each replica, once the cluster is healthy again. */
  compare(replicas: ReadonlyMap<number, readonly KeyedRecord[]>): void {
    const [first, ...others] = [...replicas].map(([id, records]) => this.lastOf(id, records));
    if (first === undefined) return;
    this.countCheck(first.size);
    for (const last of others) {
      for (const key of new Set([...first.keys(), ...last.keys()])) {
        const [one, other] = [valueIn(first, key), valueIn(last, key)];
        if (one?.offset !== other?.offset) {
          this.broken(
            `${key} is last at ${one?.offset} on one replica and at ${other?.offset} on another`,
          );
        }
      }
    }
  }

  private lastOf(broker: number, records: readonly KeyedRecord[]): Map<string, KeyedRecord> {
    const last = new Map<string, KeyedRecord>();
    let next = 0;
    for (const record of records) {
      if (record.offset < next)
        this.broken(`${record.offset} comes after ${next - 1} on ${broker}`);
      next = record.offset + 1;
      this.place(record);
      last.set(record.key, record);
    }
    for (const [key, { offset }] of this.acknowledged) {
      const found = last.get(key)?.offset;
      if (found === undefined ? !this.deleted.has(key) : found < offset) {
        this.broken(`${broker} has lost ${key} at ${offset}; what it has is at ${found}`);
      }
    }
    return last;
  }

  private place({ offset, key, value }: KeyedRecord): void {
    const before = this.valueAt.has(offset) ? this.valueAt.get(offset) : value;
    if (before !== value) this.broken(`${offset} has two values: ${before} and ${value}`);
    if (value !== null && this.keyOf.get(value) !== key)
      this.broken(`no producer sent ${value} at ${offset} for ${key}`);
    this.valueAt.set(offset, value);
  }

  /**
   * True if the broker has synced the `wanted` record, or a later record with the same key. If
   * `wanted` is a tombstone, it is also true when compaction has removed all records with that key.
   */
  private holds(broker: number, partition: WatchedPartition, wanted: KeyedRecord): boolean {
    if (this.disks.isCorrupted(broker, partition)) return true;
    const entries = this.disks.logOf(broker, partition).entries();
    const holdsOne = entries.some(({ batch, end }) => {
      if (batch === undefined || end.nextOffset <= wanted.offset) return false;
      return keyedRecordsOf([batch]).some(
        ({ offset, key }) => key === wanted.key && offset >= wanted.offset,
      );
    });
    if (holdsOne || wanted.value !== null) return holdsOne;
    const isWhole = entries.some(({ end }) => end.nextOffset > wanted.offset);
    const batches = entries.flatMap(({ batch }) => batch ?? []);
    return isWhole && keyedRecordsOf(batches).every(({ key }) => key !== wanted.key);
  }
}

/**
 * Returns the last record of a key, or undefined if that is a tombstone, which is equivalent to no
 * record.
 */
function valueIn(last: ReadonlyMap<string, KeyedRecord>, key: string): KeyedRecord | undefined {
  const found = last.get(key);
  return found?.value === null ? undefined : found;
}

export function keyedRecordsOf(batches: readonly Uint8Array[]): KeyedRecord[] {
  const decoder = new TextDecoder();
  return batches.flatMap((batch) =>
    Array.from(iterateRecords(batch), ({ offset, key, value }) => ({
      offset,
      key: decoder.decode(key ?? undefined),
      value: value === null ? null : decoder.decode(value),
    })),
  );
}
