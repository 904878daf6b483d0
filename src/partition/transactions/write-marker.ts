/** Ends a transaction in a partition, on its leader. */
import { BrokerError } from '../../model/errors.ts';
import type { TransactionMarker } from '../../model/transaction-types.ts';
import { encodeTransactionMarker } from '../../record/transaction-marker.ts';
import type { Replica } from '../replica.ts';
import type { TransactionTable } from './transaction-table.ts';

interface Times {
  readonly nowMs: number;
  /** The deadline for committing the marker, on the monotonic clock. */
  readonly deadlineMs: number;
}

/**
 * Resolves when a marker for this transaction is committed. Coordinators retry markers, but each is
 * written only once.
 */
export async function writeMarker(
  replica: Replica,
  marker: TransactionMarker,
  { nowMs, deadlineMs }: Times,
): Promise<void> {
  const table = replica.producers?.transactions;
  if (table === undefined) {
    throw new BrokerError('INVALID_REQUEST', `${replica.options.name} has no transactions.`);
  }
  const wait = { deadlineMs, replicasMin: 1 };
  const last = table.markerOf(marker.producerId);
  if (marker.transactionNumber === undefined) {
    if (!endsOpenTransaction(table, marker)) return void (await replica.confirmLeadership());
  } else if (last !== undefined && marker.transactionNumber <= last.transactionNumber) {
    // This marker was already written. Writing it again could end a later transaction of the same
    // producer.
    return replica.awaitWritten({ ...last, baseOffset: last.offset, count: 1 }, wait);
  }
  const bytes = encodeTransactionMarker(marker, nowMs);
  return replica.append({ bytes, offsetCount: 1, wait }).committed;
}

/**
 * Checks that a marker sent by an operator matches the producer's open transaction. Returns false
 * if no transaction is open.
 *
 * Unlike a coordinator's marker, an operator's marker has no transaction number, so the check uses
 * epochs. It throws a BrokerError if the producer epoch does not match or the coordinator epoch is
 * outdated.
 */
function endsOpenTransaction(table: TransactionTable, marker: TransactionMarker): boolean {
  const { producerId, producerEpoch, coordinatorEpoch } = marker;
  const open = table.openOf(producerId);
  if (open === undefined) return false;
  if (producerEpoch !== open.producerEpoch) {
    throw new BrokerError(
      'INVALID_PRODUCER_EPOCH',
      `The open transaction of producer ${producerId} has epoch ${open.producerEpoch}, not ${producerEpoch}.`,
    );
  }
  const known = table.markerOf(producerId)?.coordinatorEpoch ?? -1;
  if (coordinatorEpoch < known) {
    throw new BrokerError(
      'TRANSACTION_COORDINATOR_FENCED',
      `The last marker of producer ${producerId} has coordinator epoch ${known}, not ${coordinatorEpoch}.`,
    );
  }
  return true;
}
