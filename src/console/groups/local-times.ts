/**
 * Converts the UTC times in the broker's messages, such as 14:03:12Z, to the browser's time zone.
 */
const UTC_TIME = /(?:(\d{4}-\d\d-\d\d) )?(\d\d:\d\d:\d\d)Z/g;
const DAY_MS = 86_400_000;
const TIME = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const DATE_AND_TIME = new Intl.DateTimeFormat('en-GB', {
  dateStyle: 'medium',
  timeStyle: 'medium',
});

export function withLocalTimes(text: string, nowMs: number): string {
  return text.replaceAll(UTC_TIME, (_whole, date: string | undefined, time: string) => {
    if (date !== undefined) return DATE_AND_TIME.format(Date.parse(`${date}T${time}Z`));
    return TIME.format(nearest(time, nowMs));
  });
}

/** A time without a date is assumed to be within 12 hours of now. */
function nearest(time: string, nowMs: number): number {
  const today = new Date(nowMs).toISOString().slice(0, 10);
  const ms = Date.parse(`${today}T${time}Z`);
  if (ms - nowMs > DAY_MS / 2) return ms - DAY_MS;
  return nowMs - ms > DAY_MS / 2 ? ms + DAY_MS : ms;
}
