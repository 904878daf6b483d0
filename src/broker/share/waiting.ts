/** The two ways in which the parts of share groups wait. */
import type { Clock } from '../../platform/clock.ts';

export function sleep(clock: Clock, ms: number): Promise<void> {
  return new Promise((resolve) => {
    clock.setTimer(ms, resolve);
  });
}

/** Resolves when `listen` calls back, or after `msMax`. `listen` returns how to stop listening, and does not call back at once. */
export function until(
  clock: Clock,
  msMax: number,
  listen: (wake: () => void) => () => void,
): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      timer.cancel();
      stop();
      resolve();
    };
    const timer = clock.setTimer(msMax, wake);
    const stop = listen(wake);
  });
}

export class Listeners {
  private readonly listeners = new Set<() => void>();

  get size(): number {
    return this.listeners.size;
  }

  /** Returns how to remove it. */
  readonly add = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  };

  call(): void {
    for (const listener of this.listeners) listener();
  }
}
