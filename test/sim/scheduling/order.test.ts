// Goal: scheduled records of one key arrive by due time, and then in the order in which they were
// scheduled. An ID still names one record, whichever partition of the internal topic stores it.
// Method: simulated brokers, with the producer or the admin operations.
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { cancelScheduled, finalizeUpgrade } from '../../../src/broker/admin-operation-registry.ts';
import type { ProducerConfig } from '../../../src/client/types/producer.ts';
import type { SchedulerCall } from '../../../src/features/scheduling/requests.ts';
import { schedulerCall } from '../../../src/features/scheduling/scheduler-call.ts';
import { SchedulerLog } from '../../../src/features/scheduling/scheduler-log.ts';
import { Scheduler } from '../../../src/features/scheduling/scheduler.ts';
import * as handshake from '../../../src/gateway/ws/handshake-response.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { SCHEDULE_TOPIC } from '../../../src/model/topic-partition.ts';
import type { Connection } from '../../../src/platform/network.ts';
import {
  idForKey,
  SCHEDULER_COUNT,
  schedulerOf,
  schedulerOfId,
} from '../../../src/record/schedule-placement.ts';
import { errorOf } from '../../support/group-member.ts';
import {
  bytesOf,
  message,
  pendingIds,
  recordsIn,
  schedule,
  textOf,
  TOPIC,
  valuesIn,
  withMails,
  type ScheduleWorld,
} from '../../support/schedule-world.ts';
import { clientIn, openGatewayOf } from '../../support/sim-clients.ts';

// Load the module now, because a dynamic import cannot complete in virtual time.
await import('../../../src/client/producer/scheduled-records.ts');

const idsOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `id${at}`);
const IDS = idsOf(12);
const HOUR_MS = 3_600_000;
const keyed = (id: string, key = 'k', value = id) =>
  message(id, { key: bytesOf(key), value: bytesOf(value) });
const ofOneKey = (ids: readonly string[]) => ids.map((id) => keyed(id));
const cancel = (broker: BrokerApi, ids: readonly string[]) =>
  broker.ask(cancelScheduled, { topic: TOPIC, requestId: '', ids });

async function producerIn(world: ScheduleWorld, options?: Parameters<typeof clientIn>[1]) {
  for (const id of world.cluster.ids) await openGatewayOf(world, id);
  const producer = clientIn(world, options).producer();
  await producer.connect();
  return producer;
}

/** Runs `hook` before a scheduler handles a call. */
function beforeCalls(hook: (call: SchedulerCall) => unknown): void {
  vi.restoreAllMocks();
  const handle = Reflect.get(Scheduler.prototype, 'handle');
  vi.spyOn(Scheduler.prototype, 'handle').mockImplementation(async function (
    this: Scheduler,
    call,
  ) {
    await hook(call);
    return handle.call(this, call);
  });
}

afterEach(() => void vi.restoreAllMocks());

test("a list has one key's records in order, whichever partitions they are for", () =>
  withMails({ partitionCount: 2 }, async ({ broker }) => {
    const messages = ofOneKey(IDS).map((one, at) => ({ ...one, partition: at % 2 }));
    await schedule(broker, HOUR_MS, messages);
    expect(await pendingIds(broker)).toEqual(IDS);
  }));

describe('records of one key arrive in order', () => {
  test.each([
    ['one call', 13],
    ['one call, before the upgrade is finalized', 12],
    ['calls that are not awaited, of which some have IDs', 13],
  ])('from %s', (how, metadataLevel) =>
    withMails({ brokers: 3, metadataLevel }, async (world) => {
      const producer = await producerIn(world);
      const messages = idsOf(60).map((value) => ({ key: 'k', value }));
      const calls = how.startsWith('one call')
        ? [messages]
        : messages.map((one, at) => [{ ...one, ...(at % 3 === 0 && { id: one.value }) }]);
      await Promise.all(
        calls.map((part) => producer.schedule({ topic: TOPIC, delay: '2s', messages: part })),
      );
      await world.sleep(3000);
      expect(await valuesIn(world.broker)).toEqual(idsOf(60));
    }),
  );

  test.each([1, 2, 3])('through different brokers, if broker %i then fails', (failed) =>
    withMails({ brokers: 3 }, async ({ cluster, sleep, now }) => {
      const time = { atMs: Math.ceil(now()) + 5000 };
      for (const [at, id] of IDS.entries())
        await schedule(cluster.broker(cluster.ids[at % 3]!), 0, [keyed(id)], { time });
      cluster.kill(failed);
      await sleep(15_000);
      await cluster.startBroker(failed);
      await sleep(10_000);
      expect(await valuesIn(cluster.broker(1))).toEqual(IDS);
    }),
  );

  test.each([10, 100_000])('after an outage, with values of %i bytes', (bytes) =>
    withMails({}, async ({ broker, cluster, sleep }) => {
      for (const [at, id] of IDS.entries())
        await schedule(broker, 20_000 - 1000 * at, [keyed(id, 'k', id.padEnd(bytes))]);
      cluster.kill(1);
      await sleep(30_000);
      await cluster.startBroker(1);
      await sleep(10_000);
      const records = await recordsIn(cluster.broker(1));
      expect(records.map(({ value }) => textOf(value)!.trim())).toEqual(IDS.toReversed());
    }),
  );
});

