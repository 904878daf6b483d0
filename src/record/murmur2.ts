/** Kafka's key hash (its `Utils.murmur2`), so that a key lands in the same partition as with a Java client. */
const SEED = 0x9747b28c;
const M = 0x5bd1e995;
const R = 24;

/** Returns a signed 32-bit integer. */
export function murmur2(bytes: Uint8Array): number {
  const length = bytes.length;
  const wordsEnd = length - (length % 4);
  let h = SEED ^ length;
  for (let at = 0; at < wordsEnd; at += 4) {
    // A DataView for each key would cost more than the hash.
    let k = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    k = Math.imul(k, M);
    k ^= k >>> R;
    h = Math.imul(h, M) ^ Math.imul(k, M);
  }
  if (length > wordsEnd) {
    for (let at = length - 1; at >= wordsEnd; at -= 1) h ^= bytes[at]! << (8 * (at - wordsEnd));
    h = Math.imul(h, M);
  }
  h ^= h >>> 13;
  h = Math.imul(h, M);
  return h ^ (h >>> 15);
}

/** Chooses the partition of a key as Kafka's default partitioner does. */
export function partitionForKey(key: Uint8Array, partitionCount: number): number {
  return (murmur2(key) & 0x7fff_ffff) % partitionCount;
}
