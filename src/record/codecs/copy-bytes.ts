/**
 * The two copy operations of LZ4 and snappy decompression, with bounds checks on source and target.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';

/** For fewer bytes than this, a loop is faster than calling a built-in copy method. */
const LONG_BYTES = 24;

/**
 * Copies the bytes in `source[from, to)` to `target`. Returns the position in `target` after the
 * last copied byte.
 */
export function copyLiterals(
  source: Uint8Array,
  from: number,
  to: number,
  target: Uint8Array,
  at: number,
): number {
  const end = at + to - from;
  if (to > source.length || end > target.length) {
    throw new MalformedBytes('literals are longer than the data');
  }
  if (to - from > LONG_BYTES) target.set(source.subarray(from, to), at);
  else for (let i = at, j = from; i < end; i += 1, j += 1) target[i] = source[j]!;
  return end;
}

/**
 * Copies `length` bytes from `distance` bytes before `at`. The ranges may overlap. Returns the end
 * offset.
 */
export function copyMatch(
  target: Uint8Array,
  at: number,
  distance: number,
  length: number,
): number {
  const end = at + length;
  if (distance === 0 || distance > at) throw new MalformedBytes('a match begins before the data');
  if (end > target.length) throw new MalformedBytes('a match is longer than the data');
  if (length <= LONG_BYTES) for (let i = at; i < end; i += 1) target[i] = target[i - distance]!;
  else if (distance === 1) target.fill(target[at - 1]!, at, end);
  else if (distance >= length) target.copyWithin(at, at - distance, at - distance + length);
  else for (let i = at; i < end; i += 1) target[i] = target[i - distance]!;
  return end;
}