describe('calls of one producer take effect in order', () => {
  const ofKey = (values: readonly string[]) => values.map((value) => ({ key: 'k', value }));

  test('if one needs several requests', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const at = Math.ceil(world.now()) + 5000;
      const values = idsOf(2102);
      const calls = [values.slice(0, 2100), [values[2100]!], [values[2101]!]];
      await Promise.all(
        calls.map((part) => producer.schedule({ topic: TOPIC, at, messages: ofKey(part) })),
      );
      await world.sleep(7000);
      expect(await valuesIn(world.broker)).toEqual(values);
    }));

  test('without waiting for the response to a single request, also when they are retried', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      await schedule(world.broker, 60_000, [keyed('other')]);
      const startMs = world.now();
      beforeCalls(async () => {
        await world.sleep(50);
        if (world.now() < startMs + 150) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
      });
      const at = Math.ceil(startMs) + 5000;
      const values = idsOf(50);
      await Promise.all(
        values.map((value) => producer.schedule({ topic: TOPIC, at, messages: ofKey([value]) })),
      );
      expect(world.now() - startMs).toBeLessThan(1000);
      await world.sleep(7000);
      expect(await valuesIn(world.broker)).toEqual(values);
    }));

  test.each([1, 2, 3])('while broker %i loses power', (failed) =>
    withMails({ brokers: 3 }, async (world) => {
      const producer = await producerIn(world);
      await schedule(world.broker, 600_000, [keyed('other')]);
      const at = Math.ceil(world.now()) + 20_000;
      const values = idsOf(400);
      const calls = [];
      for (const value of values) {
        if (value === values[20]) world.cluster.kill(failed, 'power');
        calls.push(producer.schedule({ topic: TOPIC, at, messages: ofKey([value]) }));
        await world.sleep(10);
      }
      await Promise.all(calls);
      await world.sleep(22_000);
      expect(await valuesIn(world.cluster.broker(1 + (failed % 3)))).toEqual(values);
    }),
  );

  test.each([
    ['an outage of a minute', 60_000],
    ['a connection that closes while they wait for a retry', 50],
  ])('and all end soon after %s', (_, outageMs) =>
    withMails({}, async (world) => {
      const sockets = new Set<Connection>();
      const producer = await producerIn(world, { sockets });
      const scheduleOne = (value: string) =>
        producer.schedule({ topic: TOPIC, delay: 0, messages: [{ key: value, value }] });
      const values = idsOf(300);
      await scheduleOne(values[0]!);
      const endMs = world.now() + outageMs;
      beforeCalls(() => {
        if (world.now() < endMs) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
      });
      const calls = [scheduleOne(values[1]!)];
      await world.sleep(50);
      calls.push(...values.slice(2).map(scheduleOne));
      await world.sleep(50);
      for (const socket of sockets) socket.close('the broker restarts');
      await Promise.all(calls);
      expect(world.now() - endMs).toBeLessThan(3000);
      await world.sleep(2000);
      const delivered = await valuesIn(world.broker);
      expect([delivered.length, new Set(delivered)]).toEqual([values.length, new Set(values)]);
    }),
  );

  test.each([
    ['generated', () => ({})],
    ['own', (id: string) => ({ id })],
  ] as const)('if only the first is retried or rejected, with later %s IDs', async (_, idOf) => {
    for (const name of ['NOT_LEADER_OR_FOLLOWER', 'POLICY_VIOLATION'] as const) {
      await withMails({}, async (world) => {
        vi.restoreAllMocks();
        const producer = await producerIn(world);
        await schedule(world.broker, 60_000, [keyed('other')]);
        let stores = 0;
        beforeCalls(({ kind }) => {
          if (kind === 'schedule' && stores++ === 0) throw new BrokerError(name);
        });
        const at = Math.ceil(world.now()) + 5000;
        const values = idsOf(5);
        await Promise.allSettled(
          values.map((value, n) => {
            const messages = [{ key: 'k', value, ...(n > 0 && idOf(value)) }];
            return producer.schedule({ topic: TOPIC, at, messages });
          }),
        );
        expect(world.now()).toBeLessThan(at);
        await world.sleep(7000);
        expect(await valuesIn(world.broker)).toEqual(
          values.slice(name === 'POLICY_VIOLATION' ? 1 : 0),
        );
      });
    }
  });

  test.each(['other', null])('if a retried call has an ID that gets the key %s next', (key) =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      await schedule(world.broker, 60_000, [keyed('other')]);
      let stores = 0;
      beforeCalls(({ kind }) => {
        if (kind === 'schedule' && stores++ === 0) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
      });
      const messages = [
        { key: 'k', value: 'first' },
        { id: 'a', key: 'k', value: 'replaced' },
        { id: 'a', key, value: 'last' },
      ];
      await Promise.all(
        messages.map((one) => producer.schedule({ topic: TOPIC, delay: '5s', messages: [one] })),
      );
      await world.sleep(8000);
      expect(new Set(await valuesIn(world.broker))).toEqual(new Set(['first', 'last']));
    }),
  );

  test('if a cancellation follows a call with its ID that is retried', () =>
    withMails({ metadataLevel: 12 }, async (world) => {
      const producer = await producerIn(world);
      let stores = 0;
      beforeCalls(({ kind }) => {
        if (kind === 'schedule' && stores++ === 0) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
      });
      const scheduleOne = (value: string) =>
        producer.schedule({ topic: TOPIC, delay: '2s', messages: [{ id: 'a', value }] });
      const [, { cancelled }] = await Promise.all([
        scheduleOne('first'),
        producer.cancelScheduled({ topic: TOPIC, ids: ['a'] }),
        scheduleOne('second'),
      ]);
      await world.sleep(5000);
      expect([cancelled, await valuesIn(world.broker)]).toEqual([['a'], ['second']]);
    }));

  test.each([1, 3])('while %i brokers create the internal topic', (brokers) =>
    withMails({ brokers }, async (world) => {
      const producer = await producerIn(world);
      const messages = [{ id: 'a', key: 'k', value: 'a' }];
      const [, { cancelled }] = await Promise.all([
        producer.schedule({ topic: TOPIC, delay: '1h', messages }),
        producer.cancelScheduled({ topic: TOPIC, ids: ['a'] }),
      ]);
      expect([cancelled, await pendingIds(world.broker)]).toEqual([['a'], []]);
    }),
  );
});

