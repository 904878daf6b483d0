import type { Clock, Timer } from './clock.ts';

const PARTS = 6;

/**
 * For waiting on somebody else. If this process stands still for longer than the wait, the timer would fire before anyone reads
 * what came meanwhile. So the wait has several parts, and standing still uses up only one of them.
 */
export function startPauseTolerantTimer(clock: Clock, delayMs: number, fire: () => void): Timer {
  let timer: Timer;
  const wait = (parts: number): void => {
    timer = clock.setTimer(delayMs / PARTS, () => (parts === 1 ? fire() : wait(parts - 1)));
  };
  wait(PARTS);
  return { cancel: () => timer.cancel() };
}
