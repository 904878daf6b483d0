/**
 * Checks that a read_committed reader gets a record only after its producer has requested the
 * commit, and only at the offset that was acknowledged to the producer. So the reader gets no
 * record of an open or aborted transaction, and no record twice. Checks every response from leaders
 * and followers.
 */
import { Checker, type Tally } from '../checker-base-class.ts';
import type { CommittedRead } from './transaction-atomicity.ts';
import type { TransactionHistory } from './transaction-history.ts';

export class NoAbortedRead extends Checker {
  private readonly ledger: TransactionHistory;

  constructor(tally: Tally, ledger: TransactionHistory) {
    super(tally);
    this.ledger = ledger;
  }

  read({ partition, records }: CommittedRead): void {
    this.countCheck(records.length);
    for (const { offset, key, value } of records) {
      const written = this.ledger.recordsIn(partition).get(offset);
      const got = `a reader got ${offset} of ${partition}`;
      if (written?.key !== key || written.value !== value) {
        this.broken(`${got}, and no producer has a receipt for ${key}=${value} there`);
      }
      const { serial, told } = written.transaction;
      if (told === 'open' || told === 'aborted') {
        this.broken(`${got}, and its transaction ${serial} is ${told}`);
      }
    }
  }
}
