/** The content of a file. It grows as needed, and gaps read as zeros. */
export class GrowableBytes {
  private buffer = new Uint8Array(0);
  private used = 0;
  /**
   * True if the buffer is shared with a clone and must be copied before a write. Most clones are
   * only read, and many are discarded.
   */
  private isShared = false;

  get length(): number {
    return this.used;
  }

  write(position: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.growTo(position + bytes.length);
    this.own();
    this.buffer.set(bytes, position);
  }

  growTo(length: number): void {
    if (length <= this.used) return;
    if (length > this.buffer.length) {
      const grown = new Uint8Array(Math.max(length, this.buffer.length * 2));
      grown.set(this.buffer.subarray(0, this.used));
      this.buffer = grown;
      this.isShared = false;
    }
    this.used = length;
  }

  /** Truncated bytes are zeroed, so that they do not reappear when the file grows later. */
  resize(length: number): void {
    if (length > this.used) this.growTo(length);
    else if (length < this.used) {
      this.own();
      this.buffer.fill(0, length, this.used);
      this.used = length;
    }
  }

  read(position: number, length: number): Uint8Array {
    return this.buffer.slice(position, Math.min(position + length, this.used));
  }

  flipBits(position: number, mask: number): void {
    if (position >= this.used) return;
    this.own();
    this.buffer[position] = this.buffer[position]! ^ mask;
  }

  clone(): GrowableBytes {
    const copy = new GrowableBytes();
    copy.buffer = this.buffer;
    copy.used = this.used;
    copy.isShared = true;
    this.isShared = true;
    return copy;
  }

  private own(): void {
    if (!this.isShared) return;
    this.buffer = this.buffer.slice(0, this.used);
    this.isShared = false;
  }
}
