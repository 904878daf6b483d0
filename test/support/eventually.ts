import { setTimeout as sleep } from 'node:timers/promises';
import { WAIT_MS_MAX } from './time-limits.ts';

/** Repeats `attempt` until it does not throw. Unlike `vi.waitFor`, it also works in the suites. */
export async function eventually<T>(
  attempt: () => T | Promise<T>,
  intervalMs = 50,
  msMax = WAIT_MS_MAX,
): Promise<T> {
  const deadlineMs = performance.now() + msMax;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() >= deadlineMs) throw error;
    }
    await sleep(intervalMs);
  }
}

/** Polls until the condition holds. Unlike in `eventually`, an error ends the wait. */
export async function until(
  isMet: () => unknown,
  { what = String(isMet), intervalMs = 10, msMax = WAIT_MS_MAX } = {},
): Promise<void> {
  const deadlineMs = performance.now() + msMax;
  while (!(await isMet())) {
    if (performance.now() > deadlineMs)
      throw new Error(`Timed out after ${msMax} ms waiting until ${what}`);
    await sleep(intervalMs);
  }
}