test.each([
  [1, 'process'],
  [2, 'process'],
  [3, 'process'],
  [1, 'power'],
  [2, 'power'],
  [3, 'power'],
] as const)("a producer's calls with IDs succeed while broker %i fails (%s)", (failed, kind) =>
  withMails({ brokers: 3 }, async (world) => {
    const producer = await producerIn(world);
    const scheduleOne = (id: string, key: string) =>
      producer.schedule({ topic: TOPIC, delay: '1h', messages: [{ id, key, value: id }] });
    await Promise.all(IDS.map((id) => scheduleOne(id, id)));
    world.cluster.kill(failed, kind);
    const [{ cancelled }] = await Promise.all([
      producer.cancelScheduled({ topic: TOPIC, ids: IDS.slice(6) }),
      ...IDS.slice(0, 6).map((id) => scheduleOne(id, 'k')),
    ]);
    expect(cancelled).toEqual(IDS.slice(6));
    const pending = await pendingIds(world.cluster.broker(1 + (failed % 3)));
    expect(pending.toSorted()).toEqual(IDS.slice(0, 6));
  }),
);

test('a producer spreads the IDs of one key if the broker would limit it to a sixth', () =>
  withMails({ metadataLevel: 12 }, async (world) => {
    const { introduction } = handshake;
    vi.spyOn(handshake, 'introduction').mockImplementation(async (...args) => {
      const response = await introduction(...args);
      response.features = response.features!.filter((one) => one !== 'schedule-by-key');
      return response;
    });
    const producer = await producerIn(world);
    const messages = idsOf(60).map((value) => ({ key: 'k', value }));
    const { ids } = await producer.schedule({ topic: TOPIC, delay: '1h', messages });
    expect(new Set(ids.map(schedulerOfId)).size).toBe(6);
    expect((await pendingIds(world.broker)).toSorted()).toEqual(ids.toSorted());
  }));

test("one topic's keys use every partition of the internal topic", () =>
  withMails({}, async ({ broker }) => {
    const messages = idsOf(60).map((id) => keyed(id, id));
    await schedule(broker, 60_000, messages);
    for (const partition of [0, 1, 2, 3, 4, 5]) {
      const place = { topic: SCHEDULE_TOPIC, partition };
      const { offset } = await broker.listOffsets({ ...place, at: { kind: 'latest' } });
      expect(offset).toBeGreaterThan(2);
    }
  }));

