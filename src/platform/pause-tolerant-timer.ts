import type { Clock, Timer } from './clock.ts';

const PARTS = 6;

/**
 * Starts a timeout that does not fire merely because this process was paused. After a long pause, a
 * plain timer would fire before the process could read a response that arrived in the meantime.
 *
 * So the delay is split into PARTS shorter timers that run one after another. However long a pause
 * is, it uses up only one of them.
 */
export function startPauseTolerantTimer(clock: Clock, delayMs: number, fire: () => void): Timer {
  let timer: Timer;
  const wait = (parts: number): void => {
    timer = clock.setTimer(delayMs / PARTS, () => (parts === 1 ? fire() : wait(parts - 1)));
  };
  wait(PARTS);
  return { cancel: () => timer.cancel() };
}
