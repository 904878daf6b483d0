/** The clock of a test cluster's clients, whose requests do not time out because of `advance`. */
import type { Clock, Timer } from '../platform/clock.ts';

/** `jumpedMs` returns the sum of the jumps that `clock` has made. */
export function clientClock(clock: Clock, jumpedMs: () => number): Clock {
  const now = (): number => clock.now();
  const monotonic = (): number => clock.monotonic() - jumpedMs();

  function setTimer(delayMs: number, fire: () => void): Timer {
    const dueMs = monotonic() + delayMs;
    let timer: Timer;
    const arm = (leftMs: number): void => {
      const jumpedBeforeMs = jumpedMs();
      timer = clock.setTimer(leftMs, () => {
        if (jumpedMs() === jumpedBeforeMs) fire();
        else arm(Math.max(dueMs - monotonic(), 0));
      });
    };
    arm(delayMs);
    return { cancel: () => timer.cancel() };
  }

  return {
    now,
    monotonic: () => clock.monotonic(),
    setTimer: (delayMs, fire) => clock.setTimer(delayMs, fire),
    withoutJumps: { now, monotonic, setTimer },
  };
}
