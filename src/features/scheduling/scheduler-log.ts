/**
 * Reads and writes one partition of the internal topic for scheduled records. An instance lasts for
 * one term as leader.
 *
 * The scheduler can update its in-memory state right after an append, without waiting for the
 * commit. The append can be lost only if the term ends, and the next leader rebuilds the state from
 * the log.
 */
import { BrokerError } from '../../model/errors.ts';
import { readNow } from '../../partition/reader.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';
import type { RecordHeader } from '../../record/record-cursor.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { LeaderTerm } from '../../cluster/leader-term.ts';

export interface Change {
  readonly key: Uint8Array;
  /** The record's value, or null for a tombstone. */
  readonly value: Uint8Array | null;
  readonly headers?: readonly RecordHeader[];
}

export const COMMIT_MS_MAX = 5000;
/**
 * How many bytes of the log are read at a time during replay. Each chunk is processed
 * synchronously, so the broker serves no requests in the meantime.
 */
const REPLAY_BYTES = 128 * 1024;
/**
 * One batch holds records for many target partitions, which read it one after the other. Decoded
 * batches are cached for a short time, so that it is decoded only once.
 */
const CACHE_BYTES_MAX = 4 * 1024 * 1024;
const CACHE_MS = 2000;

export class SchedulerLog {
  readonly replica: Replica;
  private readonly clock: Clock;
  private readonly term: LeaderTerm;
  private readonly cache = new Map<number, RecordView>();
  private cacheBytes = 0;
  private cacheTimer: Timer | undefined;
  private lastRead: Promise<unknown> = Promise.resolve();

  constructor(replica: Replica, clock: Clock) {
    this.replica = replica;
    this.clock = clock;
    this.term = new LeaderTerm(replica);
  }

  get isActive(): boolean {
    return this.term.isActive;
  }

  close(): void {
    this.term.close();
    this.clearCache();
  }

  /** Visits every record that earlier leaders committed. */
  async replay(visit: (record: RecordView) => void): Promise<void> {
    const { replica } = this;
    await replica.confirmLeadership();
    await this.committed();
    for (let next: number = replica.log.logStartOffset; next < replica.highWatermark;) {
      const batches = await this.batchesFrom(next, REPLAY_BYTES);
      for (const batch of batches) {
        for (const record of iterateRecords(batch)) if (record.offset >= next) visit(record);
      }
      next = endOffsetOf(batches.at(-1)!);
    }
  }

  /** Appends the changes as one batch, so they take effect together. Returns the offset of the first. */
  append(changes: readonly Change[]): number {
    this.requireActive();
    const timestampMs = Math.floor(this.clock.now());
    const builder = new BatchBuilder();
    for (const change of changes) builder.append({ ...change, timestampMs });
    const offsetCount = builder.count;
    const bytes = builder.finish();
    return this.replica.append({ bytes, offsetCount, wait: undefined }).baseOffset;
  }

  /** Resolves when everything below `end` is synced on a majority. */
  async committed(end: number = this.replica.logEndOffset): Promise<void> {
    const { replica, clock } = this;
    const deadlineMs = clock.monotonic() + COMMIT_MS_MAX;
    for (this.requireActive(); replica.highWatermark < end; this.requireActive()) {
      const leftMs = deadlineMs - clock.monotonic();
      if (leftMs <= 0) {
        throw new BrokerError(
          'REQUEST_TIMED_OUT',
          `${replica.options.name} did not commit in time; the change may still take effect.`,
        );
      }
      await replica.waiters.wait(replica.highWatermark, leftMs);
    }
  }

  /**
   * Reads the records at the given offsets, in offset order. Yields each location together with its
   * record. The record is undefined if compaction has removed it.
   *
   * If the records are adjacent, `totalBytes` lets one read of the log return all of them.
   */
  async *read<Location extends { readonly offset: number }>(
    locations: readonly Location[],
    totalBytes = 1,
  ): AsyncGenerator<readonly [Location, RecordView | undefined]> {
    const sorted = locations.toSorted((a, b) => a.offset - b.offset);
    const span = (sorted.at(-1)?.offset ?? 0) - (sorted[0]?.offset ?? 0);
    const bytesMax = span < sorted.length ? totalBytes : 1;
    for (const place of sorted) {
      yield [place, this.cache.get(place.offset) ?? (await this.load(place.offset, bytesMax))];
    }
  }

  /** Runs one read at a time, so that concurrent readers of a batch share it. */
  private async load(offset: number, bytesMax: number): Promise<RecordView | undefined> {
    await this.committed(offset + 1);
    const record = this.lastRead.then(async () => {
      if (!this.cache.has(offset)) {
        // Add the requested batch last, because adding a batch may clear the cache.
        const batches = await this.batchesFrom(offset, bytesMax);
        for (const batch of batches.toReversed()) this.addToCache(batch);
      }
      return this.cache.get(offset);
    });
    this.lastRead = record.catch(() => undefined);
    return record;
  }

  private addToCache(batch: Uint8Array): void {
    if (this.cacheBytes + batch.length > CACHE_BYTES_MAX) this.clearCache();
    // Copy the batch, because it may be a view into a much larger buffer.
    for (const one of iterateRecords(new Uint8Array(batch))) this.cache.set(one.offset, one);
    this.cacheBytes += batch.length;
    this.cacheTimer ??= this.clock.setTimer(CACHE_MS, () => this.clearCache());
  }

  private clearCache(): void {
    this.cacheTimer?.cancel();
    this.cacheTimer = undefined;
    this.cache.clear();
    this.cacheBytes = 0;
  }

  private async batchesFrom(offset: number, bytesMax: number): Promise<readonly Uint8Array[]> {
    const { batches } = await readNow(this.replica, { offset, bytesMax });
    this.requireActive();
    return batches;
  }

  private requireActive(): void {
    if (this.isActive) return;
    throw new BrokerError(
      'REQUEST_TIMED_OUT',
      `The leader of ${this.replica.options.name} has changed; the change may still take effect.`,
    );
  }
}
