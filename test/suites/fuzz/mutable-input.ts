/** An input being mutated: a bounded, resizable byte sequence in a reused buffer. */
export class Draft {
  length = 0;
  readonly bytes: Uint8Array;

  constructor(bytesMax: number) {
    this.bytes = new Uint8Array(bytesMax);
  }

  load(source: Uint8Array): void {
    this.length = Math.min(source.length, this.bytes.length);
    this.bytes.set(source.subarray(0, this.length));
  }

  /** Returns a copy that later mutations do not affect. */
  finish(): Uint8Array {
    return this.bytes.slice(0, this.length);
  }

  truncate(length: number): void {
    this.length = Math.min(this.length, length);
  }

  remove(from: number, count: number): void {
    const removed = Math.min(count, this.length - from);
    this.bytes.copyWithin(from, from + removed, this.length);
    this.length -= removed;
  }

  /** Bytes beyond the size limit are dropped. */
  insert(at: number, piece: Uint8Array): void {
    const count = Math.min(piece.length, this.bytes.length - this.length);
    // Copy `piece` first, because it might be a view of `this.bytes`, which is about to change.
    const copy = piece.slice(0, count);
    this.bytes.copyWithin(at + count, at, this.length);
    this.bytes.set(copy, at);
    this.length += count;
  }

  overwrite(at: number, piece: Uint8Array): void {
    this.bytes.set(piece.slice(0, this.length - at), at);
  }
}
