import { useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import type { BlockedReason } from '../live/blocked-reasons.ts';
import { Command } from './command.tsx';
import { Dialog } from './dialog.tsx';

export function Button({
  onClick,
  kind = 'plain',
  type = 'button',
  isDisabled = false,
  whyNot,
  label,
  title,
  hasFocus = false,
  isInTabOrder = true,
  children,
}: {
  readonly onClick?: () => void;
  /** At most one `main` in a view; `danger` removes something; `link` stands in a text or a table. */
  readonly kind?: 'plain' | 'main' | 'danger' | 'link';
  readonly type?: 'button' | 'submit';
  readonly isDisabled?: boolean;
  /** Why it does nothing for this user. Whoever tries is told, also without a mouse. */
  readonly whyNot?: BlockedReason | undefined;
  /** For people who do not see what is around it. */
  readonly label?: string;
  readonly title?: string;
  /** When its dialog opens. */
  readonly hasFocus?: boolean;
  /** False: the keyboard has another way to the same, as in the rows of a long table. */
  readonly isInTabOrder?: boolean;
  readonly children: ComponentChildren;
}) {
  const isTold = useSignal(false);
  const isStopped = whyNot !== undefined;
  return (
    <>
      <button
        class={kind === 'link' ? 'link' : `button ${kind}`}
        type={isStopped ? 'button' : type}
        disabled={isDisabled}
        aria-disabled={isStopped ? 'true' : undefined}
        aria-label={label}
        title={whyNot?.text ?? title}
        autofocus={hasFocus}
        tabIndex={isInTabOrder ? undefined : -1}
        onClick={isStopped ? () => (isTold.value = true) : onClick}
      >
        {children}
      </button>
      {isTold.value && isStopped && (
        <Dialog title="Why this is not possible" onClose={() => (isTold.value = false)}>
          <p>{whyNot.text}</p>
          {whyNot.command !== undefined && <Command line={whyNot.command} />}
          <div class="form-end">
            <Button onClick={() => (isTold.value = false)}>Close</Button>
          </div>
        </Dialog>
      )}
    </>
  );
}
