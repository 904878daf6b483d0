// Goal: a program can await the end of a consumer or a queue worker, and learns why it failed.
// Method: the real client against simulated brokers.
import { expect, it } from 'vitest';
import type { ConsumerConfig } from '../../../src/client/types.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

async function subscribed(world: ClientWorld, config: ConsumerConfig = {}) {
  await using orders = world.kafka().topic(TOPIC);
  await orders.send({ value: 1 });
  const consumer = world.kafka().consumer({ groupId: 'g', ...config });
  await consumer.connect();
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
  return consumer;
}

function stateOf(world: ClientWorld, closed: Promise<void>): Promise<string> {
  const settled = closed.then(
    () => 'resolved',
    (error: Error) => error.message,
  );
  return Promise.race([settled, world.pause(30_000).then(() => 'pending')]);
}

it('consumer.closed rejects after a crash, and is renewed by the next run', () =>
  ClientWorld.run({}, async (world) => {
    const consumer = await subscribed(world);
    await consumer.run({ eachMessage: () => Promise.reject(new TypeError('A bug.')) });
    expect(await stateOf(world, consumer.closed)).toBe('A bug.');
    await consumer.disconnect();
    expect(await stateOf(world, consumer.closed)).toBe('A bug.');
    await consumer.run({ eachMessage: async () => undefined });
    expect(await stateOf(world, consumer.closed)).toBe('pending');
  }));

it('consumer.closed stays pending through restarts and stop, and resolves on disconnect', () =>
  ClientWorld.run({}, async (world) => {
    const consumer = await subscribed(world, { retry: { retries: 1 } });
    const { closed } = consumer;
    let crashes = 0;
    consumer.on(consumer.events.CRASH, () => (crashes += 1));
    await consumer.run({ eachMessage: () => Promise.reject(new Error('Not now.')) });
    await world.until(() => crashes > 1);
    await consumer.stop();
    expect(await stateOf(world, closed)).toBe('pending');
    await consumer.disconnect();
    expect(await stateOf(world, closed)).toBe('resolved');
  }));

it.each([
  [false, 'Not now.'],
  [true, 'resolved'],
])('consumer.closed settles if restartOnFailure disconnects and returns %s', (restart, state) =>
  ClientWorld.run({}, async (world) => {
    const restartOnFailure = (): Promise<boolean> => consumer.disconnect().then(() => restart);
    const consumer = await subscribed(world, { retry: { retries: 1, restartOnFailure } });
    await consumer.run({ eachMessage: () => Promise.reject(new Error('Not now.')) });
    expect(await stateOf(world, consumer.closed)).toBe(state);
  }),
);

it('worker.closed rejects if the worker cannot start, and resolves when it has stopped', () =>
  ClientWorld.run({}, async (world) => {
    const consumer = await subscribed(world);
    await consumer.run({ eachMessage: async () => undefined });
    const refused = world.kafka().shareConsumer({ groupId: 'g' });
    await refused.subscribe({ topics: [TOPIC] });
    const message = await refused.run(String).catch((error: Error) => error.message);
    expect(await stateOf(world, refused.closed)).toBe(message);

    const worker = world.kafka().shareConsumer({ groupId: 'workers' });
    await worker.subscribe({ topics: [TOPIC] });
    for (let run = 0; run < 2; run += 1) {
      await worker.run(String);
      expect(await stateOf(world, worker.closed)).toBe('pending');
      await worker.stop();
      expect(await stateOf(world, worker.closed)).toBe('resolved');
    }
  }));
