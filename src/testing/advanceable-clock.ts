/**
 * A real-time clock that a test can move forward. Timers that become due fire once, in order, as on
 * a machine waking from sleep.
 */
import { NodeClock } from '../nodejs/node-clock.ts';
import { sleep } from '../platform/timers.ts';
import type { Clock, Timer } from '../platform/clock.ts';
import { startLongTimer } from '../platform/long-timer.ts';

/** Node's real timer functions, captured because a test may replace the globals with fakes. */
const { setTimeout, clearTimeout } = globalThis;

interface Waiting {
  /** When the timer is due, on the `monotonic()` clock. */
  readonly dueMs: number;
  readonly fire: () => void;
  timer: Timer;
}

export class AdvanceableClock implements Clock {
  private readonly real = new NodeClock();
  private readonly waiting = new Set<Waiting>();
  private aheadMs = 0;
  private hasEnded = false;

  now(): number {
    return this.real.now() + this.aheadMs;
  }

  monotonic(): number {
    return this.real.monotonic() + this.aheadMs;
  }

  setTimer(delayMs: number, fire: () => void): Timer {
    const waiting: Waiting = { dueMs: this.monotonic() + delayMs, fire, timer: NO_TIMER };
    this.waiting.add(waiting);
    this.arm(waiting, delayMs);
    return {
      cancel: () => {
        waiting.timer.cancel();
        this.waiting.delete(waiting);
      },
    };
  }

  /** Resolves when all timers that were due have fired. */
  async advance(ms: number): Promise<void> {
    this.aheadMs += ms;
    this.armAll();
    // Timers with the same delay fire in the order in which they were set, so this sleep ends only
    // after all timers that have just become due.
    await sleep(this.real, 0);
  }

  /**
   * After this, timers still fire but no longer keep the process alive. A client that a failed test
   * did not disconnect would otherwise try to reconnect forever.
   */
  end(): void {
    this.hasEnded = true;
    this.armAll();
  }

  private armAll(): void {
    const nowMs = this.monotonic();
    const inOrder = [...this.waiting].sort((a, b) => a.dueMs - b.dueMs);
    for (const waiting of inOrder) {
      waiting.timer.cancel();
      this.arm(waiting, waiting.dueMs - nowMs);
    }
  }

  private arm(waiting: Waiting, delayMs: number): void {
    const fire = (): void => {
      this.waiting.delete(waiting);
      waiting.fire();
    };
    waiting.timer = startLongTimer(delayMs, fire, (stepMs, next) => {
      const handle = setTimeout(next, stepMs);
      if (this.hasEnded) handle.unref();
      return () => clearTimeout(handle);
    });
  }
}

const NO_TIMER: Timer = { cancel: () => undefined };
