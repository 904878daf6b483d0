// Goal: retry topics are their group's own state. Every retry reaches its topic's handler once, no
// command drops or repeats one, and only a due one is lag. Method: real clients, simulated brokers.
import { describe, expect, it } from 'vitest';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { countKeptRetries, planSeek } from '../../../src/cli/group/reset-offsets.ts';
import type { Admin, TopicConsumerOptions } from '../../../src/client/index.ts';
import type { Kafka } from '../../../src/client/kafka.ts';
import type { ConsumedRecord } from '../../../src/client/topic/types.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { retryDelayOf, retryTopicOf } from '../../../src/model/retry-topic.ts';
import { simulate } from '../../../src/testing/index.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

type Options = Partial<TopicConsumerOptions>;
type Order = ConsumedRecord<number>;

const GROUP = { groupId: 'g', fromBeginning: true };
const SHORT_RETENTION = {
  'offsets.retention.minutes': 1,
  'offsets.retention.check.interval.ms': 5000,
};
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const sorted = (ids: readonly number[]): number[] => ids.toSorted((a, b) => a - b);
const never = (): never => {
  throw Object.assign(new Error('Never.'), { retriable: false });
};

async function adminOf(world: ClientWorld): Promise<Admin> {
  const admin = world.kafka().admin();
  await admin.connect();
  return admin;
}

function send(world: ClientWorld, ids: number[], topic = TOPIC): Promise<unknown> {
  const messages = ids.map((value) => ({ key: `k${value}`, value }));
  return world.kafka().topic(topic).send(messages);
}

/** Fails the first attempt of every record, and notes those that succeed later. */
async function failOnce(kafka: Kafka, options: Options, { topic = TOPIC, isBatch = false } = {}) {
  const done: number[] = [];
  const handle = (orders: Order[]): void => {
    if (orders.some(({ attempt }) => attempt === 1)) throw new Error('Not yet.');
    done.push(...orders.map(({ value }) => value));
  };
  const consumer = kafka.topic<number>(topic).consumer({ ...GROUP, ...options });
  await (isBatch ? consumer.runBatch(handle) : consumer.run((order) => handle([order])));
  return { done, consumer };
}

