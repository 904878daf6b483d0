// Goal: with default options, a consumer passes over no record that is still there, and a change to
// one config resets no other. Method: real clients, simulated brokers.
import { describe, expect, it } from 'vitest';
import { ConfigResourceTypes, type Admin } from '../../../src/client/index.ts';
import { LEAVES_RETRIES } from '../../../src/client/consumer/earlier-retry-topics.ts';
import type { ConsumerRunConfig, StreamOptions } from '../../../src/client/types/consumer.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

async function adminOf(world: ClientWorld): Promise<Admin> {
  const admin = world.kafka().admin();
  await admin.connect();
  return admin;
}

function send(world: ClientWorld, ids: number[], topic = TOPIC): Promise<unknown> {
  const messages = ids.map((value) => ({ value }));
  return world.kafka().topic(topic).send(messages);
}

const orders = (world: ClientWorld) => world.kafka().topic<number>(TOPIC);

/** Each starts a consumer of group `g` with default options. */
const TYPED = {
  run: (world: ClientWorld, done: number[]) =>
    orders(world)
      .consumer({ groupId: 'g' })
      .run(({ value }) => done.push(value)),
  runBatch: (world: ClientWorld, done: number[]) =>
    orders(world)
      .consumer({ groupId: 'g' })
      .runBatch((records) => done.push(...records.map(({ value }) => value))),
  consume: async (world: ClientWorld, done: number[]) => {
    const loop = async (): Promise<void> => {
      for await (const { value } of orders(world).consume({ groupId: 'g' })) done.push(value);
    };
    void loop();
  },
};
const ALL = {
  ...TYPED,
  eachMessage: async (world: ClientWorld, done: number[]) => {
    const consumer = world.kafka().consumer({ groupId: 'g' });
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC] });
    await consumer.run({
      eachMessage: async ({ message }) => void done.push(Number(String(message.value))),
    });
  },
};

async function handledBy(world: ClientWorld, start: (typeof ALL)['run'], ms = 10_000) {
  const done: number[] = [];
  await start(world, done);
  await world.pause(ms);
  return done;
}

/** Leaves retries of these records that are due in 20 seconds. */
async function leaveRetries(world: ClientWorld, ids: number[]): Promise<void> {
  await send(world, ids);
  const consumer = orders(world).consumer({ groupId: 'g', retryLater: { delays: ['20s'] } });
  await consumer.run(() => Promise.reject(new Error('Not yet.')));
  await world.pause(2000);
  await consumer.stop();
}

it.each(Object.entries(TYPED))('%s handles the records from before its first start', (_, start) =>
  ClientWorld.run({}, async (world) => {
    await send(world, range(20));
    expect(await handledBy(world, start)).toEqual(range(20));
  }),
);

it('a new group of the kafkajs API starts at the end', () =>
  ClientWorld.run({}, async (world) => {
    await send(world, range(20));
    expect(await handledBy(world, ALL.eachMessage)).toEqual([]);
  }));

describe.each(Object.entries(ALL))('%s', (_, start) => {
  it.each([
    ['before the start', '1'],
    ['beyond the end', '99'],
  ])('handles all remaining records if its committed offset is %s', (_where, offset) =>
    ClientWorld.run({}, async (world) => {
      const admin = await adminOf(world);
      await send(world, range(10));
      const at = (to: string) => ({ topic: TOPIC, partitions: [{ partition: 0, offset: to }] });
      await admin.setOffsets({ groupId: 'g', ...at(offset) });
      await admin.deleteTopicRecords(at('2'));
      expect(await handledBy(world, start)).toEqual(range(10).slice(2));
    }),
  );

  it('runs the waiting retries when they are due, although retryLater was removed', () =>
    ClientWorld.run({}, async (world) => {
      await leaveRetries(world, range(10));
      await send(world, [10]);
      const done = await handledBy(world, start, 5000);
      expect(done).toEqual([10]);
      await world.pause(20_000);
      expect(done).toEqual([10, ...range(10)]);
    }));

  it('works if it may not read the retry topics', () =>
    ClientWorld.run({}, async (world) => {
      await leaveRetries(world, [0]);
      for (const id of world.cluster.ids) {
        const broker = world.cluster.broker(id);
        const fetch = broker.fetch.bind(broker);
        broker.fetch = (request, ...rest) =>
          request.topic === TOPIC
            ? fetch(request, ...rest)
            : Promise.reject(new BrokerError('TOPIC_AUTHORIZATION_FAILED'));
      }
      await send(world, [1]);
      expect(await handledBy(world, start, 30_000)).toEqual([1]);
    }));
});

