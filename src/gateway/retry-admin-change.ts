/** Lets an admin request wait while the controller is moving or busy. */
import { BrokerError, type ErrorName } from '../model/errors.ts';
import type { Clock } from '../platform/clock.ts';
import { backoffMs, sleep } from '../platform/timers.ts';

/** The controller is missing or busy, and nothing has been changed. */
const NOT_ACCEPTED: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_CONTROLLER',
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'THROTTLING_QUOTA_EXCEEDED',
]);

const BACKOFF = { initialMs: 20, maxMs: 500 };

/** `deadlineMs` is on the monotonic clock. `leaving` ends the wait early. */
export async function retryAdminChange<T>(
  change: () => Promise<T>,
  { clock, leaving }: { readonly clock: Clock; readonly leaving: AbortSignal },
  deadlineMs: () => number,
): Promise<T> {
  for (let retries = 0; ; retries += 1) {
    try {
      return await change();
    } catch (error) {
      if (!(error instanceof BrokerError && NOT_ACCEPTED.has(error.errorName))) throw error;
      const pauseMs = backoffMs(retries, BACKOFF);
      if (clock.monotonic() + pauseMs >= deadlineMs()) throw error;
      await sleep(clock, pauseMs, leaving).catch(() => Promise.reject(error));
    }
  }
}
