/** Resolves the times in a search. Each is parsed by `parseTime`, as in the CLI. */
import { EPOCH_SECONDS_MIN, parseTime } from '../../../model/time.ts';
import { dateTime } from '../../format-values.ts';
import { FilterError, type Term } from './parsed-filter-types.ts';

/** A term as the user wrote it, with the character range [from, to) of its value. */
export interface WrittenTerm extends Term {
  readonly from: number;
  readonly to: number;
}

/**
 * A time without quotes, which may have several words. It also takes in words that `parseTime`
 * rejects, such as "pm", so that they are an error instead of a text to search for.
 */
export const TIME_WORDS =
  /[\d.]+ *[a-z]+ +ago(?!\S)|[\d.]+ +(?:m?s|[mhdw]|(?:sec|second|min|minute|hour|day|week)s?)(?!\S)|(?:\S+ +(?=\d\d?:\d\d))?\S+(?: +(?:[ap]m|utc|gmt|z|[+-]\d\d:?\d\d)(?!\S))*/iy;

const DAY = /^(?:today|yesterday|\d{4}-\d\d-\d\d)$/i;
const CLOCK = /\d:\d\d(:\d\d)?(\.\d+)?/;
const TIME_OF_DAY = /^[\d:]+:\d\d$/;
const DAY_MS = 86_400_000;

/** Replaces the times in the terms of one alternative with milliseconds since 1970. */
export function resolveTimes(terms: readonly WrittenTerm[], nowMs: number): Term[] {
  const resolved = terms.map((term) => resolve(term, nowMs));
  const firstMs = lowerBoundOf(resolved, 'time');
  const isTooEarly = (term: Term): boolean =>
    term.field.kind === 'time' &&
    !term.isNot &&
    term.operator.startsWith('<') &&
    Number(term.wanted) + (term.operator === '<=' ? 1 : 0) <= firstMs;
  return terms.map((written, at) => {
    let term = resolved[at]!;
    // A time of day is its most recent occurrence. At 13:35, that would put the end of
    // `time > 10:00 time < 14:00` before its beginning.
    if (isTooEarly(term) && TIME_OF_DAY.test(written.wanted)) {
      const next = resolve(written, nowMs + DAY_MS);
      if (Number(next.wanted) > firstMs) term = next;
    }
    if (!isTooEarly(term)) return term;
    const sentence = `No time is after ${dateTime(firstMs)} and before ${dateTime(Number(term.wanted))}.`;
    throw new FilterError(sentence, written.from, written.to);
  });
}

/** No record with a smaller time or offset satisfies all of `terms`. */
export function lowerBoundOf(terms: readonly Term[], kind: 'time' | 'offset'): number {
  const bounds = terms.filter(
    ({ field, isNot, operator }) => field.kind === kind && !isNot && /^[>=:]/.test(operator),
  );
  return Math.max(-Infinity, ...bounds.map(({ wanted }) => Number(wanted)));
}

function resolve({ from, to, ...term }: WrittenTerm, nowMs: number): Term {
  if (term.field.kind !== 'time') return term;
  const text = term.wanted.trim();
  const ms = parseTime(text.replace(/^(?:today|yesterday)$/i, '$& 0:00'), nowMs);
  // A small number is an hour or a year, and no time in 1970.
  if (ms === undefined || (/^[1-9]\d*$/.test(text) && ms < EPOCH_SECONDS_MIN)) {
    throw new FilterError(`"${text}" is not a time. Write 14:03, 2 h ago or 2026-01-31.`, from, to);
  }
  const endMs = endOf(text, ms);
  const { operator } = term;
  if (operator === '<=' && DAY.test(text)) return { ...term, operator: '<', wanted: `${endMs}` };
  if (/^[<>]/.test(operator)) return { ...term, wanted: `${ms}` };
  if (endMs !== undefined) return { ...term, wanted: `${ms}`, endMs };
  throw new FilterError(`Compare "${text}" with < or >, or write a day or a minute.`, from, to);
}

/** The end of the day, minute, second or millisecond that `text` names. */
function endOf(text: string, ms: number): number | undefined {
  if (DAY.test(text)) return new Date(ms).setHours(24);
  if (/^@?\d+$/.test(text)) return ms + (text.endsWith(`${ms}`) ? 1 : 1000);
  const [clock, seconds, fraction] = CLOCK.exec(text) ?? [];
  if (clock === undefined) return undefined;
  return ms + (fraction === undefined ? (seconds === undefined ? 60_000 : 1000) : 1);
}
