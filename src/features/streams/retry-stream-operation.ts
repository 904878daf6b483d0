/**
 * Retries a stream operation after a temporary failure, such as an error during a leader election.
 */
import { BrokerError } from '../../model/errors.ts';
import { retry } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { StreamError } from './durable-streams-interface.ts';

/**
 * How long an operation is retried. This is much longer than an election takes, because some
 * clients give up as soon as they get an error.
 */
const RETRY_MS_MAX = 20_000;
export const RETRY_BACKOFF = { initialMs: 10, maxMs: 250 };

/** Retries after a BrokerError. `attempt` gets the deadline on the monotonic clock. */
export function withRetries<T>(
  clock: Clock,
  isStopped: () => boolean,
  attempt: (deadlineMs: number) => Promise<T>,
): Promise<T> {
  const deadlineMs = clock.monotonic() + RETRY_MS_MAX;
  const mayRetry = (error: unknown): boolean => {
    if (!(error instanceof BrokerError)) return false;
    if (isStopped() || clock.monotonic() >= deadlineMs) throw unavailable(error.message);
    return true;
  };
  return retry(clock, () => attempt(deadlineMs), { backoff: RETRY_BACKOFF, mayRetry });
}

export function unavailable(message: string): StreamError {
  return new StreamError({ reason: 'unavailable' }, message);
}
