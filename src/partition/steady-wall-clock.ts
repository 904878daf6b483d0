/**
 * Returns a clock that reads the wall clock once, and then advances with the monotonic clock. It
 * never jumps, so changing the system time does not affect the ages that are measured with it.
 */
import type { Clock } from '../platform/clock.ts';

export function steadyWallClock(clock: Pick<Clock, 'now' | 'monotonic'>): { now(): number } {
  const nowAtMonotonicZero = clock.now() - clock.monotonic();
  return { now: () => Math.floor(nowAtMonotonicZero + clock.monotonic()) };
}
