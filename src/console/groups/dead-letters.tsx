/**
 * Lists a share group's dead letters with their reasons. The page reads them from the topic when it
 * opens and on refresh.
 */
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { shellOperand } from '../../base/shell-word.ts';
import { decompressBatch } from '../../client/codecs/batch-compression.ts';
import { openLetters, type DeadLetter, type Mailbox } from '../../client/dead-letters/letters.ts';
import { putBack } from '../../client/dead-letters/settle.ts';
import type { Bytes } from '../../client/types/bytes.ts';
import type { BrokerError } from '../../model/errors.ts';
import { Button } from '../components/button.tsx';
import { Command } from '../components/command.tsx';
import { FormDialog } from '../components/form-dialog.tsx';
import { Failure, Loading } from '../components/states.tsx';
import { Age } from '../components/time.tsx';
import { UserText } from '../components/user-text.tsx';
import { connection } from '../live/link.ts';
import { blockedReason } from '../live/blocked-reasons.ts';
import type { ViewError } from '../live/use-view.ts';
import { write } from '../live/write.ts';
import { href } from '../router.ts';
import { count, counted } from '../text.ts';
import type { GroupView } from './shapes.ts';

/** How many offsets to read from the end of each partition. The CLI command reads everything. */
const LAST_OFFSETS = 2000;
const SHOWN_FIRST = 20;

function decompress(batch: Uint8Array): Promise<Uint8Array> {
  return decompressBatch(batch, (bytes) => bytes as Bytes);
}

export function DeadLetters({ group, topic }: { readonly group: GroupView; topic: string }) {
  const mailbox = { groupId: group.groupId, topic, decompress };
  const { found, readAgain } = useLetters(mailbox);
  const shownMax = useSignal(SHOWN_FIRST);
  const chosen = useSignal<DeadLetter | undefined>(undefined);
  const letters = Array.isArray(found) ? found : [];
  return (
    <>
      <p class="queue-tools">
        <span>
          {Array.isArray(found) && `${counted(letters.length, 'dead letter')} in `}
          <a href={href`/topics/${topic}`}>{topic}</a>
        </span>
        <Button onClick={readAgain}>Refresh</Button>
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
        The page reads the last {count(LAST_OFFSETS)} messages of each partition. This lists all:{' '}
        <Command line={`npx flotilla group dead-letters list ${shellOperand(group.groupId)}`} />
      </p>
      {chosen.value && (
        <PutBack
          {...{ group, mailbox, letter: chosen.value }}
          onClose={() => {
            chosen.value = undefined;
            readAgain();
          }}
        />
      )}
    </>
  );
}

/** Loads the dead letters, newest first. */
function useLetters(mailbox: Mailbox) {
  const found = useSignal<DeadLetter[] | ViewError | undefined>(undefined);
  const round = useSignal(0);
  const broker = connection.value;
  useEffect(() => {
    if (broker === undefined) return;
    let isWanted = true;
    void openLetters(broker, mailbox, LAST_OFFSETS)
      .then(
        (letters) => letters.toReversed().toSorted((a, b) => b.atMs - a.atMs),
        ({ errorName: name = 'UNKNOWN_SERVER_ERROR', message }: Partial<BrokerError> & Error) => ({
          name,
          message,
        }),
      )
      .then((outcome) => isWanted && (found.value = outcome));
    return () => void (isWanted = false);
  }, [broker, mailbox.topic, round.value]);
  return { found: found.value, readAgain: () => void (round.value += 1) };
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
        {counted(attempts, 'attempt')}, <Age ms={atMs} />
        {key !== undefined && (
          <>
            , key <UserText text={key} />
          </>
        )}
      </span>
      <div class="reason">
        <UserText text={reason} />
        <Button whyNot={blockedReason('write', `topic ${topic}`, undefined)} onClick={choose}>
          Put back
        </Button>
      </div>
    </li>
  );
}

interface PutBackProps {
  readonly group: GroupView;
  readonly mailbox: Mailbox;
  readonly letter: DeadLetter;
  readonly onClose: () => void;
}

function PutBack({ group, mailbox, letter, onClose }: PutBackProps) {
  const { source, place } = letter;
  const submit = (text: (name: string) => string): Promise<void> =>
    write(async (broker) => {
      // Without this check, anyone who can write a dead letter could trick this user into writing
      // to any topic.
      if (
        !group.partitions.some(({ topic, offset }) => topic === source.topic && offset !== null)
      ) {
        throw new Error('The group does not read that topic, so it would not get the record.');
      }
      const still = (await openLetters(broker, mailbox, 2 * LAST_OFFSETS)).filter(
        (one) =>
          one.place.partition === place.partition &&
          [one.place.offset, ...one.repeats].includes(place.offset),
      );
      if (still.length === 0) throw new Error('Somebody has put it back or deleted it meanwhile.');
      const trustsCopies = text('trust') !== '';
      for await (const step of putBack(broker, { ...mailbox, trustsCopies }, still)) {
        if (step.lacking.length > 0) throw new Error('No topic has its record any more.');
        if (step.mismatched.length > 0) {
          throw new Error(
            'The letter differs from the record at that offset: it is forged, or the topic was recreated.',
          );
        }
        if (step.unverified.length > 0) {
          throw new Error(
            'The original record is gone, so the copy in the letter cannot be verified. Check it, then tick the box.',
          );
        }
      }
    });
  return (
    <FormDialog title="Put the record back?" action="Put back" onClose={onClose} submit={submit}>
      <p>
        <UserText text={letter.id} /> becomes a new record of <UserText text={source.topic} />, with
        all its attempts before it. Every other group and reader of that topic gets it again, too.
      </p>
      {letter.hasRecord && (
        <label class="check">
          <input type="checkbox" name="trust" />
          Trust the copy in the letter if the original record is gone
        </label>
      )}
    </FormDialog>
  );
}
