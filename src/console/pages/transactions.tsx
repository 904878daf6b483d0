/** `#/transactions`: the open transactions, and which of them block consumers. */
import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { countOf } from '../../base/format-units.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { Badge, type Tone } from '../components/badge.tsx';
import { Incomplete, Show } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { nameOf } from '../groups/response-types.ts';
import { useView } from '../broker-client/use-api-subscription.ts';
import { count, duration } from '../format-values.ts';
import { AbortButton, AbortTransaction } from '../transactions/abort-transaction.tsx';
import { Overdue } from '../transactions/blocking-transactions.tsx';
import {
  keyOf,
  type TransactionRow,
  type TransactionsView,
} from '../transactions/response-types.ts';

const LABELS: Partial<Record<TransactionRow['state'], string>> = {
  Ongoing: 'open',
  PrepareCommit: 'committing',
  PrepareAbort: 'aborting',
  Hanging: 'hanging',
};

function labelOf({ state }: TransactionRow): string {
  return LABELS[state] ?? 'unknown';
}

function toneOf({ state, isOverdue }: TransactionRow): Tone {
  if (state === 'Hanging') return 'bad';
  return isOverdue ? 'wait' : 'plain';
}

function waitingOf({ holds }: TransactionRow): number {
  return holds.reduce((sum, { waiting }) => sum + waiting, 0);
}

function columnsWith(choose: (row: TransactionRow) => void): readonly Column<TransactionRow>[] {
  return [
    {
      title: 'Transaction',
      value: ({ transactionalId, producerId }) => transactionalId ?? `producer ${producerId}`,
      weight: 2.6,
    },
    {
      title: 'State',
      value: labelOf,
      cell: (row) => <Badge tone={toneOf(row)}>{labelOf(row)}</Badge>,
      weight: 1.7,
    },
    {
      title: 'Partitions',
      value: ({ partitions }) => showPartitions(partitions.map(nameOf)),
      isExtra: true,
      weight: 3,
    },
    {
      title: 'Producer',
      value: ({ producerId }) => producerId,
      cell: ({ producerId }) => String(producerId),
      isNumber: true,
      isExtra: true,
    },
    {
      title: 'Blocked offsets',
      value: waitingOf,
      cell: (row) => count(waitingOf(row)),
      isNumber: true,
      isExtra: true,
      weight: 1.7,
    },
    {
      title: 'Age',
      value: ({ openMs }) => openMs,
      cell: ({ openMs }) => duration(openMs),
      isNumber: true,
      weight: 1.1,
    },
    {
      title: 'Timeout',
      value: ({ timeoutMs }) => timeoutMs,
      cell: ({ timeoutMs }) => duration(timeoutMs),
      isNumber: true,
      isExtra: true,
    },
    {
      title: 'Action',
      value: () => undefined,
      cell: (row) => <AbortButton row={row} onClick={() => choose(row)} />,
      weight: 1.4,
    },
  ];
}

export function Transactions() {
  const view = useView<TransactionsView>('/v1/transactions', 2000);
  // Store the row that the user chose for the dialog, because the list of transactions keeps
  // refreshing while the dialog is open.
  const chosen = useSignal<TransactionRow | undefined>(undefined);
  const columns = useMemo(() => columnsWith((row) => (chosen.value = row)), [chosen]);
  return (
    <>
      <h1>Open transactions</h1>
      <Show view={view}>
        {(shown) => (
          <>
            <Overdue rows={shown.transactions} />
            <Incomplete notice={missingIn(shown)} />
            <Table
              label="Open transactions"
              noun="transaction"
              isPartial={missingIn(shown) !== undefined}
              rows={shown.transactions}
              columns={columns}
              keyOf={keyOf}
              empty={
                missingIn(shown)
                  ? 'It is not known whether any transactions are open.'
                  : 'There are no open transactions.'
              }
            />
          </>
        )}
      </Show>
      {chosen.value !== undefined && (
        <AbortTransaction row={chosen.value} onClose={() => (chosen.value = undefined)} />
      )}
    </>
  );
}

function missingIn({
  omitted,
  notAsked,
  coordinatorsProblem,
}: TransactionsView): string | undefined {
  const sentences = [
    ...(omitted > 0 ? [`The list omits ${countOf(omitted, 'newer transaction')}.`] : []),
    ...notAsked.map(({ nodeId }) => `The partitions that broker ${nodeId} leads are missing.`),
    ...(coordinatorsProblem === null
      ? []
      : [`The transactional ids are missing: ${coordinatorsProblem}`]),
  ];
  return sentences.join(' ') || undefined;
}
