import { useSignal } from '@preact/signals';
import { Button } from '../components/button.tsx';
import { FormDialog } from '../components/form-dialog.tsx';
import { blockedReason } from '../live/blocked-reasons.ts';
import { useRights } from '../live/rights.ts';
import { write } from '../live/write.ts';
import { href } from '../router.ts';
import { topicFrom } from './new-topic.ts';

export function CreateTopic() {
  const isOpen = useSignal(false);
  const rights = useRights();
  const allowed = rights?.createsTopics === false ? [] : undefined;
  return (
    <>
      <Button
        whyNot={blockedReason('create', 'cluster', allowed)}
        onClick={() => (isOpen.value = true)}
      >
        New topic
      </Button>
      {isOpen.value && <CreateDialog onClose={() => (isOpen.value = false)} />}
    </>
  );
}

const DAY_MS = 86_400_000;

function CreateDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <FormDialog
      title="New topic"
      action="Create"
      onClose={onClose}
      submit={async (text) => {
        const topic = topicFrom(text);
        await write((broker) => broker.createTopic(topic));
        return href`/topics/${topic.name}`;
      }}
    >
      <label>
        Name
        <input
          name="name"
          required
          autofocus
          maxLength={249}
          autocomplete="off"
          spellcheck={false}
        />
      </label>
      <div class="side-by-side">
        <label>
          Partitions
          <input name="partitionCount" type="number" min={1} placeholder="as the brokers say" />
        </label>
        <label>
          Replicas of each
          <input name="replicationFactor" type="number" min={1} placeholder="as the brokers say" />
        </label>
        <label>
          Keep messages for
          <select name="retention.ms">
            <option value="">as long as the brokers say</option>
            <option value={DAY_MS / 24}>1 hour</option>
            <option value={DAY_MS}>1 day</option>
            <option value={7 * DAY_MS}>7 days</option>
            <option value={30 * DAY_MS}>30 days</option>
            <option value={365 * DAY_MS}>1 year</option>
            <option value={-1}>ever</option>
          </select>
        </label>
        <label>
          Then
          <select name="cleanup.policy">
            <option value="">do as the brokers say</option>
            <option value="delete">delete them</option>
            <option value="compact">never delete the last one of a key</option>
            <option value="compact,delete">delete them, and older ones of a key before</option>
          </select>
        </label>
      </div>
      <details>
        <summary>Other settings</summary>
        <label>
          One a line
          <textarea
            name="configs"
            rows={3}
            spellcheck={false}
            placeholder="max.message.bytes = 2000000"
          />
        </label>
      </details>
    </FormDialog>
  );
}
