/** Retries work that no caller waits for, so that its failures are seen although nobody gets them. */
import { InvariantViolation } from '../base/invariant.ts';
import type { Clock } from './clock.ts';
import { sleep } from './timers.ts';

const WARNING_MS = 60_000;

export interface BackgroundRetry {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** The wait before each attempt. The first has the number 0, and only it may have none. */
  readonly delayMs: (attempt: number) => number;
  /** Gets the last error once the attempts have failed for a minute, and then once a minute. */
  readonly warn: (error: unknown) => void;
  /** Gets a programming error, which ends the attempts. Without it, the result rejects. */
  readonly onBug?: ((error: unknown) => void) | undefined;
}

/** Calls `attempt` until it resolves with true, or the signal aborts. */
export async function retryInBackground(
  { clock, signal, delayMs, warn, onBug }: BackgroundRetry,
  attempt: () => Promise<boolean>,
): Promise<void> {
  let warningMs: number | undefined;
  for (let count = 0; ; count += 1) {
    try {
      const waitMs = delayMs(count);
      if (waitMs > 0) await sleep(clock, waitMs, signal);
      signal.throwIfAborted();
      if (await attempt()) return;
      warningMs = undefined;
    } catch (error) {
      if (signal.aborted) return;
      if (isBug(error)) return Promise.reject(error).catch(onBug);
      const nowMs = clock.monotonic();
      warningMs ??= nowMs + WARNING_MS;
      if (nowMs < warningMs) continue;
      warningMs = nowMs + WARNING_MS;
      warn(error);
    }
  }
}

function isBug(error: unknown): boolean {
  return [InvariantViolation, TypeError, ReferenceError].some((type) => error instanceof type);
}
