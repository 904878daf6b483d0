/**
 * Parses the search field. Plain words are searched for literally. Other terms look like these:
 *
 *   key:order-17   header.trace:abc   value.customer.id = 42   offset > 100   time > 14:03   partition:3
 *
 * Quotes keep words together, a leading `-` negates a term, and uppercase OR separates
 * alternatives. The parser makes a single pass and filters have no regular expressions, so no
 * filter can be slow.
 */
import { parseTime } from '../../../model/time.ts';
import {
  FilterError,
  type Field,
  type FieldColumn,
  type Filter,
  type Operator,
  type Term,
} from './parsed-filter-types.ts';

const CHARACTERS_MAX = 1000;
const TERMS_MAX = 50;
const COLUMNS_MAX = 6;

const SPACE = /\s*/y;
const WORD = /\S+/y;
const NAME = /[^\s:=<>!"'.]+/y;
/** In a list of columns, a comma also ends a name. */
const COLUMN_NAME = /[^\s:=<>!"'.,]+/y;
const COLUMN_GAP = /[\s,]*/y;
const OPERATOR = /!=|<=|>=|[:=<>]/y;
/**
 * Matches a comparison operator after an unknown field name, such as the `=` in `customer.id = 42`.
 * The parser reports such a term as an error instead of searching for it as text.
 *
 * The pattern does not match `:` or the `<` in `<b>`, because both are common in plain text.
 */
const COMPARISON = /(?:!=|<=|>=|[=<>])(?=[\s\d]|$)/y;

const FIELDS: Readonly<Record<string, Field['kind']>> = {
  key: 'key',
  value: 'value',
  header: 'header',
  headers: 'header',
  partition: 'partition',
  offset: 'offset',
  time: 'time',
  timestamp: 'time',
  size: 'size',
};

/**
 * `nowMs` is the reference for relative times such as "2 h ago". Throws FilterError if the text is
 * invalid.
 */
export function parseFilter(text: string, nowMs: number): Filter {
  if (text.length > CHARACTERS_MAX) {
    const sentence = `A filter has at most ${CHARACTERS_MAX} characters.`;
    throw new FilterError(sentence, CHARACTERS_MAX, text.length);
  }
  return new FilterReader(text, nowMs).read();
}

/** Parses a list of fields, such as `value.data.item, header.type`. Throws FilterError. */
export function parseColumns(text: string): FieldColumn[] {
  return new FilterReader(text, 0).columns();
}

class FilterReader {
  private readonly text: string;
  private readonly nowMs: number;
  private at = 0;

  constructor(text: string, nowMs: number) {
    this.text = text;
    this.nowMs = nowMs;
  }

  read(): Filter {
    const alternatives: Term[][] = [[]];
    let count = 0;
    for (this.skip(SPACE); this.at < this.text.length; this.skip(SPACE)) {
      const from = this.at;
      if (this.takeWord('AND')) continue;
      if (this.takeWord('OR')) {
        if (alternatives.at(-1)!.length === 0) this.fail('OR needs a term before it.', from);
        alternatives.push([]);
        continue;
      }
      count += 1;
      if (count > TERMS_MAX) this.fail(`A filter has at most ${TERMS_MAX} terms.`, from);
      alternatives.at(-1)!.push(this.term());
    }
    if (alternatives.length > 1 && alternatives.at(-1)!.length === 0) {
      this.fail('OR needs a term after it.', this.text.trimEnd().length - 2);
    }
    return alternatives;
  }

  columns(): FieldColumn[] {
    const columns: FieldColumn[] = [];
    for (this.skip(COLUMN_GAP); this.at < this.text.length; this.skip(COLUMN_GAP)) {
      const from = this.at;
      if (columns.length === COLUMNS_MAX) this.fail(`Choose at most ${COLUMNS_MAX} columns.`, from);
      const name = this.take(COLUMN_NAME)?.toLowerCase() ?? '';
      const path = Object.hasOwn(FIELDS, name) ? this.path(COLUMN_NAME) : undefined;
      const field = path && fieldOf(FIELDS[name]!, path);
      if (field?.kind !== 'value' && !(field?.kind === 'header' && field.name !== undefined))
        this.fail('A column is value, value.FIELD or header.NAME.', from);
      columns.push({ title: this.text.slice(from, this.at), field });
    }
    return columns;
  }

  private term(): Term {
    const isNot = this.takeWord('NOT') || this.takeMinus();
    this.skip(SPACE);
    const from = this.at;
    if (from === this.text.length) this.fail('NOT needs a term after it.', from - 3);
    const quoted = this.quoted();
    if (quoted !== undefined) return { isNot, field: ANY, operator: ':', wanted: quoted };
    return { isNot, ...(this.comparison() ?? this.word(from)) };
  }

  /**
   * Parses a term that starts with a known field and an operator. For any other term, returns
   * undefined without consuming input.
   */
  private comparison(): Omit<Term, 'isNot'> | undefined {
    const from = this.at;
    const name = this.take(NAME)?.toLowerCase() ?? '';
    const kind = Object.hasOwn(FIELDS, name) ? FIELDS[name] : undefined;
    const path = kind === undefined ? undefined : this.path();
    const fieldEnd = this.at;
    this.skip(SPACE);
    const operator = path === undefined ? undefined : (this.take(OPERATOR) as Operator | undefined);
    if (kind === undefined || path === undefined || operator === undefined) {
      this.at = from;
      return undefined;
    }
    const field = fieldOf(kind, path);
    if (field === undefined) {
      throw new FilterError(`${name} has no subfields.`, from, fieldEnd);
    }
    this.skip(SPACE);
    const wantedFrom = this.at;
    const wanted = this.quoted() ?? this.take(WORD);
    if (wanted === undefined) {
      const shown = this.text.slice(from, fieldEnd);
      this.fail(`${shown} needs a value after the ${operator}.`, from);
    }
    return { field, operator, wanted: this.checked(field, wanted, wantedFrom) };
  }

  private word(from: number): Omit<Term, 'isNot'> {
    if (this.take(COMPARISON) !== undefined) {
      this.fail('The operator needs a field before it, as in offset > 100.', from);
    }
    const wanted = this.take(WORD)!;
    const end = this.at;
    this.skip(SPACE);
    // Report an error if an operator follows the word, as in "customer.id = 42", because the user
    // meant the word as a field name. Without spaces, "a=b" is a single word and is searched for
    // literally.
    const operator = this.take(COMPARISON);
    if (operator !== undefined) {
      const sentence = `"${wanted}" is not a field. For a field in JSON values, write value.${wanted}; others are key, header.NAME, partition, offset, time and size. To search for the text, put it in quotes.`;
      throw new FilterError(sentence, from, end);
    }
    this.at = end;
    return { field: ANY, operator: ':', wanted };
  }

  /** Parses `.customer."first name"`. Returns undefined if a dot is not followed by a name. */
  private path(pattern = NAME): string[] | undefined {
    const path: string[] = [];
    while (this.text[this.at] === '.') {
      this.at += 1;
      const name = this.quoted() ?? this.take(pattern);
      if (name === undefined) return undefined;
      path.push(name);
    }
    return path;
  }

  private checked(field: Field, wanted: string, from: number): string {
    const to = this.at;
    if (field.kind === 'time') {
      const moment = parseTime(wanted.trim(), this.nowMs);
      if (moment !== undefined) return String(moment);
      const sentence = `"${wanted}" is not a time. Write 14:03, "2 h ago" or 2026-01-31.`;
      throw new FilterError(sentence, from, to);
    }
    const isCount = ['partition', 'offset', 'size'].includes(field.kind);
    if (isCount && !/^\d{1,16}$/.test(wanted)) {
      throw new FilterError(`"${wanted}" is not a whole number.`, from, to);
    }
    return wanted;
  }

  /** Returns undefined if there is no opening quote. A backslash escapes a quote. */
  private quoted(): string | undefined {
    const from = this.at;
    const quote = this.text[from];
    if (quote !== '"' && quote !== "'") return undefined;
    let content = '';
    for (this.at += 1; this.at < this.text.length; this.at += 1) {
      const character = this.text[this.at]!;
      if (character === quote) {
        this.at += 1;
        return content;
      }
      const next = this.text[this.at + 1];
      const isEscape = character === '\\' && (next === quote || next === '\\');
      if (isEscape) this.at += 1;
      content += isEscape ? next : character;
    }
    // The quote was never closed, so report an error. It is unlikely to be a literal apostrophe,
    // because it is at the start of a word.
    return this.fail(
      `The opening ${quote} is not closed. Add another ${quote} after the text.`,
      from,
    );
  }

  /**
   * Consumes a minus sign that negates a term. A minus sign followed by a space is an ordinary
   * dash, and is not consumed.
   */
  private takeMinus(): boolean {
    const isMinus = this.text[this.at] === '-' && /\S/.test(this.text[this.at + 1] ?? ' ');
    if (isMinus) this.at += 1;
    return isMinus;
  }

  private takeWord(word: string): boolean {
    const end = this.at + word.length;
    if (!this.text.startsWith(word, this.at) || /\S/.test(this.text[end] ?? ' ')) return false;
    this.at = end;
    return true;
  }

  private take(pattern: RegExp): string | undefined {
    const from = this.at;
    this.skip(pattern);
    return this.at === from ? undefined : this.text.slice(from, this.at);
  }

  private skip(pattern: RegExp): void {
    pattern.lastIndex = this.at;
    if (pattern.test(this.text)) this.at = pattern.lastIndex;
  }

  private fail(sentence: string, from: number): never {
    throw new FilterError(sentence, Math.max(from, 0), this.text.length);
  }
}

const ANY: Field = { kind: 'any' };

function fieldOf(kind: Field['kind'], path: readonly string[]): Field | undefined {
  if (kind === 'value') return { kind, path };
  // A header name may contain dots without being quoted.
  if (kind === 'header') return { kind, name: path.length === 0 ? undefined : path.join('.') };
  return path.length === 0 ? { kind } : undefined;
}