test('a backlog of one key is delivered without pauses between its batches', () =>
  withMails({ brokers: 3, configs: { 'max.message.bytes': '30000' } }, async (world) => {
    const { broker, sleep, now } = world;
    // About twelve batches.
    const time = { atMs: Math.ceil(now()) + 5000 };
    const ids = idsOf(6000);
    for (let at = 0; at < ids.length; at += 1000)
      await schedule(broker, 0, ofOneKey(ids.slice(at, at + 1000)), { time });
    await sleep(7000);
    const records = await recordsIn(broker);
    expect(records.at(-1)!.timestampMs - time.atMs).toBeLessThan(11 * 25);
    expect(records.map(({ value }) => textOf(value))).toEqual(ids);
  }));

test('a generated ID is scheduled and cancelled by one scheduler', () =>
  withMails({ brokers: 3 }, async (world) => {
    const producer = await producerIn(world);
    const asked: number[] = [];
    beforeCalls(({ partition }) => asked.push(partition));
    const messages = [{ key: 'k', value: 'a' }];
    const { ids } = await producer.schedule({ topic: TOPIC, delay: '1h', messages });
    expect(await producer.cancelScheduled({ topic: TOPIC, ids })).toEqual({ cancelled: ids });
    expect(asked).toEqual([asked[0], asked[0]]);
  }));

test('a request with IDs waits for the elections after a broker has failed', () =>
  withMails({ brokers: 3 }, async ({ broker, cluster }) => {
    await schedule(broker, 60_000, ofOneKey(IDS));
    cluster.kill(2);
    await schedule(broker, 60_000, [keyed('a')]);
    expect(await pendingIds(broker)).toEqual([...IDS, 'a']);
  }));

test.each([{ 'scheduled.records.max': 60 }, { 'scheduled.topic.bytes.max': 7000 }])(
  'one key can use all of %o, and leaves room for other topics',
  (settings) =>
    withMails({ brokers: 3, settings }, async ({ broker }) => {
      const errors = new Set<string>();
      for (const one of ofOneKey(idsOf(100)))
        errors.add(await errorOf(schedule(broker, 60_000, [one])));
      expect([...errors]).toEqual(['no error', 'POLICY_VIOLATION']);
      const { length } = await pendingIds(broker);
      expect(length).toBeGreaterThanOrEqual(60);
      expect(length).toBeLessThan(90);
      await broker.createTopic({ name: 'other', partitionCount: 1, replicationFactor: 1 });
      await schedule(broker, 60_000, [keyed('a')], { topic: 'other' });
      for (const key of ['a', 'b', 'c', 'k']) await schedule(broker, 60_000, [keyed('id0', key)]);
    }),
);

describe('a call that the brokers keep refusing', () => {
  async function refusedCall(world: ScheduleWorld, config: ProducerConfig) {
    for (const id of world.cluster.ids) await openGatewayOf(world, id);
    const producer = clientIn(world).producer(config);
    await producer.connect();
    const call = () => producer.schedule({ topic: TOPIC, delay: 0, messages: [{ value: 'a' }] });
    await call();
    beforeCalls(() => {
      throw new BrokerError('NOT_ENOUGH_REPLICAS');
    });
    return { producer, failure: call().catch((error: unknown) => error) };
  }

  test('fails with their error at its deadline', () =>
    withMails({}, async (world) => {
      const { failure } = await refusedCall(world, { deliveryTimeoutMs: 20_000 });
      expect(await failure).toMatchObject({
        name: 'KafkaJSNumberOfRetriesExceeded',
        cause: { type: 'NOT_ENOUGH_REPLICAS' },
      });
    }));

  test('does not wait out its backoff after a disconnect', () =>
    withMails({}, async (world) => {
      const retry = { initialRetryTime: 100_000, maxRetryTime: 100_000 };
      const { producer, failure } = await refusedCall(world, { retry });
      await producer.disconnect();
      const disconnectedMs = world.now();
      expect(await failure).toMatchObject({ retriable: false });
      expect(world.now()).toBe(disconnectedMs);
    }));
});

