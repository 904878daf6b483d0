import { signal } from '@preact/signals';
import { useMemo, useRef } from 'preact/hooks';
import { forThisCluster } from '../command-line.ts';

const CONFIRMATION_MS = 1500;

/** A suggested command line with a copy button. */
export function Command(props: { readonly line: string }) {
  const line = forThisCluster(props.line, location);
  const text = useRef<HTMLElement>(null);
  const isCopied = useMemo(() => signal(false), []);
  const copy = async (): Promise<void> => {
    getSelection()?.selectAllChildren(text.current!);
    // The clipboard API needs https or localhost. Elsewhere, the user can copy the selection with
    // Ctrl+C.
    await navigator.clipboard?.writeText(line).catch(() => undefined);
    isCopied.value = navigator.clipboard !== undefined;
    setTimeout(() => (isCopied.value = false), CONFIRMATION_MS);
  };
  return (
    <span class="command">
      <code ref={text}>{line}</code>
      <button type="button" onClick={() => void copy()} aria-label={`Copy: ${line}`}>
        <span aria-live="polite">{isCopied.value ? 'Copied' : 'Copy'}</span>
      </button>
    </span>
  );
}
