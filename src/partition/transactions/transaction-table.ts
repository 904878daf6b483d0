/**
 * Tracks the transactions of one partition: which are open, which were aborted, and each producer's
 * last commit or abort marker. This table is part of the producer table, and is derived entirely
 * from the log. The leader validates writes against the whole log, including uncommitted batches.
 * Reads depend only on the committed part of the log.
 */
import { invariant } from '../../base/invariant.ts';
import { offset, term, type Offset, type Term } from '../../model/ids.ts';
import type { OpenTransaction, TransactionMarker } from '../../model/transaction-types.ts';
import {
  baseOffsetAt,
  leaderEpochAt,
  producerEpochAt,
  producerIdAt,
} from '../../record/batch-header.ts';
import { decodeTransactionMarker, isTransactionMarker } from '../../record/transaction-marker.ts';
import { AbortedTransactions } from './aborted-transactions.ts';

export interface LastMarker {
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  /**
   * The highest transaction number in the producer's commit and abort markers, or 0 if none of them
   * had one. The transactions of a transactional id are numbered from 1, so that a delayed marker
   * or write from an earlier transaction can be recognized.
   */
  readonly transactionNumber: number;
  readonly offset: Offset;
  readonly leaderEpoch: Term;
  /** When this replica saw the marker, by its own clock. */
  readonly seenMs: number;
}

/**
 * A producer's transaction state after one batch. Each change holds the full state, not a delta. So
 * when the log is truncated, it is enough to drop the changes of the removed batches.
 */
interface Change {
  readonly producerId: number;
  readonly offset: number;
  readonly open: OpenTransaction | undefined;
  readonly marker: LastMarker | undefined;
  readonly isAbort: boolean;
}

/** The changes to one producer's transaction state from batches that Raft has not committed yet. */
interface Changes {
  /**
   * The producer's changes in log order. Only the last `left` of them are uncommitted. Removing
   * from the front of an array is slow, so the committed ones are removed in bulk, once they make
   * up more than half of the array.
   */
  readonly all: Change[];
  left: number;
}

/**
 * The maximum number of aborted transactions that a partition tracks in memory. At this limit, they
 * take about 240 KB in a checkpoint.
 */
export const ABORTED_MAX = 10_000;
/**
 * The maximum number of producers whose last marker is remembered. A producer's last marker is
 * needed only for requests that are still in flight, so the oldest markers can be evicted.
 */
const MARKERS_MAX = 20_000;

export class TransactionTable {
  /** The open transactions according to the committed batches, sorted by first offset. */
  readonly open = new Map<number, OpenTransaction>();
  /**
   * Each producer's last commit or abort marker in the committed part of the log. The oldest marker
   * comes first.
   */
  readonly markers = new Map<number, LastMarker>();
  readonly aborted: AbortedTransactions;
  /** The changes made by uncommitted batches, in log order. */
  private readonly uncommitted: Change[] = [];
  private readonly uncommittedOf = new Map<number, Changes>();

  constructor(aborted = new AbortedTransactions(ABORTED_MAX)) {
    this.aborted = aborted;
  }

  /** True if there is no committed state to store. */
  get isEmpty(): boolean {
    const { open, markers, aborted } = this;
    return open.size + markers.size + aborted.all.length + aborted.forgotten.before === 0;
  }

  /**
   * The first offset of the earliest open transaction, or Infinity if there is none. A transaction
   * counts as open until Raft has committed its commit or abort marker.
   */
  get firstOpenOffset(): number {
    if (this.open.size === 0) return Infinity;
    return this.open.values().next().value!.firstOffset;
  }

  /** The producer's open transaction as of the log end, including uncommitted batches. */
  openOf(producerId: number): OpenTransaction | undefined {
    const change = this.uncommittedOf.get(producerId)?.all.at(-1);
    return change === undefined ? this.open.get(producerId) : change.open;
  }

  /** All open transactions as of the log end, including uncommitted batches. */
  allOpen(): OpenTransaction[] {
    const producerIds = new Set([...this.open.keys(), ...this.uncommittedOf.keys()]);
    return [...producerIds].flatMap((producerId) => this.openOf(producerId) ?? []);
  }

