/** Finds out which batches below the last stable offset belong to aborted transactions. */
import { offset } from '../../model/ids.ts';
import { baseOffsetAt, producerIdAt } from '../../record/batch-header.ts';
import {
  decodeTransactionMarker,
  isInTransaction,
  isTransactionMarker,
} from '../../record/transaction-marker.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { LogDamage } from '../../storage/log.ts';
import type { Replica } from '../replica.ts';

const LOOK_AHEAD_BYTES = 256 * 1024;
const NONE_ABORTED: ReadonlySet<Uint8Array> = new Set();

/**
 * Batches for which it is not known yet whether their transaction committed or aborted, keyed by
 * producer id. Finding out requires reading the transaction marker from the log.
 */
type Undecided = Map<number, Uint8Array[]>;

/**
 * Returns the batches that belong to aborted transactions. `batches` must be consecutive in the
 * log. `cleanEnd` is the offset up to which the replica was compacted when they were read.
 *
 * The result normally comes synchronously from an in-memory list of aborted transactions. If the
 * entries for these offsets might have been evicted from that list, the function reads the log and
 * returns a promise, which rejects if the read fails.
 */
export function abortedAmong(
  replica: Replica,
  batches: readonly Uint8Array[],
  cleanEnd: number,
): ReadonlySet<Uint8Array> | Promise<ReadonlySet<Uint8Array>> {
  const list = replica.producers?.transactions.aborted;
  if (list === undefined || !batches.some(isInTransaction)) return NONE_ABORTED;
  // Fail the read if the log start has moved past the first batch in the meantime, because the list
  // of aborted transactions does not cover offsets below the log start.
  if (endOffsetOf(batches[0]!) <= replica.log.logStartOffset) throw gone();
  const { before, spanMax } = list.forgotten;
  const aborted = new Set<Uint8Array>();
  const undecided: Undecided = new Map();
  for (const batch of batches) {
    if (!isInTransaction(batch)) {
      decide(batch, undecided, aborted);
      continue;
    }
    const [producerId, at] = [producerIdAt(batch), baseOffsetAt(batch)];
    if (list.has(producerId, at)) aborted.add(batch);
    else if (at < before) append(undecided, producerId, batch);
  }
  if (undecided.size === 0) return aborted;
  const next = endOffsetOf(batches.at(-1)!);
  const range = { from: next, before: Math.min(before, next + spanMax), cleanEnd };
  return lookAhead(replica, range, undecided, aborted);
}

/**
 * Reads ahead in the log to find out which of the `undecided` transactions were aborted. They are
 * not in the in-memory list of aborted transactions, but they might have been evicted from it.
 *
 * The caller makes `range` long enough to include the abort marker of even the longest evicted
 * transaction. So a transaction that has no marker in `range` was committed.
 */
async function lookAhead(
  { log, compaction }: Replica,
  range: { readonly from: number; readonly before: number; readonly cleanEnd: number },
  undecided: Undecided,
  aborted: Set<Uint8Array>,
): Promise<ReadonlySet<Uint8Array>> {
  for (let at = range.from; at < range.before && undecided.size > 0;) {
    if (at < log.logStartOffset) throw gone();
    const batches = await log.readBatches(
      offset(at),
      log.lastPosition.nextOffset,
      LOOK_AHEAD_BYTES,
    );
    if (batches.length === 0) break;
    for (const batch of batches)
      if (baseOffsetAt(batch) < range.before) decide(batch, undecided, aborted);
    at = endOffsetOf(batches.at(-1)!);
  }
  // If a compaction pass finished during the read, it may have removed one of the transaction
  // markers that this read was looking for, so the read must be retried.
  if (undecided.size > 0 && compaction.cleanEnd !== range.cleanEnd) throw gone();
  return aborted;
}

function decide(batch: Uint8Array, undecided: Undecided, aborted: Set<Uint8Array>): void {
  if (undecided.size === 0 || !isTransactionMarker(batch)) return;
  const producerId = producerIdAt(batch);
  const own = undecided.get(producerId);
  if (own === undefined) return;
  undecided.delete(producerId);
  if (decodeTransactionMarker(batch).outcome === 'commit') return;
  for (const one of own) aborted.add(one);
}

function append(undecided: Undecided, producerId: number, batch: Uint8Array): void {
  const own = undecided.get(producerId);
  if (own === undefined) undecided.set(producerId, [batch]);
  else own.push(batch);
}

function gone(): LogDamage {
  return new LogDamage('the log changed during the read', 'gone');
}
