/**
 * Which producers may write to this partition within a transaction. The leader asks the coordinator before the first batch of
 * each transaction. Otherwise a batch that arrives after its marker would open a transaction that nobody ever ends.
 * Only the leader has admissions, and the next leader asks again.
 */
import { BrokerError } from '../../model/errors.ts';
import type { ProducerIdentity } from '../../model/transactions.ts';
import type { TransactionTable } from './transaction-table.ts';

export interface Writer extends ProducerIdentity {
  readonly transactionalId: string;
}

/** Each is an open transaction, which no bound of the producer table may forget. */
const ADMITTED_MAX = 10_000;

export class Admissions {
  private readonly table: () => TransactionTable;
  private readonly admitted = new Map<number, Writer>();

  constructor(table: () => TransactionTable) {
    this.table = table;
  }

  has({ producerId, producerEpoch, transactionalId }: Writer): boolean {
    const admitted = this.admitted.get(producerId);
    return (
      admitted?.producerEpoch === producerEpoch && admitted.transactionalId === transactionalId
    );
  }

  /** The coordinator has this partition in that transaction. Has no effect if the marker overtook this answer. */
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

  /** The log has a marker of this producer. */
  ended(producerId: number): void {
    this.admitted.delete(producerId);
  }

  clear(): void {
    this.admitted.clear();
  }
}
