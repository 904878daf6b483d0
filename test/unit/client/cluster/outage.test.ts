// Goal: while no broker responds, a client's buffers and waiting times stay bounded, and the client
// can still reconnect.
// Method: producers and admin clients run against two brokers in virtual time.
import { getEventListeners } from 'node:events';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ProducerWorld, send } from '../producer/producer-world.ts';

let world: ProducerWorld;

beforeEach(async () => {
  world = await ProducerWorld.start();
});
afterEach(() => world.close());

function outage(): void {
  world.down.add('b1').add('b2');
  world.cut();
}

it('sends fail with FlotillaBufferFull at the buffer limit, even for a topic whose metadata is unavailable', async () => {
  const producer = await world.producer({ bufferBytesMax: 5000, bufferWaitMsMax: 0 });
  outage();
  const outcomes: string[] = [];
  const sends = Array.from({ length: 100 }, (_, i) =>
    producer.send({ topic: `new-${i % 3}`, messages: [{ value: 'x'.repeat(200) }] }).then(
      () => outcomes.push('written'),
      (error: Error) => outcomes.push(error.name),
    ),
  );
  await world.sim.run(world.pause(10));
  expect(new Set(outcomes)).toEqual(new Set(['FlotillaBufferFull']));
  expect(outcomes.length).toBeGreaterThan(70);
  world.down.clear();
  await world.sim.run(Promise.all(sends), 90_000);
  expect(outcomes.filter((outcome) => outcome === 'written').length).toBeGreaterThan(10);
});

it('the client can still fail over to a previously discovered broker after a metadata response lists no brokers', async () => {
  world.named = ['b1', 'b2'];
  const producer = await world.producer({}, { brokers: ['ws://b1:9080'] });
  await world.sim.run(world.pause(1000));
  world.named = [];
  world.cut();
  await world.sim.run(world.pause(3000));
  world.down.add('b1');
  world.cut();
  await world.sim.run(send(producer, 'a'), 90_000);
  expect(world.connectedTo.at(-1)).toBe('b2');
});

it('the client reconnects through previously discovered brokers when the `brokers` function never returns', async () => {
  world.named = ['b1', 'b2'];
  let calls = 0;
  const brokers = (): Promise<string[]> => {
    calls += 1;
    return calls === 1 ? Promise.resolve(['ws://b1:9080']) : new Promise(() => undefined);
  };
  const producer = await world.producer({}, { brokers });
  await world.sim.run(world.pause(1000));
  world.cut();
  await world.sim.run(send(producer, 'a'), 30_000);
  expect(world.log().values).toEqual(['a']);
  world.cut();
  await world.sim.run(world.pause(10));
  await world.sim.run(producer.disconnect());
  expect(world.openTimers()).toBe(0);
});

it('an admin request fails with KafkaJSNumberOfRetriesExceeded within 20 s if no broker is reachable', async () => {
  const admin = world.kafka().admin();
  await world.sim.run(admin.connect());
  outage();
  const asked = admin.listTopics().then(
    () => 'answered',
    ({ name }: Error) => name,
  );
  expect(await world.sim.run(asked, 20_000)).toBe('KafkaJSNumberOfRetriesExceeded');
  await world.sim.run(admin.disconnect());
});

it('an admin request succeeds if the brokers are back from a long outage when it is made', async () => {
  const admin = world.kafka().admin();
  await world.sim.run(admin.connect());
  // The backoff is random, and only a few outages end at the start of a long one.
  for (let count = 0; count < 200; count += 1) {
    outage();
    await world.sim.run(world.pause(60_000), 90_000);
    world.down.clear();
    const found = await world.sim.run(admin.fetchTopicMetadata({ topics: ['t'] }), 30_000);
    expect(found.topics).toMatchObject([{ name: 't' }]);
    await world.sim.run(world.pause(2000));
  }
  await world.sim.run(admin.disconnect());
});

it("an admin client's metadata request for an unknown topic fails promptly with UNKNOWN_TOPIC_OR_PARTITION", async () => {
  const admin = world.kafka().admin();
  await world.sim.run(admin.connect());
  const startedMs = world.sim.now;
  const asked = admin.fetchTopicMetadata({ topics: ['t', 'none'] });
  await expect(world.sim.run(asked)).rejects.toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION' });
  expect(world.sim.now - startedMs).toBeLessThan(200);
  await world.sim.run(admin.disconnect());
});

it('an admin client finds a new topic even if its broker learns of the topic slightly later than the other brokers', async () => {
  const admin = world.kafka().admin();
  await world.sim.run(admin.connect());
  world.sim.after(20, () => world.partitions.set('new', 1));
  const found = await world.sim.run(admin.fetchTopicMetadata({ topics: ['new'] }));
  expect(found.topics).toMatchObject([{ name: 'new' }]);
  await world.sim.run(admin.disconnect());
});

it('iterating over status() on a disconnected producer yields one "closed" status and then ends', async () => {
  const producer = await world.producer();
  await world.sim.run(producer.disconnect());
  const kinds: string[] = [];
  for await (const { kind } of producer.status()) kinds.push(kind);
  expect(kinds).toEqual(['closed']);
});

it('a hundred sends with the same AbortSignal add only one abort listener, which is removed when they complete', async () => {
  const producer = await world.producer();
  const { signal } = new AbortController();
  const messages = [{ value: 'x' }];
  const sends = Array.from({ length: 100 }, () => producer.send({ topic: 't', messages, signal }));
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  await world.sim.run(Promise.all(sends));
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});
