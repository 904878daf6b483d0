/** Lists a group's dead letters with their values and reasons, and retries or deletes them. */
import { useSignal } from '@preact/signals';
import { listCommandOf } from '../../api/views/dead-letter-count.ts';
import { countOf } from '../../base/format-units.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { Failure, Loading, Incomplete } from '../components/states.tsx';
import { Age } from '../components/time.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { blockedReason, type BlockedReason } from '../broker-client/permission-denied-reasons.ts';
import { href } from '../router.ts';
import { count } from '../format-values.ts';
import type { LetterChoice } from './dead-letter-dialog.tsx';
import { LAST_OFFSETS, type GroupLetters } from './use-group-letters.ts';
import { placeOf, useLetterValues, type LetterValue } from './use-letter-values.ts';

/** Few enough that the group's diagnosis, which follows, is on the first screen. */
const SHOWN_FIRST = 5;

export function DeadLetters({
  queue,
  missing,
  found,
  count: counted,
  refresh,
  choose,
}: GroupLetters & { readonly choose: (choice: LetterChoice) => void }) {
  const { topic } = queue;
  const shownMax = useSignal(SHOWN_FIRST);
  const letters = Array.isArray(found) ? found : [];
  const shown = letters.slice(0, shownMax.value);
  const values = useLetterValues(queue, shown);
  const whyNot = blockedReason('write', `topic ${topic}`, undefined);
  return (
    <>
      <p class="queue-tools">
        <span>
          {Array.isArray(found) &&
            `${counted?.bound ? 'At least ' : ''}${countOf(letters.length, 'dead letter')} in `}
          <a href={href`/topics/${topic}`}>{topic}</a>
        </span>
        <Button onClick={refresh}>Refresh</Button>
        {(letters.length > 0 || counted?.bound) && (
          <Button whyNot={whyNot} onClick={() => choose({ action: 'retry', queue })}>
            Retry all
          </Button>
        )}
      </p>
      <Incomplete notice={missing} />
      {found === undefined ? <Loading /> : !Array.isArray(found) && <Failure error={found} />}
      <ul class="queue-records" aria-label="Dead letters">
        {shown.map((letter) => (
          <Letter
            key={placeOf(letter)}
            letter={letter}
            value={values.get(placeOf(letter))}
            whyNot={whyNot}
            choose={(action) => choose({ action, queue, letter })}
          />
        ))}
      </ul>
      {letters.length > shownMax.value && (
        <p class="queue-tools">
          <Button onClick={() => (shownMax.value += 100)}>Show more</Button>
        </p>
      )}
      {counted?.bound && !missing && (
        <p class="quiet">
          This page reads the last {count(LAST_OFFSETS)} records of each partition. To list all dead
          letters: <Command line={listCommandOf(queue)} />
        </p>
      )}
    </>
  );
}

function Letter({
  letter,
  value,
  whyNot,
  choose,
}: {
  readonly letter: DeadLetter;
  readonly value: LetterValue | undefined;
  readonly whyNot: BlockedReason | undefined;
  readonly choose: (action: 'retry' | 'delete') => void;
}) {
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
      {value !== undefined && 'note' in value ? (
        <span class="value quiet">{value.note}</span>
      ) : (
        <code class="value">{value && <UserText text={value.text} />}</code>
      )}
      <div class="reason">
        <UserText text={reason} />
        <Button whyNot={whyNot} onClick={() => choose('retry')}>
          Retry
        </Button>
        <Button whyNot={whyNot} onClick={() => choose('delete')}>
          Delete
        </Button>
      </div>
    </li>
  );
}
