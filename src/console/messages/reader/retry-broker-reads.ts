import { isThrottled } from '../../../model/quota-error.ts';
import { BrokerError } from '../../../model/errors.ts';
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
const PAUSE_MS_FIRST = 50;
const PAUSE_MS_MAX = 1000;

/**
 * Retries read-only calls. `connected` resolves with an open connection as soon as there is one.
 */
export function retryingSource(connected: () => Promise<Source>, signal: AbortSignal): UseSource {
  return async (call) => {
    // Measure the retry period from the first failure and not from the first attempt, because a
    // single request can take longer than `GIVE_UP_MS` to time out.
    let firstFailureMs: number | undefined;
    for (let pauseMs = PAUSE_MS_FIRST; ; pauseMs = Math.min(pauseMs * 2, PAUSE_MS_MAX)) {
      signal.throwIfAborted();
      try {
        return await call(await connected());
      } catch (error) {
        const isUnknown =
          error instanceof BrokerError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION';
        if (isThrottled(error)) firstFailureMs = undefined;
        firstFailureMs ??= performance.now();
        const sinceMs = performance.now() - firstFailureMs;
        const mayPass = error instanceof BrokerError && error.retriable;
        if (!mayPass || sinceMs > (isUnknown ? UNKNOWN_MS_MAX : GIVE_UP_MS)) throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  };
}
