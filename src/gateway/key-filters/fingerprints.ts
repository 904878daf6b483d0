/**
 * A fingerprint is a hash of the part of a key that readers ask for, and a cut says where that part
 * ends. `customer-7/` and `customer-12345/` are different patterns with the same cut.
 */
import { extend, FNV_BASIS } from '../../base/fnv.ts';
import type { KeyPattern } from '../../record/key-filter.ts';
import { KEY_BYTES_MAX } from './patterns.ts';

/** The low byte counts occurrences of the separator in the high byte, or all bytes if that is 0. */
export type Cut = number;

const SEPARATORS = new TextEncoder().encode('/:.|#_-,;@ ');

/** Hashes the key from `start` to `end`, up to the cut. The high bits are the best mixed. */
export function fingerprint(bytes: Uint8Array, start: number, end: number, cut: Cut): number {
  const separator = cut >> 8;
  let hash = FNV_BASIS;
  for (let at = start, left = cut & 255; at < end && left > 0; at += 1) {
    hash = extend(hash, bytes[at]!);
    if (separator === 0 || bytes[at] === separator) left -= 1;
  }
  return Math.imul(hash ^ (hash >>> 15), 0x9e37_79b1);
}

/** The fingerprint of every key that matches. Undefined if those keys can differ before the cut. */
export function fingerprintOf({ bytes, isExact }: KeyPattern, cut: Cut): number | undefined {
  const reachesCut = isExact || countOf(cut >> 8, bytes) >= (cut & 255);
  return reachesCut ? fingerprint(bytes, 0, bytes.length, cut) : undefined;
}

export function cutOf({ bytes, isExact }: KeyPattern): Cut {
  if (isExact) return KEY_BYTES_MAX;
  const last = bytes.at(-1) ?? 0;
  const separator = SEPARATORS.includes(last) ? last : 0;
  return (separator << 8) | countOf(separator, bytes);
}

function countOf(separator: number, bytes: Uint8Array): number {
  if (separator === 0) return bytes.length;
  let count = 0;
  for (let at = 0; at < bytes.length; at += 1) if (bytes[at] === separator) count += 1;
  return count;
}
