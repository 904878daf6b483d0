/** Says that readers wait for a transaction. One that is open for a moment is not worth a word. */
import { Findings } from '../groups/findings.tsx';
import '../groups/groups.css';
import { useView } from '../live/use-view.ts';
import { keyOf, type TransactionRow, type TransactionsView } from './shapes.ts';

const INTERVAL_MS = 3000;
/** The page of the transactions has the others. */
const SHOWN_MAX = 3;

/** Nothing for a user who may not ask. */
export function HeldBack({
  topic,
  partition,
}: {
  readonly topic: string;
  /** Undefined: any. */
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
    <section aria-label="Transactions that hold readers back">
      <Findings findings={findings} notAsked={[]} />
    </section>
  );
}
