/**
 * Shows why a consumer gave up on a record and moved it to the dead-letter topic. A Retry button
 * sends the record to the consumer group again.
 */
import { useSignal } from '@preact/signals';
import { countOf } from '../../base/format-units.ts';
import { decompressBatch } from '../../client/codecs/batch-compression.ts';
import {
  factsIn,
  groupOfParkedTopic,
  groupOfRetryTopic,
  type RetryFacts,
} from '../../client/consumer/retries/retry-headers.ts';
import { Button } from '../components/button.tsx';
import { PutBackDialog } from '../components/form-dialog.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import type { ProduceTarget } from './produce-dialog.tsx';
import type { ReadRecord } from './reader/read-record.ts';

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
  return (
    <div class="parked">
      <p>
        A consumer gave up on this record from <UserText text={facts.topic} /> after{' '}
        {countOf(facts.failures, 'failure')}: <UserText text={facts.reason} />
      </p>
      <Button
        whyNot={blockedReason('write', `topic ${target.topic}`, target.allowed)}
        onClick={() => (isOpen.value = true)}
      >
        Retry
      </Button>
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
