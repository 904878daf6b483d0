/**
 * SipHash-2-4 with 128-bit output (Aumasson and Bernstein). Collisions cannot be constructed
 * without the hash key, so clients cannot make the broker mistake one record key for another.
 */
import { invariant } from './invariant.ts';

export const SIP_KEY_BYTES = 16;

/**
 * A 128-bit keyed hash function. `of` hashes a range of bytes and stores the result in `hash`, as
 * four 32-bit words.
 */
export interface KeyedHash {
  readonly hash: Uint32Array;
  of(bytes: Uint8Array, start: number, end: number): void;
}

export class SipHash implements KeyedHash {
  readonly hash = new Uint32Array(4);
  private readonly key: Uint32Array;

  constructor(key: Uint8Array) {
    invariant(key.length === SIP_KEY_BYTES, 'the key has 16 bytes');
    this.key = Uint32Array.from({ length: 4 }, (_, i) => uint32At(key, 4 * i));
  }

  /**
   * Hashes `bytes` from `start` to `end`, and stores the result in `hash`.
   *
   * Each 64-bit word of SipHash's state is split into two 32-bit variables, such as `v0l` (low) and
   * `v0h` (high). The whole algorithm, including finalization, is written as one loop so that these
   * variables can stay in CPU registers.
   */
  of(bytes: Uint8Array, start: number, end: number): void {
    const { key, hash } = this;
    let v0l = key[0]! ^ 0x70736575;
    let v0h = key[1]! ^ 0x736f6d65;
    let v1l = key[2]! ^ 0x6e646f6d ^ 0xee;
    let v1h = key[3]! ^ 0x646f7261;
    let v2l = key[0]! ^ 0x6e657261;
    let v2h = key[1]! ^ 0x6c796765;
    let v3l = key[2]! ^ 0x79746573;
    let v3h = key[3]! ^ 0x74656462;
    const whole = (end - start) >>> 3;
    for (let block = 0; block <= whole + 2; block += 1) {
      let ml = 0;
      let mh = 0;
      let rounds = 4;
      if (block <= whole) {
        rounds = 2;
        const at = start + 8 * block;
        if (block < whole) {
          ml = uint32At(bytes, at);
          mh = uint32At(bytes, at + 4);
        } else {
          for (let i = Math.min(end, at + 4) - 1; i >= at; i -= 1) ml = (ml << 8) | bytes[i]!;
          for (let i = end - 1; i >= at + 4; i -= 1) mh = (mh << 8) | bytes[i]!;
          mh |= (end - start) << 24;
        }
        v3l ^= ml;
        v3h ^= mh;
      } else if (block === whole + 1) {
        v2l ^= 0xee;
      } else {
        hash[0] = v0l ^ v1l ^ v2l ^ v3l;
        hash[1] = v0h ^ v1h ^ v2h ^ v3h;
        v1l ^= 0xdd;
      }
      for (; rounds > 0; rounds -= 1) {
        let low = (v0l >>> 0) + (v1l >>> 0);
        v0h = (v0h + v1h + (low > 0xffff_ffff ? 1 : 0)) | 0;
        v0l = low | 0;
        let turned = (v1l << 13) | (v1h >>> 19);
        v1h = ((v1h << 13) | (v1l >>> 19)) ^ v0h;
        v1l = turned ^ v0l;
        turned = v0l;
        v0l = v0h;
        v0h = turned;

        low = (v2l >>> 0) + (v3l >>> 0);
        v2h = (v2h + v3h + (low > 0xffff_ffff ? 1 : 0)) | 0;
        v2l = low | 0;
        turned = (v3l << 16) | (v3h >>> 16);
        v3h = ((v3h << 16) | (v3l >>> 16)) ^ v2h;
        v3l = turned ^ v2l;

        low = (v0l >>> 0) + (v3l >>> 0);
        v0h = (v0h + v3h + (low > 0xffff_ffff ? 1 : 0)) | 0;
        v0l = low | 0;
        turned = (v3l << 21) | (v3h >>> 11);
        v3h = ((v3h << 21) | (v3l >>> 11)) ^ v0h;
        v3l = turned ^ v0l;

        low = (v2l >>> 0) + (v1l >>> 0);
        v2h = (v2h + v1h + (low > 0xffff_ffff ? 1 : 0)) | 0;
        v2l = low | 0;
        turned = (v1l << 17) | (v1h >>> 15);
        v1h = ((v1h << 17) | (v1l >>> 15)) ^ v2h;
        v1l = turned ^ v2l;
        turned = v2l;
        v2l = v2h;
        v2h = turned;
      }
      v0l ^= ml;
      v0h ^= mh;
    }
    hash[2] = v0l ^ v1l ^ v2l ^ v3l;
    hash[3] = v0h ^ v1h ^ v2h ^ v3h;
  }
}

function uint32At(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}
