import { sleep } from './timers.ts';
import type { Clock } from './clock.ts';

/** The delays between retries, which add up to about five seconds. */
const BACKOFF_MS = [1, 2, 5, 10, 20, 50, ...Array.from({ length: 49 }, () => 100)];

/**
 * Retries a file operation that Windows rejects because the file is open. This usually succeeds
 * soon, because reads, virus scanners and the search indexer hold a file only briefly. `isInUse`
 * must return true only for errors that mean that the attempt had no effect.
 */
export async function retryWhileInUse<T>(
  clock: Pick<Clock, 'setTimer'>,
  isInUse: (error: unknown) => boolean,
  attempt: () => Promise<T>,
): Promise<T> {
  for (const delayMs of BACKOFF_MS) {
    try {
      return await attempt();
    } catch (error) {
      if (!isInUse(error)) throw error;
    }
    await sleep(clock, delayMs);
  }
  return attempt();
}
