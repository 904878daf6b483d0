/**
 * Parses the numbers and times that applications pass in: numbers, bigints, dates and strings.
 * Strings are accepted because kafkajs uses them for offsets and timestamps, and because settings
 * often come from environment variables. `null`, '', [] and `true` are not treated as numbers,
 * although JavaScript coerces them to 0 or 1.
 */
import { durationMsOf, type Duration } from '../model/duration.ts';
import { valueOf } from '../model/time.ts';
import { KafkaJSNonRetriableError } from './errors.ts';

/** kafkajs runs with NaN in these options, which comes from an unset environment variable. */
const TOLERATES_NAN =
  /^(?:(?:connection|request|authentication|session|rebalance|transaction)Timeout|timeout|reauthenticationThreshold|heartbeatInterval|metadataMaxAge|maxBytes(?:PerPartition)?|maxInFlightRequests|autoCommit(?:Interval|Threshold)|(?:initial|max)RetryTime|factor|multiplier|retries)$/;

function isIgnoredNaN(name: string, value: unknown): boolean {
  return Number.isNaN(value) && TOLERATES_NAN.test(name);
}

export function warnOfNaN(logger: { warn(message: string): void }, ...all: unknown[]): void {
  for (const [name, value] of all.flatMap((options) => Object.entries(options ?? {}))) {
    if (isIgnoredNaN(name, value)) logger.warn(`${name} is NaN, and is ignored`);
  }
}

/** Returns NaN if the value is not a number. */
export function toNumber(value: unknown): number {
  if (typeof value === 'number') return value;
  const text = String(valueOf(value)).trim();
  return text === '' ? Number.NaN : Number(text);
}

/** Parses an integer such as an offset, a timestamp or a partition number. */
export function wholeNumber(what: string, value: unknown, min?: number): number {
  const number = toNumber(value);
  if (Number.isSafeInteger(number) && number >= (min ?? number)) return number;
  throw notValid(what, value, `a whole number${min === undefined ? '' : ` of ${min} or more`}`);
}

/**
 * Reads an optional number. `null` is treated as unset, and a value below `min` is raised to `min`.
 */
export function optionalNumber<Name extends string, Default extends number | undefined>(
  options: { readonly [name in Name]?: number | null | undefined },
  name: Name,
  otherwise: Default,
  min = 0,
): number | Default {
  const value = options[name];
  if (value === undefined || value === null || isIgnoredNaN(name, value)) return otherwise;
  return clamped(name, value, toNumber(value), min, 'a number');
}

/** Like `optionalNumber`, for a number of ms that may also be a duration such as '90s'. */
export function optionalDuration<Name extends string, Default extends number | undefined>(
  options: { readonly [name in Name]?: Duration | null | undefined },
  name: Name,
  otherwise: Default,
  min = 0,
): number | Default {
  const value = options[name];
  if (value === undefined || value === null || isIgnoredNaN(name, value)) return otherwise;
  const ms = durationMsOf(value) ?? toNumber(value);
  return clamped(name, value, ms, min, "a number of ms, or a duration such as '30s'");
}

function clamped(
  name: string,
  value: unknown,
  number: number,
  min: number,
  wanted: string,
): number {
  if (Number.isNaN(number)) throw notValid(name, value, wanted);
  return Math.min(Math.max(number, min), Number.MAX_SAFE_INTEGER);
}

function notValid(what: string, value: unknown, wanted: string): KafkaJSNonRetriableError {
  const given = `'${String(value)}' (${typeof value})`;
  return new KafkaJSNonRetriableError(`Invalid ${what} ${given}: it must be ${wanted}.`);
}
