/**
 * Detects whether a key, value or header is JSON, text or binary, and provides the matching views.
 */
import { jsonLines } from './json-pretty-printer.ts';
import { type ShownLines, cutBefore, NumberList } from './virtual-scroll.ts';
import { withInvisibleCharacters } from './highlight-invisible-characters.ts';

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

/** Shows offset, hex bytes and ASCII, like `hexdump -C`. `perLine` must be a multiple of 8. */
function hexLines(bytes: Uint8Array, perLine = 16): ShownLines {
  return {
    count: Math.max(1, Math.ceil(bytes.length / perLine)),
    line: (index) => {
      const from = index * perLine;
      const some = bytes.subarray(from, from + perLine);
      return [
        { kind: 'place', text: `${from.toString(16).padStart(8, '0')}  ` },
        { kind: 'plain', text: hexOf(some).padEnd(perLine * 3 + perLine / 8 - 1) },
        { kind: 'string', text: asciiOf(some) },
      ];
    },
  };
}

function hexOf(bytes: Uint8Array): string {
  let text = '';
  for (const [i, byte] of bytes.entries()) {
    text += `${byte.toString(16).padStart(2, '0')}${i % 8 === 7 ? '  ' : ' '}`;
  }
  return text;
}

function asciiOf(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.';
  return text;
}

/** Splits plain text into lines, wrapping those longer than `columns`. */
export function textLines(text: string, columns: number): ShownLines {
  const starts = new NumberList();
  const ends = new NumberList();
  for (let from = 0; from <= text.length;) {
    const newline = text.indexOf('\n', from);
    const end = newline === -1 ? text.length : newline;
    let at = from;
    do {
      const cut = end - at <= columns ? end : cutBefore(text, at + columns);
      starts.push(at);
      ends.push(cut);
      at = cut;
    } while (at < end);
    from = end + 1;
  }
  return {
    count: starts.length,
    line: (index) => withInvisibleCharacters(text.slice(starts.at(index), ends.at(index))),
  };
}
