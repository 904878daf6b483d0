import { FormDialog } from '../components/form-dialog.tsx';
import { write } from '../broker-client/send-mutating-request.ts';
import type { Contents } from './contents.ts';
import { Losses } from './data-loss-warning.tsx';

export interface DeleteTopicProps extends Contents {
  readonly onClose: () => void;
  /** The address to navigate to after the deletion. */
  readonly next?: string;
}

export function DeleteTopic({ onClose, next, ...contents }: DeleteTopicProps) {
  const { name } = contents;
  return (
    <FormDialog
      title={`Delete ${name}?`}
      action="Delete the topic"
      kind="danger"
      onClose={onClose}
      submit={async () => {
        await write((broker) => broker.deleteTopic(name));
        return next;
      }}
    >
      <p>This deletes the topic, its settings and its data:</p>
      <Losses {...contents} />
    </FormDialog>
  );
}
