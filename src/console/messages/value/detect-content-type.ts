/**
 * Detects whether a key, value or header is JSON, text or binary, and provides the matching views.
 */
import { hexLines } from './hex-dump.ts';
import { jsonLines } from './json-pretty-printer.ts';
import type { ShownLines } from './virtual-scroll-lines.ts';
import { textLines } from './wrap-plain-text-lines.ts';

export type View = 'json' | 'text' | 'hex';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const lenient = new TextDecoder('utf-8', { ignoreBOM: true });

/** Control characters that do not occur in text. */
// oxlint-disable-next-line no-control-regex
const BINARY = /[\u0000-\u0008\u000e-\u001a\u001c-\u001f]/;

/** Returns undefined if the bytes are not valid UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

export interface Content {
  /**
   * The formats in which the bytes can be displayed (JSON, text or hex), with the most suitable
   * format first.
   */
  readonly views: readonly View[];
  /** `columns` is the number of characters that fit in a line. */
  lines(view: View, columns: number): ShownLines;
}

/**
 * The number of characters that the offset and the spacing take up in each line of a hex dump. Each
 * byte adds four more characters.
 */
const HEX_OFFSET_COLUMNS = 14;

export function contentOf(bytes: Uint8Array): Content {
  const text = textOf(bytes);
  const isJson = text !== undefined && /^\s*[[{]/.test(text) && jsonLines(text, 1000) !== undefined;
  const isText = text !== undefined && !BINARY.test(text);
  return {
    views: isJson ? ['json', 'text', 'hex'] : isText ? ['text', 'hex'] : ['hex', 'text'],
    lines: (view, columns) => {
      if (view === 'hex') {
        return hexLines(bytes, columns >= HEX_OFFSET_COLUMNS + 64 ? 16 : 8);
      }
      // Invalid UTF-8 is shown as replacement characters.
      const shown = text ?? lenient.decode(bytes);
      return (view === 'json' ? jsonLines(shown, columns) : undefined) ?? textLines(shown, columns);
    },
  };
}

/** A one-line preview for tables. `bytes` may be only a prefix, and `length` is the full length. */
export function previewOf(bytes: Uint8Array, length = bytes.length): string {
  // A truncated value might end in the middle of a UTF-8 character. Drop that partial character, so
  // that the text is not mistaken for binary data.
  const text = length > bytes.length ? textOfPart(bytes) : textOf(bytes);
  if (text !== undefined && !BINARY.test(text)) return text.replaceAll(/\s+/g, ' ');
  const some = [...bytes.subarray(0, 64)].map((byte) => byte.toString(16).padStart(2, '0'));
  return some.join(' ');
}

function textOfPart(bytes: Uint8Array): string | undefined {
  for (let cut = 0; cut < 4; cut += 1) {
    const text = textOf(bytes.subarray(0, bytes.length - cut));
    if (text !== undefined) return text;
  }
  return undefined;
}
