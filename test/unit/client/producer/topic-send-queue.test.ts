// Goal: each record is either written exactly once, in the order of the `send` calls, or its send
// fails. This holds even if sends have to wait, and nothing leaks.
// Method: each seed generates a random sequence of sends, aborts, failed metadata lookups, outages
// and disconnects.
import { expect, it } from 'vitest';
import { message, ProducerWorld, send } from './producer-world.ts';

const STEPS = 100;
const TOPICS = ['t', 'made', 'rare'];
const SEEDS = Array.from({ length: 12 }, (_, seed) => seed + 1);
/** Errors that guarantee that nothing was written. */
const DEFINITE = /^(FlotillaBufferFull|KafkaJSNonRetriableError)$/;

interface Sent {
  readonly topic: string;
  readonly value: string;
  outcome: string;
}

it.each(SEEDS)(
  'each queued send either fails or is written exactly once and in order (seed %i)',
  async (seed) => {
    const world = await ProducerWorld.start(seed);
    const { sim } = world;
    const random = sim.random('steps');
    const one = <T>(...choices: T[]): T => choices[random.integer(0, choices.length - 1)]!;
    const bufferBytesMax = one(300, 1000, 5000);
    const producer = await world.producer({
      bufferBytesMax,
      bufferWaitMsMax: one(0, 100, 60_000),
      lingerMs: one(0, 5),
      metadataMaxAge: one(50, 300_000),
    });
    const all: Sent[] = [];
    const settled: Promise<void>[] = [];

    const sendOne = (signal?: AbortSignal): void => {
      const sent: Sent = {
        topic: one(...TOPICS),
        value: String(all.length).padEnd(one(5, 5, 200)),
        outcome: 'open',
      };
      all.push(sent);
      const { topic, value } = sent;
      const record = { topic, messages: [message(value)], ...(signal && { signal }) };
      settled.push(
        producer.send(record).then(
          () => void (sent.outcome = 'written'),
          (error: Error) => void (sent.outcome = error.name),
        ),
      );
    };
    const ended: Promise<void>[] = [];
    const steps: (() => unknown)[] = [
      () => world.pause(random.integer(0, 50)),
      () => world.pause(random.integer(0, 50)),
      () => {
        const giveUp = new AbortController();
        for (let i = random.integer(0, 3); i >= 0; i -= 1) sendOne(giveUp.signal);
        sim.after(random.integer(0, 100), () => giveUp.abort(new Error('given up')));
      },
      () => void (world.describeFault = one(undefined, undefined, 'LEADER_NOT_AVAILABLE')),
      () => world.cut(),
      () => {
        if (random.integer(0, 2) > 0) return;
        world.down.add('b1').add('b2');
        world.cut();
        sim.after(random.integer(0, 1000), () => world.down.clear());
      },
      () => void ended.push(producer.flush()),
      async () => {
        if (random.integer(0, 4) > 0) return;
        const closed = producer.disconnect();
        if (one(true, false)) sendOne();
        await closed;
        if (one(true, false)) {
          await world.pause(random.integer(300, 400));
          expect(world.openTimers()).toBe(0);
        }
        await producer.connect().catch(() => undefined);
      },
      () => producer.connect().catch(() => undefined),
    ];
    for (let step = 0; step < STEPS; step += 1) {
      if (one(true, false)) for (let i = random.integer(0, 3); i >= 0; i -= 1) sendOne();
      else await sim.run(Promise.resolve(one(...steps)()), 120_000);
    }
    world.describeFault = undefined;
    world.down.clear();
    await sim.run(producer.connect(), 120_000);
    await sim.run(Promise.all([...settled, ...ended]), 600_000);

    const logs = new Map(TOPICS.map((topic) => [topic, world.log(topic).values]));
    for (const { topic, value, outcome } of all) {
      const times = logs.get(topic)!.filter((one) => one === value).length;
      if (outcome === 'written') expect([value, times]).toEqual([value, 1]);
      else if (DEFINITE.test(outcome)) expect([value, outcome, times]).toEqual([value, outcome, 0]);
      else expect(times).toBeLessThanOrEqual(1);
    }
    for (const values of logs.values()) {
      const numbers = values.map(Number);
      expect(numbers).toEqual(numbers.toSorted((a, b) => a - b));
    }
    // Abandoned sends may still be in flight.
    await sim.run(producer.flush());
    // Check that no buffer space has leaked. This message is as large as the whole buffer, so it
    // can be sent only if the buffer is empty.
    await sim.run(producer.send({ topic: 't', messages: [message('x'.repeat(bufferBytesMax))] }));
    await sim.run(producer.disconnect());
    expect(world.openTimers()).toBe(0);
  },
);

it('an aborted send frees its buffer space immediately', async () => {
  const world = await ProducerWorld.start();
  const producer = await world.producer({ bufferBytesMax: 500, bufferWaitMsMax: 100 });
  await world.sim.run(send(producer, 'first'));
  world.describeFault = 'LEADER_NOT_AVAILABLE';
  const giveUp = new AbortController();
  const messages = [message('x'.repeat(400))];
  const sent = producer.send({ topic: 'new', messages, signal: giveUp.signal });
  const outcome = expect(sent).rejects.toThrow('given up');
  await world.sim.run(world.pause(10));
  giveUp.abort(new Error('given up'));
  await outcome;
  await world.sim.run(producer.send({ topic: 't', messages }));
  await world.close();
});

it('a send requests the metadata of its topic only after it has obtained buffer space', async () => {
  const world = await ProducerWorld.start();
  world.partitions.set('other', 1);
  const producer = await world.producer({ bufferBytesMax: 500 });
  await world.sim.run(send(producer, 'first'));
  const messages = [message('x'.repeat(400))];
  world.fault = () => ({ before: 'LEADER_NOT_AVAILABLE' });
  world.describeFault = 'LEADER_NOT_AVAILABLE';
  const sends = ['t', 'other'].map((topic) => producer.send({ topic, messages }));
  await world.sim.run(world.pause(30_000));
  world.fault = () => undefined;
  world.describeFault = undefined;
  await world.sim.run(Promise.all(sends));
  expect(world.log('other').values).toHaveLength(1);
  await world.close();
});

it('disconnect() rejects the sends that are still waiting, even if connect() was called twice', async () => {
  const world = await ProducerWorld.start();
  const config = { allowAutoTopicCreation: false };
  const producer = await world.producer(config, { requestTimeout: 1000 });
  const sent = producer.send({ topic: 'none', messages: [message('a')] });
  const outcome = expect(sent).rejects.toThrow('disconnected in the meantime');
  await world.sim.run(world.pause(10));
  await world.sim.run(producer.connect());
  await world.sim.run(producer.disconnect());
  await outcome;
  expect(world.openTimers()).toBe(0);
});
