import { isThrottled } from '../model/quota-error.ts';

/** One retry is enough, unless other connections use up the same quota. */
const ATTEMPTS_MAX = 30;

/**
 * Repeats a request that the client's quota has rejected, for callers that use a connection
 * directly. It needs no backoff, because the connection waits for the throttle time.
 */
export async function retryIfThrottled<T>(request: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await request();
    } catch (error) {
      if (!isThrottled(error) || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}
