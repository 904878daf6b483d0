import { describe, expect, it } from 'vitest';
import { Backoff, backoffMs, Condition, sleep, withTimeout } from '../../../src/platform/timers.ts';
import { ManualClock, settle } from '../gateway/recording-connection.ts';

const never = new Promise<never>(() => undefined);

async function isPending(promise: Promise<unknown>): Promise<boolean> {
  return Promise.race([promise.then(() => false), settle().then(() => true)]);
}

describe('sleep', () => {
  it('resolves after the delay', async () => {
    const clock = new ManualClock();
    const sleeping = sleep(clock, 10);
    clock.pass(9);
    expect(await isPending(sleeping)).toBe(true);
    clock.pass(1);
    await sleeping;
  });

  it('rejects with the abort reason and leaves no timer', async () => {
    const clock = new ManualClock();
    const controller = new AbortController();
    const sleeping = sleep(clock, 10, controller.signal);
    controller.abort(new Error('stopped'));
    await expect(sleeping).rejects.toThrow('stopped');
    await expect(sleep(clock, 10, controller.signal)).rejects.toThrow('stopped');
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('withTimeout', () => {
  it('resolves or rejects like the wrapped promise if that settles in time, and cancels its timer', async () => {
    const clock = new ManualClock();
    expect(await withTimeout(clock, 10, Promise.resolve(1), () => 2)).toBe(1);
    const failing = Promise.reject(new Error('failed'));
    await expect(withTimeout(clock, 10, failing, () => 2)).rejects.toThrow('failed');
    expect(clock.pendingTimers).toBe(0);
  });

  it('resolves with the result of the fallback function on a timeout, or rejects if that function throws', async () => {
    const clock = new ManualClock();
    const withFallback = withTimeout(clock, 10, never, () => 'fallback');
    const withError = withTimeout(clock, 10, never, () => {
      throw new Error('timed out');
    });
    clock.pass(10);
    await expect(withError).rejects.toThrow('timed out');
    expect(await withFallback).toBe('fallback');
  });
});

describe('Condition', () => {
  it('does not wait if the predicate already holds', async () => {
    expect(await new Condition(new ManualClock()).wait({ until: () => true })).toBe(true);
  });

  it('keeps waiting after a notification while the predicate is still false', async () => {
    const clock = new ManualClock();
    const changed = new Condition(clock);
    let isReady = false;
    const waiting = changed.wait({ until: () => isReady, timeoutMs: 10 });
    changed.notifyAll();
    expect(await isPending(waiting)).toBe(true);
    isReady = true;
    changed.notifyAll();
    expect(await waiting).toBe(true);
    expect([changed.waiterCount, clock.pendingTimers]).toEqual([0, 0]);
  });

  it('wakes waiters without a predicate on the next notification, in arrival order', async () => {
    const changed = new Condition(new ManualClock());
    const woken: number[] = [];
    changed.notifyAll();
    for (const id of [1, 2, 3]) void changed.wait().then(() => woken.push(id));
    await settle();
    expect(woken).toEqual([]);
    changed.notifyAll();
    await settle();
    expect(woken).toEqual([1, 2, 3]);
  });

  it('resolves with false on a timeout or an abort, and removes the waiter', async () => {
    const clock = new ManualClock();
    const changed = new Condition(clock);
    const controller = new AbortController();
    const { signal } = controller;
    const waits = [changed.wait({ timeoutMs: 10 }), changed.wait({ timeoutMs: 20, signal })];
    clock.pass(10);
    controller.abort();
    waits.push(changed.wait({ signal }));
    expect(await Promise.all(waits)).toEqual([false, false, false]);
    expect([changed.waiterCount, clock.pendingTimers]).toEqual([0, 0]);
  });
});

describe('Backoff', () => {
  it('doubles up to the maximum, and starts over after a reset', () => {
    const backoff = new Backoff({ initialMs: 10, maxMs: 50 });
    expect([1, 2, 3, 4, 5].map(() => backoff.next())).toEqual([10, 20, 40, 50, 50]);
    backoff.reset();
    expect(backoff.next()).toBe(10);
  });

  it('stays finite after any number of retries', () => {
    expect(backoffMs(5000, { initialMs: 10, maxMs: 50 })).toBe(50);
    expect(backoffMs(5000, { initialMs: 0, maxMs: 50 })).toBe(0);
  });
});
