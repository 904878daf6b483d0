import { useSignal } from '@preact/signals';
import { Button } from '../components/button.tsx';
import { canWrite } from '../broker-client/send-mutating-request.ts';
import { DeleteTopic } from './delete-topic.tsx';

/**
 * The Delete button in a row of the topic list. It is left out of the tab order, because keyboard
 * users can delete the topic from the topic's own page.
 */
export function DeleteFromList({ name }: { readonly name: string }) {
  const isOpen = useSignal(false);
  if (!canWrite.value) return null;
  return (
    <span class="row-action">
      <Button
        kind="link"
        isInTabOrder={false}
        label={`Delete ${name}`}
        onClick={() => (isOpen.value = true)}
      >
        Delete
      </Button>
      {isOpen.value && <DeleteTopic name={name} onClose={() => (isOpen.value = false)} />}
    </span>
  );
}
