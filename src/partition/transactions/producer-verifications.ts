/**
 * Tracks which producers may write to this partition within a transaction. The leader checks with
 * the coordinator before the first batch of each transaction. Otherwise a batch that arrives after
 * its transaction's commit or abort marker would open a transaction that never ends. This state is
 * not replicated, so a new leader checks again.
 */
import { BrokerError } from '../../model/errors.ts';
import type { ProducerIdentity } from '../../model/transaction-types.ts';
import type { TransactionTable } from './transaction-table.ts';

export interface Writer extends ProducerIdentity {
  readonly transactionalId: string;
}

/**
 * The maximum number of producers with an open transaction in this partition. A limit is needed
 * because such producers can never be evicted from the producer state.
 */
const ADMITTED_MAX = 10_000;

export class ProducerVerifications {
  private readonly table: () => TransactionTable;
  private readonly admitted = new Map<number, Writer>();

  constructor(table: () => TransactionTable) {
    this.table = table;
  }

  has(writer: Writer): boolean {
    return this.get(writer) !== undefined;
  }

  /** Returns the writer's verification, which is a different object for each transaction. */
  get({ producerId, producerEpoch, transactionalId }: Writer): Writer | undefined {
    const admitted = this.admitted.get(producerId);
    const isSame =
      admitted?.producerEpoch === producerEpoch && admitted.transactionalId === transactionalId;
    return isSame ? admitted : undefined;
  }

  /**
   * Called when the coordinator confirms that this partition is part of the transaction. Has no
   * effect if the transaction's commit or abort marker arrived before that response.
   */
  admit(writer: Writer, transactionNumber: number): void {
    const ended = this.table().markerOf(writer.producerId)?.transactionNumber ?? 0;
    if (transactionNumber <= ended) return;
    if (this.admitted.size >= ADMITTED_MAX && !this.admitted.has(writer.producerId)) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `${ADMITTED_MAX} transactions are already open in this partition; try again later.`,
      );
    }
    this.admitted.set(writer.producerId, writer);
  }

  /** Called when a commit or abort marker for this producer is appended to the log. */
  ended(producerId: number): void {
    this.admitted.delete(producerId);
  }

  clear(): void {
    this.admitted.clear();
  }
}
