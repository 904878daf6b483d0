// Goal: a scheduled record arrives when and where it was meant to, whatever happens to one clock,
// the caller's arguments, the topic or other topics.
// Method: simulated brokers, with the producer or the admin operations.
import { describe, expect, test, vi } from 'vitest';
import { cancelScheduled, listScheduled } from '../../../src/broker/admin-operation-registry.ts';
import { SchedulerLog } from '../../../src/features/scheduling/scheduler-log.ts';
import type { Producer } from '../../../src/client/types.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { errorOf } from '../../support/group-member.ts';
import {
  evenlySpread,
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

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const idsOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `id${at}`);
const messagesOf = (count: number) => idsOf(count).map((id) => message(id));

async function producerIn(world: ScheduleWorld): Promise<Producer> {
  for (const id of world.cluster.ids) await openGatewayOf(world, id);
  const producer = clientIn(world).producer();
  await producer.connect();
  return producer;
}

describe.each([1, 2, 3])('the clock of broker %i', (id) => {
  test('delivers nothing early while it is ahead', () =>
    withMails({ brokers: 3 }, async ({ broker, simulation, sleep, now }) => {
      await schedule(broker, 20 * DAY_MS, messagesOf(60));
      await schedule(broker, 12_000, [message('soon')]);
      simulation.skewOf(hostOf(id)).wallMs += 30 * DAY_MS;
      await sleep(15_000);
      const records = await recordsIn(broker);
      expect(records.map(({ value }) => textOf(value))).toEqual(['soon']);
      expect(records[0]!.timestampMs).toBeLessThan(now());
    }));

  test('shortens no delay while it is behind', () =>
    withMails({ brokers: 3 }, async ({ broker, simulation, sleep }) => {
      simulation.skewOf(hostOf(id)).wallMs -= 2 * HOUR_MS;
      await schedule(broker, HOUR_MS, messagesOf(60));
      simulation.skewOf(hostOf(id)).wallMs += 2 * HOUR_MS;
      await sleep(15_000);
      expect(await valuesIn(broker)).toEqual([]);
    }));
});

test('if two clocks disagree and the third broker is down, the earlier clock applies', () =>
  withMails({ brokers: 3 }, async ({ broker, cluster, simulation, sleep }) => {
    await schedule(broker, DAY_MS, messagesOf(60));
    cluster.kill(3);
    simulation.skewOf(hostOf(2)).wallMs += 30 * DAY_MS;
    await sleep(15_000);
    expect(await valuesIn(broker)).toEqual([]);
    await schedule(broker, 5000, [message('soon')]);
    await sleep(3000);
    expect(await valuesIn(broker)).toEqual([]);
    await sleep(4000);
    expect(await valuesIn(broker)).toEqual(['soon']);
    simulation.skewOf(hostOf(1)).wallMs += 30 * DAY_MS;
    await sleep(25_000);
    expect(await valuesIn(broker)).toHaveLength(61);
  }));

test('records are accepted and delivered if a round trip between brokers takes 500 ms', () =>
  withMails({ brokers: 3 }, async ({ broker, cluster, simulation, sleep }) => {
    await schedule(broker, 10_000, [message('before')]);
    for (const from of cluster.ids) {
      for (const to of cluster.ids.filter((id) => id !== from)) {
        simulation.network.link(hostOf(from), hostOf(to)).latencyUs = [250_000, 250_000];
      }
    }
    await sleep(20_000);
    expect(await valuesIn(broker)).toEqual(['before']);
    await schedule(broker, 1000, [message('after')]);
    await sleep(10_000);
    expect(await valuesIn(broker)).toEqual(['before', 'after']);
  }));

test('a frozen broker makes records less than a second late', () =>
  withMails({ brokers: 3 }, async ({ broker, simulation, sleep }) => {
    await schedule(broker, 20_000, messagesOf(60));
    simulation.suspendNode(hostOf(3));
    await sleep(21_000);
    expect(await valuesIn(broker)).toHaveLength(60);
  }));

test.each([1, 2])('%i brokers deliver what became due while they were down', (brokers) =>
  withMails({ brokers }, async ({ broker, cluster, sleep }) => {
    await schedule(broker, 5000, [message('due')]);
    await schedule(broker, HOUR_MS, [message('later')]);
    for (const id of cluster.ids) cluster.kill(id);
    await sleep(10_000);
    await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
    await sleep(10_000);
    expect(await valuesIn(cluster.broker(1))).toEqual(['due']);
  }),
);

