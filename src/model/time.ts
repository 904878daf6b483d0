/** Times as the client, the CLI, the console and HTTP accept them. */
import { spelledMsOf } from './duration.ts';

/**
 * A number in this range is in seconds since 1970, which is what `date +%s` prints. As
 * milliseconds, it would be a time before 1974.
 */
export const EPOCH_SECONDS_MIN = 1e9;
export const EPOCH_SECONDS_END = 1e11;
/** A larger number is in microseconds or nanoseconds, or beyond the year 5000. */
const EPOCH_MS_END = 1e14;

const TIME_OF_DAY = /^(?:(today|yesterday) +)?([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/i;

/**
 * Parses one of these forms into milliseconds since 1970, and returns undefined for other text:
 *
 * - `now`, or a duration before now: `15m`, `2 hours ago`
 * - the most recent occurrence of a time of day: `14:03`, `yesterday 08:00`
 * - a date: `2026-01-31`, `2026-01-31T08:00:00Z`
 * - seconds or milliseconds since 1970
 *
 * Without a zone, dates and times of day are local time. Each form may begin with `@`.
 */
export function parseTime(given: string, nowMs: number): number | undefined {
  const text = given.replace(/^@/, '');
  if (text.toLowerCase() === 'now') return nowMs;
  if (/^\d+$/.test(text)) return epochMsOf(Number(text));
  const ms = parseAgo(text, nowMs) ?? parseTimeOfDay(text, nowMs) ?? parseDate(text);
  // A negative timestamp has a special meaning in ListOffsets.
  return Number.isNaN(ms) ? undefined : Math.max(Math.floor(ms), 0);
}

/** Makes a plain date such as `2026-01-31` midnight in UTC. Other text stays as it is. */
export function dateInUtc(text: string): string {
  return text.replace(/^\d{4}-\d\d-\d\d$/, '$&T00:00Z');
}

/** Converts seconds or milliseconds since 1970 to whole milliseconds. */
export function epochMsOf(number: number): number | undefined {
  if (!(number >= 0 && number < EPOCH_MS_END)) return undefined;
  return Math.floor(isEpochSeconds(number) ? number * 1000 : number);
}

export function isEpochSeconds(number: number): boolean {
  return number >= EPOCH_SECONDS_MIN && number < EPOCH_SECONDS_END;
}

function parseAgo(text: string, nowMs: number): number | undefined {
  const ms = spelledMsOf(text.replace(/ +ago$/i, ''));
  return ms === undefined ? undefined : nowMs - ms;
}

function parseTimeOfDay(text: string, nowMs: number): number | undefined {
  const [, day, hours, minutes, seconds = 0] = TIME_OF_DAY.exec(text) ?? [];
  if (hours === undefined) return undefined;
  const date = new Date(nowMs);
  date.setHours(Number(hours), Number(minutes), Number(seconds), 0);
  if (day === undefined ? +date > nowMs : day.toLowerCase() === 'yesterday') {
    date.setDate(date.getDate() - 1);
  }
  return +date;
}

function parseDate(text: string): number {
  const [, month, day = '01'] = /^(\d{4}-\d\d)(?:$|-(\d\d?))/.exec(text) ?? [];
  if (month === undefined) return Number.NaN;
  // `Date.parse` turns February 30 into a day in March.
  if (new Date(`${month}-${day.padStart(2, '0')}`).getUTCDate() !== Number(day)) return Number.NaN;
  return Date.parse(
    text
      // JavaScript reads a plain date as UTC, but a date with a time of day as local time.
      .replace(/^.{7}-\d\d$/, '$&T00:00')
      .replace(/^(.{10}) +(?=\d\d:[\d:.]+$)/, '$1T')
      // A query string turns the plus sign of a time zone into a space.
      .replace(/(:\d\d(?:\.\d{1,9})?) (?=\d\d:?\d\d$)/, '$1+'),
  );
}

const DUE_TIME_MS_MIN = 978_307_200_000;
const ZONED_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;

/**
 * Converts the time at which something is due to whole milliseconds. It must be a Date,
 * milliseconds since 1970, or an ISO 8601 time with a zone. A past time is due at once, so times
 * before 2001 are rejected: they come from seconds read as milliseconds, or from `new Date(null)`.
 */
export function dueTimeMsOf(time: unknown): number | undefined {
  const given = typeof time === 'string' ? ZONED_TIME.test(time) && parseDate(time) : valueOf(time);
  const ms = typeof given === 'number' ? Math.ceil(given) : Number.NaN;
  return Number.isSafeInteger(ms) && ms >= DUE_TIME_MS_MIN ? ms : undefined;
}

/** A `Date`, a `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export type Instant = Date | { readonly epochMilliseconds: number };

/** Converts an `Instant` to a number, also a date of another realm or of a library such as Luxon. */
export function valueOf(value: unknown): unknown {
  try {
    return (
      value && ((value as { epochMilliseconds?: number }).epochMilliseconds ?? value.valueOf())
    );
  } catch {
    // A Temporal value that is no instant.
    return value;
  }
}
