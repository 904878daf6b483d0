/**
 * The test cluster's clock, for use by the application under test. The cluster's `advance` method
 * moves time forward for the application, the brokers and the clients together.
 *
 * The functions do not use `this`, so they can be destructured, as in `const { now } = clock`.
 */
import type { Clock, Timer } from '../platform/clock.ts';
import { millisecondsOf, type Duration } from './parse-duration.ts';

export interface ClusterClock extends Clock {
  /** Milliseconds since 1970, like `Date.now()`. */
  readonly now: () => number;
  readonly monotonic: () => number;
  readonly setTimer: (delayMs: number, fire: () => void) => Timer;
  readonly sleep: (duration: Duration) => Promise<void>;
  readonly setTimeout: <Args extends unknown[]>(
    callback: (...args: Args) => void,
    delayMs?: number,
    ...args: Args
  ) => Timer;
  readonly setInterval: <Args extends unknown[]>(
    callback: (...args: Args) => void,
    delayMs?: number,
    ...args: Args
  ) => Timer;
  readonly clearTimeout: (timer: Timer | undefined) => void;
  readonly clearInterval: (timer: Timer | undefined) => void;
}

export function clusterClock(clock: Clock): ClusterClock {
  const setTimer: ClusterClock['setTimer'] = (delayMs, fire) => clock.setTimer(delayMs, fire);
  const clear = (timer: Timer | undefined): void => timer?.cancel();
  return {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    setTimer,
    sleep: (duration) =>
      new Promise((resolve) => {
        setTimer(millisecondsOf(duration), resolve);
      }),
    setTimeout: (callback, delayMs = 0, ...args) => setTimer(delayMs, () => callback(...args)),
    setInterval: (callback, delayMs = 0, ...args) => {
      // As in Node, the minimum interval is one millisecond.
      const everyMs = Math.max(delayMs, 1);
      const again = (): Timer =>
        setTimer(everyMs, () => {
          timer = again();
          callback(...args);
        });
      let timer = again();
      return { cancel: () => timer.cancel() };
    },
    clearTimeout: clear,
    clearInterval: clear,
  };
}
