/**
 * A clock whose monotonic time stands still while the process does: in a closed laptop, a frozen
 * serverless function or a debugger. Otherwise every timeout would fire on waking, before the client
 * could read a response that has already arrived, and a send that was stored would fail.
 */
import type { Clock, Timer } from '../platform/clock.ts';
import type { ClientPlatform } from './platform-interface.ts';

const TICK_MS = 1000;
/** A longer gap between two readings of the clock is a pause, and counts as one tick. */
const PAUSE_MS_MIN = 3000;
/** A longer pause counts in full. Brokers forget a producer after a day, and would store a retry twice. */
const PAUSE_MS_MAX = 20 * 3_600_000;

export function withAwakeClock(platform: ClientPlatform): ClientPlatform {
  if (!platform.canSleep) return platform;
  const { clock: realClock } = platform;
  return { ...platform, clock: new AwakeClock(realClock), realClock, canSleep: false };
}

class AwakeClock implements Clock {
  private readonly real: Clock;
  private pausedMs = 0;
  private readMs = 0;
  private timers = 0;
  /** Runs while any timer is set. Without it, a pause cannot be told from an idle period. */
  private ticker: Timer | undefined;

  constructor(real: Clock) {
    this.real = real;
  }

  now(): number {
    return this.real.now();
  }

  monotonic(): number {
    const nowMs = this.real.monotonic();
    const gapMs = nowMs - this.readMs;
    if (gapMs > PAUSE_MS_MIN && gapMs < PAUSE_MS_MAX && this.ticker)
      this.pausedMs += gapMs - TICK_MS;
    this.readMs = nowMs;
    return nowMs - this.pausedMs;
  }

  setTimer(delayMs: number, fire: () => void): Timer {
    // A short timer is a backoff or a probe, which should fire as soon as the process wakes.
    if (delayMs <= PAUSE_MS_MIN) return this.real.setTimer(delayMs, fire);
    const dueMs = this.monotonic() + delayMs;
    let timer: Timer | undefined;
    const cancel = (): void => {
      if (timer === undefined) return;
      timer.cancel();
      timer = undefined;
      if ((this.timers -= 1) > 0) return;
      this.ticker?.cancel();
      this.ticker = undefined;
    };
    const check = (): void => {
      const leftMs = dueMs - this.monotonic();
      if (leftMs > TICK_MS) {
        timer = this.real.setTimer(leftMs, check);
        return;
      }
      cancel();
      fire();
    };
    timer = this.real.setTimer(delayMs, check);
    if ((this.timers += 1) === 1) this.tick();
    return { cancel };
  }

  private tick(): void {
    this.ticker = this.real.setTimer(TICK_MS, () => (this.monotonic(), this.tick()));
  }
}
