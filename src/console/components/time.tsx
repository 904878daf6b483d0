import { signal } from '@preact/signals';
import { dateTime, duration } from '../format-values.ts';

/** The current time, updated once per second for components that show an age. */
export const now = signal(Date.now());
setInterval(() => {
  if (!document.hidden) now.value = Date.now();
}, 1000);

/** A timestamp in the browser's time zone, with UTC in the tooltip. */
export function Time({ ms }: { readonly ms: number }) {
  const utc = new Date(ms).toISOString();
  return (
    <time dateTime={utc} title={utc}>
      {dateTime(ms)}
    </time>
  );
}

/** A live relative time, such as `3 min ago`. */
export function Age({ ms }: { readonly ms: number }) {
  const utc = new Date(ms).toISOString();
  return (
    <time dateTime={utc} title={dateTime(ms)}>
      {duration(Math.max(0, now.value - ms))} ago
    </time>
  );
}
