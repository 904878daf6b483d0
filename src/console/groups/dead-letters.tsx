/** Lists a group's dead letters with their values and reasons, and retries or deletes them. */
import { useSignal } from '@preact/signals';
import { shellOperand } from '../../base/shell-quoting.ts';
import { countOf } from '../../base/format-units.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import type { DeadLetterQueue } from '../../client/dead-letters/list-dead-letters.ts';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { FormDialog, PutBackDialog } from '../components/form-dialog.tsx';
import { Failure, Loading, Incomplete } from '../components/states.tsx';
import { Age } from '../components/time.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { blockedReason, type BlockedReason } from '../broker-client/permission-denied-reasons.ts';
import { href } from '../router.ts';
import { count } from '../format-values.ts';
import { changeDeadLetters } from './change-dead-letters.ts';
import { LAST_OFFSETS, type GroupLetters } from './use-group-letters.ts';
import { placeOf, useLetterValues, type LetterValue } from './use-letter-values.ts';

/** Few enough that the group's diagnosis, which follows, is on the first screen. */
const SHOWN_FIRST = 5;

type Choice =
  | { readonly action: 'retry' | 'delete'; readonly letter: DeadLetter }
  | { readonly action: 'retry-all' };

export function DeadLetters({ queue, missing, found, count: counted, refresh }: GroupLetters) {
  const { groupId, topic } = queue;
  const shownMax = useSignal(SHOWN_FIRST);
  const chosen = useSignal<Choice | undefined>(undefined);
  const letters = Array.isArray(found) ? found : [];
  const shown = letters.slice(0, shownMax.value);
  const values = useLetterValues(queue, shown);
  const whyNot = blockedReason('write', `topic ${topic}`, undefined);
  return (
    <>
      <p class="queue-tools">
        <span>
          {Array.isArray(found) && `${countOf(letters.length, 'dead letter')} in `}
          <a href={href`/topics/${topic}`}>{topic}</a>
        </span>
        <Button onClick={refresh}>Refresh</Button>
        {letters.length > 0 && (
          <Button whyNot={whyNot} onClick={() => (chosen.value = { action: 'retry-all' })}>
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
            choose={(action) => (chosen.value = { action, letter })}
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
          letters:{' '}
          <Command line={`npx flotilla group dead-letters list ${shellOperand(groupId)}`} />
        </p>
      )}
      {chosen.value && (
        <Confirm
          queue={queue}
          choice={chosen.value}
          onClose={() => {
            chosen.value = undefined;
            refresh();
          }}
        />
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

interface ConfirmProps {
  readonly choice: Choice;
  readonly queue: DeadLetterQueue;
  readonly onClose: () => void;
}

function Confirm({ choice, queue, onClose }: ConfirmProps) {
  const isShare = queue.groupType === 'share';
  const trustLabel =
    isShare &&
    'Trust the copy in the dead letter if the original record is gone (only when appending)';
  const chosen = ({ isTrusted = false, isAppended = false }) => ({
    ...queue,
    trustsCopies: isTrusted,
    appendsToSource: isAppended,
  });
  if (choice.action === 'retry-all') {
    return (
      <PutBackDialog
        title="Retry all dead letters?"
        trustLabel={trustLabel}
        mayAppend={isShare}
        onClose={onClose}
        submit={(choices) => changeDeadLetters('retry', chosen(choices), { place: undefined })}
      >
        Only this group receives each record again, with a fresh set of attempts.
      </PutBackDialog>
    );
  }
  const { action, letter } = choice;
  const selection = { place: letter.place, lastOffsets: 2 * LAST_OFFSETS };
  if (action === 'delete') {
    return (
      <FormDialog
        title="Delete this dead letter?"
        action="Delete"
        kind="danger"
        onClose={onClose}
        submit={() => changeDeadLetters(action, queue, selection)}
      >
        <p>
          <UserText text={letter.id} /> leaves the list, and the group will not receive it again.
        </p>
      </FormDialog>
    );
  }
  return (
    <PutBackDialog
      title="Retry this record?"
      trustLabel={letter.hasRecord && trustLabel}
      mayAppend={isShare}
      onClose={onClose}
      submit={(choices) => changeDeadLetters(action, chosen(choices), selection)}
    >
      Only this group receives <UserText text={letter.id} /> again, with a fresh set of attempts.
    </PutBackDialog>
  );
}
