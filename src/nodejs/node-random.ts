import { randomFillSync } from 'node:crypto';
import { uniformInteger } from '../base/uniform-random-integer.ts';
import type { Random } from '../platform/random.ts';

/**
 * Reads from the operating system's generator a block at a time, because a separate call for 4
 * bytes costs 20 times as much.
 */
export class NodeRandom implements Random {
  private readonly block = new Uint32Array(256);
  private used = 256;

  uint32(): number {
    if (this.used === this.block.length) {
      randomFillSync(this.block);
      this.used = 0;
    }
    const value = this.block[this.used]!;
    this.used += 1;
    return value;
  }

  integer(low: number, high: number): number {
    return uniformInteger(() => this.uint32(), low, high);
  }

  bytes(length: number): Uint8Array {
    return randomFillSync(new Uint8Array(length));
  }
}
