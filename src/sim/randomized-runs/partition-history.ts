/**
 * Records what the clients of one partition produce and consume, and passes it to the checkers.
 * Every record in a run has a unique value, so the checkers can verify that values and offsets map
 * one to one.
 */
import type { FetchResult } from '../../api/broker-api.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import type { HistoryCheckers } from '../checkers/history-checkers.ts';

export interface ReadRecord {
  readonly offset: number;
  readonly value: string;
}

export class PartitionHistory {
  readonly name: string;
  acknowledgedCount = 0;
  readCount = 0;
  private readonly checkers: HistoryCheckers;
  /**
   * Called when an acknowledgement arrives, to check that the acknowledged records are durable on
   * the brokers' disks.
   */
  private readonly durable: ((baseOffset: number, values: readonly string[]) => void) | undefined;

  constructor(
    name: string,
    checkers: HistoryCheckers,
    durable?: (baseOffset: number, values: readonly string[]) => void,
  ) {
    this.name = name;
    this.checkers = checkers;
    this.durable = durable;
  }

  /** One past the highest acknowledged offset. */
  get acknowledgedEnd(): number {
    return this.checkers.ackedNeverLost.acknowledgedEnd;
  }

  sending(values: readonly string[]): void {
    this.checkers.noPhantomRead.sending(values);
  }

  /**
   * Records an acks=all acknowledgment. `endWhenSent` is the value that `acknowledgedEnd` had when
   * the records were sent. It is used to check that these records were written after all previously
   * acknowledged records.
   */
  acknowledged(baseOffset: number, values: readonly string[], endWhenSent: number): void {
    this.checkers.ackedNeverLost.acknowledged(baseOffset, values, endWhenSent);
    for (const [at, value] of values.entries()) this.note(baseOffset + at, value, 'acknowledged');
    this.durable?.(baseOffset, values);
    this.acknowledgedCount += values.length;
  }

  /** Records an acknowledgment for which the client did not learn the record's offset. */
  acknowledgedSomewhere(value: string): void {
    this.checkers.ackedNeverLost.acknowledgedSomewhere(value);
    this.acknowledgedCount += 1;
  }

  read({ offset, value }: ReadRecord, expectedOffset: number): void {
    this.checkers.offsetDense.read(offset, expectedOffset);
    this.checkers.noPhantomRead.read(offset, value);
    this.note(offset, value, 'read');
    this.readCount += 1;
  }

  /**
   * Call this when sending a fetch request. It returns the highest high watermark seen so far in
   * each leader epoch. Pass that map to `fetched` with the response, to check that the high
   * watermark did not go backward.
   */
  asking(): ReadonlyMap<number, number> {
    return this.checkers.highWatermark.asking();
  }

  get deliveredEnd(): number {
    return this.checkers.groupDeliversAll.deliveredEnd;
  }

  /** Records that a consumer group member received this record in its message handler. */
  delivered({ offset, value }: ReadRecord): void {
    this.checkers.groupDeliversAll.delivered(offset);
    this.checkers.noPhantomRead.read(offset, value);
    this.note(offset, value, 'read');
    this.readCount += 1;
  }

  /**
   * Checks that fetched batches are not corrupt. Use this instead of `fetched` if the client's
   * responses have no leader epoch, because the high watermark check in `fetched` needs the epoch.
   */
  served(batches: readonly Uint8Array[]): void {
    this.checkers.servedBatches.served(this.name, batches);
  }

  /**
   * Checks the batches and the high watermark of a fetch response. Call this before reading the
   * response's records.
   */
  fetched(answer: FetchResult, shownWhenAsked: ReadonlyMap<number, number>): void {
    const { batches, leaderEpoch, highWatermark } = answer;
    this.checkers.servedBatches.served(this.name, batches);
    const last = batches.at(-1);
    const end = last === undefined ? 0 : baseOffsetAt(last) + lastOffsetDeltaAt(last) + 1;
    this.checkers.highWatermark.answered(shownWhenAsked, {
      leaderEpoch,
      highWatermark,
      end,
    });
  }

  latestListed(latest: number, endWhenAsked: number): void {
    this.checkers.ackedNeverLost.latestListed(latest, endWhenAsked);
  }

  /** A reader was told that its offset is out of range. */
  outOfRange(offset: number, logStart: number): void {
    this.checkers.offsetDense.outOfRange(offset, logStart);
  }

  logStartSeen(logStart: number): void {
    this.checkers.offsetDense.startSeen(logStart);
  }

  /** Checks the whole partition, once the cluster is healthy again. */
  readToEnd(records: readonly ReadRecord[], logStart: number): void {
    this.logStartSeen(logStart);
    for (const [at, record] of records.entries()) this.read(record, logStart + at);
    const valueAt = new Map(records.map(({ offset, value }) => [offset, value]));
    const { ackedNeverLost, noPhantomRead, noDuplicate } = this.checkers;
    ackedNeverLost.readToEnd(valueAt, logStart, logStart + records.length);
    noPhantomRead.readToEnd(valueAt, logStart);
    noDuplicate.readToEnd(records.map(({ value }) => value));
  }

  private note(offset: number, value: string, how: 'acknowledged' | 'read'): void {
    this.checkers.offsetStable.seen(offset, value, how);
    this.checkers.noDuplicate.seen(offset, value);
  }
}

/** Decodes the records at or after offset `start`. The first batch may begin before that offset. */
export function recordsOf(batches: readonly Uint8Array[], start: number): ReadRecord[] {
  const records: ReadRecord[] = [];
  const decoder = new TextDecoder();
  for (const batch of batches) {
    for (const { offset, value } of iterateRecords(batch)) {
      if (offset >= start) records.push({ offset, value: decoder.decode(value ?? undefined) });
    }
  }
  return records;
}
