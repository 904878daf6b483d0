import { sleep } from '../platform/timers.ts';
import type { Clock } from '../platform/clock.ts';

const POLL_MS = 2;

/** Polls `attempt` until it returns a value. Returns undefined after `msMax`. */
export async function until<T>(
  clock: Clock,
  msMax: number,
  attempt: () => Promise<T | undefined>,
): Promise<T | undefined> {
  const deadlineMs = clock.monotonic() + msMax;
  for (;;) {
    const result = await attempt();
    if (result !== undefined || clock.monotonic() > deadlineMs) return result;
    await sleep(clock, POLL_MS);
  }
}
