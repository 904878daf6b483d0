/** Which failures a command retries, and for how long. */
import { systemClock } from '../../client/system-clock.ts';
import type { BrokerError } from '../../model/errors.ts';
import { retry } from '../../platform/timers.ts';
import { NoBrokerReachable } from './no-broker-reachable.ts';

const BACKOFF = { initialMs: 20, maxMs: 500 };

export interface RetryOptions {
  readonly giveUpAfterMs: number;
  /** Returns true if the attempt may be retried after this error. */
  readonly mayRepeat: (error: unknown) => boolean;
  readonly signal?: AbortSignal;
}

/**
 * Retries `attempt` with jittered backoff until it succeeds. Throws the last error when the time is
 * up.
 */
export function retrying<T>(attempt: () => Promise<T>, options: RetryOptions): Promise<T> {
  const { giveUpAfterMs, mayRepeat, signal } = options;
  const deadlineMs = performance.now() + giveUpAfterMs;
  return retry(systemClock, attempt, {
    backoff: BACKOFF,
    mayRetry: (error) => performance.now() <= deadlineMs && mayRepeat(error) && !signal?.aborted,
    signal,
    jitter: () => 0.5 + Math.random() / 2,
  });
}

/**
 * How long a command keeps retrying its first request while no broker is reachable. Other retriable
 * errors, such as those during an election, are retried for `START_MS_MAX`.
 */
const START_CONNECT_MS_MAX = 1_000;
const START_MS_MAX = 5_000;
/**
 * How long to keep retrying after UNKNOWN_TOPIC_OR_PARTITION. If the topic was just created through
 * another broker, the connected broker does not learn about it until the next heartbeat.
 */
const METADATA_WAIT_MS_MAX = 300;

type MayRepeat = RetryOptions['mayRepeat'];

/**
 * Retry options for a command's first request. The retries end early if no broker is listening or
 * the topic or partition is unknown, so that the user sees the error quickly.
 */
export function retryingAtStart(mayRepeat: MayRepeat): RetryOptions {
  const startedAt = performance.now();
  const mayRepeatKnown = unlessUnknownFor(METADATA_WAIT_MS_MAX, mayRepeat);
  return {
    giveUpAfterMs: START_MS_MAX,
    mayRepeat: (error) => {
      const isRefused = error instanceof NoBrokerReachable;
      return isRefused
        ? performance.now() - startedAt < START_CONNECT_MS_MAX
        : mayRepeatKnown(error);
    },
  };
}

/**
 * Wraps the retry predicate `mayRepeat` so that it stops retrying once a topic or partition has
 * been unknown for `ms`.
 */
export function unlessUnknownFor(ms: number, mayRepeat: MayRepeat): MayRepeat {
  let unknownSinceMs: number | undefined;
  return (error) => {
    const isUnknown = isBrokerError(error) && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION';
    unknownSinceMs = isUnknown ? (unknownSinceMs ?? performance.now()) : undefined;
    const isOld = unknownSinceMs !== undefined && performance.now() - unknownSinceMs > ms;
    return !isOld && mayRepeat(error);
  };
}

/** For reads: retry after any transient error. */
export function mayReadAgain(error: unknown): boolean {
  return error instanceof NoBrokerReachable || (isBrokerError(error) && error.retriable);
}

/** For writes: retry only if the write definitely did not happen. */
export function mayWriteAgain(error: unknown): boolean {
  return (
    error instanceof NoBrokerReachable || (isBrokerError(error) && outcomeOf(error) === 'not-done')
  );
}

/**
 * Checks the error's name, because `instanceof` would require importing `BrokerError` here, and the
 * CLI loads the broker's modules only on demand.
 */
export function isBrokerError(error: unknown): error is BrokerError {
  return error instanceof Error && error.name === 'BrokerError';
}

export type RequestOutcome = 'unknown' | 'not-done' | 'refused';

/** Classifies the outcome of a failed write. `refused` means that a retry would be rejected too. */
export function outcomeOf(error: unknown): RequestOutcome {
  if (error instanceof NoBrokerReachable) return 'not-done';
  if (!isBrokerError(error) || error.written === 'maybe') return 'unknown';
  return error.retriable ? 'not-done' : 'refused';
}

/** Returns undefined if the user may not make the request. */
export function unlessRefused<T>(response: Promise<T>): Promise<T | undefined> {
  return response.catch((error: unknown) => {
    if (isBrokerError(error) && !error.retriable) return undefined;
    throw error;
  });
}