describe('the producer', () => {
  test('reads the arguments of schedule and cancelScheduled at the time of the call', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const at = new Date(world.now() + 5000);
      const value = new TextEncoder().encode('tea');
      const messages = [
        { id: 'a', value },
        { id: 'b', value: 'b' },
      ];
      const scheduled = producer.schedule({ topic: TOPIC, at, messages });
      at.setTime(world.now());
      value.fill(0);
      messages.length = 0;
      await scheduled;
      const ids = ['b'];
      const cancelled = producer.cancelScheduled({ topic: TOPIC, ids });
      ids[0] = 'a';
      expect(await cancelled).toEqual({ cancelled: ['b'] });
      await world.sleep(1000);
      expect(await valuesIn(world.broker)).toEqual([]);
      await world.sleep(5000);
      expect(await valuesIn(world.broker)).toEqual(['tea']);
    }));

  test('rejects times and delays that it would otherwise treat as now', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const call = { topic: TOPIC, messages: [{ value: 'a' }] };
      const delayed = { ...call, messages: [{ value: 'a', delay: '1h' }] };
      for (const at of [world.now() / 1000 + 60, new Date(0), '2030-01-01T10:00']) {
        await expect(producer.schedule({ ...call, at })).rejects.toThrow(/at must be/);
      }
      await expect(producer.send({ ...call, delay: '1h' } as never)).rejects.toThrow(/schedule/);
      await expect(producer.send(delayed)).rejects.toThrow(/schedule/);
      await expect(producer.schedule({ ...delayed, delay: 0 })).rejects.toThrow(/whole call/);
      expect(await valuesIn(world.broker)).toEqual([]);
    }));

  test('sends a message with a delay of 0 or null', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      for (const delay of [0, null]) {
        const call = { topic: TOPIC, delay, messages: [{ value: `${delay}`, delay }] };
        await producer.send(call);
      }
      expect(await valuesIn(world.broker)).toEqual(['0', 'null']);
    }));

  test('accepts an ISO time, and a delay that has just passed', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const at = new Date(world.now() + 3000).toISOString();
      await producer.schedule({ topic: TOPIC, at, messages: [{ value: 'later' }] });
      await producer.schedule({ topic: TOPIC, delay: -3, messages: [{ value: 'now' }] });
      await world.sleep(4000);
      expect(await valuesIn(world.broker)).toEqual(['now', 'later']);
    }));

  test('puts the ids on the error of a call that may have been stored in part', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const messages = [{ value: 'small' }, { value: 'x'.repeat(1_100_000) }];
      const { ids } = await producer
        .schedule({ topic: TOPIC, delay: '1h', messages })
        .catch((error: unknown) => error as { ids: string[] });
      expect(await pendingIds(world.broker)).toEqual([ids[0]]);
    }));

  test("delivers a record to its key's partition after the topic has grown", () =>
    withMails({ partitionCount: 2 }, async (world) => {
      const producer = await producerIn(world);
      const messages = idsOf(30).map((key) => ({ key, value: key }));
      const fixed = { key: 'id0', value: 'fixed', partition: 1 };
      await producer.schedule({ topic: TOPIC, delay: '5s', messages: [...messages, fixed] });
      await world.broker.addPartitions(TOPIC, 6);
      const other = clientIn(world).producer();
      await other.connect();
      await other.send({ topic: TOPIC, messages });
      await world.sleep(6000);
      for (const partition of [0, 1, 2, 3, 4, 5]) {
        const values = await valuesIn(world.broker, partition);
        expect(values.includes('fixed')).toBe(partition === 1);
        const keyed = values.filter((value) => value !== 'fixed');
        expect(keyed).toHaveLength(2 * new Set(keyed).size);
      }
    }));

  test('recovers after the topic was recreated with fewer partitions', () =>
    withMails({ partitionCount: 6 }, async (world) => {
      const producer = await producerIn(world);
      const messages = idsOf(12).map((id) => ({ id, value: id }));
      const call = () => producer.schedule({ topic: TOPIC, delay: '1h', messages });
      await call();
      await world.broker.deleteTopic(TOPIC);
      await world.broker.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 1 });
      await call().catch(call);
      expect(await pendingIds(world.broker)).toHaveLength(12);
    }));
});

