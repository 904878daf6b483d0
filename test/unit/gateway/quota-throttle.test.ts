// Goal: responses to a client that exceeds its quota are delayed, but never dropped.
// Method: a quota of 1,000 bytes per second, and a manual clock.
import { beforeEach, expect, it } from 'vitest';
import { QuotaThrottle } from '../../../src/gateway/quota-throttle.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { byteQuota } from './byte-quota.ts';
import { ManualClock } from './recording-connection.ts';

const produced = (bytes: number) => ({ producer_byte_rate: bytes });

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
  expect(throttle.use('app', produced(1000))).toBe(0);
  expect(throttle.isWaiting).toBe(false);
  expect(throttle.use('app', produced(100))).toBe(100);
  expect(throttle.use('app', produced(100))).toBe(200);
  clock.pass(100);
  expect([throttle.isWaiting, seen]).toEqual([true, []]);
  clock.pass(100);
  expect([throttle.isWaiting, seen]).toEqual([false, ['proceed']]);
});

it('responses to a client that exceeds its quota are delayed, and are released when the connection ends', () => {
  const answer = (name: string) => () => void seen.push(name);
  throttle.hold('app', produced(1000), answer('first'));
  throttle.hold('app', produced(500), answer('second'));
  throttle.hold('other', produced(1e9), answer('of another'));
  throttle.hold('app', produced(5000), answer('third'));
  expect(seen).toEqual(['first', 'of another']);
  clock.pass(500);
  expect(seen.slice(2)).toEqual(['second']);
  throttle.stop();
  expect(seen.slice(3)).toEqual(['third']);
  expect([throttle.isWaiting, clock.pendingTimers]).toEqual([false, 0]);
  throttle.hold('app', produced(5000), answer('late'));
  expect(seen.slice(4)).toEqual(['late']);
});

it('throttled responses are no longer delayed once the connection is being drained', () => {
  const answer = (name: string) => () => void seen.push(name);
  throttle.hold('app', produced(1500), answer('first'));
  throttle.letGo();
  throttle.hold('app', produced(1500), answer('second'));
  expect(seen).toEqual(['first', 'second']);
  // The client is still throttled, so its subscriptions do not get any more records yet.
  expect(throttle.isWaiting).toBe(true);
});

it('a Kafka connection or a subscription waits for its whole debt, however long that takes', () => {
  expect(throttle.use('app', produced(101_000))).toBe(100_000);
  for (let second = 1; second < 100; second += 1) clock.pass(1000);
  expect(throttle.isWaiting).toBe(true);
  clock.pass(1000);
  expect([throttle.isWaiting, seen]).toEqual([false, ['proceed']]);
});
