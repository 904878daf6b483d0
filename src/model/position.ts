/** Positions in a topic as the client, the CLI, the console and HTTP accept them. */
import { EPOCH_SECONDS_MIN, parseTime } from './time.ts';

export type Position =
  | { readonly kind: 'start' }
  | { readonly kind: 'end' }
  | { readonly kind: 'time'; readonly timestampMs: number }
  | { readonly kind: 'offset'; readonly offset: number }
  /** The last `count` offsets of a partition. */
  | { readonly kind: 'last'; readonly count: number }
  /** An offset for each partition. The other partitions are read from the start. */
  | { readonly kind: 'offsets'; readonly offsets: ReadonlyMap<number, number> };

/**
 * Parses `start`, `end`, an offset, `-N`, offsets such as `0:17,1:4`, or a time as in `parseTime`.
 * A time that looks like offsets needs its `@`: `@1735000000`, `@14:03`. Returns undefined for
 * other text. Callers reject the kinds that they cannot serve.
 */
export function parsePosition(text: string, nowMs: number): Position | undefined {
  if (/^(?:start|beginning|earliest|first|oldest)$/i.test(text)) return { kind: 'start' };
  if (/^(?:end|now|latest|last|newest)$/i.test(text)) return { kind: 'end' };
  if (/^-?\d+$/.test(text)) {
    const number = Math.abs(Number(text));
    if (!Number.isSafeInteger(number)) return undefined;
    return text[0] === '-' ? { kind: 'last', count: number } : { kind: 'offset', offset: number };
  }
  const offsets = parseOffsets(text);
  if (offsets !== undefined) return { kind: 'offsets', offsets };
  const timestampMs = parseTime(text, nowMs);
  return timestampMs === undefined ? undefined : { kind: 'time', timestampMs };
}

/**
 * Parses the `since` of the client and of HTTP. It applies to a whole topic, so a number is a time,
 * unless it is too small to be one. Such a number is returned as an offset, for callers to reject.
 */
export function parseSince(text: string, nowMs: number): Position | undefined {
  const isTime = /^\d+$/.test(text) && (Number(text) === 0 || Number(text) >= EPOCH_SECONDS_MIN);
  return parsePosition(isTime ? `@${text}` : text, nowMs);
}

/** Allows for a time that was rounded up to the second. */
const UNTIL_AHEAD_MS_MAX = 1000;

/** A read can end now, or at a time in the past. A later one would look complete too early. */
export function isValidUntil(until: Position | undefined, nowMs: number): boolean {
  if (until?.kind === 'time') return until.timestampMs <= nowMs + UNTIL_AHEAD_MS_MAX;
  return until?.kind === 'end';
}

/** Parses `0:17,1:4`. */
export function parseOffsets(text: string): ReadonlyMap<number, number> | undefined {
  const offsets = new Map<number, number>();
  for (const pair of text.split(',')) {
    const [, partition, offset] = /^(\d{1,9}):(\d{1,15})$/.exec(pair) ?? [];
    if (offset === undefined || offsets.has(Number(partition))) return undefined;
    offsets.set(Number(partition), Number(offset));
  }
  return offsets;
}
