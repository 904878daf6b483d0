/**
 * Determines which transaction markers compaction must keep.
 *
 * A replica rebuilds its transaction state by loading a snapshot and replaying the log after it.
 * Suppose that the snapshot shows an open transaction of producer P. Only a later marker of P can
 * end that transaction. So compaction keeps the first marker of P that still follows the snapshot.
 *
 * The transaction's own marker might already be gone, and the kept marker might have a different
 * outcome. That is harmless. A transaction's marker is removed only after every replica has
 * rewritten that transaction's batches as non-transactional, and markers have no effect on such
 * batches.
 *
 * Each replica also keeps the markers that the other replicas' snapshots need, because a new
 * replica can get its snapshot from one leader and its log from another
 * (host/compaction-poller.ts).
 */
import type { ProducerTable } from '../producer-table.ts';
import type { TransactionTable } from './transaction-table.ts';

export type IsMarkerNeeded = (producerId: number, markerOffset: number) => boolean;

/**
 * Each log stores a snapshot of its producer state at its start (its base). This type describes a
 * transaction that is still open in that snapshot.
 */
export interface OpenInBase {
  readonly producerId: number;
  /**
   * The end offset of the producer state snapshot. The transaction's commit or abort marker is at
   * this offset or later.
   */
  readonly tableEnd: number;
}

export function openIn({ transactions, committedTo }: ProducerTable): OpenInBase[] {
  return Array.from(transactions.open.keys(), (producerId) => ({
    producerId,
    tableEnd: committedTo,
  }));
}

/**
 * Returns a function that decides whether a transaction marker must be kept. That function is
 * stateful, so pass it the markers in log order.
 */
export function neededMarkers(
  current: TransactionTable,
  openInBases: readonly OpenInBase[],
): IsMarkerNeeded {
  const last = new Set<number>(Array.from(current.markers.values(), ({ offset }) => offset));
  const tableEnds = new Map<number, number[]>();
  for (const { producerId, tableEnd } of openInBases) {
    tableEnds.set(producerId, [...(tableEnds.get(producerId) ?? []), tableEnd]);
  }
  const firstMarkers = new Set<number>();
  return (producerId, markerOffset) => {
    const ends = tableEnds.get(producerId);
    if (ends?.some((end) => end <= markerOffset) === true) {
      firstMarkers.add(markerOffset);
      tableEnds.set(
        producerId,
        ends.filter((end) => end > markerOffset),
      );
    }
    return firstMarkers.has(markerOffset) || last.has(markerOffset);
  };
}
