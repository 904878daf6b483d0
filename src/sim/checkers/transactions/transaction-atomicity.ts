/**
 * Checks that read_committed readers get either all records of a transaction or none. They must get
 * all records if the commit was acknowledged, and none if the transaction was aborted. If the
 * producer got no response, both outcomes are allowed. The check covers every response to such a
 * reader and every outcome reported to a producer.
 */
import { Checker, type Tally } from '../checker-base-class.ts';
import type { KeyedRecord } from '../last-values.ts';
import type { LedgerEntry, TransactionHistory } from './transaction-history.ts';

/** One response to a read_committed reader. */
export interface CommittedRead {
  readonly partition: string;
  readonly from: number;
  /** The offset from which the reader fetches next. */
  readonly next: number;
  readonly records: readonly KeyedRecord[];
  /**
   * True if the topic is compacted. A record that is missing from the response then does not show
   * that its transaction was aborted, because compaction may have removed the record.
   */
  readonly isCompacted: boolean;
}

export class TransactionAtomicity extends Checker {
  private readonly ledger: TransactionHistory;

  constructor(tally: Tally, ledger: TransactionHistory) {
    super(tally);
    this.ledger = ledger;
  }

  told(transaction: LedgerEntry, outcome: 'committed' | 'aborted'): void {
    this.countCheck();
    transaction.told = outcome;
    this.judge(transaction);
  }

  read({ partition, from, next, records, isCompacted }: CommittedRead): void {
    this.countCheck(next - from);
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
