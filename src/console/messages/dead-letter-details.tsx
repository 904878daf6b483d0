/**
 * Shows why a consumer gave up on a record and moved it to the dead-letter topic. A Retry button
 * sends the record to the consumer group again.
 */
import { useSignal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { partitionsIn } from '../../api/views/unavailable-partitions.ts';
import { countOf } from '../../base/format-units.ts';
import { decompressBatch } from '../../client/codecs/batch-compression.ts';
import {
  factsIn,
  groupOfParkedTopic,
  groupOfRetryTopic,
  type RetryFacts,
} from '../../client/consumer/retries/retry-headers.ts';
import { listDeadLetters } from '../../client/dead-letters/list-dead-letters.ts';
import { Button } from '../components/button.tsx';
import { PutBackDialog } from '../components/form-dialog.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import type { ProduceTarget } from './produce-dialog.tsx';
import type { ReadRecord } from './reader/read-record.ts';
import { whenConnected } from './when-connected.ts';

/**
 * Reads the failure details from the headers of a dead-lettered (parked) record. Returns undefined
 * for any other record.
 */
export function parkedFacts({ headers }: ReadRecord): RetryFacts | undefined {
  const decoder = new TextDecoder();
  const facts = factsIn((name) => {
    const value = headers.find(({ key }) => key === name)?.value ?? null;
    return value === null ? null : decoder.decode(value);
  });
  return facts?.retryIn === undefined ? undefined : facts;
}

export function Parked({
  target,
  record,
  facts,
}: {
  readonly target: ProduceTarget;
  readonly record: ReadRecord;
  readonly facts: RetryFacts;
}) {
  const isOpen = useSignal(false);
  const isSettled = useIsSettled(target, record, isOpen.value);
  return (
    <div class="parked">
      <p>
        A consumer gave up on this record from <UserText text={facts.topic} /> after{' '}
        {countOf(facts.failures, 'failure')}: <UserText text={facts.reason} />
      </p>
      {isSettled ? (
        <p>It has since been retried or deleted, so it is no longer a dead letter.</p>
      ) : (
        <Button
          isDisabled={isSettled === undefined}
          whyNot={blockedReason('write', `topic ${target.topic}`, target.allowed)}
          onClick={() => (isOpen.value = true)}
        >
          Retry
        </Button>
      )}
      {isOpen.value && (
        <PutBack
          topic={target.topic}
          record={record}
          facts={facts}
          onClose={() => (isOpen.value = false)}
        />
      )}
    </div>
  );
}

/**
 * Whether the dead letter has been retried or deleted, which only a later record of its partition
 * tells. Undefined while that is checked, which happens again when the dialog has closed.
 */
function useIsSettled(
  { topic, partitionCount }: ProduceTarget,
  { partition, offset }: ReadRecord,
  isDialogOpen: boolean,
): boolean | undefined {
  const [isSettled, setIsSettled] = useState<boolean>();
  useEffect(() => {
    if (isDialogOpen) return undefined;
    let isWanted = true;
    setIsSettled(undefined);
    const others = Array.from({ length: partitionCount }, (_, at) => at).toSpliced(partition, 1);
    const skipped = partitionsIn(topic, others);
    const queue = { groupId: undefined, groupType: 'consumer', topic, skipped } as const;
    void whenConnected()
      .then((broker) => listDeadLetters(broker, { ...queue, decompress: decompressBatch }))
      .then(
        (open) => !open.some(({ place, repeats }) => [place.offset, ...repeats].includes(offset)),
        // A retry checks again, and reports the error.
        () => false,
      )
      .then((found) => isWanted && setIsSettled(found));
    return () => void (isWanted = false);
  }, [topic, partition, offset, isDialogOpen]);
  return isSettled;
}

function PutBack({
  topic,
  record,
  facts,
  onClose,
}: {
  readonly topic: string;
  readonly record: ReadRecord;
  readonly facts: RetryFacts;
  readonly onClose: () => void;
}) {
  const owner = groupOfRetryTopic(facts.retryIn ?? '');
  const trustLabel = owner !== groupOfParkedTopic(topic) && (
    <span>
      I trust everyone who may write to this topic to send records to the group{' '}
      <UserText text={owner} />
    </span>
  );
  return (
    <PutBackDialog
      title="Retry this record?"
      allLabel="Also retry all other dead letters of this group"
      trustLabel={trustLabel}
      onClose={onClose}
      submit={async ({ isAll, isTrusted }) => {
        if (trustLabel && !isTrusted) {
          throw new Error(
            `${topic} is not named after that group. Check the record, then select the checkbox.`,
          );
        }
        const { changeDeadLetters } = await import('../groups/change-dead-letters.ts');
        const queue = {
          groupId: owner,
          groupType: 'consumer',
          topic,
          decompress: decompressBatch,
        } as const;
        await changeDeadLetters('retry', queue, { place: isAll ? undefined : record });
      }}
    >
      It is written to <UserText text={facts.retryIn ?? ''} />. Its group processes it again
      immediately, as if it were new. It is then no longer a dead letter, although it stays in this
      topic.
    </PutBackDialog>
  );
}
