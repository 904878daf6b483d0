import { MalformedBytes } from '../../base/byte-reader.ts';

/** Walks over the headers of compressed frames, with a bounds check on every step. */
export class FrameWalk {
  at = 0;
  private readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get isDone(): boolean {
    return this.at >= this.bytes.length;
  }

  /** Reads a little-endian integer of up to 8 bytes. */
  uint(width: number): number {
    let value = 0;
    for (let i = width - 1; i >= 0; i -= 1) value = value * 256 + (this.bytes[this.at + i] ?? 0);
    this.skip(width);
    return value;
  }

  skip(count: number): void {
    if (count > this.bytes.length - this.at) throw new MalformedBytes('a frame is cut off');
    this.at += count;
  }
}
