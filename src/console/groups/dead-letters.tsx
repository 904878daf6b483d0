/**
 * Lists a share group's dead letters with their reasons. The page reads them from the topic when it
 * opens and on refresh.
 */
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { shellOperand } from '../../base/shell-quoting.ts';
import { countOf } from '../../base/format-units.ts';
import { decompressBatch } from '../../client/codecs/batch-compression.ts';
import {
  listDeadLetters,
  type DeadLetter,
  type DeadLetterQueue,
} from '../../client/dead-letters/list-dead-letters.ts';
import { putBack } from '../../client/dead-letters/actions.ts';
import type { BrokerError } from '../../model/errors.ts';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { PutBackDialog } from '../components/form-dialog.tsx';
import { Failure, Loading } from '../components/states.tsx';
import { Age } from '../components/time.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { connection } from '../broker-client/broker-connection.ts';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import type { ViewError } from '../broker-client/use-api-subscription.ts';
import { write } from '../broker-client/send-mutating-request.ts';
import { href } from '../router.ts';
import { count } from '../format-values.ts';
import type { GroupView } from './response-types.ts';

/**
 * The page reads only this many offsets at the end of each partition. To list all dead letters, use
 * `flotilla group dead-letters list`.
 */
const LAST_OFFSETS = 2000;
const SHOWN_FIRST = 20;

export function DeadLetters({ group, topic }: { readonly group: GroupView; topic: string }) {
  const queue = { groupId: group.groupId, topic, decompress: decompressBatch };
  const { found, refresh } = useLetters(queue);
  const shownMax = useSignal(SHOWN_FIRST);
  const chosen = useSignal<DeadLetter | undefined>(undefined);
  const letters = Array.isArray(found) ? found : [];
  return (
    <>
      <p class="queue-tools">
        <span>
          {Array.isArray(found) && `${countOf(letters.length, 'dead letter')} in `}
          <a href={href`/topics/${topic}`}>{topic}</a>
        </span>
        <Button onClick={refresh}>Refresh</Button>
      </p>
      {found === undefined ? <Loading /> : !Array.isArray(found) && <Failure error={found} />}
      <ul class="queue-records" aria-label="Dead letters">
        {letters.slice(0, shownMax.value).map((letter) => (
          <Letter
            key={JSON.stringify(letter.place)}
            letter={letter}
            choose={() => (chosen.value = letter)}
          />
        ))}
      </ul>
      {letters.length > shownMax.value && (
        <p class="queue-tools">
          <Button onClick={() => (shownMax.value += 100)}>Show more</Button>
        </p>
      )}
      <p class="quiet">
        This page reads the last {count(LAST_OFFSETS)} records of each partition. To list all dead
        letters:{' '}
        <Command line={`npx flotilla group dead-letters list ${shellOperand(group.groupId)}`} />
      </p>
      {chosen.value && (
        <PutBack
          group={group}
          queue={queue}
          letter={chosen.value}
          onClose={() => {
            chosen.value = undefined;
            refresh();
          }}
        />
      )}
    </>
  );
}

/** Loads the dead letters, newest first. */
function useLetters(queue: DeadLetterQueue) {
  const found = useSignal<DeadLetter[] | ViewError | undefined>(undefined);
  const refreshCount = useSignal(0);
  const broker = connection.value;
  useEffect(() => {
    if (broker === undefined) return;
    let isWanted = true;
    void listDeadLetters(broker, queue, LAST_OFFSETS)
      .then(
        (letters) => letters.toReversed().toSorted((a, b) => b.atMs - a.atMs),
        ({ errorName: name = 'UNKNOWN_SERVER_ERROR', message }: Partial<BrokerError> & Error) => ({
          name,
          message,
        }),
      )
      .then((outcome) => isWanted && (found.value = outcome));
    return () => void (isWanted = false);
  }, [broker, queue.topic, refreshCount.value]);
  return { found: found.value, refresh: () => void (refreshCount.value += 1) };
}

function Letter({ letter, choose }: { readonly letter: DeadLetter; readonly choose: () => void }) {
  const { id, attempts, atMs, key, reason } = letter;
  const { topic, partition, offset } = letter.hasRecord ? letter.place : letter.source;
  return (
    <li>
      <a href={href`/topics/${topic}?partition=${partition}&at=${offset}`}>
        <UserText text={id} />
      </a>
      <span class="quiet">
        {countOf(attempts, 'attempt')}, <Age ms={atMs} />
        {key !== undefined && (
          <>
            , key <UserText text={key} />
          </>
        )}
      </span>
      <div class="reason">
        <UserText text={reason} />
        <Button whyNot={blockedReason('write', `topic ${topic}`, undefined)} onClick={choose}>
          Retry
        </Button>
      </div>
    </li>
  );
}

interface PutBackProps {
  readonly group: GroupView;
  readonly queue: DeadLetterQueue;
  readonly letter: DeadLetter;
  readonly onClose: () => void;
}

function PutBack({ group, queue, letter, onClose }: PutBackProps) {
  const { source, place } = letter;
  const submit = ({ isTrusted }: { readonly isTrusted: boolean }): Promise<void> =>
    write(async (broker) => {
      // Check that the group reads the topic that the dead letter names as its source. Otherwise
      // anyone who can write a dead letter could trick this user into writing to any topic.
      if (
        !group.partitions.some(({ topic, offset }) => topic === source.topic && offset !== null)
      ) {
        throw new Error('The group does not read that topic, so it would not receive the record.');
      }
      const remaining = (await listDeadLetters(broker, queue, 2 * LAST_OFFSETS)).filter(
        (one) =>
          one.place.partition === place.partition &&
          [one.place.offset, ...one.repeats].includes(place.offset),
      );
      if (remaining.length === 0)
        throw new Error('This dead letter has already been retried or deleted.');
      for await (const step of putBack(broker, { ...queue, trustsCopies: isTrusted }, remaining)) {
        if (step.lacking.length > 0) throw new Error('The record no longer exists in any topic.');
        if (step.mismatched.length > 0) {
          throw new Error(
            'The dead letter differs from the record at that offset: it is forged, or the topic was recreated.',
          );
        }
        if (step.unverified.length > 0) {
          throw new Error(
            'The original record is gone, so the copy in the dead letter cannot be verified. Check it, then select the checkbox.',
          );
        }
      }
    });
  return (
    <PutBackDialog
      title="Retry this record?"
      trustLabel={
        letter.hasRecord && 'Trust the copy in the dead letter if the original record is gone'
      }
      onClose={onClose}
      submit={submit}
    >
      <UserText text={letter.id} /> is appended as a new record to <UserText text={source.topic} />,
      with a fresh set of attempts. All other consumers of that topic will also receive it again.
    </PutBackDialog>
  );
}
