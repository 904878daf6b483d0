/** The pending scheduled records of a topic, each with a button that cancels it. */
import { useSignal } from '@preact/signals';
import { shellWord } from '../../base/shell-quoting.ts';
import { Button } from '../components/button.tsx';
import { FormDialog } from '../components/form-dialog.tsx';
import { Show, Incomplete } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { Time } from '../components/time.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { administer } from '../broker-client/call-admin-operation.ts';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { useView } from '../broker-client/use-api-subscription.ts';
import { bytes, count } from '../format-values.ts';
import type { TopicView } from './response-types.ts';
import { partitionsIn, unavailableNotice } from '../../api/views/unavailable-partitions.ts';
import { SCHEDULE_TOPIC } from '../../model/topic-partition.ts';

interface Row {
  readonly id: string;
  readonly dueMs: number;
  readonly partition: number;
  readonly key: string | null;
  readonly keyBase64?: string;
  readonly valueBytes: number;
}

interface ScheduledView {
  readonly total: number | null;
  readonly records: readonly Row[];
  readonly unlisted?: readonly number[];
}

const COLUMNS: readonly Column<Row>[] = [
  { title: 'Id', value: ({ id }) => id, weight: 2 },
  {
    title: 'Due',
    value: ({ dueMs }) => dueMs,
    cell: ({ dueMs }) => <Time ms={dueMs} />,
    weight: 2,
  },
  { title: 'Key', value: ({ key, keyBase64 }) => key ?? keyBase64 ?? '', weight: 2, isExtra: true },
  { title: 'Partition', value: ({ partition }) => partition, isNumber: true, isExtra: true },
  {
    title: 'Size',
    value: ({ valueBytes }) => valueBytes,
    cell: ({ valueBytes }) => bytes(valueBytes),
    isNumber: true,
    isExtra: true,
  },
];

export function Scheduled({ topic: { name, allowed } }: { readonly topic: TopicView }) {
  const view = useView<ScheduledView>(`/v1/topics/${encodeURIComponent(name)}/scheduled`, 2000);
  const cancelling = useSignal<string | undefined>(undefined);
  const action: Column<Row> = {
    title: 'Action',
    value: () => '',
    cell: ({ id }) => (
      <Button
        kind="link"
        label={`Cancel ${id}`}
        whyNot={blockedReason('write', `topic ${shellWord(name)}`, allowed)}
        onClick={() => (cancelling.value = id)}
      >
        Cancel
      </Button>
    ),
  };
  const { value: id } = cancelling;
  return (
    <>
      <Show view={view}>
        {({ total, records, unlisted }) => (
          <>
            <Incomplete notice={unavailableNotice(partitionsIn(SCHEDULE_TOPIC, unlisted))} />
            {total !== null && total > records.length && (
              <p class="quiet">
                Showing the first {count(records.length)} of {count(total)} scheduled records.
              </p>
            )}
            <Table
              label="Scheduled records"
              rows={records}
              columns={[...COLUMNS, action]}
              keyOf={(row) => row.id}
              empty={
                unlisted
                  ? 'The other partitions hold none.'
                  : 'No records are scheduled for this topic.'
              }
            />
          </>
        )}
      </Show>
      {id !== undefined && (
        <FormDialog
          title="Cancel this scheduled record?"
          action="Cancel the record"
          kind="danger"
          onClose={() => (cancelling.value = undefined)}
          submit={() => cancel(name, id)}
        >
          <p>
            <UserText text={id} /> will not be delivered.
          </p>
        </FormDialog>
      )}
    </>
  );
}

async function cancel(topic: string, id: string): Promise<void> {
  const { cancelledIds } = await administer({ cancelScheduled: { topic, ids: [id] } });
  if (cancelledIds?.ids?.length !== 1) throw new Error('The record is no longer pending.');
}
