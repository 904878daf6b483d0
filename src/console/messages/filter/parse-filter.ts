/**
 * Parses the search field. Plain words are searched for literally. Other terms look like these:
 *
 *   key:order-17   header.trace:abc   value.customer.id = 42   offset > 100   time > 14:03   partition:3
 *
 * Quotes keep words together, a leading `-` negates a term, and OR separates alternatives. What
 * looks like the syntax of another tool is an error, because as plain text it would find nothing.
 * The parser makes a single pass and filters have no regular expressions, so no filter can be slow.
 */
import { NUMBER } from './match-filter.ts';
import { resolveTimes, TIME_WORDS, type WrittenTerm } from './time-terms.ts';
import {
  FilterError,
  type Field,
  type FieldColumn,
  type Filter,
  type Operator,
} from './parsed-filter-types.ts';

const CHARACTERS_MAX = 1000;
const TERMS_MAX = 50;
const COLUMNS_MAX = 6;

const SPACE = /\s*/y;
const WORD = /\S+/y;
const NAME = /[^\s:=<>!~"'.[]+/y;
/** In a list of columns, a comma also ends a name. */
const COLUMN_NAME = /[^\s:=<>!~"'.[,]+/y;
const COLUMN_GAP = /[\s,]*/y;
const INDEX = /\[(?:\d*|\*)\]/y;
const AND = /(?:and|&&?)(?!\S)/iy;
const OR = /(?:or|\|\|?)(?!\S)/iy;
const NOT = /not(?!\S)/iy;
/** A minus sign that is followed by a space is an ordinary dash. */
const MINUS = /(?:-|!(?!=))(?=\S)/y;
/** Includes the operators of other tools, which `OPERATORS` lacks. */
const OPERATOR =
  /:(?:[<>]=?|=)?|[=!]~|=[<>]|<>|!==?|={1,3}|[<>]=?|~|(?<=\s)(?:contains|like|in|is|between|matches)(?=\s)/iy;
const OPERATORS: Readonly<Record<string, Operator>> = {
  ...Object.fromEntries(
    (['=', '!=', '<', '<=', '>', '>='] as const).flatMap((one) => [
      [one, one],
      [`:${one}`, one],
    ]),
  ),
  ':': ':',
  contains: ':',
  '==': '=',
  '===': '=',
  '!==': '!=',
  '<>': '!=',
};
/** An operator at the start of a word, but not the `<` of `<b>`, which is common in plain text. */
const COMPARISON = /[!=]=+|=|(?:<>|[<>]=?)(?=[\s\d"']|$)|[=!]?~(?=\s)/y;
/** A word such as `status:paid` or `customer.id=42`, but no URL and no Base64 with its padding. */
const UNKNOWN_FIELD = /^[a-z_$][\w.$[\]-]*(?=:(?!\/\/|$)|!=|[=<>]+[^=])/i;
/** Such as `1,000`, `10k` or `$5`. */
const MISTYPED_NUMBER = /^[-+$€£]?[\d.,_]+[a-z%€]*$/i;
const CLOSING_QUOTES: Readonly<Record<string, string>> = { '"': '"', "'": "'", '“': '”', '‘': '’' };
const USE_QUOTES = 'To search for the text, put it in quotes.';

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
    const alternatives: WrittenTerm[][] = [[]];
    let count = 0;
    for (this.skip(SPACE); this.at < this.text.length; this.skip(SPACE)) {
      const from = this.at;
      if (this.take(AND) !== undefined) {
        this.skip(SPACE);
        if (alternatives.at(-1)!.length > 0 && this.at < this.text.length) continue;
        this.fail('AND needs a term on each side.', from);
      }
      if (this.take(OR) !== undefined) {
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
    return alternatives.map((terms) => resolveTimes(terms, this.nowMs));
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

  private term(): WrittenTerm {
    const start = this.at;
    const not = this.take(NOT) ?? this.take(MINUS);
    const isNot = not !== undefined;
    this.skip(SPACE);
    const from = this.at;
    if (from === this.text.length) this.fail('NOT needs a term after it.', start);
    const comparison = this.comparison();
    if (comparison !== undefined) return { isNot, ...comparison };
    let wanted = this.quoted();
    // In a piece of JSON such as "status":"paid", the quotes are part of the text.
    if (wanted === undefined || /\S/.test(this.text[this.at] ?? ' ')) {
      wanted = this.word(from);
      if (not === 'not' || not === 'Not') {
        const sentence = `Write -${wanted} to exclude the word, or "${not} ${wanted}" to search for both.`;
        throw new FilterError(sentence, start, this.at);
      }
    }
    return { isNot, field: ANY, operator: ':', wanted, from, to: this.at };
  }

  /**
   * Parses a term that starts with a known field and an operator. For any other term, returns
   * undefined without consuming input.
   */
  private comparison(): Omit<WrittenTerm, 'isNot'> | undefined {
    const start = this.at;
    const name = this.take(NAME)?.toLowerCase() ?? '';
    const path = Object.hasOwn(FIELDS, name) ? this.path() : undefined;
    const fieldEnd = this.at;
    const shown = this.text.slice(start, fieldEnd);
    this.skip(SPACE);
    const written = path && this.take(OPERATOR);
    if (path === undefined || (written === undefined && path.length === 0)) {
      this.at = start;
      return undefined;
    }
    const field = fieldOf(FIELDS[name]!, path);
    if (field === undefined) throw new FilterError(`${name} has no subfields.`, start, fieldEnd);
    const operator = OPERATORS[written?.toLowerCase() ?? ''];
    if (operator === undefined) {
      const sentence = `After ${shown}, write : for "contains", or one of = != < <= > >=. ${USE_QUOTES}`;
      throw new FilterError(sentence, start, this.at);
    }
    this.skip(SPACE);
    const from = this.at;
    const quoted = this.quoted();
    const wanted = quoted ?? this.take(field.kind === 'time' ? TIME_WORDS : WORD);
    if (wanted === undefined) this.fail(`${shown} needs a value after the ${written}.`, start);
    const fault = faultOf(field, operator, wanted, quoted !== undefined);
    if (fault !== undefined) throw new FilterError(fault, from, this.at);
    return { field, operator, wanted, from, to: this.at };
  }

  /** Parses the word that begins at `from`, and rejects it if it is not meant as plain text. */
  private word(from: number): string {
    if (this.at === from && this.take(COMPARISON) !== undefined) {
      this.fail('The operator needs a field before it, as in offset > 100.', from);
    }
    this.skip(WORD);
    const end = this.at;
    const wanted = this.text.slice(from, end);
    const fault = wanted.startsWith('(')
      ? `A search has no parentheses; repeat a term on both sides of OR. ${USE_QUOTES}`
      : faultOf(ANY, ':', wanted, false);
    if (fault !== undefined) throw new FilterError(fault, from, end);
    this.skip(SPACE);
    const name = UNKNOWN_FIELD.exec(wanted)?.[0] ?? (this.take(COMPARISON) && wanted);
    if (name !== undefined) {
      const sentence = `"${name}" is not a field. For a field in JSON values, write value.${name}; others are key, header.NAME, partition, offset, time and size. ${USE_QUOTES}`;
      throw new FilterError(sentence, from, from + name.length);
    }
    this.at = end;
    return wanted;
  }

  /** Parses `.items[0]."first name"`. Returns undefined if a dot is not followed by a name. */
  private path(pattern = NAME): string[] | undefined {
    const path: string[] = [];
    for (;;) {
      const index = this.take(INDEX)?.replaceAll(/\D/g, '');
      // A name after an array selects that field of every element, so `[*]` adds no step.
      if (index) path.push(index);
      if (index !== undefined) continue;
      if (this.text[this.at] !== '.') return path;
      this.at += 1;
      const name = this.quoted() ?? this.take(pattern);
      if (name === undefined) return undefined;
      path.push(name);
    }
  }

  /** Returns undefined if there is no opening quote. A backslash escapes a quote. */
  private quoted(): string | undefined {
    const from = this.at;
    const opening = this.text[from] ?? '';
    const quote = CLOSING_QUOTES[opening];
    if (quote === undefined) return undefined;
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
      `The opening ${opening} is not closed. Add another ${quote} after the text.`,
      from,
    );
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

/** Says why a term cannot have this value. */
function faultOf(
  { kind }: Field,
  operator: Operator,
  wanted: string,
  isQuoted: boolean,
): string | undefined {
  if (kind === 'time') return undefined;
  if (kind === 'partition' || kind === 'offset' || kind === 'size')
    return /^\d{1,16}$/.test(wanted) ? undefined : `"${wanted}" is not a whole number.`;
  if (isQuoted) return undefined;
  if (wanted.includes('*'))
    return `A search has no wildcards; words and : match any part of a text. ${USE_QUOTES}`;
  if (/^[<>]/.test(operator) && MISTYPED_NUMBER.test(wanted) && !NUMBER.test(wanted))
    return `"${wanted}" is not a number such as 1000 or 0.5. To compare it as text, put it in quotes.`;
  return undefined;
}

function fieldOf(kind: Field['kind'], path: readonly string[]): Field | undefined {
  if (kind === 'value') return { kind, path };
  // A header name may contain dots without being quoted.
  if (kind === 'header') return { kind, name: path.length === 0 ? undefined : path.join('.') };
  return path.length === 0 ? { kind } : undefined;
}
