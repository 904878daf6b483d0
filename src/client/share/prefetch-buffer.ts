/**
 * The records that a worker has fetched ahead. Without them, a quick job would cost a fetch and an acknowledgement of its own.
 * Other workers may be idle meanwhile. So the stock is as large as the worker starts in a moment, and what lies longer goes back.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Delivery } from './delivery.ts';

/** A job that takes longer gains little. A stock should be used up in this time, too. */
const QUICK_MS = 25;
const LIES_MS_MAX = 100;

export class PrefetchBuffer {
  private readonly clock: Clock;
  private readonly sizeMax: number;
  private deliveries: Delivery[] = [];
  /** How many came, and when the first of them did. */
  private filled: { count: number; readonly atMs: number; readonly timer: Timer } | undefined;
  private size = 1;
  private wasQuick = false;

  constructor(clock: Clock, sizeMax: number) {
    this.clock = clock;
    this.sizeMax = sizeMax;
  }

  /** How many records the next fetch should bring ahead. */
  get wanted(): number {
    return this.wasQuick ? Math.min(this.size, this.sizeMax) : 0;
  }

  jobTook(ms: number): void {
    this.wasQuick = ms < QUICK_MS;
  }

  add(deliveries: readonly Delivery[]): void {
    if (deliveries.length === 0) return;
    const { clock } = this;
    this.deliveries = this.deliveries.concat(deliveries);
    this.filled ??= {
      count: 0,
      atMs: clock.monotonic(),
      timer: clock.setTimer(LIES_MS_MAX, () => this.putBack()),
    };
    this.filled.count += deliveries.length;
  }

  /** Fewer than `count` only if it is empty afterwards. */
  take(count: number): Delivery[] {
    const { filled } = this;
    if (filled === undefined) return [];
    const ms = this.clock.monotonic() - filled.atMs;
    // Handlers that never wait leave the timer no turn.
    if (ms >= LIES_MS_MAX) this.putBack();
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
