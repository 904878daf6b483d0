/** The validated options of `kafka.read()`. */
import { isValidUntil, parseSince, type Position } from '../../model/position.ts';
import { durationMsOf } from '../../model/duration.ts';
import { dateInUtc, epochMsOf, EPOCH_SECONDS_MIN, valueOf } from '../../model/time.ts';
import { startOf } from '../consumer/validate-offset-arguments.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { wholeNumber } from '../parse-numbers.ts';
import { encodeKey } from '../producer/encode-message.ts';
import type { FeedStart } from '../consumer/partition-fetcher.ts';
import type { ReadOptions, ReadSince } from '../types/topic-reader.ts';

export type Since =
  | { readonly kind: 'time'; readonly timestampMs: number }
  | { readonly kind: 'offsets'; readonly of: (partition: number) => FeedStart };

export interface WantedRecords {
  readonly since: Since;
  /**
   * True if the reader signals when it has delivered all records that existed when the read began.
   */
  readonly marksNow: boolean;
  /** True if reading stops after the records that existed when the read began. */
  readonly isBounded: boolean;
  /** If set, a bounded read delivers only the records with a timestamp in this range. */
  readonly times?: TimeRange | undefined;
  readonly gapPolicy?: ReadOptions['gapPolicy'];
  /** The partition to read, or undefined to read all partitions. */
  readonly partition: number | undefined;
  readonly keys: WantedKeys | undefined;
}

export interface TimeRange {
  readonly startMs: number;
  readonly endMs: number;
}

export interface WantedKeys {
  readonly prefix: Uint8Array;
  /** True if the key must equal `prefix` exactly. */
  readonly isWhole: boolean;
}

/**
 * Validates the options of `kafka.read()`, and throws a KafkaJSNonRetriableError if they are
 * invalid. `null` is treated as unset.
 */
export function wantedRecords(options: ReadOptions, nowMs: number): WantedRecords {
  const { partition } = options;
  const since = sinceOf(options.since ?? 'beginning', partition ?? 0, nowMs);
  const until = options.until ?? undefined;
  const gapPolicy = options.gapPolicy ?? undefined;
  if (![undefined, 'continue', 'fail'].includes(gapPolicy)) {
    throw new KafkaJSNonRetriableError(
      `Invalid gapPolicy '${gapPolicy}': it must be 'continue' or 'fail'.`,
    );
  }
  const end = until === undefined ? undefined : positionOf(until, nowMs);
  if (until !== undefined && !isValidUntil(end, nowMs)) {
    throw new KafkaJSNonRetriableError(
      `Invalid until '${String(valueOf(until))}': it must be 'now' or a time in the past, or left out to wait for more.`,
    );
  }
  const times = timeRangeOf(since, end);
  if (times && (options.since === 'now' || times.startMs > times.endMs)) {
    throw new KafkaJSNonRetriableError('Invalid since: it must not be later than until.');
  }
  return {
    since,
    marksNow: until !== undefined,
    isBounded: until !== undefined,
    times,
    gapPolicy,
    partition:
      partition === undefined || partition === null
        ? undefined
        : wholeNumber('partition', partition, 0),
    keys: keysOf(options),
  };
}

/**
 * Timestamps need not grow with the offsets, so a read until a time runs to the end of the log and
 * filters. Ending at the first later record would miss late ones.
 */
export function timeRangeOf(since: Since | Position, until?: Position): TimeRange | undefined {
  if (until?.kind !== 'time') return undefined;
  const startMs = since.kind === 'time' ? since.timestampMs : -Infinity;
  return { startMs, endMs: until.timestampMs };
}

export function isWithin({ startMs, endMs }: TimeRange, timestampMs: number): boolean {
  return timestampMs >= startMs && timestampMs < endMs;
}

/** True if any deleted part of the range fails the read, and not only a deleted start offset. */
export function failsOnGaps({ gapPolicy, isBounded }: WantedRecords): boolean {
  return gapPolicy === undefined ? isBounded : gapPolicy === 'fail';
}

function sinceOf(since: ReadSince, partition: number, nowMs: number): Since {
  if (isOffsets(since)) {
    const entries = since instanceof Map ? [...since.entries()] : Object.entries(since);
    const starts = new Map(
      entries.map(([key, offset]) => [wholeNumber('partition', key, 0), startOf(offset)]),
    );
    return { kind: 'offsets', of: (one) => starts.get(one) ?? 'earliest' };
  }
  const position = positionOf(since, nowMs);
  if (position?.kind === 'time') return position;
  if (position?.kind === 'start') return { kind: 'offsets', of: () => 'earliest' };
  if (position?.kind === 'end') return { kind: 'offsets', of: () => 'latest' };
  const example = `{ ${partition}: '${position?.kind === 'offset' ? position.offset : 17}' }`;
  throw new KafkaJSNonRetriableError(
    `Invalid since '${String(valueOf(since))}': it must be 'beginning', 'now', a duration such as '24h', a time, or offsets by partition such as ${example}.`,
  );
}

/** False for other objects without entries, such as a promise, which would select all records. */
function isOffsets(since: unknown): since is object {
  const tag = Object.prototype.toString.call(since);
  return /Object|Array|Map/.test(tag) && typeof valueOf(since) === 'object';
}

function positionOf(since: unknown, nowMs: number): Position | undefined {
  const agoMs = typeof since === 'object' ? durationMsOf(since) : undefined;
  if (agoMs !== undefined)
    return { kind: 'time', timestampMs: Math.max(Math.floor(nowMs - agoMs), 0) };
  const value = valueOf(since);
  const isDate = typeof since === 'object';
  if (typeof value === 'number' && (isDate || value >= EPOCH_SECONDS_MIN)) {
    const timestampMs = isDate ? Math.max(value, 0) : (epochMsOf(value) ?? Number.NaN);
    return Number.isNaN(timestampMs) ? undefined : { kind: 'time', timestampMs };
  }
  // In a program, a plain date is in UTC, as it is for `new Date()`.
  return parseSince(dateInUtc(String(value)), nowMs);
}

function keysOf(options: ReadOptions): WantedKeys | undefined {
  const [name, ...others] = (['key', 'keyPrefix'] as const).filter((one) => one in options);
  if (name === undefined) return undefined;
  if (others.length > 0) {
    throw new KafkaJSNonRetriableError('key and keyPrefix cannot be combined; use one of them.');
  }
  const given = options[name] ?? undefined;
  // An explicit undefined is probably an unset variable. Ignoring it would return the records of
  // all keys.
  if (given === undefined) {
    throw new KafkaJSNonRetriableError(`${name} has no value; omit it to read all keys.`);
  }
  // The filter lasts as long as the read, so it must not be a slice of Node's buffer pool.
  return { prefix: new Uint8Array(encodeKey(given)), isWhole: name === 'key' };
}

export function isWanted(wanted: WantedKeys, key: Uint8Array | null): boolean {
  const { prefix, isWhole } = wanted;
  if (key === null || key.length < prefix.length) return false;
  if (isWhole && key.length > prefix.length) return false;
  return prefix.every((byte, at) => key[at] === byte);
}
