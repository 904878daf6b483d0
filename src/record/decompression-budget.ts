/**
 * Limits how many bytes per second the broker decompresses to validate produced batches. Small
 * batches are exempt.
 *
 * Decompression blocks the broker's only thread, for up to 0.3 s per 16 MiB. If the thread is
 * blocked for 0.6 s, the followers start an election.
 */
import type { Clock } from '../platform/clock.ts';

const MIB = 1024 * 1024;
/**
 * The maximum number of decompressed bytes for one batch. The same limit applies to the total of
 * all large batches within one second.
 */
export const READ_BYTES_MAX = 16 * MIB;
/**
 * A batch that decompresses to at most this size is always allowed, and does not count against the
 * budget.
 */
const SMALL_BYTES_MAX = MIB;
/**
 * If at least this much of the budget is left, `wholeBytesMax` allows a batch the full 16 MiB. The
 * budget can then become negative, and later large batches must wait until it has refilled.
 */
const ENOUGH_BYTES = 12 * MIB;

export class DecompressionBudget {
  private readonly clock: Clock;
  private left = READ_BYTES_MAX;
  private leftAtMs: number;

  constructor(clock: Clock) {
    this.clock = clock;
    this.leftAtMs = clock.monotonic();
  }

  /** The maximum number of bytes that the next batch may decompress to. */
  get bytesMax(): number {
    const nowMs = this.clock.monotonic();
    const gained = ((nowMs - this.leftAtMs) / 1000) * READ_BYTES_MAX;
    this.left = Math.min(this.left + gained, READ_BYTES_MAX);
    this.leftAtMs = nowMs;
    return Math.max(Math.floor(this.left), SMALL_BYTES_MAX);
  }

  /**
   * The decompression limit for a batch that must be read in full to check its keys.
   *
   * If enough of the budget remains, this is the maximum limit. Otherwise only small batches are
   * allowed, so that the budget can refill. If a large batch were given a partial budget, it would
   * use it up and still be rejected, on every retry.
   */
  get wholeBytesMax(): number {
    return this.bytesMax >= ENOUGH_BYTES ? READ_BYTES_MAX : SMALL_BYTES_MAX;
  }

  /**
   * Deducts a batch's decompressed size from the budget. If decompression failed, the size is
   * unknown, so the caller passes the maximum size that the batch was allowed.
   */
  use(bytes: number): void {
    if (bytes <= SMALL_BYTES_MAX) return;
    this.left -= bytes;
    // The time spent decompressing does not count toward refilling the decompression budget, so
    // that other work can run before the next large batch.
    this.leftAtMs = this.clock.monotonic();
  }
}
