/**
 * Throttles compaction. It shares its thread with client requests, so it works in short slices and rests at least as long as it
 * has worked. It also reads and writes no more bytes per second than it may.
 */
import type { Clock } from '../../platform/clock.ts';

/** A request needs several turns of the event loop, and can wait for one slice in each. */
const WORK_MS = 0.5;
/** A timer takes at least this long. */
const REST_MS_MIN = 1;
/** A pass that is cancelled notices it within this time. */
const REST_MS_MAX = 100;

export class CopyRate {
  private readonly bytesPerSecond: number;
  private readonly clock: Clock;
  private restedMs: number;
  /** When the bytes so far may have been copied. */
  private dueMs = 0;

  constructor(bytesPerSecond: number, clock: Clock) {
    this.bytesPerSecond = bytesPerSecond;
    this.clock = clock;
    this.restedMs = clock.monotonic();
  }

  /** Resolves when the work may go on, or when `goesOn` says that it is to end. */
  async spent(bytes: number, goesOn: () => boolean): Promise<void> {
    const nowMs = this.clock.monotonic();
    this.dueMs = Math.max(this.dueMs, nowMs) + (1000 * bytes) / this.bytesPerSecond;
    const workedMs = nowMs - this.restedMs;
    const owedMs = workedMs < WORK_MS ? 0 : Math.min(Math.max(workedMs, REST_MS_MIN), REST_MS_MAX);
    const restMs = Math.max(owedMs, this.dueMs - nowMs);
    for (let leftMs = restMs; leftMs >= REST_MS_MIN && goesOn();) {
      const delayMs = Math.min(leftMs, REST_MS_MAX);
      await new Promise<void>((resolve) => this.clock.setTimer(delayMs, resolve));
      this.restedMs = this.clock.monotonic();
      leftMs = nowMs + restMs - this.restedMs;
    }
  }
}
