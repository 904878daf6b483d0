/**
 * Finds the readers that want a key, with one lookup for each pattern length in use. It stores only
 * the hashes of patterns, so a collision wakes a reader in vain.
 */
import { extend, FNV_BASIS } from '../../base/fnv.ts';
import type { BatchKeys, KeyPattern } from '../../record/key-filter.ts';

/** Hashed after the bytes of an exact key. No byte has this value. */
const END_OF_KEY = 256;

export class KeyIndex<Reader> {
  private readonly readers = new Map<number, Set<Reader>>();
  /** The number of patterns of each length. */
  private readonly lengths: number[] = [];

  add(reader: Reader, patterns: readonly KeyPattern[]): void {
    const { readers, lengths } = this;
    for (const pattern of patterns) {
      const slot = slotOfPattern(pattern);
      readers.set(slot, (readers.get(slot) ?? new Set<Reader>()).add(reader));
      while (lengths.length <= pattern.bytes.length) lengths.push(0);
      lengths[pattern.bytes.length]! += 1;
    }
  }

  /** `patterns` must be those that the reader was added with. */
  delete(reader: Reader, patterns: readonly KeyPattern[]): void {
    for (const pattern of patterns) {
      const slot = slotOfPattern(pattern);
      const others = this.readers.get(slot);
      if (others?.delete(reader) && others.size === 0) this.readers.delete(slot);
      this.lengths[pattern.bytes.length]! -= 1;
    }
  }

  /** Calls `found` with the readers of each pattern that a key matches, possibly more than once. */
  match(keys: BatchKeys, found: (readers: ReadonlySet<Reader>) => void): void {
    const { bytes, keyStarts, keyLengths } = keys;
    const { readers, lengths } = this;
    for (let record = 0; record < keyStarts.length; record += 1) {
      const start = keyStarts[record]!;
      const keyLength = keyLengths[record]!;
      const lengthMax = Math.min(keyLength, lengths.length - 1);
      let hash = FNV_BASIS;
      for (let length = 0; length <= lengthMax; length += 1) {
        if (length > 0) hash = extend(hash, bytes[start + length - 1]!);
        if (lengths[length] === 0) continue;
        const ofPrefix = readers.get(slotOf(hash));
        if (ofPrefix) found(ofPrefix);
        const ofKey = length === keyLength && readers.get(slotOf(extend(hash, END_OF_KEY)));
        if (ofKey) found(ofKey);
      }
    }
  }
}

function slotOfPattern({ bytes, isExact }: KeyPattern): number {
  let hash = FNV_BASIS;
  for (const byte of bytes) hash = extend(hash, byte);
  return slotOf(isExact ? extend(hash, END_OF_KEY) : hash);
}

/** V8 stores an integer of 31 bits without allocating. */
function slotOf(hash: number): number {
  return hash >> 1;
}
