/**
 * Checks that a consumer group receives every record, regardless of joins, leaves and crashes. A
 * member may receive a record only if every earlier record was delivered to some member or deleted
 * by retention. Duplicates after a rebalance are allowed, because commits lag behind processing.
 *
 * The check runs for every record that a member's handler receives. It runs again at the end, once
 * the group has had time to catch up.
 */
import { Checker, type Tally } from './checker-base-class.ts';

export class GroupDeliversAll extends Checker {
  private readonly partition: string;
  private readonly mayLosePrefix: boolean;
  /** Every offset below this was delivered to some member, or deleted. */
  private end = 0;

  constructor(tally: Tally, options: { partition: string; mayLosePrefix: boolean }) {
    super(tally);
    this.partition = options.partition;
    this.mayLosePrefix = options.mayLosePrefix;
  }

  get deliveredEnd(): number {
    return this.end;
  }

  delivered(offset: number): void {
    this.countCheck();
    if (offset > this.end && !this.mayLosePrefix) {
      this.broken(`${this.partition}: a group is at ${offset}, and was never given ${this.end}`);
    }
    this.end = Math.max(this.end, offset + 1);
  }
}
