/**
 * The history of the transactions in a simulation run. For each transaction, it records the outcome
 * that the producer saw, and whether consumers received or skipped its records.
 */

export interface LedgerEntry {
  /**
   * A number that increases with each transaction of the run. It appears in the values of the
   * transaction's records, and the transaction also commits it as a consumer group offset.
   */
  readonly serial: number;
  /**
   * What the producer knows about the transaction's outcome. The producer requests a commit only
   * after all its writes are acknowledged. If the response never arrives, the value stays 'asked to
   * commit'.
   */
  told: 'open' | 'asked to commit' | 'committed' | 'aborted';
  /**
   * The first record or committed offset of this transaction that a reader saw, as text for error
   * messages.
   */
  shown?: string;
  /** Describes where a reader first skipped a record of this transaction. */
  hidden?: string;
}

export interface LedgerRecord {
  readonly transaction: LedgerEntry;
  readonly key: string;
  /** The record's value, or null for a tombstone. */
  readonly value: string | null;
}

/**
 * The serial number of the first transaction. Each transaction commits its serial number as a
 * consumer group offset, which the simulation later reads back. The number 0 would not work,
 * because the broker returns the log start offset in place of a committed offset of 0.
 */
const FIRST_SERIAL = 1;

export class TransactionHistory {
  readonly entries: LedgerEntry[] = [];
  private readonly partitions = new Map<string, Map<number, LedgerRecord>>();
  private readonly groups = new Map<string, LedgerEntry[]>();

  begin(): LedgerEntry {
    const entry: LedgerEntry = { serial: FIRST_SERIAL + this.entries.length, told: 'open' };
    this.entries.push(entry);
    return entry;
  }

  /** The acknowledged records, by offset. */
  recordsIn(partition: string): Map<number, LedgerRecord> {
    if (!this.partitions.has(partition)) this.partitions.set(partition, new Map());
    return this.partitions.get(partition)!;
  }

  /** One past the offset of the partition's last acknowledged record. */
  endOf(partition: string): number {
    return Math.max(-1, ...this.recordsIn(partition).keys()) + 1;
  }

  /** Returns the transactions that have tried to commit an offset for this consumer group. */
  sendersTo(groupId: string): LedgerEntry[] {
    if (!this.groups.has(groupId)) this.groups.set(groupId, []);
    return this.groups.get(groupId)!;
  }
}

export function isCommitted({ told, shown }: LedgerEntry): boolean {
  return told === 'committed' || shown !== undefined;
}

export function mayBeCommitted({ told, hidden }: LedgerEntry): boolean {
  return (told === 'committed' || told === 'asked to commit') && hidden === undefined;
}
