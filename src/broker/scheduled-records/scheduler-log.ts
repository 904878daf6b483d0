/**
 * Reads and writes one partition of the internal topic for scheduled records. An instance lasts for
 * one term as leader.
 *
 * The scheduler can update its in-memory state right after an append, without waiting for the
 * commit. The append can be lost only if the term ends, and the next leader rebuilds the state from
 * the log.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Term } from '../../model/branded-id-and-offset-types.ts';
import { readNow } from '../../partition/read-records-below-high-watermark.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock } from '../../platform/clock.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';
import { endOffsetOf } from '../../storage/reading/find-record-by-timestamp.ts';

export interface Change {
  readonly key: Uint8Array;
  /** The record's value, or null for a tombstone. */
  readonly value: Uint8Array | null;
}

export const COMMIT_MS_MAX = 5000;
/**
 * How many bytes of the log are read at a time during replay. Each chunk is processed
 * synchronously, so the broker serves no requests in the meantime.
 */
const REPLAY_BYTES = 128 * 1024;

export class SchedulerLog {
  readonly replica: Replica;
  private readonly clock: Clock;
  private readonly term: Term;
  private isClosed = false;

  constructor(replica: Replica, clock: Clock) {
    this.replica = replica;
    this.clock = clock;
    this.term = replica.raft.currentTerm;
  }

  get isActive(): boolean {
    return !this.isClosed && this.replica.isLeader && this.replica.raft.currentTerm === this.term;
  }

  close(): void {
    this.isClosed = true;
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
    for (const { key, value } of changes) builder.append({ key, value, timestampMs });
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
   */
  async *read<Location extends { readonly offset: number }>(
    locations: readonly Location[],
  ): AsyncGenerator<readonly [Location, RecordView | undefined]> {
    let records = new Map<number, RecordView>();
    let end = 0;
    for (const place of locations.toSorted((a, b) => a.offset - b.offset)) {
      if (place.offset >= end) {
        await this.committed(place.offset + 1);
        const [batch] = await this.batchesFrom(place.offset, 1);
        records = new Map(Array.from(iterateRecords(batch!), (one) => [one.offset, one]));
        end = endOffsetOf(batch!);
      }
      yield [place, records.get(place.offset)];
    }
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
