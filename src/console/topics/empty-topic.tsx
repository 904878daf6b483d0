import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { countOf } from '../../base/format-units.ts';
import { uuidToBytes } from '../../base/kafka-uuid-base64url.ts';
import { FormDialog } from '../components/form-dialog.tsx';
import { administer } from '../broker-client/call-admin-operation.ts';
import { contentsOf, messagesIn } from './contents.ts';
import { AllRecords, useCurrentTopic } from './data-loss-warning.tsx';
import type { TopicView } from './response-types.ts';

/**
 * Deletes the records up to the end offsets that the dialog shows. Records written after that are
 * kept.
 */
export function EmptyTopic({
  topic,
  onClose,
}: {
  readonly topic: TopicView;
  readonly onClose: () => void;
}) {
  const { name, partitions } = topic;
  const contents = contentsOf(topic);
  const { isKnown, refusal } = useCurrentTopic(name);
  const down = partitions.flatMap(({ partition, endOffset }) =>
    endOffset === null ? `${name}/${partition}` : [],
  );
  const empty = async (): Promise<void> => {
    const full = partitions.flatMap(({ partition, startOffset, endOffset }) =>
      endOffset === null || endOffset === startOffset ? [] : { partition, beforeOffset: endOffset },
    );
    const topicId = uuidToBytes(topic.topicId);
    const { recordsDeleted } = await administer({
      deleteRecords: { topic: name, topicId, partitions: full },
    });
    const kept = recordsDeleted?.kept ?? [];
    const [first] = kept;
    if (first === undefined) return;
    const of = countOf(kept.length, 'partition keeps its', 'partitions keep their');
    throw new Error(`${of} records. Partition ${first.partition}: ${first.reason}`);
  };
  return (
    <FormDialog
      title={`Delete all records of ${name}?`}
      action={contents.records ? `Delete ${messagesIn(contents)}` : 'Delete'}
      kind="danger"
      isIncomplete={!isKnown || contents.records === 0}
      refusal={
        down.length > 0
          ? `The topic cannot be emptied while a partition is unavailable: ${showPartitions(down)}.`
          : refusal
      }
      onClose={onClose}
      submit={empty}
    >
      <p>The topic, its settings and its offsets are kept. This deletes:</p>
      <AllRecords topic={topic} />
    </FormDialog>
  );
}
