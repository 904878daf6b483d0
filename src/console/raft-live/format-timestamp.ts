import { dateTime } from '../format-values.ts';

const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const DAY_MS = 24 * 3600 * 1000;

/**
 * Formats a timestamp as a time of day, such as `14:03:12`, in the browser's time zone. The date is
 * included if the timestamp is a day or more from now.
 */
export function clockText(ms: number, nowMs = Date.now()): string {
  return Math.abs(nowMs - ms) < DAY_MS ? CLOCK.format(ms) : dateTime(ms);
}