  /** The producer's last marker as of the log end, including uncommitted batches. */
  markerOf(producerId: number): LastMarker | undefined {
    const change = this.uncommittedOf.get(producerId)?.all.at(-1);
    return change === undefined ? this.markers.get(producerId) : change.marker;
  }

  /** Records a transactional batch. `batch` must be the next batch in the log. */
  append(batch: Uint8Array, nowMs: number): void {
    const producerId = producerIdAt(batch);
    const at = baseOffsetAt(batch);
    invariant(at > (this.uncommitted.at(-1)?.offset ?? -1), 'batches are recorded in log order');
    const before = this.markerOf(producerId);
    if (isTransactionMarker(batch)) {
      const written = decodeTransactionMarker(batch);
      const marker = lastMarkerOf(written, before, { batch, nowMs });
      const isAbort = written.outcome === 'abort';
      this.note({ producerId, offset: at, open: undefined, marker, isAbort });
    } else if (this.openOf(producerId) === undefined) {
      const producerEpoch = producerEpochAt(batch);
      const open = { producerId, producerEpoch, firstOffset: at, sinceMs: nowMs };
      this.note({ producerId, offset: at, open, marker: before, isAbort: false });
    }
  }

  truncate(to: Offset): void {
    while (this.uncommitted.length > 0 && this.uncommitted.at(-1)!.offset >= to) {
      const { producerId } = this.uncommitted.pop()!;
      const own = this.uncommittedOf.get(producerId)!;
      own.all.pop();
      this.countDown(producerId, own);
    }
  }

  commit(upTo: Offset): void {
    if (this.uncommitted.length === 0) return;
    const end = this.uncommitted.findIndex((change) => change.offset >= upTo);
    for (const change of this.uncommitted.splice(0, end === -1 ? Infinity : end)) {
      this.countDown(change.producerId, this.uncommittedOf.get(change.producerId)!);
      this.settle(change);
    }
  }

  forgetMarkersBefore(dateMs: number): void {
    for (const [producerId, { seenMs }] of this.markers) {
      if (seenMs < dateMs && !this.open.has(producerId)) this.markers.delete(producerId);
    }
  }

  private note(change: Change): void {
    this.uncommitted.push(change);
    const own = this.uncommittedOf.get(change.producerId) ?? { all: [], left: 0 };
    own.all.push(change);
    own.left += 1;
    this.uncommittedOf.set(change.producerId, own);
  }

  private countDown(producerId: number, own: Changes): void {
    own.left -= 1;
    if (own.left === 0) this.uncommittedOf.delete(producerId);
    else if (own.all.length > 2 * own.left) own.all.splice(0, own.all.length - own.left);
  }

  private settle({ producerId, offset: markerOffset, open, marker, isAbort }: Change): void {
    if (open !== undefined) {
      this.open.set(producerId, open);
      return;
    }
    const ended = this.open.get(producerId);
    this.open.delete(producerId);
    if (isAbort && ended !== undefined) {
      this.aborted.add({ producerId, firstOffset: ended.firstOffset, markerOffset });
    }
    this.markers.delete(producerId);
    this.markers.set(producerId, marker!);
    if (this.markers.size > MARKERS_MAX) this.markers.delete(this.markers.keys().next().value!);
  }
}

function lastMarkerOf(
  { producerEpoch, coordinatorEpoch, transactionNumber = 0 }: TransactionMarker,
  before: LastMarker | undefined,
  { batch, nowMs }: { readonly batch: Uint8Array; readonly nowMs: number },
): LastMarker {
  return {
    producerEpoch: Math.max(producerEpoch, before?.producerEpoch ?? 0),
    coordinatorEpoch,
    transactionNumber: Math.max(transactionNumber, before?.transactionNumber ?? 0),
    offset: offset(baseOffsetAt(batch)),
    leaderEpoch: term(leaderEpochAt(batch)),
    seenMs: nowMs,
  };
}
