/** Lets an admin request wait while the controller is moving or busy. */
import { BrokerError, type ErrorName } from '../model/errors.ts';
import type { Clock } from '../platform/clock.ts';
import { retry } from '../platform/timers.ts';

/** The controller is missing or busy, and nothing has been changed. */
const NOT_ACCEPTED: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_CONTROLLER',
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'THROTTLING_QUOTA_EXCEEDED',
]);

const BACKOFF = { initialMs: 20, maxMs: 500 };

/** `deadlineMs` is on the monotonic clock. `leaving` ends the wait early, with the last error. */
export function retryAdminChange<T>(
  change: () => Promise<T>,
  { clock, leaving }: { readonly clock: Clock; readonly leaving: AbortSignal },
  deadlineMs: () => number,
): Promise<T> {
  let last: unknown;
  const mayRetry = (error: unknown, pauseMs: number): boolean => {
    last = error;
    const isRefused = error instanceof BrokerError && NOT_ACCEPTED.has(error.errorName);
    return isRefused && clock.monotonic() + pauseMs < deadlineMs();
  };
  const changed = retry(clock, change, { backoff: BACKOFF, mayRetry, signal: leaving });
  return changed.catch(() => Promise.reject(last));
}