describe('an ID whose key changes', () => {
  test('replaces its record, in later calls and within one call', () =>
    withMails({ brokers: 3 }, async ({ broker, sleep }) => {
      for (const key of IDS) await schedule(broker, 3000, [keyed('a', key, 'old')]);
      await schedule(broker, 3000, [message('a')]);
      const versions = IDS.map((key) => keyed('b', key, key));
      await schedule(broker, 4000, versions);
      await sleep(5000);
      expect(await valuesIn(broker)).toEqual(['a', 'id11']);
    }));

  test('replaces its record if IDs in the call are not ASCII', () =>
    withMails({}, async ({ broker, sleep }) => {
      const ids = ['zoë', 'a', '注文-😀', 'b'];
      for (const key of IDS)
        await schedule(
          broker,
          3000,
          ids.map((id) => keyed(id, key)),
        );
      await sleep(4000);
      expect(await valuesIn(broker)).toEqual(ids);
    }));

  test('replaces a record that is stored while its reservation reads another ID', () =>
    withMails({}, async ({ broker, sleep }) => {
      await schedule(broker, 3000, [keyed('a', 'k', 'old')]);
      // A generated ID is stored without a reservation.
      const id = idForKey('0'.repeat(32), bytesOf('k'));
      const read = Reflect.get(SchedulerLog.prototype, 'read');
      vi.spyOn(SchedulerLog.prototype, 'read').mockImplementationOnce(async function* (
        this: SchedulerLog,
        ...args
      ) {
        await schedule(broker, 3000, [{ ...keyed(id, 'k', 'old'), hasNewId: true }]);
        yield* read.apply(this, args);
      });
      await schedule(broker, 3000, [keyed('a', 'other'), keyed(id, 'other')]);
      await sleep(4000);
      expect(await valuesIn(broker)).toEqual(['a', id]);
    }));

  test('keeps its record if the new one is rejected', () =>
    withMails({ settings: { 'scheduled.topic.bytes.max': 1000 } }, async ({ broker, sleep }) => {
      await schedule(broker, 3000, [keyed('a')]);
      for (const key of IDS) {
        const large = keyed('a', key, 'x'.repeat(2000));
        expect(await errorOf(schedule(broker, 0, [large]))).toBe('POLICY_VIOLATION');
      }
      await sleep(4000);
      expect(await valuesIn(broker)).toEqual(['a']);
    }));

  test.each(['', ', also at new leaders'])(
    'keeps its place among the records of its key if the new one is rejected%s',
    (restarts) =>
      withMails({ settings: { 'scheduled.topic.bytes.max': 3000 } }, async (world) => {
        const { broker, cluster, sleep, now } = world;
        await schedule(broker, 0, ofOneKey(IDS), { time: { atMs: Math.ceil(now()) + 20_000 } });
        for (const key of IDS) {
          const large = keyed('id3', key, 'x'.repeat(4000));
          expect(await errorOf(schedule(broker, 0, [large]))).toBe('POLICY_VIOLATION');
        }
        if (restarts) {
          cluster.kill(1);
          await cluster.startBroker(1);
        }
        await sleep(5000);
        expect(await pendingIds(cluster.broker(1))).toEqual(IDS);
        await sleep(20_000);
        expect(await valuesIn(cluster.broker(1))).toEqual(IDS);
      }),
  );

  test('delays only the records of its key while the new one is rejected', () =>
    withMails({ settings: { 'scheduled.topic.bytes.max': 3000 } }, async ({ broker, sleep }) => {
      const neighbor = idsOf(99).find(
        (key) => schedulerOf('c', bytesOf(key)) === schedulerOf('a', bytesOf('k')),
      );
      await schedule(broker, 500, [keyed('a'), keyed('b'), keyed('c', neighbor)]);
      const large = keyed('a', 'other', 'x'.repeat(4000));
      expect(await errorOf(schedule(broker, 0, [large]))).toBe('POLICY_VIOLATION');
      await sleep(1200);
      expect(await valuesIn(broker)).toEqual(['c']);
      await sleep(5000);
      expect(await valuesIn(broker)).toEqual(['c', 'a', 'b']);
    }));

  test.each([12, 13])('keeps its place if a request from level %i arrives again', (metadataLevel) =>
    withMails({ metadataLevel }, async ({ broker, sleep, now }) => {
      const time = { atMs: Math.ceil(now()) + 10_000 };
      const send = () => schedule(broker, 0, [keyed('a', 'other')], { requestId: 'once', time });
      await send();
      if (metadataLevel === 12) await broker.ask(finalizeUpgrade, { isAutomatic: false });
      await schedule(broker, 0, ofOneKey(['a', 'b']), { time });
      await send();
      await sleep(15_000);
      expect(await valuesIn(broker)).toEqual(['a', 'b']);
    }),
  );

  test('keeps its latest record if earlier requests arrive again', () =>
    withMails({}, async ({ broker, sleep }) => {
      for (const key of [...IDS, ...IDS.slice(0, -1)])
        await schedule(broker, 3000, [keyed('a', key, key)], { requestId: key });
      await sleep(4000);
      expect(await valuesIn(broker)).toEqual(['id11']);
    }));

  test('keeps its latest record if an earlier request arrives again at new leaders', () =>
    withMails({}, async ({ broker, cluster, sleep }) => {
      for (const key of IDS) await schedule(broker, 60_000, [keyed('a', key)], { requestId: key });
      cluster.kill(1);
      await cluster.startBroker(1);
      await sleep(5000);
      for (const key of IDS.slice(0, -1))
        await schedule(cluster.broker(1), 60_000, [keyed('a', key)], { requestId: key });
      expect(await pendingIds(cluster.broker(1))).toEqual(['a']);
    }));

  test.each([1, 2, 3])('has one record after concurrent calls to all brokers (seed %i)', (seed) =>
    withMails({ brokers: 3, seed }, async ({ broker, cluster }) => {
      for (const keys of [IDS.slice(0, 3), IDS.slice(3, 6), IDS]) {
        await Promise.all(
          keys.map((key, at) => schedule(cluster.broker(1 + (at % 3)), 60_000, [keyed('a', key)])),
        );
        expect(await pendingIds(broker)).toEqual(['a']);
      }
    }),
  );

  test('does not deliver its old record if that becomes due during the replacement', () =>
    withMails({}, async ({ broker, sleep }) => {
      await schedule(broker, 300, [keyed('a', 'k', 'old')]);
      beforeCalls(({ kind }) => kind === 'schedule' && sleep(600));
      await schedule(broker, 0, [keyed('a', 'other', 'new')]);
      await sleep(5000);
      expect(await valuesIn(broker)).toEqual(['new']);
    }));

  test.each([0, 60_000])(
    'never delivers its old record once the new one is stored, if the removal stalls (delay %i)',
    (delayMs) =>
      withMails({}, async ({ broker, sleep }) => {
        await schedule(broker, 300, [keyed('a', 'k', 'old')]);
        beforeCalls(({ kind }) => kind === 'remove' && sleep(4000));
        await schedule(broker, delayMs, [keyed('a', 'other', 'new')]);
        await sleep(delayMs + 5000);
        expect(await valuesIn(broker)).toEqual(['new']);
      }),
  );

  test('never delivers its old record once the new one is stored, also at new leaders', () =>
    withMails({}, async ({ broker, cluster, sleep }) => {
      await schedule(broker, 1000, [keyed('a', 'k', 'old')]);
      beforeCalls(({ kind }) => kind === 'remove' && new Promise(() => undefined));
      const replace = (one: BrokerApi) =>
        schedule(one, 0, [keyed('a', 'other', 'new')], { requestId: 'once' });
      void errorOf(replace(broker));
      await sleep(500);
      cluster.kill(1);
      vi.restoreAllMocks();
      await cluster.startBroker(1);
      await sleep(20_000);
      await replace(cluster.broker(1));
      await sleep(5000);
      expect(await valuesIn(cluster.broker(1))).toEqual(['new']);
    }));

  test('stores its new record only after the old one, if that was delivered during a stall', () =>
    withMails({}, async ({ broker, sleep }) => {
      await schedule(broker, 300, [keyed('a', 'k', 'old')]);
      let stores = 0;
      beforeCalls(({ kind }) => kind === 'schedule' && stores++ === 0 && sleep(4000));
      await schedule(broker, 0, [keyed('a', 'other', 'new')]);
      await sleep(5000);
      // The stalled attempt was refused.
      expect([stores, await valuesIn(broker)]).toEqual([2, ['old', 'new']]);
    }));

  test('is cancelled everywhere after a replacement that failed halfway', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const messages = [{ key: 'k', value: 'old' }];
      const { ids } = await producer.schedule({ topic: TOPIC, delay: '1h', messages });
      let isStored = false;
      beforeCalls(({ kind }) => {
        if (isStored) throw new BrokerError('UNKNOWN_SERVER_ERROR');
        isStored = kind === 'schedule';
      });
      const replaced = schedule(world.broker, 60_000, [keyed(ids[0]!, 'other')]);
      expect(await errorOf(replaced)).toBe('UNKNOWN_SERVER_ERROR');
      vi.restoreAllMocks();
      expect(await pendingIds(world.broker)).toEqual([ids[0], ids[0]]);
      expect(await cancel(world.broker, ids)).toEqual(ids);
      expect(await pendingIds(world.broker)).toEqual([]);
    }));
});

