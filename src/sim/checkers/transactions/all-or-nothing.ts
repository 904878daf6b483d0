/**
 * Readers get all records of a transaction or none: all if its commit was acknowledged, none if it was aborted, and one of
 * the two if its producer got no answer. Looks at every answer to a reader of committed records, and at every outcome that
 * a producer is told.
 */
import { Checker, type Tally } from '../checker.ts';
import type { KeyedRecord } from '../last-values.ts';
import type { LedgerEntry, TransactionLedger } from './ledger.ts';

/** One answer to a reader of committed records. */
export interface CommittedRead {
  readonly partition: string;
  readonly from: number;
  /** The reader goes on here. */
  readonly next: number;
  readonly records: readonly KeyedRecord[];
  /** A record that is missing may have been committed. */
  readonly isCompacted: boolean;
}

export class AllOrNothing extends Checker {
  private readonly ledger: TransactionLedger;

  constructor(tally: Tally, ledger: TransactionLedger) {
    super(tally);
    this.ledger = ledger;
  }

  told(transaction: LedgerEntry, outcome: 'committed' | 'aborted'): void {
    this.looked();
    transaction.told = outcome;
    this.judge(transaction);
  }

  read({ partition, from, next, records, isCompacted }: CommittedRead): void {
    this.looked(next - from);
    const acknowledged = this.ledger.recordsIn(partition);
    const got = new Set(records.map(({ offset }) => offset));
    for (let offset = from; offset < next; offset += 1) {
      const transaction = acknowledged.get(offset)?.transaction;
      if (transaction === undefined) continue;
      if (got.has(offset)) transaction.shown ??= `${offset} of ${partition}`;
      else if (!isCompacted) transaction.hidden ??= `${offset} of ${partition}`;
      this.judge(transaction);
    }
  }

  private judge({ serial, told, shown, hidden }: LedgerEntry): void {
    if (hidden !== undefined && (told === 'committed' || shown !== undefined)) {
      const proof = told === 'committed' ? 'was committed' : `shows at ${shown}`;
      this.broken(`transaction ${serial} ${proof}, but a reader did not get ${hidden}`);
    }
    if (shown !== undefined && told === 'aborted') {
      this.broken(`transaction ${serial} was aborted, but a reader got ${shown}`);
    }
  }
}