async function runPlain(world: ClientWorld, run: ConsumerRunConfig, topic: string): Promise<void> {
  const consumer = world.kafka().consumer({ groupId: 'g' });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic] });
  await consumer.run(run);
  await Promise.race([consumer.closed, world.pause(1000)]).finally(() => consumer.disconnect());
}

const idle = async (): Promise<void> => undefined;

it.each<[string, (world: ClientWorld, topic: string) => Promise<void>]>([
  ['eachBatch', (world, topic) => runPlain(world, { eachBatch: idle }, topic)],
  [
    'autoCommit',
    (world, topic) => runPlain(world, { eachMessage: idle, autoCommit: false }, topic),
  ],
  [
    'startAt',
    async (world, topic) => {
      const options = { groupId: 'g', startAt: () => undefined };
      await using consumer = world.kafka().topic(topic).consumer(options);
      await consumer.run(idle);
    },
  ],
])('a consumer with %s starts only if its topic has no waiting retries', (_, start) =>
  ClientWorld.run({}, async (world) => {
    await leaveRetries(world, [0]);
    await expect(start(world, TOPIC)).rejects.toThrow('g.retry.20s');
    await (await adminOf(world)).createTopics({ topics: [{ topic: 'other' }] });
    await start(world, 'other');
    await using finisher = orders(world).consumer({ groupId: 'g' });
    await finisher.run(idle);
    await world.pause(25_000);
    await finisher.stop();
    await start(world, TOPIC);
  }),
);

it('the stream of `flotilla consume` reads although retries wait', () =>
  ClientWorld.run({}, async (world) => {
    await leaveRetries(world, [0]);
    await send(world, [1]);
    await using consumer = world.kafka().consumer({ groupId: 'g' });
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC] });
    const values: string[] = [];
    for await (const batch of consumer.stream({ [LEAVES_RETRIES]: true } as StreamOptions)) {
      values.push(...batch.messages.map(({ value }) => String(value)));
      break;
    }
    expect(values).toEqual(['1']);
  }));

it("a consumer does not read another framework's retry topic", () =>
  ClientWorld.run({}, async (world) => {
    await (await adminOf(world)).createTopics({ topics: [{ topic: 'g.retry.5s' }] });
    await send(world, [0], 'g.retry.5s');
    expect(await handledBy(world, ALL.eachMessage)).toEqual([]);
  }));

it('alterConfigs changes only the named configs of a topic, and a null value resets one', () =>
  ClientWorld.run({}, async (world) => {
    const admin = await adminOf(world);
    const topic = { type: ConfigResourceTypes.TOPIC, name: TOPIC };
    const set = (name: string, value: string | null) =>
      admin.alterConfigs({ resources: [{ ...topic, configEntries: [{ name, value }] }] });
    await set('cleanup.policy', 'compact');
    await set('segment.ms', '60000');
    await set('max.message.bytes', '2000000');
    await set('segment.ms', null);
    const { resources } = await admin.describeConfigs({ resources: [topic] });
    const own = resources[0]!.configEntries.filter(({ isDefault }) => !isDefault);
    expect(own.map(({ configName }) => configName)).toEqual([
      'cleanup.policy',
      'max.message.bytes',
    ]);
  }));
