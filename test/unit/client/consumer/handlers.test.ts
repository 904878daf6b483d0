// Tests how a consumer deals with message handlers that make no progress, disconnect the consumer,
// or throw network errors. The tests run real consumers in virtual time.
import { afterEach, expect, it } from 'vitest';
import type { ConsumerRunConfig } from '../../../../src/client/types.ts';
import { ConsumerWorld, eventsOf, GROUP, textOf } from './consumer-world.ts';

let world: ConsumerWorld;
afterEach(() => world.close());

async function worldWith(records: number): Promise<void> {
  world = await ConsumerWorld.start();
  world.broker.addTopic('t', 1);
  if (records > 0) world.broker.produce('t', records);
}

it('an eachBatch handler that resolves no offsets is called again after a delay, with any new records added to the batch', async () => {
  await worldWith(1);
  const sizes: number[] = [];
  const wanted: ConsumerRunConfig = {
    eachBatchAutoResolve: false,
    eachBatch: async ({ batch, resolveOffset }) => {
      sizes.push(batch.messages.length);
      if (batch.messages.length === 3) resolveOffset(batch.lastOffset());
    },
  };
  await world.running(wanted);
  await world.sim.runFor(1000);
  expect(sizes.length).toBeGreaterThan(5);
  expect(sizes.length).toBeLessThan(15);
  world.broker.produce('t', 2);
  await world.until(() => world.broker.committed(GROUP, 't') === 3);
});

it('a handler that disconnects its own consumer runs to completion, its offset is committed, and it is not called again', async () => {
  await worldWith(2);
  const steps: string[] = [];
  const consumer = await world.running({
    eachMessage: async ({ message }) => {
      void consumer.disconnect().then(() => steps.push('disconnected'));
      await new Promise<void>((resolve) => void world.sim.clock('app').setTimer(100, resolve));
      steps.push(`handled ${textOf(message)}`);
    },
  });
  await world.until(() => steps.length === 2);
  expect(steps).toEqual(['handled 0', 'disconnected']);
  expect(world.broker.committed(GROUP, 't')).toBe(1);
});

it('a message is retried if its handler throws the TypeError with which `fetch` reports a network failure', async () => {
  await worldWith(1);
  let calls = 0;
  const consumer = await world.running({
    eachMessage: async () => {
      calls += 1;
      if (calls === 1) throw new TypeError('fetch failed', { cause: new Error('ECONNREFUSED') });
    },
  });
  const crashes = eventsOf(consumer, 'consumer.crash');
  await world.until(() => world.broker.committed(GROUP, 't') === 1);
  expect([calls, crashes]).toEqual([2, []]);
});

it('a handler that ends because its partition is revoked is not logged as an error', async () => {
  await worldWith(1);
  let isAtWork = false;
  await world.running({
    eachMessage: async ({ heartbeat }) => {
      isAtWork = true;
      for (;;) {
        await heartbeat();
        await new Promise<void>((resolve) => void world.sim.clock('app').setTimer(100, resolve));
      }
    },
  });
  await world.until(() => isAtWork);
  await world.running({ eachMessage: async () => undefined });
  expect(world.logs.filter((line) => line.includes('eachMessage failed'))).toEqual([]);
});

it('stream() can be called again immediately after the previous stream was aborted', async () => {
  await worldWith(0);
  const consumer = world.consumer();
  await world.sim.run(consumer.connect());
  await world.sim.run(consumer.subscribe({ topics: ['t'], fromBeginning: true }));
  for (let i = 0; i < 2; i += 1) {
    const abort = new AbortController();
    const next = consumer.stream({ signal: abort.signal }).next();
    await world.sim.runFor(100);
    abort.abort();
    expect(await world.sim.run(next)).toEqual({ done: true, value: undefined });
  }
});

it('offsets are committed while a long batch is being handled, so that a crash would repeat only a small part of it', async () => {
  await worldWith(20);
  let handled = 0;
  await world.running({
    eachMessage: async () => {
      await new Promise<void>((resolve) => void world.sim.clock('app').setTimer(400, resolve));
      handled += 1;
    },
  });
  await world.until(() => handled === 15);
  expect(world.broker.committed(GROUP, 't')).toBeGreaterThanOrEqual(12);
});
