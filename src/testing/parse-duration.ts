import { durationMsOf, type Duration } from '../model/duration.ts';
import { TestingError } from './api-misuse-error.ts';

export type { Duration } from '../model/duration.ts';

/** Throws a TestingError if this is not a duration. */
export function millisecondsOf(duration: Duration): number {
  const ms = durationMsOf(duration);
  if (ms !== undefined) return ms;
  throw new TestingError(
    `"${String(duration)}" is not a duration; give milliseconds, or a number and a unit such as "250ms", "90s", "15m", "12h" or "7d".`,
  );
}
