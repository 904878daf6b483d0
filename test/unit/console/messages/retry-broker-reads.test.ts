// Goal: the console keeps reading under a quota. Method: a read that fails for a minute of fake time.
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Source } from '../../../../src/console/messages/reader/broker-fetch-interface.ts';
import { retryingSource } from '../../../../src/console/messages/reader/retry-broker-reads.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { quotaExceeded } from '../../../../src/model/quota-error.ts';

it.each([
  ['its quota', 'succeeds', quotaExceeded('consumer_byte_rate', 1000)],
  ['an overloaded broker', 'fails', new BrokerError('THROTTLING_QUOTA_EXCEEDED')],
])('a read that %s rejects for a minute %s', async (_, expected, error) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const untilMs = performance.now() + 60_000;
  const use = retryingSource(async () => ({}) as Source, new AbortController().signal);
  const outcome = use(async () => {
    if (performance.now() < untilMs) throw error;
    return 'succeeds';
  }).catch(() => 'fails');
  await vi.advanceTimersByTimeAsync(62_000);
  expect(await outcome).toBe(expected);
});
