/** Retries as in kafkajs: exponential backoff with jitter, and a maximum number of retries. */
import { abortable, sleep } from '../platform/timers.ts';
import type { Clock } from '../platform/clock.ts';
import type { Random } from '../platform/random.ts';
import { KafkaJSError, KafkaJSNumberOfRetriesExceeded } from './errors.ts';
import { optionalDuration, optionalNumber } from './parse-numbers.ts';
import type { RetryOptions } from './types/config.ts';

const UINT32_COUNT = 0x1_0000_0000;
/** The defaults of kafkajs. */
export const RETRIES = 5;
export const INITIAL_RETRY_MS = 300;

const DURATIONS = ['maxRetryTime', 'initialRetryTime'] as const;
const NUMBERS = ['factor', 'multiplier', 'retries'] as const;

/** Retry options with their durations in ms. */
export interface RetrySettings extends RetryOptions {
  maxRetryTime?: number;
  initialRetryTime?: number;
}

/**
 * Merges several sets of retry options. Pass the most general set first, because values in later
 * sets override those in earlier ones.
 */
export function retryOptions(
  ...levels: readonly (RetryOptions | null | undefined)[]
): RetrySettings {
  const merged: RetrySettings = {};
  for (const level of levels) {
    if (!level) continue;
    for (const name of DURATIONS) {
      const value = optionalDuration(level, name, merged[name]);
      if (value !== undefined) merged[name] = value;
    }
    for (const name of NUMBERS) {
      const value = optionalNumber(level, name, merged[name]);
      if (value !== undefined) merged[name] = value;
    }
    if (level.restartOnFailure) merged.restartOnFailure = level.restartOnFailure;
  }
  return merged;
}

export interface RetryDeps {
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Exponential backoff as in kafkajs. Each delay is computed from the previous one including its
 * random jitter, so the jitter accumulates over the retries.
 */
export class JitteredBackoff {
  private readonly options: Required<Omit<RetrySettings, 'restartOnFailure' | 'retries'>>;
  private readonly random: Random;
  private delayMs: number | undefined;

  constructor(options: RetrySettings, random: Random) {
    const {
      initialRetryTime = INITIAL_RETRY_MS,
      maxRetryTime = 30_000,
      factor = 0.2,
      multiplier = 2,
    } = options;
    this.options = { initialRetryTime, maxRetryTime, factor, multiplier };
    this.random = random;
  }

  next(): number {
    const { initialRetryTime, maxRetryTime, multiplier } = this.options;
    this.delayMs ??= this.around(initialRetryTime);
    const { delayMs } = this;
    this.delayMs = Math.min(this.around(delayMs) * multiplier, maxRetryTime);
    return Math.min(delayMs, maxRetryTime);
  }

  private around(meanMs: number): number {
    const spread = (2 * this.random.uint32()) / UINT32_COUNT - 1;
    return Math.ceil(meanMs * (1 + this.options.factor * spread));
  }
}

/** The backoff before the n-th consecutive retry, counting from 1. */
export function pauseBefore(count: number, options: RetrySettings, random: Random): number {
  const backoff = new JitteredBackoff(options, random);
  let delayMs = backoff.next();
  for (let i = 1; i < count; i += 1) delayMs = backoff.next();
  return delayMs;
}

/**
 * Calls `attempt` until it succeeds, with a backoff between attempts. Errors with `retriable:
 * false`, and errors that are not KafkaJSErrors, are rethrown immediately. When the retries are
 * used up, throws KafkaJSNumberOfRetriesExceeded with the last error as its cause.
 */
export async function retry<T>(
  deps: RetryDeps,
  options: RetrySettings,
  attempt: (retryCount: number) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const { retries = RETRIES } = options;
  const backoff = new JitteredBackoff(options, deps.random);
  for (let retryCount = 0; ; retryCount += 1) {
    signal?.throwIfAborted();
    try {
      return await attempt(retryCount);
    } catch (error) {
      if (!isRetriable(error)) throw error;
      const retryTime = backoff.next();
      if (retryCount >= retries) {
        throw new KafkaJSNumberOfRetriesExceeded(error, { retryCount, retryTime });
      }
      await sleep(deps.clock, retryTime, signal);
    }
  }
}

export function isRetriable(error: unknown): error is Error {
  return error instanceof KafkaJSError && error.retriable;
}

/**
 * Settles like `work`, or rejects with the signal's reason if it is aborted first. The work itself
 * is not canceled.
 */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  // Nothing will await `work` in this case, so prevent an unhandled rejection.
  if (signal?.aborted) work.catch(() => undefined);
  return abortable((resolve, reject) => {
    work.then(resolve, reject);
    return () => undefined;
  }, signal);
}
