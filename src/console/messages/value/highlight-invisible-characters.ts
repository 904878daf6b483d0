import { visibleParts } from '../../format-values.ts';
import type { Span, SpanKind } from './virtual-scroll.ts';

/**
 * Splits `text` into spans so that each invisible character, except a tab, can be highlighted in
 * its own span. All other text gets the style `kind`.
 */
export function withInvisibleCharacters(text: string, kind: SpanKind = 'plain'): Span[] {
  return visibleParts(text).map(({ text: shown, mark: title }): Span => {
    if (title === undefined) return { kind, text: shown };
    return shown === '␉' ? { kind, text: '\t' } : { kind: 'unseen', text: shown, title };
  });
}