describe('concurrent calls that replace one ID', () => {
  const replace = (broker: BrokerApi, value: string, key: string | null = 'k') =>
    schedule(
      broker,
      10_000,
      [{ ...keyed('a', 'k', value), key: key === null ? null : bytesOf(key) }],
      {
        requestId: value,
      },
    );
  const replaceAll = (broker: BrokerApi, values: readonly string[], key?: string | null) =>
    Promise.all(values.map((value) => errorOf(replace(broker, value, key))));

  test.each(['k', null])('share their round trips, and the last one wins (key %s)', (key) =>
    withMails({ brokers: 3 }, async ({ broker, sleep, now }) => {
      await replace(broker, 'old', 'other');
      beforeCalls(() => sleep(20));
      const startMs = now();
      expect(new Set(await replaceAll(broker, idsOf(100), key))).toEqual(new Set(['no error']));
      expect(now() - startMs).toBeLessThan(1000);
      await sleep(12_000);
      expect(await valuesIn(broker)).toEqual(['id99']);
    }),
  );

  test('are not applied again by a retry, also at a new leader', () =>
    withMails({}, async ({ broker, cluster, sleep }) => {
      await replaceAll(broker, IDS);
      cluster.kill(1);
      await cluster.startBroker(1);
      await sleep(5000);
      await replaceAll(cluster.broker(1), IDS.slice(0, -1));
      await sleep(12_000);
      expect(await valuesIn(cluster.broker(1))).toEqual(['id11']);
    }));

  test('are not applied again by a retry after the upgrade is finalized', () =>
    withMails({ metadataLevel: 12 }, async ({ broker, sleep }) => {
      await replaceAll(broker, IDS.slice(3));
      await sleep(12_000);
      await broker.ask(finalizeUpgrade, { isAutomatic: false });
      await replaceAll(broker, IDS);
      await sleep(12_000);
      expect(await valuesIn(broker)).toEqual(['id11', 'id2']);
    }));

  test.each([
    ['id5', 'POLICY_VIOLATION', 'POLICY_VIOLATION', 'id11'],
    ['id11', 'POLICY_VIOLATION', 'POLICY_VIOLATION', 'id10'],
    ['id5', 'NOT_LEADER_OR_FOLLOWER', 'no error', 'id11'],
  ] as const)('have their own results if %s meets %s', (failed, error, result, delivered) =>
    withMails({}, async ({ broker, sleep }) => {
      let failures = 0;
      beforeCalls((call) => {
        if (call.kind !== 'schedule' || textOf(call.request.messages[0]!.value) !== failed) return;
        if (failures++ === 0) throw new BrokerError(error);
      });
      const results = IDS.map((id) => (id === failed ? result : 'no error'));
      expect(await replaceAll(broker, IDS)).toEqual(results);
      await sleep(12_000);
      expect(await valuesIn(broker)).toEqual([delivered]);
    }),
  );

  test('stay before and after a cancellation between them', () =>
    withMails({ brokers: 3 }, async ({ broker, sleep }) => {
      const [, first, second] = await Promise.all([
        replaceAll(broker, IDS.slice(0, 6)),
        sleep(1).then(() => cancel(broker, ['a'])),
        sleep(2).then(() => cancel(broker, ['a'])),
        sleep(3).then(() => replaceAll(broker, IDS.slice(6))),
      ]);
      expect([first, second]).toEqual([['a'], []]);
      await sleep(12_000);
      expect(await valuesIn(broker)).toEqual(['id11']);
    }));

  test('keep their order among the other calls with their key', () =>
    withMails({ brokers: 3 }, async ({ broker, sleep, now }) => {
      const time = { atMs: Math.ceil(now()) + 5000 };
      await Promise.all(
        idsOf(30).map((value, at) =>
          schedule(broker, 0, [keyed(IDS[at % 3]!, 'k', value)], { time }),
        ),
      );
      await sleep(7000);
      expect(await valuesIn(broker)).toEqual(['id27', 'id28', 'id29']);
    }));

  test('leave one record if several brokers route them', () =>
    withMails({ brokers: 3 }, async ({ broker, cluster, sleep }) => {
      const valuesOf = (id: number) => IDS.map((value) => `${id}${value}`);
      const results = await Promise.all(
        cluster.ids.map((id) => replaceAll(cluster.broker(id), valuesOf(id), IDS[id])),
      );
      expect(new Set(results.flat())).toEqual(new Set(['no error']));
      await sleep(12_000);
      expect(await valuesIn(broker)).toEqual([expect.stringMatching(/id11$/)]);
    }));
});

