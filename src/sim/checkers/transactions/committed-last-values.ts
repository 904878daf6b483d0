/**
 * Checks that each key of a compacted topic ends up with its last committed value. Compaction must
 * not remove that value because of a later aborted record, and a deleted key must stay deleted. The
 * check runs on each replica after all transactions have ended.
 */
import { Checker, type Tally } from '../checker-base-class.ts';
import type { KeyedRecord } from '../last-values.ts';
import { isCommitted, mayBeCommitted, type TransactionHistory } from './transaction-history.ts';

export class CommittedLastValues extends Checker {
  private readonly ledger: TransactionHistory;

  constructor(tally: Tally, ledger: TransactionHistory) {
    super(tally);
    this.ledger = ledger;
  }

  /**
   * Checks the last value of each key on one broker. `records` is everything that a read_committed
   * consumer gets from that broker.
   */
  compare(partition: string, broker: number, records: readonly KeyedRecord[]): void {
    const found = new Map(records.map(({ key, value }) => [key, value]));
    const allowed = this.allowedValues(partition);
    this.countCheck(allowed.size);
    for (const [key, values] of allowed) {
      const value = found.get(key) ?? null;
      if (values.includes(value)) continue;
      this.broken(
        `${key} of ${partition} is ${value} on ${broker}, and ${values[0]} was committed`,
      );
    }
  }

  /**
   * Returns the values that each key is allowed to end up with: its last committed value, and any
   * later value from a transaction whose outcome is unknown.
   */
  private allowedValues(partition: string): Map<string, (string | null)[]> {
    const allowed = new Map<string, (string | null)[]>();
    const written = [...this.ledger.recordsIn(partition)].sort(([a], [b]) => a - b);
    for (const [, { transaction, key, value }] of written) {
      if (isCommitted(transaction)) allowed.set(key, [value]);
      else if (mayBeCommitted(transaction))
        allowed.set(key, [...(allowed.get(key) ?? [null]), value]);
    }
    return allowed;
  }
}
