const UNITS_MS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** A `Temporal.Duration`, described so that an application needs no types for Temporal. */
interface TemporalDuration {
  total(unit: 'milliseconds'): number;
  toString(): string;
}

/**
 * Milliseconds, a `Temporal.Duration`, or a number and a unit: `'250ms'`, `'90s'`, `'15m'`, `'12h'`,
 * `'7d'`.
 */
export type Duration = number | `${number}${keyof typeof UNITS_MS}` | TemporalDuration;

/** The longest accepted duration: a thousand years, which is well within the range of dates. */
const DURATION_MS_MAX = 1000 * 365 * UNITS_MS.d;

/**
 * Converts a duration to milliseconds. Returns undefined if the value is not a duration, is
 * negative or is longer than a thousand years.
 */
export function durationMsOf(duration: unknown): number | undefined {
  const ms = typeof duration === 'string' ? parse(duration) : totalOf(duration);
  return typeof ms === 'number' && ms >= 0 && ms <= DURATION_MS_MAX ? ms : undefined;
}

const SPELLED =
  /^(\d+(?:\.\d+)?) *(ms|s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:(?:ou)?rs?)?|d(?:ays?)?|w(?:eeks?)?)$/i;

/** Parses a duration as a person types it: `3d`, `14 days`, `2 Hours`. */
export function spelledMsOf(text: string): number | undefined {
  const [, count, word] = SPELLED.exec(text) ?? [];
  // `1M` could mean a month.
  if (word === undefined || word === 'M') return undefined;
  const unit = /^ms$/i.test(word) ? 'ms' : word[0]!.toLowerCase();
  return durationMsOf(unit === 'w' ? `${Number(count) * 7}d` : `${count}${unit}`);
}

/** Like `durationMsOf`, but a negative number, such as the time left to a past deadline, is 0. */
export function delayMsOf(delay: unknown): number | undefined {
  const given = totalOf(delay);
  return durationMsOf(typeof given === 'number' ? Math.max(given, 0) : given);
}

/** For a caller that checks the range itself. Returns NaN for text that is not a duration. */
export function toMs(duration: Duration): number {
  return durationMsOf(duration) ?? Number(String(duration));
}

/** Converts a `Temporal.Duration` to milliseconds, and leaves other values as they are. */
function totalOf(value: unknown): unknown {
  try {
    return (value as Partial<TemporalDuration> | undefined)?.total?.('milliseconds') ?? value;
  } catch {
    // Weeks, months and years have no length without a date.
    return Number.NaN;
  }
}

function parse(text: string): number {
  const [, count = '', unit = ''] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/.exec(text) ?? [];
  return count === '' ? Number.NaN : Number(count) * UNITS_MS[unit as keyof typeof UNITS_MS];
}
