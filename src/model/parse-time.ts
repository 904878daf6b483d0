/**
 * Parses a user-supplied time: a date such as 2026-01-31T08:00:00Z or 2026-01-31, or milliseconds
 * since 1970. A date without a time zone is local time, with or without a time of day. Returns
 * undefined for anything else.
 */
export function timeOf(text: string): number | undefined {
  const ms = /^\d+$/.test(text) ? sinceEpoch(Number(text)) : dateOf(text);
  return Number.isSafeInteger(ms) ? ms : undefined;
}

/**
 * A number in this range is read as seconds since 1970, which is what `date +%s` prints. Such a
 * number is unlikely to mean milliseconds. For example, 1e9 seconds is a date in 2001, but 1e9
 * milliseconds is a date in January 1970.
 */
const SECONDS_MIN = 1e9;
const SECONDS_MAX = 1e11;

function sinceEpoch(number: number): number {
  return number >= SECONDS_MIN && number < SECONDS_MAX ? number * 1000 : number;
}

function dateOf(text: string): number {
  if (!/^\d{4}-\d\d/.test(text)) return Number.NaN;
  // Append `T00:00` to a plain date so that it is parsed as local time. JavaScript would otherwise
  // parse it as UTC.
  if (/^\d{4}-\d\d-\d\d$/.test(text)) return Date.parse(`${text}T00:00`);
  // A query string turns the plus sign of a time zone into a space.
  return Date.parse(text.replace(/(?<=:\d\d(?:\.\d{1,9})?) (?=\d\d:?\d\d$)/, '+'));
}
