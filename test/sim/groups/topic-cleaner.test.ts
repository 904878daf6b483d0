// Goal: a waiting retry or a listed dead letter stays however long it takes, and the brokers delete
// the finished ones by themselves. Method: real clients on simulated brokers, and a clock that jumps.
import { expect, it } from 'vitest';
import type { Admin } from '../../../src/client/index.ts';
import { simulate, type SimulatedCluster } from '../../../src/testing/index.ts';

const DAY_MS = 86_400_000;
const OPTIONS = { seed: 1, topics: { orders: 1 } };
const GROUP = { groupId: 'g', fromBeginning: true };

function never(): never {
  throw Object.assign(new Error('Never.'), { retriable: false });
}

async function adminOf(cluster: SimulatedCluster): Promise<Admin> {
  const admin = cluster.kafka().admin();
  await admin.connect();
  return admin;
}

async function rangeOf(admin: Admin, topic: string): Promise<number[]> {
  const [{ low, high } = {}] = await admin.fetchTopicOffsets(topic);
  return [Number(low), Number(high)];
}

async function pass(cluster: SimulatedCluster, duration: `${number}d`): Promise<void> {
  for (const step of [duration, '1h'] as const) {
    await cluster.advance(step);
    await cluster.sleep('15s');
  }
}

it.each([
  ['this version', undefined],
  ['0.13.0', String(10_000 + 30 * DAY_MS)],
])('a retry topic of %s keeps its waiting retries for a year, and no finished one', (_, value) =>
  simulate(OPTIONS, async (cluster) => {
    const admin = await adminOf(cluster);
    const topic = 'g.retry.10s';
    if (value !== undefined) {
      const configEntries = [{ name: 'retention.ms', value }];
      await admin.createTopics({ topics: [{ topic, configEntries }] });
    }
    const orders = cluster.kafka().topic<string>('orders');
    const done: string[] = [];
    const consumer = orders.consumer({ ...GROUP, retryLater: { delays: ['10s'] } });
    const run = () =>
      consumer.run(({ value: order, attempt }) => {
        if (attempt === 1) throw new Error('Not yet.');
        done.push(order.slice(0, 3));
      });
    await run();
    // The second retry is large enough to be compressed.
    await orders.send([{ value: 'tea' }, { value: 'ale'.repeat(50_000) }]);
    await cluster.sleep('15s');
    await orders.send({ value: 'gin' });
    await cluster.sleep('1s');
    await consumer.stop();
    await pass(cluster, '365d');
    expect(await rangeOf(admin, topic)).toEqual([2, 3]);
    await run();
    await cluster.sleep('5s');
    await consumer.stop();
    expect(done).toEqual(['tea', 'ale', 'gin']);
    await pass(cluster, '1d');
    expect(await rangeOf(admin, topic)).toEqual([3, 3]);
  }),
);

it('a retention that someone has set on a retry topic stays', () =>
  simulate(OPTIONS, async (cluster) => {
    const admin = await adminOf(cluster);
    const [name, value] = ['g.retry.10s', String(30 * DAY_MS)];
    const configEntries = [{ name: 'retention.ms', value }];
    await admin.createTopics({ topics: [{ topic: name, configEntries }] });
    await pass(cluster, '1d');
    const resources = [{ type: 2 as const, name, configNames: ['retention.ms'] }];
    expect(await admin.describeConfigs({ resources, includeSynonyms: false })).toMatchObject({
      resources: [{ configEntries: [{ configValue: value }] }],
    });
  }));

it.each(['g.parked', 'failed', 'dlq.g'])(
  '%s keeps a listed dead letter, and loses the settled ones before it',
  (topic) =>
    simulate(OPTIONS, async (cluster) => {
      const admin = await adminOf(cluster);
      const orders = cluster.kafka().topic<number>('orders');
      await orders.send([0, 1, 2].map((value) => ({ value })));
      const reader =
        topic === 'dlq.g'
          ? orders.worker({ groupId: 'g', attempts: 2 })
          : orders.consumer({ ...GROUP, retryLater: { delays: ['1s'], parkIn: topic } });
      await reader.run(never);
      await cluster.sleep('30s');
      await reader.stop();
      const group = { groupId: 'g', deadLetterTopic: topic };
      const listed = async () => (await admin.listDeadLetters(group)).map(({ id }) => id);
      const [first, second, third] = await listed();
      await pass(cluster, '1d');
      await admin.deleteDeadLetters({ ...group, ids: [first!, third!] });
      await pass(cluster, '365d');
      expect([await listed(), (await rangeOf(admin, topic))[0]]).toEqual([[second], 1]);
      await admin.deleteDeadLetters({ ...group, ids: [second!] });
      await pass(cluster, '1d');
      const [low, high] = await rangeOf(admin, topic);
      expect([await listed(), low]).toEqual([[], high]);
    }),
);

it.each([
  ['history', true, 0],
  ['copy.parked', true, 0],
  ['history', false, 0],
  ['dlq.g-history', false, 0],
  ['dlq.g', false, 2],
])(
  'a copy of dlq.g named %s, whose receipt names a topic: %s, starts at %i',
  (topic, isNamed, start) =>
    simulate({ seed: 1 }, async (cluster) => {
      const admin = await adminOf(cluster);
      const configEntries = [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }];
      await admin.createTopics({ topics: [{ topic, configEntries }] });
      const headers = {
        '__dlq.settled.offsets': '0',
        ...(isNamed && { '__dlq.settled.topic': 'dlq.g' }),
      };
      await cluster
        .kafka()
        .topic(topic)
        .send([
          { value: 0, headers: { '__dlq.errors.group': 'g' } },
          { value: 1, headers },
        ]);
      await pass(cluster, '1d');
      expect(await rangeOf(admin, topic)).toEqual([start, 2]);
    }),
);

it("a topic that only has a retry or dead-letter topic's name keeps its records", () =>
  simulate({ seed: 1, topics: { 'g.parked': 1, 'g.retry.5s': 1 } }, async (cluster) => {
    const admin = await adminOf(cluster);
    for (const topic of ['g.parked', 'g.retry.5s']) {
      const receipt = { value: 1, headers: { '__dlq.settled.offsets': '0' } };
      await cluster
        .kafka()
        .topic(topic)
        .send([{ value: 0 }, receipt]);
      await admin.setOffsets({ groupId: 'g', topic, partitions: [{ partition: 0, offset: '2' }] });
      await pass(cluster, '1d');
      expect(await rangeOf(admin, topic)).toEqual([0, 2]);
    }
  }));
