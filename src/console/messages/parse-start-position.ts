/** Parses a position in a topic as users type it: start, end, an offset or a time. */
import { timeOf } from '../../model/parse-time.ts';

export type Position =
  | { readonly kind: 'start' }
  | { readonly kind: 'end' }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'time'; readonly timestampMs: number };

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const UNITS: Readonly<Record<string, number>> = {
  s: SECOND,
  m: MINUTE,
  h: HOUR,
  d: DAY,
  w: 7 * DAY,
};
/** "2 h ago", "90min", "1 day ago". */
const AGO =
  /^(\d{1,9}(?:\.\d{1,3})?)\s*(?:(s)(?:ec(?:ond)?s?)?|(m)(?:in(?:ute)?s?)?|(h)(?:(?:ou)?rs?)?|(d)(?:ays?)?|(w)(?:eeks?)?)(?:\s+ago)?$/i;
const CLOCK = /^(?:(today|yesterday)\s+)?(\d{1,2}):(\d\d)(?::(\d\d))?$/i;
/**
 * A number with at least this many digits is read as a timestamp in milliseconds, rather than as an
 * offset. Every timestamp since 1974 has at least 12 digits, and offsets never get that high.
 */
const TIME_DIGITS_MIN = 12;

export const POSITION_HINT =
  'Enter an offset (1500), a time (14:03, 2 h ago, 2026-01-31 08:00), or start or end.';

/**
 * Returns undefined if the text is not a time. A time of day means its most recent occurrence in
 * local time.
 */
export function parseTime(text: string, nowMs: number): number | undefined {
  const wanted = text.trim().replace(/^@/, '');
  const ago = AGO.exec(wanted);
  if (ago !== null) {
    const unit = ago.slice(2).find((letter) => letter !== undefined)!;
    return Math.round(nowMs - Number(ago[1]) * UNITS[unit.toLowerCase()]!);
  }
  if (/^now$/i.test(wanted)) return nowMs;
  const clock = CLOCK.exec(wanted);
  if (clock !== null) return timeOfDay(clock, nowMs);
  return timeOf(wanted.replace(/^(\d{4}-\d\d-\d\d) +(?=\d)/, '$1T'));
}

/** Returns undefined if the text cannot be parsed. */
export function parsePosition(text: string, nowMs: number): Position | undefined {
  const wanted = text.trim();
  const word = wanted.toLowerCase();
  if (['start', 'beginning', 'first', 'oldest', 'earliest'].includes(word)) return START;
  if (['end', 'last', 'newest', 'latest', 'now'].includes(word)) return END;
  if (/^\d+$/.test(wanted) && wanted.length < TIME_DIGITS_MIN) {
    return { kind: 'offset', offset: Number(wanted) };
  }
  const timestampMs = parseTime(wanted, nowMs);
  return timestampMs === undefined ? undefined : { kind: 'time', timestampMs };
}

const START: Position = { kind: 'start' };
const END: Position = { kind: 'end' };

function timeOfDay(
  [, day, hours, minutes, seconds = '0']: RegExpExecArray,
  nowMs: number,
): number | undefined {
  if (Number(hours) > 23 || Number(minutes) > 59 || Number(seconds) > 59) return undefined;
  const date = new Date(nowMs);
  date.setHours(Number(hours), Number(minutes), Number(seconds), 0);
  const isBefore = day?.toLowerCase() === 'yesterday' || (day === undefined && +date > nowMs);
  if (isBefore) date.setDate(date.getDate() - 1);
  return date.getTime();
}
