import { setTimeout as sleep } from 'node:timers/promises';
import { WAIT_MS_MAX } from './time-limits.ts';

/** Repeats `attempt` until it does not throw. Unlike `vi.waitFor`, it also works in the suites. */
export async function eventually<T>(attempt: () => T | Promise<T>, intervalMs = 50): Promise<T> {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() >= deadlineMs) throw error;
    }
    await sleep(intervalMs);
  }
}
