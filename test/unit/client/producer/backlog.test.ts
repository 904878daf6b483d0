// Goal: an outage cannot make a producer hold more than about two buffers, and a bulk load of any
// size succeeds while the brokers keep up.
// Method: producers with a small buffer run in virtual time, and the test counts their pending sends.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ProducerWorld } from './producer-world.ts';

const SMALL = { bufferBytesMax: 100_000 };
const BYTES_MAX = 2 * (SMALL.bufferBytesMax + 1024 * 1024);

let world: ProducerWorld;
beforeEach(async () => {
  world = await ProducerWorld.start();
});
afterEach(() => world.close());

type Send = (value: string) => Promise<unknown>;

function outage(): void {
  world.down.add('b1').add('b2');
  world.cut();
}

/** Each starts an outage. `callBytes` is less than the heap that one of its pending sends takes. */
const SENDERS: Record<string, { callBytes: number; open: () => Promise<Send> }> = {
  'plain sends': {
    callBytes: 400,
    open: async () => {
      const producer = await world.producer(SMALL);
      await world.sim.run(producer.send({ topic: 't', messages: [{ value: '' }] }));
      outage();
      return (value) => producer.send({ topic: 't', messages: [{ value }] });
    },
  },
  'sends without metadata': {
    callBytes: 1500,
    open: async () => {
      const producer = await world.producer(SMALL);
      outage();
      return (value) => producer.send({ topic: 't', messages: [{ value }] });
    },
  },
  'topic objects that have never connected': {
    callBytes: 3000,
    open: async () => {
      const kafka = world.kafka();
      outage();
      return (value) => kafka.topic('t', { producer: SMALL }).send({ value });
    },
  },
};

it.each(Object.entries(SENDERS))('an outage refuses %s beyond two buffers', async (_, sender) => {
  const send = await sender.open();
  let [pending, refused] = [0, 0];
  for (let tick = 0; tick < 100; tick += 1) {
    for (let count = 0; count < 10 + tick / 3; count += 1) {
      pending += 1;
      send('x'.repeat(500)).catch(({ name }: Error) => {
        pending -= 1;
        if (name === 'FlotillaBufferFull') refused += 1;
      });
    }
    await world.sim.run(world.pause(100));
  }
  expect(pending * (sender.callBytes + 500)).toBeLessThan(BYTES_MAX);
  expect(refused).toBeGreaterThan(0);
});

it('typed topics share the limit, and each has some room beside the stalled ones', async () => {
  const kafka = world.kafka();
  const producer = { bufferBytesMax: 4_000_000, bufferWaitMsMax: 0 };
  const topics = ['a', 'b', 'c', 't'].map((name) => kafka.topic(name, { producer }));
  for (const { name } of topics) world.partitions.set(name, 1);
  await world.sim.run(Promise.all(topics.map((topic) => topic.send({ value: 0 }))));
  world.fault = ({ topic }) => (topic === 't' ? undefined : { before: 'LEADER_NOT_AVAILABLE' });
  let pending = 0;
  for (const topic of topics.slice(0, 3)) {
    for (let count = 0; count < 40; count += 1) {
      pending += 1;
      topic.send({ value: 'x'.repeat(100_000) }).catch(() => (pending -= 1));
    }
  }
  await world.sim.run(Promise.all([1, 2, 3].map((value) => topics[3]!.send({ value }))));
  expect(pending).toBeLessThan(65);
  expect(world.log().values).toEqual(['0', '1', '2', '3']);
});

it('a bulk load of many buffers succeeds in order, and so do the sends during it', async () => {
  world.latencyMs = 1000;
  const topic = world.kafka().topic('t', { producer: SMALL });
  const values = Array.from({ length: 4000 }, (_, at) => at);
  const sends = values.map((value) => topic.send({ value }));
  await world.sim.run(world.pause(2500));
  expect(world.log().values.length).toBeLessThan(2500);
  await world.sim.run(Promise.all([...sends, topic.send({ value: 'later' })]));
  expect(world.log().values).toEqual([...values.map(String), '"later"']);
});

it('a waiting send keeps its own copy of the bytes', async () => {
  const producer = await world.producer();
  const fetched = Buffer.from('first');
  const sent = producer.send({ topic: 't', messages: [{ value: fetched }] });
  fetched.write('other');
  await world.sim.run(sent);
  expect(world.log().values).toEqual(['first']);
});

it('an aborted send whose validator never finishes does not delay later ones', async () => {
  const kafka = world.kafka();
  const validate = () => new Promise<never>(String);
  const giveUp = new AbortController();
  const stuck = kafka
    .topic('t', { schema: { '~standard': { version: 1, validate } } as const })
    .send({ value: 0 }, { signal: giveUp.signal });
  const outcome = expect(stuck).rejects.toThrow('given up');
  world.sim.after(10, () => giveUp.abort(new Error('given up')));
  await world.sim.run(Promise.all([outcome, kafka.topic('t').send({ value: 1 })]), 1000);
  expect(world.log().values).toEqual(['1']);
});

it.each([
  { validationMs: 8000, isRefused: false },
  { validationMs: 30_000, isRefused: true },
])('sends behind a slow validator are refused only if it hangs: %o', async (expected) => {
  const loaded = world.pause(expected.validationMs);
  const validate = (value: unknown) => loaded.then(() => ({ value }));
  const schema = { '~standard': { version: 1, validate } } as const;
  const topic = world.kafka().topic('t', { schema, producer: SMALL });
  const errors = new Set<string>();
  const sends: Promise<unknown>[] = [];
  for (let tick = 0; tick < 150; tick += 1) {
    for (let count = 0; count < 10; count += 1) {
      sends.push(topic.send({ value: tick }).catch(({ name }: Error) => errors.add(name)));
    }
    await world.sim.run(world.pause(100));
  }
  await world.sim.run(Promise.all(sends));
  expect([...errors]).toEqual(expected.isRefused ? ['FlotillaBufferFull'] : []);
});
