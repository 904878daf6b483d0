/** The sliced batches that members are reading. The least recently used ones are dropped. */
import type { Clock } from '../platform/clock.ts';
import { sliceBatch } from '../record/slice-batch.ts';

/** An estimate for the objects that hold a slice. */
const SLICE_OVERHEAD_BYTES = 500;

export class SliceCache {
  private readonly bytesMax: number;
  private readonly clock: Clock;
  private readonly batches = new Map<string, readonly Uint8Array[]>();
  private bytes = 0;
  private busyUntilMs = 0;

  constructor(bytesMax: number, clock: Clock) {
    this.bytesMax = bytesMax;
    this.clock = clock;
  }

  /** How long expensive reads should pause, to leave time for Raft and for other clients. */
  get pauseMs(): number {
    return this.busyUntilMs - this.clock.monotonic();
  }

  /** Work is followed by a pause of the same length. */
  charge(workMs: number): void {
    this.busyUntilMs = Math.max(this.busyUntilMs, this.clock.monotonic()) + 2 * workMs;
  }

  get(key: string): readonly Uint8Array[] | undefined {
    const slices = this.batches.get(key);
    if (this.batches.delete(key)) this.batches.set(key, slices!);
    return slices;
  }

  add(key: string, batch: Uint8Array): readonly Uint8Array[] {
    const startedMs = this.clock.monotonic();
    let slices: Uint8Array[];
    try {
      slices = sliceBatch(batch);
    } finally {
      this.charge(this.clock.monotonic() - startedMs);
    }
    this.bytes += sizeOf(slices);
    for (const [oldest, dropped] of this.batches) {
      if (this.bytes <= this.bytesMax) break;
      this.batches.delete(oldest);
      this.bytes -= sizeOf(dropped);
    }
    this.batches.set(key, slices);
    return slices;
  }
}

function sizeOf(slices: readonly Uint8Array[]): number {
  return slices.reduce((sum, { length }) => sum + length + SLICE_OVERHEAD_BYTES, 0);
}
