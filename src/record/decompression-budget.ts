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
 * The remaining budget that a batch needs in order to be allowed the full 16 MiB (see
 * `wholeBytesMax`). The budget can therefore go negative: a 16 MiB batch takes it from 12 MiB to -4
 * MiB. Later large batches must wait until it has refilled.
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
   * The decompression limit for a batch that must be decompressed completely so that its keys can
   * be checked.
   *
   * The limit is 16 MiB if most of the budget is left, and 1 MiB otherwise. A limit in between
   * could starve a large batch: each retry would use up the remaining budget and still fail, so the
   * budget would never refill.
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
    // Restart the refill timer, so that the time just spent decompressing does not add to the
    // budget. This leaves time for other work before the next large batch.
    this.leftAtMs = this.clock.monotonic();
  }
}