it.each([
  ['g', 60_000, undefined, 'g.retry.1m'],
  ['g', 0, 'orders', 'g.retry.0ms.orders'],
  ['g.retry.1s', 1500, 'a.retry.5s', 'g.retry.1s.retry.1500ms.a.retry.5s'],
  ['g', 1000, 'x'.repeat(249), expect.stringMatching(/^g\.retry\.1s\.\w{1,7}$/)],
])('the retry topic of %s for %i ms gives its delay back', (groupId, delayMs, source, name) => {
  const topic = retryTopicOf(groupId, delayMs, source);
  expect([topic, retryDelayOf(groupId, topic)]).toEqual([name, delayMs]);
  expect(retryDelayOf('other', topic)).toBeUndefined();
});

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  it.each([{}, { concurrency: 3 }, { isBatch: true }])(
    'a group with two topics retries both, with %j',
    ({ isBatch = false, ...more }: Options & { isBatch?: boolean }) =>
      ClientWorld.run({}, async (world) => {
        const admin = await adminOf(world);
        await admin.createTopics({ topics: [{ topic: 'refunds' }] });
        const options = { groupProtocol, retryLater: { delays: [2000] }, ...more };
        const services = await Promise.all(
          [TOPIC, 'refunds'].map((topic) => failOnce(world.kafka(), options, { topic, isBatch })),
        );
        await world.pause(10_000);
        for (const first of [0, 20]) {
          await send(
            world,
            range(20).map((id) => first + id),
          );
          await send(
            world,
            range(20).map((id) => 100 + first + id),
            'refunds',
          );
          await world.pause(15_000);
        }
        const done = services.map((service) => sorted(service.done));
        expect(done).toEqual([range(40), range(40).map((id) => 100 + id)]);
        expect(await admin.listDeadLetters({ groupId: 'g' })).toEqual([]);
      }),
  );

  it("a retried dead letter reaches its own topic's handler in a group with two topics", () =>
    ClientWorld.run({}, async (world) => {
      const admin = await adminOf(world);
      await admin.createTopics({ topics: [{ topic: 'refunds' }] });
      const kafka = world.kafka();
      const done: string[] = [];
      let isFixed = false;
      for (const name of [TOPIC, 'refunds']) {
        await send(world, [1], name);
        await kafka
          .topic(name)
          .consumer({ ...GROUP, groupProtocol, deadLetters: true })
          .run(({ topic }) => (isFixed ? done.push(`${name} got ${topic}`) : never()));
      }
      await world.pause(10_000);
      isFixed = true;
      await admin.retryDeadLetters({ groupId: 'g' });
      await world.pause(15_000);
      expect(done.toSorted()).toEqual(['orders got orders', 'refunds got refunds']);
    }));

  it.each([TOPIC, 'refunds'])(
    "pausing the consumer of %s does not stop the other's retries",
    (paused) =>
      ClientWorld.run({}, async (world) => {
        await (await adminOf(world)).createTopics({ topics: [{ topic: 'refunds' }] });
        const options = { groupProtocol, retryLater: { delays: [2000] } };
        const topic = paused === TOPIC ? 'refunds' : TOPIC;
        (await failOnce(world.kafka(), options, { topic: paused })).consumer.pause();
        const { done } = await failOnce(world.kafka(), options, { topic });
        await world.pause(10_000);
        await send(world, range(10), topic);
        await world.until(() => done.length === 10, 15_000);
      }),
  );

  it("added partitions are read within seconds, also those of another member's topic", () =>
    ClientWorld.run({}, async (world) => {
      const admin = await adminOf(world);
      await admin.createTopics({ topics: [{ topic: 'refunds' }] });
      const seen: string[] = [];
      for (const name of [TOPIC, 'refunds']) {
        const consumer = world.kafka().topic(name).consumer({ groupId: 'g', groupProtocol });
        await consumer.run(({ topic, partition }) => seen.push(`${topic}/${partition}`));
      }
      await world.pause(10_000);
      for (const topic of [TOPIC, 'refunds']) {
        await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
        await world.kafka().topic(topic).send({ partition: 1, value: 1 });
        await world.until(() => seen.includes(`${topic}/1`), 10_000);
      }
      expect(seen).toHaveLength(2);
    }));
});

it('the diagnosis names the partitions that no member has noticed', () =>
  ClientWorld.run({}, async (world) => {
    await world.kafka({ host: 'app' }).topic(TOPIC).consumer(GROUP).run(String);
    world.simulation.suspendNode('app');
    const admin = await adminOf(world);
    await admin.createPartitions({ topicPartitions: [{ topic: TOPIC, count: 2 }] });
    await world.kafka().topic(TOPIC).send({ partition: 1, value: 1 });
    const { isWell, findings } = (await explanationOf(world.cluster.broker(1), 'g'))!;
    expect(isWell).toBe(false);
    expect(findings).toContainEqual(
      expect.objectContaining({ kind: 'unassigned-partitions', partitions: ['orders/1'] }),
    );
  }));

it('the retries of a topic that the group has stopped reading stay visible, and can be drained', () =>
  ClientWorld.run({}, async (world) => {
    await (await adminOf(world)).createTopics({ topics: [{ topic: 'orders-v2' }] });
    const options = { retryLater: { delays: [10_000] } };
    await send(world, range(10));
    const old = await failOnce(world.kafka(), options);
    await world.pause(2000);
    await old.consumer.stop();
    await failOnce(world.kafka(), options, { topic: 'orders-v2' });
    await world.pause(20_000);
    expect((await explanationOf(world.cluster.broker(1), 'g'))!.findings[0]).toMatchObject({
      level: 'problem',
      text: expect.stringMatching(/^10 records are waiting for a retry in g.retry.10s.orders/),
    });
    const { done } = await failOnce(world.kafka(), options);
    await world.until(() => done.length === 10);
  }));

