/**
 * Reuses the buffers of written batches. Allocating a new buffer for each large batch makes V8 run
 * a full garbage collection many times per second, which took a third of a busy producer's CPU. The
 * buffers are held weakly, so an idle producer keeps none.
 */

/** Buffers smaller than this are not pooled, because they are cheap to allocate. */
const BYTES_MIN = 4 * 1024;
const SPARES_MAX = 32;

export class BufferPool {
  private readonly spares: WeakRef<Uint8Array>[] = [];

  /**
   * Returns a buffer of between `bytes` and twice that size. It may contain data from an earlier
   * batch.
   */
  take(bytes: number): Uint8Array {
    if (bytes < BYTES_MIN) return new Uint8Array(bytes);
    const { spares } = this;
    for (let at = spares.length - 1; at >= 0; at -= 1) {
      const spare = spares[at]!.deref();
      if (spare !== undefined && (spare.length < bytes || spare.length > 2 * bytes)) continue;
      spares.splice(at, 1);
      if (spare !== undefined) return spare;
    }
    // With few distinct sizes, a spare usually fits the next batch.
    return new Uint8Array(2 ** Math.ceil(Math.log2(bytes)));
  }

  /**
   * Returns a buffer for reuse. Call this only when nothing reads the buffer any more, not even a
   * socket.
   */
  giveBack(buffer: Uint8Array): void {
    if (buffer.length < BYTES_MIN) return;
    if (this.spares.length === SPARES_MAX) this.spares.shift();
    this.spares.push(new WeakRef(buffer));
  }
}
