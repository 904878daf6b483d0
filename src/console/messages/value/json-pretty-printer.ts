/**
 * Pretty-prints JSON with one member per line, changing nothing but whitespace. Only the line
 * boundaries are stored, and each line is sliced from the source text when it is displayed. So
 * numbers of any length stay exact, and even a 5 MB value is displayed quickly.
 */
import { JsonTokens, NotJson, type JsonToken } from './json-tokens.ts';
import {
  cutBefore,
  NumberList,
  type ShownLines,
  type Span,
  type SpanKind,
} from './virtual-scroll.ts';
import { withInvisibleCharacters } from './highlight-invisible-characters.ts';

const INDENT = 2;
/** Nesting deeper than this is not indented any further. */
const INDENTS_MAX = 24;
/**
 * The minimum width at which lines are wrapped, so that deeply indented lines still have room for
 * text.
 */
const LINE_WIDTH_MIN = 24;
/** JSON nested deeper than this is shown as plain text. */
const DEPTH_MAX = 10_000;

/**
 * The flags of a displayed line. IN_STRING means that the line continues a string from the previous
 * line. KEY_FIRST means that the line's first string is an object key.
 */
const IN_STRING = 1;
const KEY_FIRST = 2;

/** Returns undefined if the text is not JSON. Lines longer than `columns` are wrapped. */
export function jsonLines(text: string, columns: number): ShownLines | undefined {
  try {
    return indexed(text, columns);
  } catch (error) {
    if (error instanceof NotJson) return undefined;
    throw error;
  }
}

function indexed(text: string, columns: number): ShownLines {
  const pieces = new Pieces(text, columns);
  const tokens = new JsonTokens(text);
  const order = new JsonOrder();
  let before: JsonToken | undefined;
  while (tokens.next()) {
    const { kind, start, end } = tokens;
    const isClosing = kind === '}' || kind === ']';
    const wasOpened = before === '{' || before === '[';
    const isKey = order.take(kind, start);
    // Do not break the line between a key and its value, before a comma, or inside an empty object
    // or array.
    if (before === undefined || before === ',' || wasOpened !== isClosing) {
      const isOpening = kind === '{' || kind === '[';
      pieces.begin(start, isOpening ? order.depth - 1 : order.depth);
    }
    pieces.extend(start, end, isKey);
    before = kind;
  }
  order.finish(text.length);
  pieces.flush();
  return pieces;
}

/** Checks that the tokens follow the JSON grammar. */
class JsonOrder {
  /** A stack with one element per unclosed bracket: true for an object, and false for an array. */
  private readonly open: boolean[] = [];
  private next: 'value' | 'value-or-close' | 'key' | 'key-or-close' | 'colon' | 'more' = 'value';

  get depth(): number {
    return this.open.length;
  }

  /**
   * Checks the next token, and throws NotJson if the JSON grammar does not allow it here. Returns
   * true if the token is an object key.
   */
  take(kind: JsonToken, at: number): boolean {
    const { next } = this;
    if (kind === '}' || kind === ']') {
      const isObject = kind === '}';
      const mayClose = next === 'more' || next === (isObject ? 'key-or-close' : 'value-or-close');
      if (!mayClose || this.open.pop() !== isObject) throw new NotJson(at);
      this.next = 'more';
    } else if (kind === ',') {
      if (next !== 'more' || this.depth === 0) throw new NotJson(at);
      this.next = this.open.at(-1) === true ? 'key' : 'value';
    } else if (kind === ':') {
      if (next !== 'colon') throw new NotJson(at);
      this.next = 'value';
    } else if (next === 'key' || next === 'key-or-close') {
      if (kind !== 'string') throw new NotJson(at);
      this.next = 'colon';
      return true;
    } else {
      if (next !== 'value' && next !== 'value-or-close') throw new NotJson(at);
      this.value(kind, at);
    }
    return false;
  }

  finish(at: number): void {
    if (this.next !== 'more' || this.depth > 0) throw new NotJson(at);
  }

  private value(kind: JsonToken, at: number): void {
    this.next = 'more';
    if (kind !== '{' && kind !== '[') return;
    if (this.depth === DEPTH_MAX) throw new NotJson(at);
    this.open.push(kind === '{');
    this.next = kind === '{' ? 'key-or-close' : 'value-or-close';
  }
}

