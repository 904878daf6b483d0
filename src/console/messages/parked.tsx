/**
 * Shows why a consumer parked a record after its retries, and offers to put it back for its group.
 */
import { useSignal } from '@preact/signals';
import type { Bytes } from '../../client/types/bytes.ts';
import { decompressBatch } from '../../client/codecs/batch-compression.ts';
import {
  factsIn,
  groupOfParkedTopic,
  groupOfRetryTopic,
  parkedId,
  type RetryFacts,
} from '../../client/consumer/retries/retry-headers.ts';
import type { ParkedRecord } from '../../client/parked/parked-records.ts';
import { Button } from '../components/button.tsx';
import { FormDialog } from '../components/form-dialog.tsx';
import { UserText } from '../components/user-text.tsx';
import { blockedReason } from '../live/blocked-reasons.ts';
import { write } from '../live/write.ts';
import { counted } from '../text.ts';
import type { ProduceTarget } from './produce-dialog.tsx';
import type { ReadRecord } from './reader/read-record.ts';

/** Returns undefined if the record is not a parked record. */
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
  facts,
}: {
  readonly target: ProduceTarget;
  readonly facts: RetryFacts;
}) {
  const isOpen = useSignal(false);
  return (
    <div class="parked">
      <p>
        A consumer gave up on this message of <UserText text={facts.topic} /> after{' '}
        {counted(facts.failures, 'failure')}: <UserText text={facts.reason} />
      </p>
      <Button
        whyNot={blockedReason('write', `topic ${target.topic}`, target.allowed)}
        onClick={() => (isOpen.value = true)}
      >
        Put back
      </Button>
      {isOpen.value && (
        <PutBack topic={target.topic} facts={facts} onClose={() => (isOpen.value = false)} />
      )}
    </div>
  );
}

function PutBack({
  topic,
  facts,
  onClose,
}: {
  readonly topic: string;
  readonly facts: RetryFacts;
  readonly onClose: () => void;
}) {
  const owner = groupOfRetryTopic(facts.retryIn ?? '');
  return (
    <FormDialog
      title="Put the message back?"
      action="Put back"
      onClose={onClose}
      submit={async (text) => {
        const ids = text('all') === '' ? [parkedId(facts)] : undefined;
        const count = await putBack(topic, ids, text('trust') === '' ? undefined : owner);
        if (count === 0) throw new Error('It is not parked any more: somebody has put it back.');
      }}
    >
      <p>
        It goes to <UserText text={facts.retryIn ?? ''} />. Its group handles it again at once, as
        if it were new. Then it is no longer parked, though this topic may still show it for a
        while.
      </p>
      <label class="check">
        <input type="checkbox" name="all" />
        Also all other parked messages of this topic
      </label>
      {owner !== groupOfParkedTopic(topic) && (
        <label class="check">
          <input type="checkbox" name="trust" />
          <span>
            I trust everyone who may write this topic to send messages to the group{' '}
            <UserText text={owner} />
          </span>
        </label>
      )}
    </FormDialog>
  );
}

/** How many records are held in memory at once. */
const RECORDS_AT_ONCE = 100;

/**
 * If `ids` is undefined, puts back all records, or all of the group `groupId` if that is set.
 * Returns the count.
 */
async function putBack(
  topic: string,
  ids: readonly string[] | undefined,
  groupId: string | undefined,
): Promise<number> {
  const { readParked, retryParked } = await import('../../client/parked/parked-records.ts');
  const decompress = (batch: Uint8Array) => decompressBatch(batch, (bytes) => bytes as Bytes);
  return write(async (broker) => {
    const options = { decompress, ...(ids === undefined ? {} : { ids }) };
    let count = 0;
    let some: ParkedRecord[] = [];
    for await (const record of readParked(broker, topic, options)) {
      if (groupId !== undefined && groupOfRetryTopic(record.facts.retryIn ?? '') !== groupId)
        continue;
      some.push(record);
      count += 1;
      if (some.length < RECORDS_AT_ONCE) continue;
      await retryParked(broker, some, groupId);
      some = [];
    }
    await retryParked(broker, some, groupId);
    return count;
  });
}
