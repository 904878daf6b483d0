/** Retries for the calls that use a connection directly and count toward a byte rate quota. */
import { BrokerError } from '../model/errors.ts';

/**
 * Repeats `request` while the client's own quota rejects it. A rejected request was not executed,
 * and it needs no backoff, because the broker delays the rejection.
 */
export async function retryWhileThrottled<T>(request: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!isThrottled(error)) throw error;
    }
  }
}

/** Only the message shows this, because an overloaded broker uses the same error code. */
export function isThrottled(error: unknown): boolean {
  return (
    error instanceof BrokerError &&
    error.errorName === 'THROTTLING_QUOTA_EXCEEDED' &&
    /\((?:producer|consumer)_byte_rate\)/.test(error.message)
  );
}
