import { BrokerError } from './errors.ts';

/** Older clients recognize a quota error by these exact texts in its message. */
const PRODUCER_QUOTA_MARK = '(producer_byte_rate)';
const CONSUMER_QUOTA_MARK = '(consumer_byte_rate)';

export type ByteRate = 'producer_byte_rate' | 'consumer_byte_rate';

export function quotaExceeded(limit: ByteRate, throttleMs: number): BrokerError {
  const mark = limit === 'producer_byte_rate' ? PRODUCER_QUOTA_MARK : CONSUMER_QUOTA_MARK;
  const error = new BrokerError(
    'THROTTLING_QUOTA_EXCEEDED',
    `This client has exceeded its quota ${mark}, so the request was not executed; try again later.`,
  );
  error.throttleMs = throttleMs;
  return error;
}

/** The error code is not enough, because an overloaded broker uses it too. */
export function isThrottled(error: unknown): boolean {
  return error instanceof BrokerError && error.throttleMs !== undefined;
}
