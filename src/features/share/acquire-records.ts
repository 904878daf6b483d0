/**
 * Acquires records for one fetch in one partition: first the records that are due for redelivery,
 * then new ones.
 */
import type { OpenBatch } from '../../record/open-batch.ts';
import type { DeliveryTracker, Lease } from './state/delivery-tracker.ts';
import type { FetchBudget } from './state/fetch-budget.ts';
import type { AcquiredRecords } from '../../api/share/requests.ts';
import type { BatchReader } from './batch-cache.ts';

export interface Acquisition {
  readonly delivery: DeliveryTracker;
  readonly reader: BatchReader;
  readonly budget: FetchBudget;
  readonly lease: Lease;
  readonly readCommitted: boolean;
  /** The offset up to which this group may read. */
  readonly end: number;
  readonly nowMs: () => number;
  /**
   * Returns false if the fetching member disconnected or the share partition was closed during a
   * read.
   */
  readonly isWanted: () => boolean;
}

/**
 * The maximum number of log reads per fetch. A limit is needed because an aborted transaction that
 * must be skipped can be huge. The next fetch continues where this one stopped.
 */
const READS_MAX = 64;
const LARGE_BATCH_BYTES = 256 * 1024;

/**
 * Collects the records that a fetch acquires. If a log read fails partway through the fetch, the
 * records collected so far are still returned to the consumer.
 */
export class FetchedRecords {
  readonly acquired: (AcquiredRecords & { lastOffset: number })[] = [];
  private readonly parts: { batch: OpenBatch; offsets: number[] }[] = [];

  /**
   * True if the last batch has records that were not acquired, and is so large that reading it
   * again would be expensive. Only valid after `finish`.
   */
  get leavesLargeBatch(): boolean {
    const { batch, offsets } = this.parts.at(-1)!;
    return batch.heldBytes > LARGE_BATCH_BYTES && offsets.at(-1)! + 1 < batch.endOffset;
  }

  /**
   * True if `batch` is the last batch from which records were acquired. It is compared by base
   * offset, because the same batch may have been read twice.
   */
  has(batch: OpenBatch): boolean {
    return this.parts.at(-1)?.batch.baseOffset === batch.baseOffset;
  }

  add(batch: OpenBatch, offset: number, attempt: number, wasAbandoned?: true): void {
    if (!this.has(batch)) this.parts.push({ batch, offsets: [] });
    this.parts.at(-1)!.offsets.push(offset);
    const last = this.acquired.at(-1);
    const isAlike = last?.attempt === attempt && last.wasAbandoned === wasAbandoned;
    if (isAlike && last.lastOffset === offset - 1) last.lastOffset = offset;
    else this.acquired.push({ firstOffset: offset, lastOffset: offset, attempt, wasAbandoned });
  }

  finish(): { batches: Uint8Array[]; acquired: readonly AcquiredRecords[] } {
    const batches = this.parts.map(({ batch, offsets }) => batch.cut(offsets));
    return { batches, acquired: this.acquired };
  }
}

/**
 * Acquires records for one fetch and adds them to `collected`. Only one call may run per partition
 * at a time, but acknowledgments and timeouts may be processed while it runs.
 */
export async function acquire(what: Acquisition, collected: FetchedRecords): Promise<void> {
  const { delivery, reader, budget, readCommitted, end } = what;
  let reads = 0;
  const read = async (offset: number): Promise<OpenBatch | undefined> => {
    reads += 1;
    const batch = reads > READS_MAX ? undefined : await reader.read(offset, readCommitted);
    return what.isWanted() ? batch : undefined;
  };
  const retries = [...delivery.retries()].toSorted(([a], [b]) => a - b);
  for (const [offset, record] of retries) {
    if (budget.isFull || offset >= end) return;
    if (!budget.admits(record)) continue;
    const batch = reader.known(offset, readCommitted) ?? (await read(offset));
    if (batch === undefined) return;
    if (delivery.unfinished.get(offset) !== record) continue;
    if (batch.firstFrom(offset) !== offset) delivery.remove(offset);
    else if (!take(what, collected, { batch, offset })) return;
  }
  while (!budget.isFull && delivery.hasRoom && delivery.nextOffset < end) {
    const from = delivery.nextOffset;
    const batch = reader.known(from, readCommitted) ?? (await read(from));
    if (batch === undefined || !takeNew(what, collected, batch)) return;
  }
}

/**
 * Acquires the batch's records that have not been delivered yet. Returns false if it had to stop
 * before the end of the batch.
 */
function takeNew(what: Acquisition, collected: FetchedRecords, batch: OpenBatch): boolean {
  const { delivery, budget } = what;
  for (;;) {
    const offset = batch.firstFrom(delivery.nextOffset);
    if (offset === undefined) break;
    const isFull = budget.isFull && !(budget.finishesBatch && collected.has(batch));
    if (isFull || !delivery.hasRoom || !take(what, collected, { batch, offset })) return false;
  }
  delivery.skipTo(batch.endOffset);
  return true;
}

/**
 * Acquires one record. Returns false if the record's batch does not fit in the fetch's byte limit.
 * The whole batch counts toward the limit, because the response might have to include all of it.
 */
function take(
  { delivery, budget, lease, nowMs }: Acquisition,
  collected: FetchedRecords,
  { batch, offset }: { batch: OpenBatch; offset: number },
): boolean {
  const bytes = collected.has(batch) ? 0 : batch.bytes.length;
  if (!budget.fits(bytes)) return false;
  const record = delivery.unfinished.get(offset);
  budget.add(bytes, record);
  const granted = lease.isKept && budget.isLast ? { ...lease, isProvisional: true } : lease;
  collected.add(batch, offset, delivery.acquire(offset, granted, nowMs()), record?.silence && true);
  return true;
}
