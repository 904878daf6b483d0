import { useSignal } from '@preact/signals';
import { retentionText } from '../../model/retention-text.ts';
import { Button } from '../components/button.tsx';
import { FormDialog } from '../components/form-dialog.tsx';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { useRights } from '../broker-client/cluster-permissions.ts';
import { write } from '../broker-client/send-mutating-request.ts';
import { useView } from '../broker-client/use-api-subscription.ts';
import { textsIn } from '../form-field-reader.ts';
import type { ClusterView } from '../response-types.ts';
import { href } from '../router.ts';
import { topicFrom } from './create-topic-request.ts';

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
  const controller = useView<ClusterView>('/v1/cluster').value.value?.controller;
  const defaults = useView<{ readonly settings: readonly { name: string; value: string }[] }>(
    controller == null ? undefined : `/v1/brokers/${controller}/settings`,
    60_000,
  ).value.value?.settings;
  const chosen = useSignal<Readonly<Record<string, string>>>({});
  const retention = retentionText(
    (config) =>
      chosen.value[config] ?? defaults?.find(({ name }) => name === `log.${config}`)?.value,
  );
  const onInput = ({
    currentTarget: { form },
  }: {
    currentTarget: { form: HTMLFormElement | null };
  }) => {
    try {
      chosen.value = topicFrom(textsIn(form!)).configs ?? {};
    } catch {
      // A setting is only half typed. Submitting it shows the error.
    }
  };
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
          <input name="partitionCount" type="number" min={1} placeholder="broker default" />
        </label>
        <label>
          Replication factor
          <input name="replicationFactor" type="number" min={1} placeholder="broker default" />
        </label>
        <label>
          Retention
          <select name="retention.ms" onInput={onInput}>
            <option value="">broker default</option>
            <option value={DAY_MS / 24}>1 hour</option>
            <option value={DAY_MS}>1 day</option>
            <option value={7 * DAY_MS}>7 days</option>
            <option value={30 * DAY_MS}>30 days</option>
            <option value={365 * DAY_MS}>1 year</option>
            <option value={-1}>unlimited</option>
          </select>
        </label>
        <label>
          Cleanup policy{' '}
          <select name="cleanup.policy" onInput={onInput}>
            <option value="">broker default</option>
            <option value="delete">delete old records</option>
            <option value="compact">compact: keep the latest record for each key</option>
            <option value="compact,delete">compact and delete</option>
          </select>
        </label>
      </div>
      {retention && <p class="quiet">{retention}</p>}
      <details>
        <summary>Other settings</summary>
        <label>
          One per line
          <textarea
            name="configs"
            rows={3}
            onInput={onInput}
            spellcheck={false}
            placeholder="max.message.bytes = 2000000"
          />
        </label>
      </details>
    </FormDialog>
  );
}
