/** The actions that apply to a whole topic. */
import { useSignal } from '@preact/signals';
import {
  DELETE_ENABLE,
  liftCommand,
  protectCommand,
  protectionIn,
} from '../../model/protection.ts';
import { FormDialog } from '../components/form-dialog.tsx';
import { write } from '../broker-client/send-mutating-request.ts';
import { Menu } from '../components/menu.tsx';
import { blockedReason, type BlockedReason } from '../broker-client/permission-denied-reasons.ts';
import { AddPartitions } from './add-partitions.tsx';
import { DeleteTopic } from './delete-topic.tsx';
import { EmptyTopic } from './empty-topic.tsx';
import type { TopicView } from './response-types.ts';

type Action = 'add-partitions' | 'protect' | 'lift' | 'empty' | 'delete';

export function TopicActions({ topic }: { readonly topic: TopicView }) {
  const open = useSignal<Action | undefined>(undefined);
  const { name, allowed } = topic;
  const whyBlocked = (operation: string) => blockedReason(operation, `topic ${name}`, allowed);
  const protection = protectionIn(topic.configs);
  const ifProtected: BlockedReason | undefined = protection && {
    text: 'This topic is protected. To lift the protection, set its delete.topic.enable to true:',
    command: liftCommand(name),
  };
  const onClose = (): void => void (open.value = undefined);
  return (
    <div>
      <Menu
        label="Actions"
        items={[
          {
            label: 'Add partitions',
            whyNot: whyBlocked('alter'),
            onSelect: () => (open.value = 'add-partitions'),
          },
          {
            label: protection === 'topic' ? 'Lift the protection' : 'Protect topic',
            whyNot: blockedReason(
              'alter-configs',
              `topic ${name}`,
              allowed,
              (protection === 'topic' ? liftCommand : protectCommand)(name),
            ),
            onSelect: () => (open.value = protection === 'topic' ? 'lift' : 'protect'),
          },
          {
            label: 'Empty topic',
            isDestructive: true,
            whyNot:
              whyBlocked('delete') ??
              (protection === 'topic' ? ifProtected : compactedReason(topic)),
            onSelect: () => (open.value = 'empty'),
          },
          {
            label: 'Delete topic',
            isDestructive: true,
            whyNot: whyBlocked('delete') ?? ifProtected,
            onSelect: () => (open.value = 'delete'),
          },
        ]}
      />
      {open.value === 'add-partitions' && <AddPartitions topic={topic} onClose={onClose} />}
      {(open.value === 'protect' || open.value === 'lift') && (
        <Protection topic={topic} isLifted={open.value === 'lift'} onClose={onClose} />
      )}
      {open.value === 'empty' && <EmptyTopic topic={topic} onClose={onClose} />}
      {open.value === 'delete' && <DeleteTopic name={name} onClose={onClose} next="/topics" />}
    </div>
  );
}

function Protection({
  topic: { name, topicId },
  isLifted,
  onClose,
}: {
  readonly topic: TopicView;
  readonly isLifted: boolean;
  readonly onClose: () => void;
}) {
  const changes = { [DELETE_ENABLE]: String(isLifted) };
  return (
    <FormDialog
      title={isLifted ? `Lift the protection of ${name}?` : `Protect ${name}?`}
      action={isLifted ? 'Lift the protection' : 'Protect'}
      kind={isLifted ? 'danger' : 'main'}
      onClose={onClose}
      submit={() => write((broker) => broker.alterTopicConfig(name, changes, { topicId }))}
    >
      <p>
        This sets <code>{DELETE_ENABLE}</code> to {String(isLifted)}. The topic can then{' '}
        {isLifted ? '' : 'no longer '}
        be deleted, emptied or set to keep fewer records.
      </p>
    </FormDialog>
  );
}

/**
 * Explains why a compacted topic cannot be emptied. The broker would reject the request too,
 * because the topic's consumers could not tell which keys they had lost.
 */
function compactedReason({ configs }: TopicView): BlockedReason | undefined {
  const policy = configs?.find(({ name }) => name === 'cleanup.policy')?.value;
  if (policy !== 'compact') return undefined;
  return {
    text: 'This topic is compacted. To delete a key, produce a tombstone (a record with that key and a null value). To empty the topic, first add delete to its cleanup.policy.',
  };
}
