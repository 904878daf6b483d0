/**
 * The buffers of batches that were written, for the next batches. New ones of this size make V8 collect its whole heap many
 * times a second, which was a third of a busy producer's CPU. They are held weakly, so an idle producer keeps none.
 */

/** Smaller ones cost little. */
const BYTES_MIN = 16 * 1024;
const SPARES_MAX = 32;

export class SpareBuffers {
  private readonly spares: WeakRef<Uint8Array>[] = [];

  /** At least so many bytes, and at most twice as many. They may be those of an earlier batch. */
  take(bytes: number): Uint8Array {
    if (bytes < BYTES_MIN) return new Uint8Array(bytes);
    const { spares } = this;
    for (let at = spares.length - 1; at >= 0; at -= 1) {
      const spare = spares[at]!.deref();
      if (spare !== undefined && (spare.length < bytes || spare.length > 2 * bytes)) continue;
      spares.splice(at, 1);
      if (spare !== undefined) return spare;
    }
    return new Uint8Array(bytes);
  }

  /** Nobody reads `buffer` any more, also no socket. */
  giveBack(buffer: Uint8Array): void {
    if (buffer.length < BYTES_MIN) return;
    if (this.spares.length === SPARES_MAX) this.spares.shift();
    this.spares.push(new WeakRef(buffer));
  }
}