it('a retry is lag only once it is due', () =>
  ClientWorld.run({}, async (world) => {
    const broker = world.cluster.broker(1);
    await send(world, [1]);
    const { consumer } = await failOnce(world.kafka(), { retryLater: { delays: ['3m'] } });
    const lags = async (): Promise<unknown[]> => {
      const { groups } = await broker.group<'list'>({ kind: 'list', withLag: true });
      const { partitions } = (await viewGroup(broker, 'g'))!;
      return [groups[0]!.lag, partitions.reduce((sum, { lag }) => sum + lag!, 0)];
    };
    await world.pause(120_000);
    expect(await lags()).toEqual([0, 0]);
    const { isWell, findings } = (await explanationOf(broker, 'g'))!;
    expect(isWell).toBe(true);
    expect(findings[0]!.text).toMatch(/^1 record waits for a retry until 00:03:0\dZ\.$/);
    consumer.pause();
    await world.pause(70_000);
    expect(await lags()).toEqual([1, 1]);
  }));

it('a seek moves a retry topic only if it is named, and counts the retries that it keeps', () =>
  ClientWorld.run({}, async (world) => {
    const broker = world.cluster.broker(1);
    await send(world, range(3));
    const { consumer } = await failOnce(world.kafka(), { retryLater: { delays: ['1h'] } });
    await world.pause(1000);
    await consumer.stop();
    const request = { groupId: 'g', to: { kind: 'end' } } as const;
    const steps = await planSeek(broker, request);
    expect([steps.map(({ topic }) => topic), await countKeptRetries(broker, 'g', steps)]).toEqual([
      [TOPIC],
      3,
    ]);
    const named = await planSeek(broker, { ...request, topics: ['g.retry.1h'] });
    expect([named, await countKeptRetries(broker, 'g', named)]).toMatchObject([[{ to: 3 }], 0]);
  }));

it('deleting a group neither repeats its finished retries nor drops its waiting ones', () =>
  ClientWorld.run({}, async (world) => {
    const options = { retryLater: { delays: [10_000] } };
    await send(world, [0, 1]);
    const first = await failOnce(world.kafka(), options);
    await world.until(() => first.done.length === 2);
    await send(world, [2]);
    await world.pause(1000);
    await first.consumer.stop();
    await (await adminOf(world)).deleteGroups(['g']);
    const second = await failOnce(world.kafka(), { ...options, fromBeginning: false });
    await world.pause(20_000);
    expect(second.done).toEqual([2]);
  }));

it('a group whose offsets have expired repeats no finished retry, and gets its waiting ones', () =>
  ClientWorld.run({ settings: SHORT_RETENTION }, async (world) => {
    const options = { retryLater: { delays: [10_000] } };
    await send(world, [0, 1]);
    const first = await failOnce(world.kafka(), options);
    await world.until(() => first.done.length === 2);
    await send(world, [2]);
    await world.pause(1000);
    await first.consumer.stop();
    await world.pause(80_000);
    expect(await (await adminOf(world)).fetchOffsets({ groupId: 'g' })).toEqual([]);
    const second = await failOnce(world.kafka(), { ...options, fromBeginning: false });
    await world.pause(20_000);
    expect(second.done).toEqual([2]);
  }));

it('a consumer leaves out a retry topic that it does not need and may not read', () =>
  ClientWorld.run({}, async (world) => {
    for (const id of world.cluster.ids) {
      const broker = world.cluster.broker(id);
      const fetch = broker.fetch.bind(broker);
      broker.fetch = (request, ...rest) =>
        request.topic === 'g.retry.0ms'
          ? Promise.reject(new BrokerError('TOPIC_AUTHORIZATION_FAILED'))
          : fetch(request, ...rest);
    }
    await send(world, [0]);
    const { done } = await failOnce(world.kafka(), { retryLater: { delays: [1000] } });
    await world.pause(10_000);
    expect(done).toEqual([0]);
  }));

