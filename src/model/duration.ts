const UNITS_MS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Milliseconds, or a number and a unit: `'250ms'`, `'90s'`, `'15m'`, `'12h'`, `'7d'`. */
export type Duration = number | `${number}${keyof typeof UNITS_MS}`;

/** The longest accepted duration: a thousand years, which is well within the range of dates. */
const DURATION_MS_MAX = 1000 * 365 * UNITS_MS.d;

/**
 * Converts a duration to milliseconds. Returns undefined if the value is not a duration, is
 * negative or is longer than a thousand years.
 */
export function durationMsOf(duration: unknown): number | undefined {
  const ms = typeof duration === 'string' ? parse(duration) : duration;
  return typeof ms === 'number' && ms >= 0 && ms <= DURATION_MS_MAX ? ms : undefined;
}

/**
 * A Unix time in seconds, read as milliseconds, is in January 1970. Rejecting times before 2001
 * catches that mistake, and `new Date(null)`.
 */
const TIME_MS_MIN = 978_307_200_000;
const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;

/**
 * Converts a Date, milliseconds since 1970, or an ISO 8601 time with a zone to whole milliseconds.
 * Returns undefined for anything else, and for a time before 2001.
 */
export function timeMsOf(time: unknown): number | undefined {
  // The dates of libraries such as Luxon also convert to a number with `valueOf`.
  const isDate = typeof (time as Date | undefined)?.valueOf === 'function';
  const given = typeof time === 'string' ? parseTime(time) : isDate && (time as Date).valueOf();
  const ms = typeof given === 'number' ? Math.ceil(given) : Number.NaN;
  return Number.isSafeInteger(ms) && ms >= TIME_MS_MIN ? ms : undefined;
}

function parseTime(text: string): number {
  // `Date.parse` turns February 30 into a day in March.
  const isRealDay = new Date(text.slice(0, 10)).getUTCDate() === Number(text.slice(8, 10));
  return ISO_TIME.test(text) && isRealDay ? Date.parse(text) : Number.NaN;
}

/** Like `durationMsOf`, but a negative number, such as the time left to a past deadline, is 0. */
export function delayMsOf(delay: unknown): number | undefined {
  return durationMsOf(typeof delay === 'number' ? Math.max(delay, 0) : delay);
}

function parse(text: string): number {
  const [, count = '', unit = ''] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/.exec(text) ?? [];
  return count === '' ? Number.NaN : Number(count) * UNITS_MS[unit as keyof typeof UNITS_MS];
}
