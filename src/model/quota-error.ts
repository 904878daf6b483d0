import { BrokerError } from './errors.ts';

export type ByteRate = 'producer_byte_rate' | 'consumer_byte_rate';

export function quotaExceeded(limit: ByteRate, throttleMs: number): BrokerError {
  const error = new BrokerError(
    'THROTTLING_QUOTA_EXCEEDED',
    `This client has exceeded its quota (${limit}), so the request was not executed; try again later.`,
  );
  error.throttleMs = throttleMs;
  return error;
}

/** The error code is not enough, because an overloaded broker uses it too. */
export function isThrottled(error: unknown): boolean {
  return error instanceof BrokerError && error.throttleMs !== undefined;
}
