import { invariant } from '../base/invariant.ts';
import type { Timer } from './clock.ts';

/**
 * setTimeout takes an int32 and fires immediately for anything longer, so a longer delay is split
 * into several timers.
 */
const DELAY_MS_MAX = 0x7fff_ffff;

/**
 * Starts a timer with a delay of any length. The `start` callback creates one ordinary timer, of at
 * most DELAY_MS_MAX, and returns a function that cancels it.
 */
export function startLongTimer(
  delayMs: number,
  fire: () => void,
  start: (delayMs: number, fire: () => void) => () => void,
): Timer {
  invariant(Number.isFinite(delayMs), 'a delay is a finite number of milliseconds');
  const wholeMs = Math.max(0, Math.ceil(delayMs));
  if (wholeMs <= DELAY_MS_MAX) return { cancel: start(wholeMs, fire) };
  let cancel: () => void;
  const wait = (leftMs: number): void => {
    cancel =
      leftMs <= DELAY_MS_MAX
        ? start(leftMs, fire)
        : start(DELAY_MS_MAX, () => wait(leftMs - DELAY_MS_MAX));
  };
  wait(wholeMs);
  return { cancel: () => cancel() };
}
