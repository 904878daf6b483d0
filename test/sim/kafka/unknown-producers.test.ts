// Goal: an evicted producer continues at its first attempt, but never ahead of an earlier batch.
// Method: three simulated brokers that have evicted a producer, and a client whose writes are forwarded.
import { expect, test, vi } from 'vitest';
import { ClientWorld } from '../../support/client-world.ts';
import { ProfiledClient, type ProfileName } from '../../support/kafka-client-profiles.ts';
import { nameOf } from '../../support/kafka-gateway-world.ts';
import { producedBatch } from '../../support/producer-batches.ts';
import { inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const ID = 1_000_000;

interface Evicted extends World {
  readonly send: (sequence: number) => Promise<string>;
  readonly stored: () => Promise<string[]>;
}

function afterEviction(name: ProfileName, script: (world: Evicted) => Promise<void>) {
  const settings = { 'producer.id.expiration.ms': 5000 };
  return inWorld({ brokers: 3, hasGateways: true, settings }, async (world) => {
    const leader = world.cluster.broker(2);
    await leader.createTopic({ name: TOPIC, placed: [[2, 3]] });
    const write = (id: number) => {
      const records = producedBatch({ id, sequence: 0 });
      return leader.produce({ topic: TOPIC, partition: 0, acks: -1, records, timeoutMs: 5000 });
    };
    await write(ID);
    await pause(world.simulation, 100);
    await Promise.all(Array.from({ length: 200 }, (_, id) => write(id)));
    await pause(world.simulation, 20_000);
    const { raw, profile } = await ProfiledClient.connect(world, name);
    await script({
      ...world,
      async send(sequence) {
        const partitionData = [{ index: 0, records: producedBatch({ id: ID, sequence }) }];
        const request = { acks: -1, timeoutMs: 5000, topicData: [{ name: TOPIC, partitionData }] };
        const { responses } = await raw.ask('Produce', profile.Produce, request);
        return nameOf(responses[0]!.partitionResponses[0]!);
      },
      stored: async () => (await readAll(leader, TOPIC)).filter((one) => one.startsWith(`${ID}/`)),
    });
  });
}

const ALL = [0, 1, 2].map((sequence) => `${ID}/${sequence}`);

test.each(['kafkajs', 'librdkafka'] as const)(
  'the first attempts of an evicted %s producer succeed',
  (name) =>
    afterEviction(name, async ({ send, stored }) => {
      expect(await Promise.all([send(1), send(2)])).toEqual(['ok', 'ok']);
      expect(await send(1)).toBe('ok');
      expect(await stored()).toEqual(ALL);
    }),
);

test.each(['has failed', 'is unanswered'])('a batch does not overtake one that %s', (state) =>
  afterEviction('librdkafka', async ({ cluster, send, stored }) => {
    // The first batch never reaches the leader, which therefore cannot know of it.
    const gateway = cluster.broker(1);
    const produce = gateway.produce.bind(gateway);
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    gateway.produce = async (request) => {
      gateway.produce = (next) => produce(next).finally(release);
      if (state === 'is unanswered') await released;
      return produce({ ...request, topic: 'missing' });
    };
    const first = send(1);
    if (state === 'has failed') await first;
    expect(await send(2)).toBe('NOT_ENOUGH_REPLICAS');
    expect(await first).toBe('UNKNOWN_TOPIC_OR_PARTITION');
    expect([await send(1), await send(1), await send(2)].slice(1)).toEqual(['ok', 'ok']);
    expect(await stored()).toEqual(ALL);
  }),
);

test('a Java producer, which may have an earlier batch at another broker, has to resend once', () =>
  afterEviction('java', async ({ send }) => {
    expect([await send(1), await send(1)]).toEqual(['NOT_ENOUGH_REPLICAS', 'ok']);
  }));

test('flotilla/client continues in a recreated topic at its first attempt', () =>
  ClientWorld.run({}, async (world) => {
    const broker = world.cluster.broker(1);
    const producer = world.kafkaOn(1).producer();
    await producer.connect();
    await producer.send({ topic: TOPIC, messages: [{ value: 'old' }] });
    await broker.deleteTopic(TOPIC);
    await broker.createTopic({ name: TOPIC, partitionCount: 1 });
    await world.pause(1000);
    const produce = vi.spyOn(broker, 'produce');
    await producer.send({ topic: TOPIC, messages: [{ value: 'new' }] });
    expect(produce).toHaveBeenCalledTimes(1);
    expect(await readAll(broker, TOPIC)).toEqual(['new']);
  }));
