/**
 * Maps each key to its newest offset, using 24 bytes per key regardless of its length: 16 for a
 * keyed hash and 8 for the offset. It is an open-addressing hash table with linear probing, in one
 * block of memory. One bit per offset also records which offsets a key has moved on from.
 */
import type { KeyedHash } from '../../base/sip-hash.ts';

export const KEY_BYTES = 24;
/** The maximum load factor. Above it, probe sequences get too long. */
const FILLED_MAX = 0.9;

/** The number of keys that fit into this much memory. */
export function keysIn(bytes: number): number {
  return Math.max(1, Math.floor((bytes / KEY_BYTES) * FILLED_MAX));
}

export class OffsetMap {
  private readonly hash: KeyedHash;
  private readonly slotCount: number;
  private readonly words: Uint32Array;
  /** The offset stored in each hash table slot, plus one, so that 0 marks a free slot. */
  private readonly offsets: Float64Array;
  private readonly keysMax: number;
  private count = 0;
  private readonly from: number;
  private readonly superseded: Uint8Array;

  /** `isSuperseded` works for the offsets from `from` up to `to`, or for the first of them. */
  constructor(keysMax: number, hash: KeyedHash, { from, to } = { from: 0, to: 0 }) {
    this.from = from;
    this.superseded = new Uint8Array(Math.min(Math.ceil(Math.max(to - from, 0) / 8), keysMax));
    this.hash = hash;
    this.keysMax = keysMax;
    this.slotCount = Math.ceil(keysMax / FILLED_MAX) + 1;
    const memory = new ArrayBuffer(this.slotCount * KEY_BYTES);
    this.words = new Uint32Array(memory);
    this.offsets = new Float64Array(memory);
  }

  /**
   * Stores the newest offset of a key. Calls must be made in increasing offset order. Returns false
   * and stores nothing if the key is new and the table is full.
   */
  set(bytes: Uint8Array, keyStart: number, keyEnd: number, offset: number): boolean {
    const place = this.find(bytes, keyStart, keyEnd);
    const previous = this.offsets[3 * place + 2]!;
    if (previous > 0) {
      const bit = previous - 1 - this.from;
      if (bit >= 0 && bit < 8 * this.superseded.length)
        this.superseded[bit >>> 3]! |= 1 << (bit & 7);
    } else {
      if (this.count === this.keysMax) return false;
      this.count += 1;
      this.words.set(this.hash.hash, 6 * place);
    }
    this.offsets[3 * place + 2] = offset + 1;
    return true;
  }

  /** Returns the newest offset of the key, or undefined if the key is not in the map. */
  get(bytes: Uint8Array, keyStart: number, keyEnd: number): number | undefined {
    if (this.count === 0) return undefined;
    const found = this.offsets[3 * this.find(bytes, keyStart, keyEnd) + 2]!;
    return found === 0 ? undefined : found - 1;
  }

  /** True if every offset from `from` up to `to` is known to have a newer record of its key. */
  isSuperseded(from: number, to: number): boolean {
    const { superseded } = this;
    const [first, end] = [from - this.from, to - this.from];
    if (first < 0 || end > 8 * superseded.length) return false;
    for (let bit = first; bit < end; bit += 1) {
      if ((superseded[bit >>> 3]! & (1 << (bit & 7))) === 0) return false;
    }
    return true;
  }

  /** Returns the key's slot, or the free slot where it belongs. */
  private find(bytes: Uint8Array, keyStart: number, keyEnd: number): number {
    const { words, offsets, slotCount } = this;
    this.hash.of(bytes, keyStart, keyEnd);
    // Destructuring a typed array would run its iterator.
    const { hash } = this.hash;
    const a = hash[0]!;
    let place = Math.floor((a / 0x1_0000_0000) * slotCount);
    while (offsets[3 * place + 2] !== 0) {
      const at = 6 * place;
      if (
        words[at] === a &&
        words[at + 1] === hash[1] &&
        words[at + 2] === hash[2] &&
        words[at + 3] === hash[3]
      ) {
        break;
      }
      place += 1;
      if (place === slotCount) place = 0;
    }
    return place;
  }
}
