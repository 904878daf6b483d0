import type { RecordView } from '../../../record/iterate-records.ts';
import type { Filter, Operator, Term } from './parsed-filter-types.ts';
import { textOfJson, valuesAt } from './json-path.ts';

export interface FilteredRecord extends RecordView {
  readonly partition: number;
  /**
   * The original bytes of the value. Set only if `value` has been replaced by the result of
   * decoding those bytes with a schema.
   */
  readonly sent?: Pick<RecordView, 'value'>;
}

export type Matches = (record: FilteredRecord) => boolean;

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Compiles a filter into a function that tests a record. Returns undefined if the filter is empty
 * and therefore matches every record.
 */
export function matcherOf(filter: Filter): Matches | undefined {
  if (filter.every((terms) => terms.length === 0)) return undefined;
  const alternatives = filter.map((terms) => terms.map(prepared));
  return (record) => {
    const texts = new RecordTexts(record);
    return alternatives.some((tests) => tests.every((test) => test(texts)));
  };
}

type Test = (texts: RecordTexts) => boolean;

function prepared(term: Term): Test {
  const test = testOf(term);
  return term.isNot ? (texts) => !test(texts) : test;
}

function testOf(term: Term): Test {
  const { field, operator, wanted, endMs } = term;
  // `!=` is the negation of `=`, so a record without the field also matches.
  if (operator === '!=') {
    const isEqual = testOf({ ...term, operator: '=' });
    return (texts) => !isEqual(texts);
  }
  const lower = wanted.toLowerCase();
  const isOrder = operator !== ':' && operator !== '=';
  const holds = (text: string | undefined): boolean => {
    if (text === undefined) return !isOrder && holds('null');
    if (operator !== ':') return compares(text, operator, wanted);
    return spellingsOf(text).some((one) => one.includes(lower));
  };
  // Of the JSON values, only strings have an order as text.
  const isComparable = (json: string): boolean =>
    !isOrder || json.startsWith('"') || NUMBER.test(wanted);
  switch (field.kind) {
    case 'any':
      return (texts) => texts.all().some((text) => text.includes(lower));
    case 'key':
      return (texts) => holds(texts.key);
    case 'value': {
      const { path } = field;
      if (path.length === 0) return (texts) => holds(texts.value);
      return ({ value }) =>
        value !== undefined &&
        valuesAt(value, path).some((json) => isComparable(json) && holds(textOfJson(json)));
    }
    case 'header':
      return (texts) => texts.headers(field.name).some(holds);
    default: {
      const number = Number(wanted);
      if (endMs !== undefined)
        return ({ record }) => record.timestampMs >= number && record.timestampMs < endMs;
      return ({ record }) => isOrdered(numberOf(record, field.kind) - number, operator);
    }
  }
}

const JSON_ESCAPE = /\\(?:u[\dA-Fa-f]{4}|["\\/bfnrt])/g;

/** The text in lower case, and also without its JSON escapes, such as Python's `M\u00fcller`. */
function spellingsOf(text: string): string[] {
  if (!text.includes('\\')) return [text.toLowerCase()];
  const plain = text.replaceAll(JSON_ESCAPE, (escape) => textOfJson(`"${escape}"`));
  return [text.toLowerCase(), plain.toLowerCase()];
}

function numberOf(record: FilteredRecord, kind: 'partition' | 'offset' | 'time' | 'size'): number {
  if (kind === 'time') return record.timestampMs;
  return kind === 'size' ? ((record.sent ?? record).value?.length ?? 0) : record[kind];
}

const WHOLE = /^-?\d{1,40}$/;
export const NUMBER = /^-?\d{1,40}(?:\.\d{1,40})?(?:[eE][+-]?\d{1,3})?$/;

/**
 * Compares numbers numerically, including integers beyond double precision. Only a number is above
 * or below a number. Other text is compared lexicographically, which works for ISO dates.
 */
function compares(text: string, operator: Operator, wanted: string): boolean {
  if (WHOLE.test(text) && WHOLE.test(wanted)) {
    const difference = BigInt(text) - BigInt(wanted);
    return isOrdered(difference < 0n ? -1 : difference > 0n ? 1 : 0, operator);
  }
  if (NUMBER.test(wanted)) {
    return NUMBER.test(text) && isOrdered(Number(text) - Number(wanted), operator);
  }
  return isOrdered(text < wanted ? -1 : text > wanted ? 1 : 0, operator);
}

function isOrdered(difference: number, operator: Operator): boolean {
  switch (operator) {
    case '<':
      return difference < 0;
    case '<=':
      return difference <= 0;
    case '>':
      return difference > 0;
    case '>=':
      return difference >= 0;
    default:
      return difference === 0;
  }
}

/** The text parts of a record, decoded lazily. */
class RecordTexts {
  readonly record: FilteredRecord;
  private decodedKey: string | undefined;
  private decodedValue: string | undefined;
  private lowerCase: readonly string[] | undefined;

  constructor(record: FilteredRecord) {
    this.record = record;
  }

  get key(): string | undefined {
    this.decodedKey ??= decoded(this.record.key);
    return this.decodedKey;
  }

  get value(): string | undefined {
    this.decodedValue ??= decoded(this.record.value);
    return this.decodedValue;
  }

  /**
   * The values of all headers with this name, ignoring case. Without a name, returns the names and
   * values of all headers.
   */
  headers(name: string | undefined): (string | undefined)[] {
    const { headers } = this.record;
    if (name === undefined) return headers.flatMap((one) => [one.key, decoded(one.value) ?? '']);
    const wanted = name.toLowerCase();
    return headers
      .filter((one) => one.key.toLowerCase() === wanted)
      .map((one) => decoded(one.value));
  }

  all(): readonly string[] {
    this.lowerCase ??= [this.key, this.value, ...this.headers(undefined)].flatMap((text) =>
      spellingsOf(text ?? ''),
    );
    return this.lowerCase;
  }
}

function decoded(bytes: Uint8Array | null): string | undefined {
  return bytes === null ? undefined : decoder.decode(bytes);
}
