/** Sleeps, timeouts, condition waits and retries. They use a `Clock`, so they can be simulated. */
import { listenForAbort, onAbort } from '../base/abort-signal-listeners.ts';
import type { Clock } from './clock.ts';

type Timers = Pick<Clock, 'setTimer'>;

/** Resolves after the delay, or rejects with the signal's reason if it is aborted first. */
export function sleep(clock: Timers, delayMs: number, signal?: AbortSignal): Promise<void> {
  return abortable((resolve) => {
    const timer = clock.setTimer(delayMs, resolve);
    return () => timer.cancel();
  }, signal);
}

/**
 * Creates a promise that the signal can reject. `start` returns a cleanup function, which is called
 * on abort.
 */
export function abortable<T>(
  start: (resolve: (value: T) => void, reject: (error: unknown) => void) => () => void,
  signal?: AbortSignal,
): Promise<T> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason as Error);
    const abort = (): void => {
      end();
      reject(signal?.reason as Error);
    };
    const finish =
      <Value>(settle: (value: Value) => void) =>
      (value: Value): void => {
        unlisten();
        settle(value);
      };
    const unlisten = listenForAbort(signal, abort);
    const end = start(finish(resolve), finish(reject));
  });
}

/**
 * Returns the result of `work`, or undefined if the signal aborts first. Unlike a race with one
 * long-lived promise, it does not keep the result of every call in memory.
 */
export function orAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const unlisten = onAbort(signal, () => resolve(undefined));
    void work.then(resolve, reject).finally(unlisten);
  });
}

/**
 * Settles like `work`, unless the timeout expires first. In that case it resolves with what
 * `onTimeout` returns, or rejects with what it throws. The work itself is not canceled.
 */
export function withTimeout<T, Fallback = never>(
  clock: Timers,
  timeoutMs: number,
  work: Promise<T>,
  onTimeout: () => Fallback,
): Promise<T | Fallback> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(timeoutMs, () => {
      try {
        resolve(onTimeout());
      } catch (error) {
        reject(error);
      }
    });
    work.then(
      (value) => {
        timer.cancel();
        resolve(value);
      },
      (error: unknown) => {
        timer.cancel();
        reject(error);
      },
    );
  });
}

export interface WaitOptions {
  /**
   * The condition to wait for. It is checked at the start and on every notification. If it is
   * omitted, any notification ends the wait.
   */
  readonly until?: () => boolean;
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A condition variable: the owner of some state calls `notifyAll` whenever the state changes. */
export class Condition {
  private readonly clock: Timers;
  private readonly waiters = new Set<() => void>();

  constructor(clock: Timers) {
    this.clock = clock;
  }

  get waiterCount(): number {
    return this.waiters.size;
  }

  /** Resolves with true when the condition is met, and with false on a timeout or an abort. */
  wait({ until, timeoutMs, signal }: WaitOptions = {}): Promise<boolean> {
    if (until?.()) return Promise.resolve(true);
    if (signal?.aborted) return Promise.resolve(false);
    return new Promise((resolve) => {
      const finish = (isMet: boolean): void => {
        timer?.cancel();
        unlisten();
        this.waiters.delete(check);
        resolve(isMet);
      };
      const check = (): void => {
        if (until === undefined || until()) finish(true);
      };
      const giveUp = (): void => finish(false);
      const timer =
        timeoutMs === undefined ? undefined : this.clock.setTimer(Math.max(timeoutMs, 0), giveUp);
      const unlisten = listenForAbort(signal, giveUp);
      this.waiters.add(check);
    });
  }

  /** Wakes each waiter whose condition is met, in the order in which they started waiting. */
  notifyAll(): void {
    for (const check of this.waiters) check();
  }
}

export interface BackoffOptions {
  readonly initialMs: number;
  readonly maxMs: number;
}

/** The exponential backoff before a retry, given how many retries came before it. */
export function backoffMs(retries: number, { initialMs, maxMs }: BackoffOptions): number {
  // Cap the exponent so that the power of two never overflows to Infinity. Otherwise an `initialMs`
  // of 0 would give 0 * Infinity, which is NaN.
  return Math.min(initialMs * 2 ** Math.min(retries, 64), maxMs);
}

export interface RetryPolicy {
  readonly backoff: BackoffOptions;
  /** Decides after each failure, knowing how long the pause before the next attempt would be. */
  readonly mayRetry: (error: unknown, pauseMs: number) => boolean;
  /** Ends a pause early. The call then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Returns the factor by which a pause is multiplied. */
  readonly jitter?: () => number;
}

/** Repeats `attempt` until it succeeds, or rejects with the error that the policy does not retry. */
export async function retry<T>(
  clock: Timers,
  attempt: () => Promise<T>,
  { backoff, mayRetry, signal, jitter }: RetryPolicy,
): Promise<T> {
  for (let retries = 0; ; retries += 1) {
    try {
      return await attempt();
    } catch (error) {
      const pauseMs = backoffMs(retries, backoff) * (jitter?.() ?? 1);
      if (!mayRetry(error, pauseMs)) throw error;
      await sleep(clock, pauseMs, signal);
    }
  }
}

/** Exponential backoff that counts the retries itself. The caller adds jitter if it needs any. */
export class Backoff {
  private readonly options: BackoffOptions;
  private retries = 0;

  constructor(options: BackoffOptions) {
    this.options = options;
  }

  /** Returns the delay before the next retry. The delay doubles with each call, up to `maxMs`. */
  next(): number {
    return backoffMs(this.retries++, this.options);
  }

  reset(): void {
    this.retries = 0;
  }
}
