import type { ComponentChildren } from 'preact';

/**
 * The color of a badge. The tones `good`, `wait` and `bad` add a symbol, so that users can tell
 * them apart without seeing color.
 */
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