describe('after the upgrade is finalized', () => {
  const finalize = (broker: BrokerApi) => broker.ask(finalizeUpgrade, { isAutomatic: false });

  test('earlier records are delivered, replaced and cancelled', () =>
    withMails({ brokers: 3, metadataLevel: 12 }, async ({ broker, sleep }) => {
      await schedule(broker, 5000, ofOneKey(IDS));
      await finalize(broker);
      expect(await cancel(broker, IDS.slice(1, 6))).toEqual(IDS.slice(1, 6));
      await schedule(broker, 6000, ofOneKey(IDS.slice(6)));
      await sleep(8000);
      expect(await valuesIn(broker)).toEqual(['id0', ...IDS.slice(6)]);
    }));

  test.each([
    ['one record', [], 'other'],
    ['a batch', IDS, 'other'],
    ['a batch', IDS, 'k'],
  ])('a late request with %s leaves no ID twice (%#)', (_, others, key) =>
    withMails({ brokers: 3, metadataLevel: 12 }, async ({ broker, cluster, sleep }) => {
      await schedule(broker, HOUR_MS, [keyed('creates the internal topic')]);
      beforeCalls((call) => call.kind === 'schedule' && call.version === 0 && sleep(1500));
      const send = () => schedule(broker, 5000, ofOneKey(['a', ...others]), { requestId: 'late' });
      const retried = send().catch(send);
      await sleep(50);
      await finalize(broker);
      await sleep(200);
      await schedule(cluster.broker(2), 5000, [keyed('a', key)]);
      await retried;
      await sleep(15_000);
      expect((await valuesIn(broker)).map(String).toSorted()).toEqual(['a', ...others].toSorted());
    }),
  );

  test.each(['a new leader', 'a leader that has forgotten the reservation'])(
    'a late request leaves no ID twice at %s',
    (where) =>
      withMails({ metadataLevel: 12 }, async ({ broker, cluster, sleep }) => {
        let late: SchedulerCall | undefined;
        beforeCalls((call) => {
          late = call;
          throw new BrokerError('REQUEST_TIMED_OUT');
        });
        expect(await errorOf(schedule(broker, HOUR_MS, [keyed('a')]))).toBe('REQUEST_TIMED_OUT');
        vi.restoreAllMocks();
        await finalize(broker);
        await schedule(broker, HOUR_MS, [keyed('a', 'other')]);
        if (where === 'a new leader') {
          cluster.kill(1);
          await cluster.startBroker(1);
        } else {
          for (const id of ['b', 'c']) {
            await sleep(11_000);
            await schedule(broker, 0, [keyed(id)]);
          }
        }
        await sleep(5000);
        await cluster.node(1).broker.askBroker(nodeId(1), schedulerCall, late!);
        expect(await pendingIds(cluster.broker(1))).toEqual(['a']);
      }),
  );

  test('the retry of a partly stored request stores the rest', () =>
    withMails({ metadataLevel: 12 }, async ({ broker, sleep }) => {
      const send = () => schedule(broker, 0, ofOneKey(IDS), { requestId: 'once' });
      beforeCalls(({ kind, partition }) => {
        if (kind === 'schedule' && partition === schedulerOfId(IDS[0]!))
          throw new BrokerError('REQUEST_TIMED_OUT');
      });
      expect(await errorOf(send())).toBe('REQUEST_TIMED_OUT');
      vi.restoreAllMocks();
      await finalize(broker);
      await send();
      await sleep(1000);
      expect((await valuesIn(broker)).map(String).toSorted()).toEqual(IDS.toSorted());
    }));

  test('the retry of an earlier request delivers nothing twice', () =>
    withMails({ metadataLevel: 12 }, async ({ broker, sleep }) => {
      await schedule(broker, 0, ofOneKey(IDS), { requestId: 'once' });
      await sleep(1000);
      await finalize(broker);
      await schedule(broker, 0, ofOneKey(IDS), { requestId: 'once' });
      await sleep(1000);
      expect((await valuesIn(broker)).map(String).toSorted()).toEqual(IDS.toSorted());
    }));
});

