/**
 * Checks that a group's offset is committed atomically with the records of the same transaction.
 *
 * In this workload, transaction number N commits the offset N. So an offset fetch must return the
 * number of the group's latest committed transaction. An older number is allowed only if the
 * response is marked as unstable.
 */
import { Checker, type Tally } from '../checker-base-class.ts';
import { isCommitted, mayBeCommitted, type TransactionHistory } from './transaction-history.ts';

interface Fetched {
  readonly offset: number | undefined;
  readonly isUnstable?: true;
}

export class AtomicOffsetCommit extends Checker {
  private readonly ledger: TransactionHistory;

  constructor(tally: Tally, ledger: TransactionHistory) {
    super(tally);
    this.ledger = ledger;
  }

  /**
   * Call this when sending an offset fetch, and pass the result to `fetched`. Returns the serial
   * number of the group's latest committed transaction, or -1 if there is none.
   */
  asking(groupId: string): number {
    return this.ledger.sendersTo(groupId).findLast(isCommitted)?.serial ?? -1;
  }

  fetched(groupId: string, { offset, isUnstable }: Fetched, committedWhenAsked: number): void {
    this.countCheck();
    if (isUnstable !== true && (offset ?? -1) < committedWhenAsked) {
      this.broken(
        `${groupId} is at ${offset}, but transaction ${committedWhenAsked} has committed`,
      );
    }
    if (offset === undefined) return;
    const sender = this.ledger.sendersTo(groupId).find(({ serial }) => serial === offset);
    if (sender === undefined || !mayBeCommitted(sender)) {
      this.broken(`${groupId} is at ${offset}, but that transaction has not committed`);
    }
    sender.shown ??= `the offset of ${groupId}`;
  }
}