it('a consumer does not take the error of a broker with stale metadata as permission', () =>
  ClientWorld.run({}, async (world) => {
    for (const id of world.cluster.ids) {
      const broker = world.cluster.broker(id);
      const fetch = broker.fetch.bind(broker);
      broker.fetch = (request, ...rest) => {
        if (request.topic !== 'g.retry.0ms') return fetch(request, ...rest);
        const isCheck = request.offset === Number.MAX_SAFE_INTEGER;
        const name = isCheck ? 'LEADER_NOT_AVAILABLE' : 'TOPIC_AUTHORIZATION_FAILED';
        return Promise.reject(new BrokerError(name));
      };
    }
    await send(world, [0]);
    const { done } = await failOnce(world.kafka(), { retryLater: { delays: [1000] } });
    await world.pause(10_000);
    expect(done).toEqual([0]);
  }));

it('a consumer reads the retries of an earlier delay once the broker can check its ACLs', () =>
  ClientWorld.run({}, async (world) => {
    await send(world, range(10));
    const { consumer } = await failOnce(world.kafka(), { retryLater: { delays: [20_000] } });
    await world.pause(10_000);
    await consumer.stop();
    let isStale = true;
    for (const id of world.cluster.ids) {
      const broker = world.cluster.broker(id);
      const fetch = broker.fetch.bind(broker);
      broker.fetch = (request, ...rest) =>
        isStale && request.topic === 'g.retry.20s'
          ? Promise.reject(new BrokerError('LEADER_NOT_AVAILABLE'))
          : fetch(request, ...rest);
    }
    const { done } = await failOnce(world.kafka(), { retryLater: { delays: [1000] } });
    await world.pause(10_000);
    isStale = false;
    await world.pause(30_000);
    expect(sorted(done)).toEqual(range(10));
  }));

it("deleting a group keeps the records of a topic that only has a retry topic's name", () =>
  ClientWorld.run({}, async (world) => {
    const admin = await adminOf(world);
    const topic = 'g.retry.5s';
    await admin.createTopics({ topics: [{ topic }] });
    await send(world, [0, 1], topic);
    await admin.setOffsets({ groupId: 'g', topic, partitions: [{ partition: 0, offset: '2' }] });
    await admin.deleteGroups(['g']);
    expect(await admin.fetchTopicOffsets(topic)).toMatchObject([{ low: '0', high: '2' }]);
  }));

it('a retried dead letter does not wait behind other retries', () =>
  ClientWorld.run({}, async (world) => {
    await send(world, [0, 1]);
    const done: number[] = [];
    let isFixed = false;
    const consumer = world
      .kafka()
      .topic<number>(TOPIC)
      .consumer({ ...GROUP, retryLater: { delays: ['10m'] } });
    await consumer.run(({ value }) => {
      if (value === 0) throw new Error('Not yet.');
      return isFixed ? done.push(value) : never();
    });
    await world.pause(2000);
    isFixed = true;
    await (await adminOf(world)).retryDeadLetters({ groupId: 'g' });
    await world.pause(2000);
    expect(done).toEqual([1]);
  }));

it('a batch of retried records has one partition', () =>
  ClientWorld.run({ partitions: 3 }, async (world) => {
    await send(world, range(30));
    const batches: number[][] = [];
    const consumer = world
      .kafka()
      .topic<number>(TOPIC)
      .consumer({ ...GROUP, retryLater: { delays: [5000] } });
    await consumer.runBatch((orders) => {
      if (orders[0]!.attempt === 1) throw new Error('Not yet.');
      batches.push(orders.map(({ partition }) => partition));
    });
    await world.pause(2000);
    consumer.pause();
    await world.pause(10_000);
    consumer.resume();
    await world.until(() => batches.flat().length === 30);
    expect(batches.length).toBeLessThan(30);
    expect(batches.filter((batch) => new Set(batch).size > 1)).toEqual([]);
  }));

it("a retry keeps the application's headers, whatever their names and whatever the handler did", () =>
  ClientWorld.run({}, async (world) => {
    const orders = world.kafka().topic<number>(TOPIC);
    await orders.send({ value: 1, headers: { 'flotilla.tenant': 'ann' } });
    const seen: unknown[] = [];
    await orders.consumer({ ...GROUP, retryLater: { delays: [100] } }).run(({ headers }) => {
      seen.push(Object.entries(headers).join());
      delete headers['flotilla.tenant'];
      throw new Error('Not yet.');
    });
    await world.pause(2000);
    await (await adminOf(world)).retryDeadLetters({ groupId: 'g' });
    await world.pause(2000);
    expect(seen).toEqual(range(4).map(() => 'flotilla.tenant,ann'));
  }));

