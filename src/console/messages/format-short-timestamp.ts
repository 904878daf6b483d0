const TIME = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const DAY = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
const YEAR = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium' });

/**
 * Formats a local time for tables: `14:03:20.125` for today, `3 Mar 14:03:20` for this year, and
 * otherwise `30 Dec 2026 14:03:20`.
 */
export function shortTime(ms: number, nowMs: number): string {
  if (ms < 0) return 'no time';
  const [date, now] = [new Date(ms), new Date(nowMs)];
  if (date.toDateString() === now.toDateString()) {
    return `${TIME.format(date)}.${String(date.getMilliseconds()).padStart(3, '0')}`;
  }
  const day = date.getFullYear() === now.getFullYear() ? DAY : YEAR;
  return `${day.format(date)} ${TIME.format(date)}`;
}
