import { useSignal } from '@preact/signals';
import { countOf } from '../../base/format-units.ts';
import { FormDialog } from '../components/form-dialog.tsx';
import { write } from '../broker-client/send-mutating-request.ts';
import type { TopicView } from './response-types.ts';

export function AddPartitions({
  topic: { name, topicId, partitions },
  onClose,
}: {
  readonly topic: TopicView;
  readonly onClose: () => void;
}) {
  const partitionCount = partitions.length;
  const wanted = useSignal(String(partitionCount + 1));
  const more = Number(wanted.value) - partitionCount;
  const isPossible = Number.isSafeInteger(more) && more > 0;
  return (
    <FormDialog
      title={`Add partitions to ${name}`}
      action={isPossible ? `Add ${countOf(more, 'partition')}` : 'Add'}
      isIncomplete={!isPossible}
      onClose={onClose}
      submit={() =>
        write((broker) => broker.addPartitions(name, partitionCount + more, { topicId }))
      }
    >
      <label>
        Total partitions
        <input
          type="number"
          min={partitionCount + 1}
          value={wanted.value}
          autofocus
          onInput={({ currentTarget }) => (wanted.value = currentTarget.value)}
        />
      </label>
      <p class="quiet">
        It has {countOf(partitionCount, 'partition')} now, and the number can never be reduced. New
        records may go to a different partition than earlier records with the same key, so ordering
        between them is lost.
      </p>
    </FormDialog>
  );
}