/**
 * The lines of the JSON text as they appear on the screen. A line that is too wide is wrapped, and
 * each part counts as a separate line.
 */
class Pieces implements ShownLines {
  private readonly text: string;
  private readonly columns: number;
  private readonly starts = new NumberList();
  private readonly ends = new NumberList();
  private readonly depths = new NumberList();
  private readonly flags = new NumberList();
  private start = -1;
  private end = 0;
  private depth = 0;
  private flag = 0;

  constructor(text: string, columns: number) {
    this.text = text;
    this.columns = columns;
  }

  get count(): number {
    return this.starts.length;
  }

  begin(start: number, depth: number): void {
    this.flush();
    this.start = start;
    this.end = start;
    this.depth = Math.min(depth, INDENTS_MAX);
    this.flag = 0;
  }

  /** Appends a token to the current line, and wraps the line if it becomes too long. */
  extend(start: number, end: number, isKey: boolean): void {
    if (isKey) this.flag |= KEY_FIRST;
    const lineWidth = Math.max(this.columns - this.depth * INDENT, LINE_WIDTH_MIN);
    if (start - this.start >= lineWidth) this.cutAt(start, 0);
    while (end - this.start > lineWidth) {
      const at = this.wholeEscape(Math.max(start + 1, this.start), this.start + lineWidth);
      if (at >= end) break;
      const isString = this.text[start] === '"';
      this.cutAt(at, isString ? IN_STRING | (isKey ? KEY_FIRST : 0) : 0);
    }
    this.end = end;
  }

  flush(): void {
    if (this.start >= 0) this.add(this.end);
    this.start = -1;
  }

  line(index: number): readonly Span[] {
    const indent = ' '.repeat(this.depths.at(index) * INDENT);
    const part = this.text.slice(this.starts.at(index), this.ends.at(index));
    const spans = colored(part, this.flags.at(index));
    return indent === '' ? spans : [{ kind: 'plain', text: indent }, ...spans];
  }

  private cutAt(at: number, flag: number): void {
    this.add(at);
    this.start = at;
    this.flag = flag;
  }

  /**
   * Moves the line break at `wanted`, if necessary, so that it does not separate a backslash from
   * the character that it escapes, or split a surrogate pair. Backslashes before position `from`
   * are ignored.
   */
  private wholeEscape(from: number, wanted: number): number {
    let backslashes = 0;
    while (wanted - backslashes > from && this.text[wanted - 1 - backslashes] === '\\') {
      backslashes += 1;
    }
    return backslashes % 2 === 1 ? wanted + 1 : cutBefore(this.text, wanted);
  }

  private add(end: number): void {
    this.starts.push(this.start);
    this.ends.push(end);
    this.depths.push(this.depth);
    this.flags.push(this.flag);
  }
}

/**
 * Matches a string (which may continue on the next displayed line), punctuation, a literal or
 * whitespace.
 */
const TOKEN = /("(?:[^"\\]|\\.)*(?:"|\\?$))|([[\]{}:,])|([^\s"[\]{}:,]+)|\s+/gs;
const REST_OF_STRING = /^(?:[^"\\]|\\.)*(?:"|\\?$)/s;

function colored(part: string, flag: number): Span[] {
  const spans: Span[] = [];
  let rest = part;
  let stringKind: SpanKind = (flag & KEY_FIRST) === 0 ? 'string' : 'key';
  if ((flag & IN_STRING) !== 0) {
    const [begun = ''] = REST_OF_STRING.exec(part) ?? [];
    spans.push(...withInvisibleCharacters(begun, stringKind));
    stringKind = 'string';
    rest = part.slice(begun.length);
  }
  for (const [, string, mark, other] of rest.matchAll(TOKEN)) {
    if (string !== undefined) {
      spans.push(...withInvisibleCharacters(string, stringKind));
      stringKind = 'string';
    } else if (mark !== undefined) {
      spans.push({ kind: 'plain', text: mark === ':' ? ': ' : mark });
    } else if (other !== undefined) {
      spans.push({ kind: /^[a-z]/.test(other) ? 'word' : 'number', text: other });
    }
  }
  return spans;
}
