/**
 * Warns that consumers are blocked by a long-running transaction. Briefly open transactions are not
 * reported.
 */
import { Findings } from '../groups/stalled-group-diagnosis.tsx';
import '../groups/groups.css';
import { useView } from '../broker-client/use-api-subscription.ts';
import { keyOf, type TransactionRow, type TransactionsView } from './response-types.ts';

const INTERVAL_MS = 3000;
/**
 * The maximum number of blocking transactions to show here. The transactions page shows the rest.
 */
const SHOWN_MAX = 3;

/**
 * Shows a warning for each long-running transaction that blocks consumers of the topic. Renders
 * nothing if the user lacks permission to list transactions.
 */
export function BlockingTransactions({
  topic,
  partition,
}: {
  readonly topic: string;
  /** Show only the transactions that block this partition. Default: all partitions. */
  readonly partition?: number;
}) {
  const path = `/v1/topics/${encodeURIComponent(topic)}/transactions`;
  const { value } = useView<TransactionsView>(path, INTERVAL_MS).value;
  const rows = (value?.transactions ?? []).filter(({ holds }) =>
    holds.some((one) => partition === undefined || one.partition === partition),
  );
  return <Overdue rows={rows} />;
}

export function Overdue({ rows }: { readonly rows: readonly TransactionRow[] }) {
  const findings = rows
    .filter(({ isOverdue }) => isOverdue)
    .slice(0, SHOWN_MAX)
    .map((row) => {
      const { text, next, command } = row;
      return { kind: keyOf(row), level: 'problem', text, next, command } as const;
    });
  if (findings.length === 0) return null;
  return (
    <section aria-label="Transactions that block consumers">
      <Findings findings={findings} notAsked={[]} />
    </section>
  );
}
