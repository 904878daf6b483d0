/**
 * The patterns by which the index and the cache select batches for a reader. They may select too
 * many, because every batch is filtered again on delivery.
 */
import type { AllowedKeys } from '../../model/token-permission-restrictions.ts';
import { matchesKey, patternsOf, type KeyPattern } from '../../record/key-filter.ts';

/** Only this much of a key is indexed and cached. */
export const KEY_BYTES_MAX = 255;

/** Intersects a reader's filter with its token's keys. Undefined if it has neither. */
export function wantedPatterns(
  filter: KeyPattern | undefined,
  allowed: AllowedKeys | undefined,
): KeyPattern[] | undefined {
  if (allowed === undefined) return filter && [shorten(filter)];
  return patternsOf(allowed)
    .flatMap((granted) => {
      if (filter === undefined || covers(filter, granted)) return [granted];
      return covers(granted, filter) ? [filter] : [];
    })
    .map(shorten);
}

export function areSamePatterns(a: readonly KeyPattern[], b: readonly KeyPattern[]): boolean {
  return a.length === b.length && a.every((one, at) => covers(one, b[at]!) && covers(b[at]!, one));
}

function covers(wide: KeyPattern, { bytes, isExact }: KeyPattern): boolean {
  return (isExact || !wide.isExact) && matchesKey(bytes, 0, bytes.length, wide);
}

function shorten(pattern: KeyPattern): KeyPattern {
  if (pattern.bytes.length < KEY_BYTES_MAX) return pattern;
  return { bytes: pattern.bytes.subarray(0, KEY_BYTES_MAX), isExact: false };
}
