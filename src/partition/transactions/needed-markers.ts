/**
 * The markers that compaction must keep. A replica starts from a stored table and reads the log behind it. A transaction that is
 * open in that table would stay open for ever if no marker of its producer followed. Any later marker will do: the batches
 * before a removed marker are plain on every replica.
 */
import type { ProducerTable } from '../producer-table.ts';
import type { TransactionTable } from './transaction-table.ts';

export type IsMarkerNeeded = (producerId: number, markerOffset: number) => boolean;

/** `atBase` is the table that a new replica gets, and one that has lost its checkpoint. Ask in log order. */
export function neededMarkers(current: TransactionTable, atBase: ProducerTable): IsMarkerNeeded {
  const last = new Set<number>(Array.from(current.markers.values(), ({ offset }) => offset));
  const firstBehindBase = new Map<number, number>();
  return (producerId, markerOffset) => {
    if (markerOffset >= atBase.committedTo && atBase.transactions.open.has(producerId)) {
      if (!firstBehindBase.has(producerId)) firstBehindBase.set(producerId, markerOffset);
      if (firstBehindBase.get(producerId) === markerOffset) return true;
    }
    return last.has(markerOffset);
  };
}