describe('concurrent requests with different IDs', () => {
  test('share a reservation, and each replaces only its own record', () =>
    withMails({ brokers: 3 }, async ({ broker }) => {
      await schedule(broker, HOUR_MS, [...ofOneKey(IDS), keyed('other')]);
      let reserveCalls = 0;
      beforeCalls(({ kind }) => kind === 'reserve' && (reserveCalls += 1));
      await Promise.all(IDS.map((id) => schedule(broker, HOUR_MS, [keyed(id, `key of ${id}`)])));
      expect(reserveCalls).toBeLessThanOrEqual(2 * SCHEDULER_COUNT);
      expect((await pendingIds(broker)).toSorted()).toEqual([...IDS, 'other'].toSorted());
    }));

  test('do not fail because one of them keeps failing', () =>
    withMails({ brokers: 3 }, async ({ broker }) => {
      await schedule(broker, HOUR_MS, [keyed('first')]);
      beforeCalls((call) => {
        if (call.kind === 'reserve' && call.request.ids.includes('id5'))
          throw new BrokerError('THROTTLING_QUOTA_EXCEEDED');
      });
      const results = await Promise.allSettled(
        IDS.map((id) => schedule(broker, HOUR_MS, [keyed(id, `key of ${id}`)])),
      );
      expect(IDS.filter((_, at) => results[at]!.status === 'rejected')).toEqual(['id5']);
    }));

  test('recognize a retry from before the upgrade among them', () =>
    withMails({ metadataLevel: 12 }, async ({ broker, sleep }) => {
      const send = (id: string) => schedule(broker, 0, [keyed(id)], { requestId: id });
      for (const id of IDS.slice(6)) await send(id);
      await sleep(2000);
      await broker.ask(finalizeUpgrade, { isAutomatic: false });
      const storedByKey: string[] = [];
      beforeCalls((call) => {
        if (call.kind === 'schedule' && call.request.requestId.endsWith('/k'))
          storedByKey.push(call.request.messages[0]!.id);
      });
      await Promise.all(IDS.map(send));
      await sleep(2000);
      expect(storedByKey).toEqual(IDS.slice(0, 6));
      expect(await valuesIn(broker)).toEqual([...IDS.slice(6), ...IDS.slice(0, 6)]);
    }));
});
