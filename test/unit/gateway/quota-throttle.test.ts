// Goal: responses to a client that exceeds its quota are delayed, but never dropped.
// Method: a quota of 1,000 bytes per second, and a manual clock.
import { beforeEach, expect, it } from 'vitest';
import { QuotaThrottle } from '../../../src/gateway/access/quota-throttle.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { byteQuota } from './byte-quota.ts';
import { ManualClock } from './recording-connection.ts';

const RATE = 'producer_byte_rate';

let clock: ManualClock;
let throttle: QuotaThrottle;
let seen: string[];

beforeEach(() => {
  clock = new ManualClock();
  seen = [];
  const quotas = byteQuota('app', clock);
  const principal = anonymous({ host: '', door: 'kafka', listener: '' });
  throttle = new QuotaThrottle(
    { clock, quotas },
    { principal: () => principal, proceed: () => void seen.push('proceed') },
  );
});

it('a client that exceeds a quota of 1000 bytes per second is throttled for 1 ms per excess byte', () => {
  expect(throttle.use('app', RATE, 1000)).toBe(0);
  expect(throttle.isWaiting).toBe(false);
  expect(throttle.use('app', RATE, 100)).toBe(100);
  expect(throttle.use('app', RATE, 100)).toBe(200);
  clock.pass(100);
  expect([throttle.isWaiting, seen]).toEqual([true, []]);
  clock.pass(100);
  expect([throttle.isWaiting, seen]).toEqual([false, ['proceed']]);
});

it('a Kafka connection or a subscription waits for its whole debt, however long that takes', () => {
  expect(throttle.use('app', RATE, 101_000)).toBe(100_000);
  for (let second = 1; second < 100; second += 1) clock.pass(1000);
  expect(throttle.isWaiting).toBe(true);
  clock.pass(1000);
  expect([throttle.isWaiting, seen]).toEqual([false, ['proceed']]);
});
