import type { ComponentChildren } from 'preact';
import { useSignal } from '@preact/signals';
import { countOf } from '../../base/format-units.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import {
  listDeadLetters,
  type DeadLetterQueue,
} from '../../client/dead-letters/list-dead-letters.ts';
import { CheckBox, FormDialog } from '../components/form-dialog.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { usePreview } from '../broker-client/use-preview.ts';
import { changeDeadLetters } from './change-dead-letters.ts';

export interface LetterChoice {
  readonly action: 'retry' | 'delete';
  readonly queue: DeadLetterQueue;
  /** Undefined selects all dead letters that exist when the dialog opens. */
  readonly letter?: DeadLetter;
}

export function DeadLetterDialog({
  action,
  queue,
  letter,
  consent,
  onClose,
}: LetterChoice & {
  /** The label of a check box that must be selected. */
  readonly consent?: ComponentChildren;
  readonly onClose: () => void;
}) {
  const failures = useSignal(0);
  // After a retry that ended early, the dialog offers the rest.
  const all = usePreview(
    letter ? undefined : (broker) => listDeadLetters(broker, queue),
    failures.value,
  );
  const letters = letter ? [letter] : all.value;
  const isRetry = action === 'retry';
  const mayAppend = isRetry && queue.groupType === 'share';
  const counted = letters && countOf(letters.length, 'dead letter');
  return (
    <FormDialog
      title={
        letter ? `${isRetry ? 'Retry' : 'Delete'} this dead letter?` : 'Retry all dead letters?'
      }
      action={isRetry ? `Retry ${(!letter && counted) || ''}` : 'Delete'}
      kind={isRetry ? 'main' : 'danger'}
      isIncomplete={!letters?.length}
      refusal={all.error?.message}
      canStop
      onClose={onClose}
      submit={async (text, stop) => {
        if (consent && text('consent') === '') {
          throw new Error(
            `${queue.topic} is not named after that group. Check the record, then select the checkbox.`,
          );
        }
        const options = {
          trustsCopies: text('trust') !== '',
          appendsToSource: text('append') !== '',
        };
        await changeDeadLetters(action, { ...queue, ...options }, letters!, stop).catch(
          (error: unknown) => {
            failures.value += 1;
            throw error;
          },
        );
      }}
    >
      {letters ? (
        <p>
          {isRetry ? 'Only this group receives ' : 'The group will not receive '}
          <strong>{letter ? <UserText text={letter.id} /> : counted}</strong>
          {isRetry ? ' again, with a fresh set of attempts.' : ' again, and it leaves the list.'}
        </p>
      ) : (
        <p role="status">Counting the dead letters…</p>
      )}
      <CheckBox name="consent" label={consent} />
      <CheckBox
        name="trust"
        label={
          mayAppend &&
          letter?.hasRecord !== false &&
          'Trust the copy in the dead letter if the original record is gone (only when appending)'
        }
      />
      <CheckBox
        name="append"
        label={
          mayAppend &&
          'Append to the source topic instead, so that all other groups receive it again too'
        }
      />
    </FormDialog>
  );
}