describe('a consumer repairs its dead-letter topic', () => {
  const damages = {
    'is too small for a record': async (admin: Admin) => {
      const configEntries = [{ name: 'max.message.bytes', value: '1000' }];
      const resources = [{ type: 2 as const, name: 'g.parked', configEntries }];
      await admin.alterConfigs({ validateOnly: false, resources });
    },
    'was deleted': (admin: Admin) => admin.deleteTopics({ topics: ['g.parked'] }),
  };

  it.each(Object.entries(damages))('if it %s', (_, damage) =>
    ClientWorld.run({}, async (world) => {
      const admin = await adminOf(world);
      const orders = world.kafka().topic<string>(TOPIC);
      const calls: number[] = [];
      await orders.consumer({ ...GROUP, deadLetters: true }).run(({ value }) => {
        calls.push(value.length);
        if (value !== 'ok') never();
      });
      await orders.send({ value: 'bad' });
      await world.pause(1000);
      await damage(admin);
      await orders.send([{ value: 'x'.repeat(5000) }, { value: 'ok' }]);
      await world.pause(20_000);
      expect(calls).toEqual([3, 5000, 2]);
      expect((await admin.listDeadLetters({ groupId: 'g' })).at(-1)).toMatchObject({
        id: 'orders/0/1',
      });
    }),
  );
});

it('a simulation compresses a large dead letter in virtual time', () =>
  simulate({ seed: 1, topics: { orders: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    const orders = kafka.topic<string>('orders');
    await orders.send({ value: 'tea '.repeat(2_000_000) }, { compression: 1 });
    let calls = 0;
    await orders.consumer({ ...GROUP, deadLetters: true }).run(() => ((calls += 1), never()));
    await cluster.sleep('1s');
    const admin = kafka.admin();
    await admin.connect();
    expect([calls, await admin.listDeadLetters({ groupId: 'g' })]).toMatchObject([
      1,
      [{ attempts: 1 }],
    ]);
  }));

it("a pattern matches other groups' retry and dead-letter topics only if it names their kind", () =>
  simulate(
    { seed: 1, brokers: 1, topics: { orders: 1, 'orders.retry.5s': 1 } },
    async (cluster) => {
      const kafka = cluster.kafka();
      const orders = kafka.topic('orders');
      await orders.send({ value: 1 });
      // The application's own topic only looks like a retry topic.
      await kafka.topic('orders.retry.5s').send({ value: 2 });
      const retryLater = { delays: [100] };
      await orders.consumer({ ...GROUP, groupId: 'orders-mail', retryLater }).run(() => {
        throw new Error('No.');
      });
      await orders.worker({ groupId: 'orders-jobs' }).run((job) => job.reject());
      await cluster.sleep('5s');
      const admin = kafka.admin();
      await admin.connect();
      const append = admin.retryDeadLetters({ groupId: 'orders-mail', appendToSource: true });
      await expect(append).rejects.toThrow('Only a queue');
      expect((await admin.retryDeadLetters({ groupId: 'orders-mail' })).retried).toHaveLength(1);
      const topicsOf = async (pattern: RegExp) => {
        const topics = new Set<string>();
        await using consumer = kafka.consumer({ groupId: `reads ${pattern.source}` });
        await consumer.connect();
        await consumer.subscribe({ topics: [pattern], fromBeginning: true });
        await consumer.run({ eachMessage: async ({ topic }) => void topics.add(topic) });
        await cluster.sleep('10s');
        return [...topics].toSorted();
      };
      expect(await topicsOf(/orders/)).toEqual(['orders', 'orders.retry.5s']);
      expect(await topicsOf(/^dlq\.|\.parked$/)).toEqual(['dlq.orders-jobs', 'orders-mail.parked']);
    },
  ));
