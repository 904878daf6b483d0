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
import { Refusal } from '../components/form-dialog.tsx';
import { usePreview } from '../broker-client/use-preview.ts';
import { findDeadLetter } from '../groups/change-dead-letters.ts';
import { DeadLetterDialog, type LetterChoice } from '../groups/dead-letter-dialog.tsx';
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
  const { topic } = target;
  const groupId = groupOfRetryTopic(facts.retryIn ?? '');
  const queue = { groupId, groupType: 'consumer', topic, decompress: decompressBatch } as const;
  const chosen = useSignal<LetterChoice | undefined>(undefined);
  const closings = useSignal(0);
  const { value, error } = usePreview(
    (broker) => findDeadLetter(broker, queue, record),
    [topic, record.partition, record.offset, closings.value],
  );
  const letter = value?.[0];
  const whyNot = blockedReason('write', `topic ${topic}`, target.allowed);
  return (
    <div class="parked">
      <p>
        A consumer gave up on this record from <UserText text={facts.topic} /> after{' '}
        {countOf(facts.failures, 'failure')}: <UserText text={facts.reason} />
      </p>
      <Refusal text={error?.message} />
      {value?.length === 0 && <p>It has since been retried or deleted.</p>}
      {letter && (
        <>
          <Button
            whyNot={whyNot}
            onClick={() => (chosen.value = { action: 'retry', queue, letter })}
          >
            Retry
          </Button>
          <Button whyNot={whyNot} onClick={() => (chosen.value = { action: 'retry', queue })}>
            Retry all of this group
          </Button>
        </>
      )}
      {chosen.value && (
        <DeadLetterDialog
          {...chosen.value}
          consent={
            groupId !== groupOfParkedTopic(topic) && (
              <>
                I trust everyone who may write to this topic to send records to the group{' '}
                <UserText text={groupId} />
              </>
            )
          }
          onClose={() => {
            chosen.value = undefined;
            closings.value += 1;
          }}
        />
      )}
    </div>
  );
}
