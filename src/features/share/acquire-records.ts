/**
 * Acquires records for one fetch in one partition. Retries and new records alternate, so neither
 * kind can starve the other. Retries go in the order in which they fell due.
 *
 * Suspects (state/suspect-limit.ts) go before both, by offset. A poison record then meets the same
 * records in each attempt, instead of costing ever new ones an attempt. They cannot starve the others,
 * because each such delivery follows an attempt that was used up.
 */
import type { OpenBatch } from '../../record/open-batch.ts';
import type { DeliveryTracker, Lease, Unfinished } from './state/delivery-tracker.ts';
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

interface Part {
  readonly batch: OpenBatch;
  readonly offsets: number[];
}

type Waiting = readonly [offset: number, record: Unfinished];

/**
 * Collects the records that a fetch acquires. If a log read fails partway through the fetch, the
 * records collected so far are still returned to the consumer.
 */
export class FetchedRecords {
  /** In the order of delivery. */
  readonly acquired: (AcquiredRecords & { lastOffset: number })[] = [];
  private readonly parts: Part[] = [];
  /** By base offset, because the same batch may have been read twice. */
  private readonly partAt = new Map<number, Part>();
  private isAscending = true;

  /**
   * True if the last batch has records that were not acquired, and is so large that reading it
   * again would be expensive. Only valid after `finish`.
   */
  get leavesLargeBatch(): boolean {
    const { batch, offsets } = this.parts.at(-1)!;
    return batch.heldBytes > LARGE_BATCH_BYTES && offsets.at(-1)! + 1 < batch.endOffset;
  }

  has(batch: OpenBatch): boolean {
    return this.partAt.has(batch.baseOffset);
  }

  add(batch: OpenBatch, offset: number, attempt: number, wasAbandoned?: true): void {
    let part = this.partAt.get(batch.baseOffset);
    if (part === undefined) {
      part = { batch, offsets: [] };
      this.parts.push(part);
      this.partAt.set(batch.baseOffset, part);
    }
    part.offsets.push(offset);
    const last = this.acquired.at(-1);
    if (last !== undefined && offset < last.lastOffset) this.isAscending = false;
    const isAlike = last?.attempt === attempt && last.wasAbandoned === wasAbandoned;
    if (isAlike && last.lastOffset === offset - 1) last.lastOffset = offset;
    else this.acquired.push({ firstOffset: offset, lastOffset: offset, attempt, wasAbandoned });
  }

  /** The protocol lists batches and ranges by offset. `rank` keeps the order of delivery. */
  finish(): { batches: Uint8Array[]; acquired: readonly AcquiredRecords[] } {
    let { acquired } = this;
    if (!this.isAscending) {
      this.parts.sort((a, b) => a.batch.baseOffset - b.batch.baseOffset);
      for (const { offsets } of this.parts) offsets.sort((a, b) => a - b);
      acquired = acquired.map((range, rank) => ({ ...range, rank }));
      acquired.sort((a, b) => a.firstOffset - b.firstOffset);
    }
    return { batches: this.parts.map(({ batch, offsets }) => batch.cut(offsets)), acquired };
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
  const { retries, returned } = waitingIn(what);
  const hasNew = (): boolean =>
    returned.length > 0 || (delivery.hasRoom && delivery.nextOffset < end);
  // While only one kind has records, nobody saves up turns, but that kind keeps the one it has.
  if (!hasNew()) delivery.retriesAhead = 0;
  else if (!nextRetry(retries, budget)) delivery.retriesAhead = Number(delivery.retriesAhead > 0);
  while (!budget.isFull) {
    // If the oldest retry needs a smaller fetch, the later ones wait with it.
    const retry = nextRetry(retries, budget);
    const hasRetry = retry !== undefined && budget.admits(retry);
    const isRetryNext = hasRetry && (isSuspect(retry) || delivery.retriesAhead <= 0 || !hasNew());
    if (!isRetryNext && !hasNew()) return;
    const waiting = (isRetryNext ? retries : returned).pop();
    const offset = waiting?.[0] ?? delivery.nextOffset;
    const batch = reader.known(offset, readCommitted) ?? (await read(offset));
    if (batch === undefined) return;
    if (waiting === undefined) {
      if (!takeNew(what, collected, batch, hasRetry)) return;
    } else if (delivery.unfinished.get(offset) !== waiting[1]) continue;
    else if (batch.firstFrom(offset) !== offset) delivery.remove(offset);
    else if (!take(what, collected, { batch, offset })) return;
  }
}

/** The due retries, and the new records that were returned unstarted. Each list ends with its next. */
function waitingIn({ delivery, end }: Acquisition): { retries: Waiting[]; returned: Waiting[] } {
  const [retries, returned]: [Waiting[], Waiting[]] = [[], []];
  for (const one of delivery.retries()) {
    if (one[0] < end) (one[1].dueAtMs === undefined ? returned : retries).push(one);
  }
  const dueAtMs = ([, record]: Waiting): number =>
    isSuspect(record) ? Number.MIN_SAFE_INTEGER : record.dueAtMs!;
  retries.sort((a, b) => dueAtMs(b) - dueAtMs(a) || b[0] - a[0]);
  returned.sort((a, b) => b[0] - a[0]);
  return { retries, returned };
}

function isSuspect({ silence }: Unfinished): boolean {
  return silence !== undefined;
}

/** Drops the suspects for which there is no room, and returns the retry that is then next. */
function nextRetry(retries: Waiting[], budget: FetchBudget): Unfinished | undefined {
  for (; retries.length > 0; retries.pop()) {
    const [, record] = retries.at(-1)!;
    if (!isSuspect(record) || budget.admits(record)) return record;
  }
  return undefined;
}

/**
 * Acquires the batch's records that have not been delivered yet, until a retry has its turn.
 * Returns false if the fetch has reached its byte limit.
 */
function takeNew(
  what: Acquisition,
  collected: FetchedRecords,
  batch: OpenBatch,
  hasRetry: boolean,
): boolean {
  const { delivery, budget } = what;
  for (;;) {
    const offset = batch.firstFrom(delivery.nextOffset);
    if (offset === undefined) break;
    const isFull = budget.isFull && !(budget.finishesBatch && collected.has(batch));
    if (isFull || !delivery.hasRoom || (hasRetry && delivery.retriesAhead <= 0)) return true;
    if (!take(what, collected, { batch, offset })) return false;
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
