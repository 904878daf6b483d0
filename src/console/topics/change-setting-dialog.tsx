import { useSignal } from '@preact/signals';
import { useRef } from 'preact/hooks';
import {
  cleanupConfigsIn,
  describeLoss,
  isAboutCleanup,
  UNKNOWN_LOSS,
} from '../../api/config-loss.ts';
import { protectionIn } from '../../model/protection.ts';
import { Button } from '../components/button.tsx';
import { FormDialog } from '../components/form-dialog.tsx';
import { Loading } from '../components/states.tsx';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { write } from '../broker-client/send-mutating-request.ts';
import { usePreview } from '../broker-client/use-preview.ts';
import { plainConfigs } from './create-topic-request.ts';
import { Losses, useCurrentTopic } from './data-loss-warning.tsx';
import { settingText } from './format-setting-value.ts';
import type { TopicView } from './response-types.ts';

interface ChangeSettingProps {
  readonly topic: TopicView;
  readonly name: string;
  readonly value: string;
  /** The value that applies if the topic does not set one. */
  readonly inherited: string;
  readonly isOwn: boolean;
}

export function ChangeSetting(props: ChangeSettingProps) {
  const isOpen = useSignal(false);
  return (
    <>
      <Button
        kind="link"
        label={`Change ${props.name}`}
        whyNot={blockedReason('alter-configs', `topic ${props.topic.name}`, props.topic.allowed)}
        onClick={() => (isOpen.value = true)}
      >
        Change
      </Button>
      {isOpen.value && <ChangeDialog {...props} onClose={() => (isOpen.value = false)} />}
    </>
  );
}

function ChangeDialog(props: ChangeSettingProps & { readonly onClose: () => void }) {
  const { topic, name, value, inherited, isOwn, onClose } = props;
  const { topicId } = useRef(topic).current;
  const text = useSignal(value);
  const isReset = useSignal(false);
  const current = useCurrentTopic(topic.name);
  let next = '';
  let fault: string | undefined;
  try {
    next = isReset.value ? inherited : plainConfigs({ [name]: text.value.trim() })[name]!;
  } catch (error) {
    fault = (error as Error).message;
  }
  const isChange = isReset.value || (next !== '' && next !== value);
  const before = isAboutCleanup(name) ? cleanupConfigsIn(topic.configs!) : { [name]: value };
  const sizes = sizesOf(topic);
  // New records do not outdate the preview, or a busy topic could never be changed.
  const latest = useRef(sizes);
  latest.current = sizes;
  // The broker refuses every change that would make a protected topic lose records.
  const mayLose = isChange && isAboutCleanup(name) && protectionIn(topic.configs) !== 'topic';
  const preview = usePreview(
    mayLose
      ? async (broker) => {
          const change = {
            topic: topic.name,
            before,
            changes: { [name]: next },
            nowMs: Date.now(),
          };
          const found = describeLoss(broker, { ...change, sizes: latest.current });
          return { loss: await found.catch(() => UNKNOWN_LOSS) };
        }
      : undefined,
    [next, before, sizes?.some(({ startOffset, endOffset }) => endOffset > startOffset)],
    true,
  ).value;
  const loss = preview?.loss;
  const isLoading = mayLose && !(preview && (loss === undefined || current.isKnown));
  const changes = { [name]: isReset.value ? null : next };
  return (
    <FormDialog
      title={`Change ${name} of ${topic.name}`}
      action={loss ? 'Change and delete records' : 'Change'}
      kind={loss ? 'danger' : 'main'}
      isIncomplete={!isChange || isLoading}
      refusal={fault ?? current.refusal}
      onClose={onClose}
      submit={() =>
        write((broker) =>
          broker.alterTopicConfig(topic.name, changes, { topicId, configs: before }),
        )
      }
    >
      <label>
        New value
        <input
          value={text.value}
          disabled={isReset.value}
          autofocus
          autocomplete="off"
          spellcheck={false}
          onInput={({ currentTarget }) => (text.value = currentTarget.value)}
        />
      </label>
      {isOwn && (
        <label class="check">
          <input
            type="checkbox"
            onChange={({ currentTarget }) => (isReset.value = currentTarget.checked)}
          />
          Reset to the default, {settingText(name, inherited)}
        </label>
      )}
      <p class="old-and-new" role="status">
        {settingText(name, value)} <span aria-label="becomes">→</span>{' '}
        <strong>{next === '' ? '…' : settingText(name, next)}</strong>
      </p>
      {isLoading ? (
        <Loading />
      ) : (
        loss && (
          <>
            <Losses name={topic.name}>
              This <strong>{loss}</strong>
            </Losses>
            {/* Otherwise Enter after a mistyped value would delete them. */}
            <label class="check" key={next}>
              <input type="checkbox" required />
              Delete these records
            </label>
          </>
        )
      )}
    </FormDialog>
  );
}

function sizesOf({ partitions }: TopicView) {
  const sizes = partitions.flatMap(({ partition, startOffset, endOffset, sizeBytes }) =>
    startOffset === null || endOffset === null || sizeBytes === null
      ? []
      : { partition, startOffset, endOffset, sizeBytes },
  );
  return sizes.length < partitions.length ? undefined : sizes;
}
