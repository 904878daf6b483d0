/**
 * Reports open transactions that block a consumer group. The group's consumers cannot resolve this
 * themselves, and have to wait until the transactions end.
 */
import type { TransactionView } from '../../../api/views/transactions.ts';
import { showDuration } from '../../../base/format-units.ts';
import { GROUPS_TOPIC, showTopicPartition } from '../../../model/topic-partition.ts';
import { OVERDUE_MS } from '../health/list-open-transactions.ts';
import { adviceFor } from '../health/transaction-advice.ts';
import { showPartitions, type Finding } from '../../../api/views/group-diagnostic-finding.ts';
import type { GroupView, PartitionView } from './group-view.ts';

/**
 * The maximum number of transactions to report. These findings are nearly identical, so a few are
 * enough.
 */
const NAMED_MAX = 5;

export interface TransactionFacts {
  /**
   * The transactions that the client is allowed to see. They are looked up only if a transaction is
   * blocking the group.
   */
  readonly transactions?: readonly TransactionView[];
  /** The group's partition of `__consumer_offsets`. */
  readonly offsetsPartition?: number | undefined;
}

export function waitsForTransaction({ heldAt, isUnstable }: PartitionView): boolean {
  return heldAt !== undefined || isUnstable === true;
}

export function explainTransactions(
  { partitions }: GroupView,
  { transactions = [], offsetsPartition }: TransactionFacts,
  nowMs: number,
): Finding[] {
  const held = partitions.filter(({ heldAt }) => heldAt !== undefined);
  const pending = partitions.filter(({ isUnstable }) => isUnstable).map(showTopicPartition);
  const unexplained = new Map(held.map((one) => [showTopicPartition(one), one]));
  const findings = transactions.flatMap((view): Finding[] => {
    // A blocking transaction normally starts exactly at `heldAt`, the offset at which the group is
    // blocked. It can start earlier if retention has deleted its first records, so compare with
    // `<=`.
    const names = view.holds
      .filter((one) => one.firstOffset <= (unexplained.get(showTopicPartition(one))?.heldAt ?? -1))
      .map(showTopicPartition);
    for (const name of names) unexplained.delete(name);
    if (!view.isOverdue) return [];
    const advice = adviceFor(view);
    if (names.length > 0) {
      const text = `The group has read all available records of ${showPartitions(names)} and is blocked by a transaction. ${advice.text}`;
      return [
        { ...advice, kind: 'held-by-transaction', level: 'problem', partitions: names, text },
      ];
    }
    const hasOffsets = view.partitions.some(
      ({ topic, partition }) => topic === GROUPS_TOPIC && partition === offsetsPartition,
    );
    if (!hasOffsets || pending.length === 0) return [];
    const text = `The group's offsets for ${showPartitions(pending)} are pending in a transaction, which blocks any consumer that starts there. ${advice.text}`;
    return [
      { ...advice, kind: 'offsets-in-transaction', level: 'problem', partitions: pending, text },
    ];
  });
  return [...findings.slice(0, NAMED_MAX), ...unnamed([...unexplained.values()], nowMs)];
}

/**
 * Reports a blocking transaction without identifying it, for a client that is not allowed to see
 * the transactions. The transaction's age is estimated from record timestamps. The producer sets
 * those timestamps and they may be wrong, so the finding only has the level `notice`.
 */
function unnamed(held: readonly PartitionView[], nowMs: number): Finding[] {
  const old = held.filter(({ unreadSinceMs = nowMs }) => nowMs - unreadSinceMs >= OVERDUE_MS);
  if (old.length === 0) return [];
  const names = old.map(showTopicPartition);
  const sinceMs = old.reduce((least, one) => Math.min(least, one.unreadSinceMs!), nowMs);
  return [
    {
      kind: 'held-by-transaction',
      level: 'notice',
      partitions: names,
      text: `The group has read all available records of ${showPartitions(names)} and is blocked by a transaction whose first record is ${showDuration(nowMs - sinceMs)} old.`,
      next: 'Find out which transaction it is.',
      command: 'npx flotilla txn list',
    },
  ];
}
