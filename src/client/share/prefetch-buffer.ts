/**
 * The records that a share group worker has prefetched. Without prefetching, every quick job would
 * need its own fetch and acknowledgment. However, a prefetched record is not available to other
 * workers, which may be idle. So the buffer only holds as many records as this worker can start
 * shortly, and records that wait too long are released.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { AcquiredRecord } from './acquired-record.ts';

/**
 * Records are prefetched only if the last job took less than this time. The prefetch count is
 * adjusted so that the worker empties the buffer in about this time.
 */
const QUICK_MS = 25;
const BUFFERED_MS_MAX = 100;

export class PrefetchBuffer {
  private readonly clock: Clock;
  private readonly sizeMax: number;
  private deliveries: AcquiredRecord[] = [];
  /**
   * Used to measure how fast the buffer drains. Undefined while the buffer is empty.
   *
   * `atMs` is when records were added to the empty buffer, and `count` is the total added since
   * then. `timer` releases the records if they wait too long.
   */
  private filled: { count: number; readonly atMs: number; readonly timer: Timer } | undefined;
  private size = 1;
  private wasQuick = false;

  constructor(clock: Clock, sizeMax: number) {
    this.clock = clock;
    this.sizeMax = sizeMax;
  }

  /** How many records the next fetch should prefetch. */
  get wanted(): number {
    return this.wasQuick ? Math.min(this.size, this.sizeMax) : 0;
  }

  jobTook(ms: number): void {
    this.wasQuick = ms < QUICK_MS;
  }

  add(deliveries: readonly AcquiredRecord[]): void {
    if (deliveries.length === 0) return;
    const { clock } = this;
    this.deliveries = this.deliveries.concat(deliveries);
    this.filled ??= {
      count: 0,
      atMs: clock.monotonic(),
      timer: clock.setTimer(BUFFERED_MS_MAX, () => this.putBack()),
    };
    this.filled.count += deliveries.length;
  }

  /**
   * Removes and returns up to `count` prefetched records. It returns fewer only if the buffer runs
   * empty.
   */
  take(count: number): AcquiredRecord[] {
    const { filled } = this;
    if (filled === undefined) return [];
    const ms = this.clock.monotonic() - filled.atMs;
    // A timer releases records that have been buffered for too long. Check their age here too,
    // because handlers that never yield to the event loop keep that timer from firing.
    if (ms >= BUFFERED_MS_MAX) this.putBack();
    const taken = this.deliveries.splice(0, count);
    if (taken.length > 0 && this.deliveries.length === 0) {
      this.emptied(ms < QUICK_MS ? Math.max(this.size, 2 * filled.count) : filled.count / 2);
    }
    return taken;
  }

  putBack(): void {
    for (const delivery of this.deliveries.splice(0)) delivery.putBack();
    this.emptied(1);
  }

  private emptied(nextSize: number): void {
    this.filled?.timer.cancel();
    this.filled = undefined;
    this.size = Math.ceil(nextSize);
  }
}
