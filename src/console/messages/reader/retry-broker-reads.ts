import { systemClock } from '../../../client/system-clock.ts';
import { isThrottled } from '../../../model/quota-error.ts';
import { BrokerError } from '../../../model/errors.ts';
import { retry } from '../../../platform/timers.ts';
import type { Source, UseSource } from './broker-fetch-interface.ts';

/**
 * How long to retry before giving up. This is longer than an election or a broker restart takes.
 */
const GIVE_UP_MS = 20_000;
/**
 * How long UNKNOWN_TOPIC_OR_PARTITION is retried before the topic is assumed not to exist. A broker
 * may learn of a new topic slightly later than the others.
 */
const UNKNOWN_MS_MAX = 1500;
const BACKOFF = { initialMs: 50, maxMs: 1000 };

/**
 * Retries read-only calls. `connected` resolves with an open connection as soon as there is one.
 */
export function retryingSource(connected: () => Promise<Source>, signal: AbortSignal): UseSource {
  return (call) => {
    // Measure the retry period from the first failure and not from the first attempt, because a
    // single request can take longer than `GIVE_UP_MS` to time out.
    let firstFailureMs: number | undefined;
    const mayRetry = (error: unknown): boolean => {
      if (!(error instanceof BrokerError && error.retriable)) return false;
      if (isThrottled(error)) firstFailureMs = undefined;
      firstFailureMs ??= performance.now();
      const isUnknown = error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION';
      return performance.now() - firstFailureMs <= (isUnknown ? UNKNOWN_MS_MAX : GIVE_UP_MS);
    };
    const attempt = async () => {
      signal.throwIfAborted();
      return call(await connected());
    };
    return retry(systemClock, attempt, { backoff: BACKOFF, mayRetry, signal });
  };
}
