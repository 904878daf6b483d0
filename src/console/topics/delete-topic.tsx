import { useRef } from 'preact/hooks';
import { FormDialog } from '../components/form-dialog.tsx';
import { Loading } from '../components/states.tsx';
import { write } from '../broker-client/send-mutating-request.ts';
import { AllRecords, useCurrentTopic } from './data-loss-warning.tsx';

interface DeleteTopicProps {
  readonly name: string;
  readonly onClose: () => void;
  /** The address to navigate to after the deletion. */
  readonly next?: string;
}

export function DeleteTopic({ name, onClose, next }: DeleteTopicProps) {
  const { topic, isKnown, refusal } = useCurrentTopic(name);
  // A topic that is recreated while the dialog is open is not the one that the user chose.
  const topicId = (useRef<string | undefined>(undefined).current ??= topic?.topicId);
  return (
    <FormDialog
      title={`Delete ${name}?`}
      action="Delete the topic"
      kind="danger"
      isIncomplete={!isKnown}
      refusal={refusal}
      onClose={onClose}
      submit={async () => {
        await write((broker) => broker.deleteTopic(name, topicId));
        return next;
      }}
    >
      <p>This deletes the topic, its settings and its data:</p>
      {topic ? <AllRecords topic={topic} /> : <Loading />}
    </FormDialog>
  );
}
