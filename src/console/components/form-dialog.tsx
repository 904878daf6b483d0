/**
 * A dialog with a form that makes a change. The dialog stays open until the broker confirms the
 * change, and shows the error if the change fails.
 */
import { useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import { textsIn } from '../form-field-reader.ts';
import { go } from '../router.ts';
import { Button } from './button.tsx';
import { Dialog } from './dialog.tsx';
import { UserText } from './untrusted-text.tsx';

export interface FormDialogProps {
  readonly title: string;
  /** The label of the submit button. */
  readonly action: ComponentChildren;
  /** Use `danger` for destructive actions. */
  readonly kind?: 'main' | 'danger';
  readonly isIncomplete?: boolean;
  /**
   * Called when the form is submitted. `text(name)` returns the value of a form field. If the
   * promise resolves with a route, the console navigates to it. If it rejects, the dialog shows the
   * error message.
   */
  readonly submit: (text: (name: string) => string) => Promise<string | void>;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

export function FormDialog(props: FormDialogProps) {
  const { title, action, kind = 'main', isIncomplete = false, submit, onClose, children } = props;
  const error = useSignal<string | undefined>(undefined);
  const isBusy = useSignal(false);
  /** True if the user closed the dialog before the response arrived. */
  const isLeft = useRef(false);
  const leave = (): void => {
    isLeft.current = true;
    onClose();
  };
  const onSubmit = async (form: HTMLFormElement): Promise<void> => {
    // Enter can submit the form again before the button has been disabled.
    if (isBusy.value) return;
    isBusy.value = true;
    error.value = undefined;
    try {
      const next = await submit(textsIn(form));
      if (isLeft.current) return;
      if (typeof next === 'string') go(next);
      onClose();
    } catch (failure) {
      error.value = (failure as Error).message;
      isBusy.value = false;
    }
  };
  return (
    <Dialog title={title} onClose={leave}>
      <h2>
        <UserText text={title} />
      </h2>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault();
          void onSubmit(event.currentTarget);
        }}
      >
        {children}
        {error.value !== undefined && (
          <p class="failure" role="alert">
            {error.value}
          </p>
        )}
        <div class="form-end">
          <Button type="submit" kind={kind} isDisabled={isBusy.value || isIncomplete}>
            {action}
          </Button>
          {/* Focus Cancel, so that Enter does not trigger a destructive action. */}
          <Button onClick={leave} hasFocus={kind === 'danger'}>
            Cancel
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

interface PutBackDialogProps {
  readonly title: string;
  /**
   * The label of a check box with which the user agrees to retry a dead letter even if its origin
   * cannot be verified. Without a label, the check box is hidden.
   */
  readonly trustLabel: ComponentChildren;
  /**
   * The label of the check box that selects all records. If there is no label, the check box is not
   * shown.
   */
  readonly allLabel?: string;
  /** Shows the check box that appends a queue's records to their source topic. */
  readonly mayAppend?: boolean;
  readonly submit: (choices: {
    readonly isAll: boolean;
    readonly isTrusted: boolean;
    readonly isAppended: boolean;
  }) => Promise<void>;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Asks for confirmation before retrying a record that consumers failed to process. */
export function PutBackDialog({
  title,
  trustLabel,
  allLabel,
  mayAppend,
  submit,
  onClose,
  children,
}: PutBackDialogProps) {
  return (
    <FormDialog
      title={title}
      action="Retry"
      onClose={onClose}
      submit={(text) =>
        submit({
          isAll: text('all') !== '',
          isTrusted: text('trust') !== '',
          isAppended: text('append') !== '',
        })
      }
    >
      <p>{children}</p>
      <CheckBox name="all" label={allLabel} />
      <CheckBox name="trust" label={trustLabel} />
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

function CheckBox({ name, label }: { readonly name: string; readonly label: ComponentChildren }) {
  if (!label) return null;
  return (
    <label class="check">
      <input type="checkbox" name={name} />
      {label}
    </label>
  );
}
