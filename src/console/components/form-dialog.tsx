/**
 * A dialog with a form that makes a change. The dialog stays open until the broker confirms the
 * change, and shows the error if the change fails.
 */
import { useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import { connection } from '../broker-client/broker-connection.ts';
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
  /** Disables the submit button, for example while a preview is loading. */
  readonly isIncomplete?: boolean;
  /** Why the change cannot be made now. It disables the submit button too. */
  readonly refusal?: string | undefined;
  /** Set this if `submit` obeys `stop`. Otherwise, a submitted change cannot be cancelled. */
  readonly canStop?: boolean;
  /**
   * Called when the form is submitted. `text(name)` returns the value of a form field. If the
   * promise resolves with a route, the console navigates to it. If it rejects, the dialog shows the
   * error message.
   */
  readonly submit: (text: (name: string) => string, stop: AbortSignal) => Promise<string | void>;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

export function FormDialog(props: FormDialogProps) {
  const { title, action, kind = 'main', isIncomplete = false, submit, onClose, children } = props;
  // Without a connection, whatever the dialog shows may be out of date.
  const refusal = connection.value ? props.refusal : 'The console is not connected to a broker.';
  const error = useSignal<string | undefined>(undefined);
  const isBusy = useSignal(false);
  /** True if the user closed the dialog before the response arrived. */
  const isLeft = useRef(false);
  const stop = useRef<AbortController>(null);
  const leave = (): void => {
    // The dialog stays open, to say how far the change got.
    if (isBusy.value && props.canStop) return stop.current!.abort();
    isLeft.current = true;
    onClose();
  };
  const onSubmit = async (form: HTMLFormElement): Promise<void> => {
    // Enter can submit the form again before the button has been disabled.
    if (isBusy.value) return;
    isBusy.value = true;
    error.value = undefined;
    try {
      stop.current = new AbortController();
      const next = await submit(textsIn(form), stop.current.signal);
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
        <Refusal text={error.value} />
        {!isBusy.value && <Refusal text={refusal} />}
        <div class="form-end">
          <Button
            type="submit"
            kind={kind}
            isDisabled={isBusy.value || isIncomplete || refusal !== undefined}
          >
            {action}
          </Button>
          {/* Focus Cancel, so that Enter does not trigger a destructive action. */}
          <Button onClick={leave} hasFocus={kind === 'danger'}>
            {isBusy.value ? (props.canStop ? 'Stop' : 'Close') : 'Cancel'}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

export function Refusal({ text }: { readonly text: string | undefined }) {
  if (text === undefined) return null;
  return (
    <p class="failure" role="alert">
      <UserText text={text} />
    </p>
  );
}

/** Renders nothing without a label. */
export function CheckBox({
  name,
  label,
  isChecked = false,
}: {
  readonly name: string;
  readonly label: ComponentChildren;
  readonly isChecked?: boolean;
}) {
  if (!label) return null;
  return (
    <label class="check">
      <input type="checkbox" name={name} defaultChecked={isChecked} />
      <span>{label}</span>
    </label>
  );
}
