/**
 * The invariant checkers for transactions, and the record of all transactions (the ledger) that
 * they share.
 */
import type { CoverageCounts } from '../coverage-counts.ts';
import { TransactionAtomicity, type CommittedRead } from './transaction-atomicity.ts';
import { CommittedLastValues } from './committed-last-values.ts';
import { TransactionHistory } from './transaction-history.ts';
import { NoAbortedRead } from './no-aborted-read.ts';
import { AtomicOffsetCommit } from './atomic-offset-commit.ts';
import { StableOffsetAdvances } from './stable-offset-advances.ts';

export class TransactionCheckers {
  readonly ledger = new TransactionHistory();
  readonly allOrNothing: TransactionAtomicity;
  readonly stableOffsetMoves: StableOffsetAdvances;
  readonly offsetsAgree: AtomicOffsetCommit;
  readonly lastValues: CommittedLastValues;
  private readonly noAbortedRead: NoAbortedRead;

  constructor(
    tallies: CoverageCounts,
    run: { readonly hasTransactions: boolean; readonly hasCompaction: boolean },
  ) {
    const tallyOf = (checker: string, isDue = run.hasTransactions) => {
      if (!isDue) tallies.excuse(checker);
      return tallies.of(checker);
    };
    const { ledger } = this;
    this.allOrNothing = new TransactionAtomicity(tallyOf('TransactionAtomicity'), ledger);
    this.noAbortedRead = new NoAbortedRead(tallyOf('NoAbortedRead'), ledger);
    this.stableOffsetMoves = new StableOffsetAdvances(tallyOf('StableOffsetAdvances'));
    this.offsetsAgree = new AtomicOffsetCommit(tallyOf('AtomicOffsetCommit'), ledger);
    const hasBoth = run.hasTransactions && run.hasCompaction;
    this.lastValues = new CommittedLastValues(tallyOf('CommittedLastValues', hasBoth), ledger);
  }

  read(read: CommittedRead): void {
    this.noAbortedRead.read(read);
    this.allOrNothing.read(read);
  }
}
