/** Renders transactions as text. */
import type { TransactionView } from '../../api/views/transactions.ts';
import { showCount, showDuration } from '../../base/format-units.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import type { TransactionsView } from '../../broker/diagnostics/health/list-open-transactions.ts';
import { isEnding, adviceFor } from '../../broker/diagnostics/health/transaction-advice.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { oneLine, renderTable, type Column } from '../output/table.ts';

/** Maximum number of overdue transactions to explain. The rest appear only in the table. */
const EXPLAINED_MAX = 5;

const COLUMNS: readonly Column<TransactionView>[] = [
  { head: 'TRANSACTIONAL-ID', cell: (one) => one.transactionalId },
  { head: 'STATE', cell: (one) => one.state },
  { head: 'PRODUCER', cell: (one) => one.producerId },
  { head: 'EPOCH', cell: (one) => one.producerEpoch },
  { head: 'AGE', cell: (one) => durationOf(one.openMs) },
  { head: 'TIME-OUT', cell: (one) => durationOf(one.timeoutMs) },
];

const LIST_COLUMNS: readonly Column<TransactionView>[] = [
  ...COLUMNS,
  {
    head: 'WAITING',
    cell: ({ holds }) =>
      holds.length === 0 ? undefined : holds.reduce((sum, one) => sum + one.waiting, 0),
  },
  { head: 'PARTITIONS', cell: (one) => showPartitions(one.partitions.map(showTopicPartition)) },
];

function durationOf(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : showDuration(ms);
}

export function renderList(views: readonly TransactionView[]): string {
  const overdue = views.filter(({ isOverdue }) => isOverdue).slice(0, EXPLAINED_MAX);
  return [renderTable(LIST_COLUMNS, views), ...overdue.map(renderAdvice)].join('\n');
}

/**
 * Returns notices that tell the user which information is missing from the list of transactions.
 */
export function noticesOf({ omitted, notAsked, coordinatorsProblem }: TransactionsView): string[] {
  return [
    ...(omitted > 0
      ? [`${showCount(omitted)} newer transactions are not shown; try --topic.`]
      : []),
    ...notAsked.map(
      ({ nodeId, reason }) => `The partitions that broker ${nodeId} leads are missing: ${reason}`,
    ),
    ...(coordinatorsProblem === undefined
      ? []
      : [`The transactional ids are missing: ${coordinatorsProblem}`]),
  ].map(oneLine);
}

export function renderTransaction(view: TransactionView): string {
  const holds = new Map(view.holds.map((one) => [showTopicPartition(one), one]));
  const columns: readonly Column<TopicPartition>[] = [
    { head: 'TOPIC', cell: (tp) => tp.topic },
    { head: 'PARTITION', cell: (tp) => tp.partition },
    { head: 'FIRST-OFFSET', cell: (tp) => holds.get(showTopicPartition(tp))?.firstOffset },
    { head: 'WAITING', cell: (tp) => holds.get(showTopicPartition(tp))?.waiting },
    ...(isEnding(view) ? [{ head: 'MARKER', cell: () => 'missing' }] : []),
  ];
  const parts = [renderTable(COLUMNS, [view])];
  if (view.partitions.length > 0) parts.push(renderTable(columns, view.partitions));
  if (view.isOverdue || isEnding(view)) parts.push(renderAdvice(view));
  return parts.join('\n');
}

function renderAdvice(view: TransactionView): string {
  const { text, next, command } = adviceFor(view);
  return `${oneLine(text)}\n  Next: ${oneLine(next)}\n  $ ${oneLine(command)}\n`;
}
