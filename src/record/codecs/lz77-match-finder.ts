/**
 * Finds repeated byte sequences for the LZ4 and snappy compressors. They replace each repeat with a
 * reference to an earlier occurrence, at most 64 KiB back. The search favors speed over compression
 * ratio.
 */

const HASH_BITS = 14;
const MATCH_BYTES_MIN = 4;
const DISTANCE_MAX = 0xffff;
/**
 * LZ4 requires the last match to start at least 12 bytes before the end of the block. The last 5
 * bytes must be literals.
 */
const LAST_MATCH_BYTES = 12;
const LAST_PLAIN_BYTES = 5;
/**
 * Makes the search skip faster through incompressible data. The search starts by advancing one byte
 * at a time. After every 64 (2^6) consecutive attempts without a match, its step grows by one byte.
 */
const SKIP_SHIFT_BITS = 6;

export interface Match {
  /** The start of the literals before the match. */
  readonly plainStart: number;
  readonly start: number;
  readonly distance: number;
  readonly length: number;
}

/**
 * Calls `found` for each match between `from` and `to`. Returns the start of the literals after the
 * last match.
 */
export function findMatches(
  bytes: Uint8Array,
  from: number,
  to: number,
  found: (match: Match) => void,
): number {
  const places = new Int32Array(1 << HASH_BITS).fill(-1);
  let plainStart = from;
  let misses = 0;
  for (let at = from; at <= to - LAST_MATCH_BYTES;) {
    const four = fourAt(bytes, at);
    const slot = Math.imul(four, 2_654_435_761) >>> (32 - HASH_BITS);
    const before = places[slot]!;
    places[slot] = at;
    if (before < 0 || at - before > DISTANCE_MAX || fourAt(bytes, before) !== four) {
      misses += 1;
      at += 1 + (misses >> SKIP_SHIFT_BITS);
      continue;
    }
    let length = MATCH_BYTES_MIN;
    const lengthMax = to - LAST_PLAIN_BYTES - at;
    while (length < lengthMax && bytes[before + length] === bytes[at + length]) length += 1;
    found({ plainStart, start: at, distance: at - before, length });
    at += length;
    plainStart = at;
    misses = 0;
  }
  return plainStart;
}

function fourAt(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}
