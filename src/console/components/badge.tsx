import type { ComponentChildren } from 'preact';

/** `good`, `wait` and `bad` also have a symbol, so that they do not rely on color alone. */
export type Tone = 'plain' | 'accent' | 'good' | 'wait' | 'bad';

const SIGNS: Readonly<Record<Tone, string>> = {
  plain: '',
  accent: '',
  good: '✓',
  wait: '◐',
  bad: '!',
};

/** A short status label. */
export function Badge({
  tone = 'plain',
  title,
  children,
}: {
  readonly tone?: Tone;
  readonly title?: string | undefined;
  readonly children: ComponentChildren;
}) {
  return (
    <span class={`badge ${tone}`} title={title}>
      {SIGNS[tone] !== '' && <span aria-hidden="true">{SIGNS[tone]}</span>}
      {children}
    </span>
  );
}