test('a repeated cancellation gets the first response, even from a new leader', () =>
  withMails({ brokers: 3 }, async ({ broker, cluster, sleep }) => {
    await schedule(broker, DAY_MS, messagesOf(60));
    const request = { topic: TOPIC, requestId: 'once', ids: idsOf(61) };
    expect(await broker.ask(cancelScheduled, request)).toEqual(idsOf(60));
    cluster.kill(2);
    await sleep(5000);
    expect(await broker.ask(cancelScheduled, request)).toEqual(idsOf(60));
  }));

test('a single topic can use all of scheduled.records.max', () =>
  withMails({ settings: { 'scheduled.records.max': 60 } }, async ({ broker }) => {
    await schedule(broker, DAY_MS, evenlySpread(60));
    expect(await errorOf(schedule(broker, DAY_MS, [message('more')]))).toBe('POLICY_VIOLATION');
  }));

describe('a topic that reaches its limit leaves room for other topics', () => {
  test.each([{ 'scheduled.records.max': 60 }, { 'scheduled.topic.bytes.max': 6000 }])(
    '%o',
    (settings) =>
      withMails({ settings }, async ({ broker }) => {
        const errors = new Set<string>();
        for (const one of messagesOf(200))
          errors.add(await errorOf(schedule(broker, DAY_MS, [one])));
        expect([...errors]).toEqual(['no error', 'POLICY_VIOLATION']);
        await broker.createTopic({ name: 'other', partitionCount: 1, replicationFactor: 1 });
        await schedule(broker, DAY_MS, messagesOf(6), { topic: 'other' });
        await schedule(broker, 2 * DAY_MS, messagesOf(1));
      }),
  );
});

test('the number of log reads does not grow with the number of target partitions', () =>
  withMails({ partitionCount: 50 }, async ({ broker, sleep }) => {
    const messages = idsOf(1000).map((id, at) => message(id, { partition: at % 50 }));
    await schedule(broker, 2000, messages);
    const log = SchedulerLog.prototype as unknown as { batchesFrom(): Promise<Uint8Array[]> };
    const reads = vi.spyOn(log, 'batchesFrom');
    await sleep(5000);
    const batches = await Promise.all(
      reads.mock.results.map(({ value }) => value as Promise<Uint8Array[]>),
    );
    reads.mockRestore();
    expect(await pendingIds(broker)).toEqual([]);
    // Claims are small. The 1,000 records are in 6 large batches.
    expect(batches.flat().filter(({ length }) => length > 4000).length).toBeLessThanOrEqual(12);
  }));

test('cluster health reports a record that its topic has rejected for minutes', () =>
  withMails({ virtualMsMax: 600_000 }, async ({ broker, sleep }) => {
    await schedule(broker, 1000, [message('keyless')]);
    await broker.alterTopicConfig(TOPIC, { 'cleanup.policy': 'compact' });
    await sleep(6 * 60_000);
    expect((await broker.clusterHealth()).reasons.join()).toMatch(/mails.*5 min overdue/);
    await broker.ask(cancelScheduled, { topic: TOPIC, requestId: '', ids: ['keyless'] });
    expect((await broker.clusterHealth()).reasons).toEqual([]);
  }));

test('a list for some keys finds records behind those of other keys, or says that it cannot', () =>
  withMails({ brokers: 1 }, async ({ broker }) => {
    // Keyless records spread over the six schedulers.
    const addOthers = async (from: number, to: number): Promise<void> => {
      for (let call = from; call < to; call += 1) {
        await schedule(
          broker,
          3_600_000,
          Array.from({ length: 1000 }, (_, at) => message(`${call}-${at}`)),
        );
      }
    };
    const allowedKeys = { prefixes: [], exact: ['ann'] };
    const list = () => broker.ask(listScheduled, { topic: TOPIC, limit: 100, allowedKeys });
    await schedule(broker, 7_200_000, [
      { ...message('own'), key: new TextEncoder().encode('ann') },
    ]);
    await addOthers(0, 8);
    expect((await list()).records).toMatchObject([{ id: 'own' }]);
    await addOthers(8, 64);
    await expect(list()).rejects.toMatchObject({ errorName: 'POLICY_VIOLATION' });
  }));
