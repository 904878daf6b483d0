// Goal: when a send fails, the producer reports the right error promptly, and does not lose or
// duplicate records.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { message, ProducerWorld, send } from './producer-world.ts';

const SECOND = 1000;

let world: ProducerWorld;

beforeEach(async () => {
  world = await ProducerWorld.start();
});
afterEach(() => world.close());

function numbered(count: number, length: number): string[] {
  return Array.from({ length: count }, (_, i) => String(i).padEnd(length));
}

it('concurrent sends to an unknown topic all fail at about the same time, not one after another', async () => {
  const producer = await world.producer({ allowAutoTopicCreation: false });
  const toNew = { topic: 'new', messages: [message('a')] };
  const endedAt: number[] = [];
  const sends = Array.from({ length: 20 }, () =>
    producer.send(toNew).catch(() => void endedAt.push(world.sim.now)),
  );
  await world.sim.run(Promise.all(sends));
  expect(endedAt).toHaveLength(20);
  expect(endedAt.at(-1)! - endedAt[0]!).toBeLessThan(10 * SECOND);
});

it('a send that is too large for one batch is split into smaller ones', async () => {
  const producer = await world.producer();
  await world.sim.run(send(producer, 'first'));
  world.fault = ({ records }) =>
    records.length > 600 ? { before: 'MESSAGE_TOO_LARGE' } : undefined;
  const values = numbered(40, 100);
  const [sent] = await world.sim.run(send(producer, ...values));
  expect(sent).toMatchObject({ baseOffset: '1' });
  expect(world.log().values).toEqual(['first', ...values]);
  const refused = world.requests.length;
  await world.sim.run(send(producer, ...values));
  expect(world.requests.slice(refused).every(({ records }) => records.length <= 600)).toBe(true);
});

it('a single record that is too large fails, and the rest of its batch is written', async () => {
  const producer = await world.producer();
  await world.sim.run(send(producer, 'first'));
  world.fault = ({ records }) =>
    records.length > 300 ? { before: 'MESSAGE_TOO_LARGE' } : undefined;
  const sends = [send(producer, 'a'), send(producer, 'x'.repeat(400)), send(producer, 'b')];
  const results = await world.sim.run(Promise.allSettled(sends));
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  expect(world.log().values).toEqual(['first', 'a', 'b']);
});

it('deliveryTimeoutMs also applies while no broker assigns a producer id', async () => {
  const producer = await world.producer({ deliveryTimeoutMs: 10 * SECOND });
  world.identityFault = 'LEADER_NOT_AVAILABLE';
  await expect(world.sim.run(send(producer, 'a'))).rejects.toMatchObject({
    name: 'KafkaJSNumberOfRetriesExceeded',
    cause: { type: 'LEADER_NOT_AVAILABLE' },
  });
  expect(world.sim.now).toBeLessThan(20 * SECOND);
  world.identityFault = undefined;
  await world.sim.run(send(producer, 'b'));
  expect(world.log().values).toEqual(['b']);
});

it('a send fails with an unknown outcome if its first attempt timed out and the retry is rejected', async () => {
  const producer = await world.producer();
  world.fault = (_, attempt) => {
    if (attempt === 1) return { after: 'REQUEST_TIMED_OUT' };
    return attempt === 2 ? { before: 'TOPIC_AUTHORIZATION_FAILED' } : undefined;
  };
  await expect(world.sim.run(send(producer, 'a'))).rejects.toMatchObject({
    name: 'FlotillaOutcomeUnknown',
    cause: { type: 'TOPIC_AUTHORIZATION_FAILED' },
  });
  expect(world.log().values).toEqual(['a']);
});

it('a send that fails with NOT_LEADER_OR_FOLLOWER and then with an authorization error reports the authorization error, not an unknown outcome', async () => {
  const producer = await world.producer();
  world.fault = (_, attempt) => ({
    before: attempt === 1 ? 'NOT_LEADER_OR_FOLLOWER' : 'TOPIC_AUTHORIZATION_FAILED',
  });
  await expect(world.sim.run(send(producer, 'a'))).rejects.toMatchObject({
    name: 'KafkaJSProtocolError',
    type: 'TOPIC_AUTHORIZATION_FAILED',
  });
});

it('an abort signal rejects a send promptly, even while it is queued behind other sends to the same topic', async () => {
  const producer = await world.producer({ allowAutoTopicCreation: false });
  const before = producer.send({ topic: 'new', messages: [message('b')] });
  before.catch(() => undefined);
  const giveUp = new AbortController();
  world.sim.after(50, () => giveUp.abort(new Error('too slow')));
  const toNew = { topic: 'new', messages: [message('a')], signal: giveUp.signal };
  await expect(world.sim.run(producer.send(toNew))).rejects.toThrow('too slow');
  expect(world.sim.now).toBeLessThan(SECOND);
});

it('a producer requests only one producer id when its first send goes to ten partitions', async () => {
  const producer = await world.producer();
  world.partitions.set('t', 10);
  const messages = numbered(10, 10).map((value, partition) => ({ value, partition }));
  await world.sim.run(producer.send({ topic: 't', messages }));
  expect(world.producerIds).toBe(1);
});

it('a producer does not write the records of a send whose abort signal has already fired', async () => {
  const producer = await world.producer();
  await world.sim.run(send(producer, 'first'));
  const signal = AbortSignal.abort(new Error('given up'));
  const sent = producer.send({ topic: 't', messages: [message('x')], signal });
  await expect(world.sim.run(sent)).rejects.toThrow('given up');
  await world.sim.runFor(1000);
  expect(world.log().values).toEqual(['first']);
});

it('a send waits for buffer space no longer than the configured limit, even if other sends are also waiting', async () => {
  const producer = await world.producer({ bufferBytesMax: 200, bufferWaitMsMax: 1000 });
  await world.sim.run(send(producer, 'first'));
  world.latencyMs = 20_000;
  const waits: number[] = [];
  const start = world.sim.now;
  const sends = Array.from({ length: 5 }, () =>
    send(producer, 'x'.repeat(150)).then(
      () => undefined,
      () => void waits.push(world.sim.now - start),
    ),
  );
  await world.sim.run(Promise.all(sends));
  expect(waits).toHaveLength(4);
  expect(Math.max(...waits)).toBeLessThan(1100);
});
