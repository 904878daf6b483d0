/**
 * Checks every offset that a client fetches for a consumer group. The offset must not be lower than
 * an acknowledged commit, even after a coordinator change, and must not be higher than the last
 * attempted commit. There is one exception: a commit with an unknown outcome may be applied late,
 * and may then lower the offset.
 *
 * A `CommitLedger` records the commits of one group on one partition. The simulated client commits
 * the offsets 1, 2, 3 and so on, in that order.
 */
import { Checker } from './checker-base-class.ts';

export class CommitLedger {
  readonly name: string;
  tried = 0;
  acknowledged = 0;
  readonly mayComeLate = new Set<number>();

  constructor(name: string) {
    this.name = name;
  }
}

export class GroupOffsetMonotone extends Checker {
  /**
   * Checks a fetched offset. `acknowledgedWhenAsked` is the highest acknowledged commit at the time
   * when the request was sent. An offset of 0 means that nothing is committed.
   */
  fetched(ledger: CommitLedger, offset: number, acknowledgedWhenAsked: number): void {
    this.countCheck();
    const isOld = offset < acknowledgedWhenAsked && !ledger.mayComeLate.has(offset);
    if (!isOld && offset <= ledger.tried) return;
    this.broken(
      `${ledger.name} was committed up to ${acknowledgedWhenAsked} and is ${offset}, tried were ${ledger.tried}`,
    );
  }
}
