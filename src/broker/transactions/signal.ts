/**
 * A one-time event. Each caller waits with its own deadline, and a wait that times out leaks
 * nothing.
 */
import type { Clock } from '../../platform/clock.ts';

export class Signal {
  private readonly clock: Clock;
  /** Undefined once the signal has fired. */
  private waiting: Set<() => void> | undefined = new Set();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Resolves with false if the monotonic clock reaches the deadline first. */
  until(deadlineMs: number): Promise<boolean> {
    const { waiting, clock } = this;
    if (waiting === undefined) return Promise.resolve(true);
    return new Promise((resolve) => {
      const timer = clock.setTimer(Math.max(deadlineMs - clock.monotonic(), 0), () => {
        waiting.delete(wake);
        resolve(false);
      });
      const wake = (): void => {
        timer.cancel();
        resolve(true);
      };
      waiting.add(wake);
    });
  }

  fire(): void {
    const { waiting = [] } = this;
    this.waiting = undefined;
    for (const wake of waiting) wake();
  }
}
