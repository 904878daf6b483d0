// Goal: scheduled records arrive on time, can be replaced and canceled, and respect limits and
// permissions.
//
// Method: schedule records on simulated brokers, using the producer or the admin operations. The
// permission tests act as users with tokens.
import { describe, expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { cancelScheduled, listScheduled } from '../../../src/broker/admin-operation-registry.ts';
import type { Producer } from '../../../src/client/types.ts';
import { SCHEDULE_TOPIC } from '../../../src/model/topic-partition.ts';
import { errorOf } from '../../support/group-member.ts';
import { userWith } from '../../support/guarded-users.ts';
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
import { batchOf } from '../../support/sim-broker.ts';
import { clientIn, openGatewayOf } from '../../support/sim-clients.ts';

// Load the module now, because a dynamic import cannot complete in virtual time.
await import('../../../src/client/producer/scheduled-records.ts');

const DAY_MS = 86_400_000;
const DENIED = 'TOPIC_AUTHORIZATION_FAILED';

async function producerIn(world: ScheduleWorld): Promise<Producer> {
  for (const id of world.cluster.ids) await openGatewayOf(world, id);
  const producer = clientIn(world).producer();
  await producer.connect();
  return producer;
}

function cancel(broker: BrokerApi, ...ids: string[]) {
  return broker.ask(cancelScheduled, { topic: TOPIC, requestId: '', ids });
}

describe('the producer', () => {
  test('can schedule a record, which is then delivered unchanged at the requested time', () =>
    withMails({ brokers: 3, partitionCount: 4 }, async (world) => {
      const { broker, sleep, now } = world;
      const producer = await producerIn(world);
      const at = new Date(now() + 5000);
      const messages = [0, 1, 2, 3].map((partition) => ({
        partition,
        key: '',
        value: partition === 0 ? null : 'hello',
        headers: { kind: 'welcome' },
      }));
      const { ids } = await producer.schedule({ topic: TOPIC, at, messages });
      expect((await pendingIds(broker)).toSorted()).toEqual(ids.toSorted());
      await sleep(at.getTime() - now() - 50);
      expect(await valuesIn(broker, 1)).toEqual([]);
      await sleep(500);
      for (const { partition, value } of messages) {
        const found = (await recordsIn(broker, partition)).map((record) => [
          textOf(record.key),
          textOf(record.value),
          record.headers.map((header) => [header.key, textOf(header.value)]),
        ]);
        expect(found).toEqual([['', value, [['kind', 'welcome']]]]);
      }
      expect(await pendingIds(broker)).toEqual([]);
    }));

  test('replaces and cancels scheduled records that are not due yet', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const messages = ['a', 'b', 'c'].map((id) => ({ id, value: id }));
      await producer.schedule({ topic: TOPIC, delay: '2s', messages });
      await producer.schedule({ topic: TOPIC, delay: '4s', messages: [{ id: 'a', value: 'new' }] });
      const result = await producer.cancelScheduled({ topic: TOPIC, ids: ['b', 'unknown'] });
      expect(result).toEqual({ cancelled: ['b'] });
      expect(await pendingIds(world.broker)).toEqual(['c', 'a']);
      await world.sleep(3000);
      expect(await valuesIn(world.broker)).toEqual(['c']);
      await world.sleep(2000);
      expect(await valuesIn(world.broker)).toEqual(['c', 'new']);
      expect(await producer.cancelScheduled({ topic: TOPIC, ids: ['a'] })).toEqual({
        cancelled: [],
      });
    }));

  test('schedules all 2,500 messages of one call, even if disconnect() is called immediately', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const messages = Array.from({ length: 2500 }, (_, at) => ({ value: String(at) }));
      await Promise.all([
        producer.schedule({ topic: TOPIC, delay: 0, messages }),
        producer.disconnect(),
      ]);
      await world.sleep(1000);
      const values = await valuesIn(world.broker);
      expect([values.length, new Set(values).size]).toEqual([2500, 2500]);
    }));

  test('rejects bad input with an error that is not retriable', () =>
    withMails({}, async (world) => {
      const producer = await producerIn(world);
      const messages = [{ value: 'x' }];
      for (const [fields, text] of [
        [{}, 'either delay or at'],
        [{ delay: 1, at: 1 }, 'either delay or at'],
        [{ delay: 'soon' }, 'delay must be'],
        [{ delay: '-1s' }, 'delay must be'],
        [{ at: new Date('never') }, 'at must be'],
        [{ delay: '367d' }, 'at most 366 days'],
        [{ delay: 1, messages: [{}] }, 'needs a value'],
        [{ delay: 1, messages: [{ value: 'x', id: 7 }] }, 'well-formed string'],
        [{ delay: 1, messages: [{ value: 'x', id: '' }] }, '1 to 255 characters'],
        [{ delay: 1, messages: [{ value: 'x', partition: 1 }] }, 'no partition 1'],
      ] as const) {
        await expect(
          producer.schedule({ topic: TOPIC, messages, ...fields } as never),
        ).rejects.toMatchObject({
          message: expect.stringContaining(text) as string,
          retriable: false,
        });
      }
    }));
});

describe('the broker', () => {
  test('does not create the internal topic for scheduled records until a record is scheduled', () =>
    withMails({}, async ({ broker }) => {
      expect(await pendingIds(broker)).toEqual([]);
      expect(await cancel(broker, 'a')).toEqual([]);
      expect((await broker.describeTopics()).map(({ name }) => name)).toEqual([TOPIC]);
    }));

  test('rejects a record that the target topic would reject at delivery, and stores nothing from the request', () =>
    withMails(
      { configs: { 'cleanup.policy': 'compact', 'max.message.bytes': '2000' } },
      async ({ broker }) => {
        const key = bytesOf('k');
        const attempt = (fields: object) =>
          errorOf(
            schedule(broker, 1000, [message('good', { key }), message('bad', { key, ...fields })]),
          );
        expect(await attempt({ key: null })).toBe('INVALID_RECORD');
        expect(await attempt({ value: new Uint8Array(1950) })).toBe('MESSAGE_TOO_LARGE');
        expect(await attempt({ partition: 1 })).toBe('UNKNOWN_TOPIC_OR_PARTITION');
        expect(await attempt({ id: 'x'.repeat(256) })).toBe('INVALID_REQUEST');
        expect(await errorOf(schedule(broker, 0, [], { topic: 'other' }))).toBe(
          'UNKNOWN_TOPIC_OR_PARTITION',
        );
        expect(await pendingIds(broker)).toEqual([]);
        expect(await attempt({ value: new Uint8Array(1920) })).toBe('no error');
      },
    ));

  test('rejects new scheduled records once scheduled.records.max is reached, but still allows replacing a pending record', () =>
    withMails({ settings: { 'scheduled.records.max': 6 } }, async ({ broker }) => {
      await schedule(
        broker,
        DAY_MS,
        ['a', 'b', 'c', 'd', 'e', 'f'].map((id) => message(id)),
      );
      expect(await errorOf(schedule(broker, DAY_MS, [message('g')]))).toBe('POLICY_VIOLATION');
      await schedule(broker, DAY_MS, [message('a')]);
      await cancel(broker, 'a');
      await schedule(broker, DAY_MS, [message('g')]);
    }));

  test('drops the scheduled records of a deleted topic, even if a new topic has the same name', () =>
    withMails({}, async ({ broker, sleep, logLines }) => {
      await schedule(broker, 3000, [message('old')]);
      await broker.deleteTopic(TOPIC);
      await broker.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 1 });
      await sleep(500);
      expect(
        logLines.filter((line) => /scheduled-records-dropped.*mails.*old/.test(line)),
      ).toHaveLength(1);
      await sleep(4000);
      expect(await valuesIn(broker)).toEqual([]);
    }));

  test('postpones a scheduled record that the target topic rejects after a config change, and delivers the other records', () =>
    withMails({}, async ({ broker, sleep, logLines }) => {
      const large = message('a', { value: bytesOf('x'.repeat(3000)) });
      await schedule(broker, 1000, [large, message('g')]);
      await broker.alterTopicConfig(TOPIC, { 'max.message.bytes': '2000' });
      await sleep(2000);
      expect(await valuesIn(broker)).toEqual(['g']);
      expect(await pendingIds(broker)).toEqual(['a']);
      expect(logLines.join()).toContain('scheduled-records-postponed');
      await broker.alterTopicConfig(TOPIC, { 'max.message.bytes': null });
      await sleep(61_000);
      expect(await valuesIn(broker)).toHaveLength(2);
    }));
});

describe('permissions', () => {
  const keyed = (id: string, key: string) => [message(id, { key: bytesOf(key) })];

  test('scheduling and cancelling need write permission, and listing needs read permission', () =>
    withMails({}, async (world) => {
      const { broker: reader } = await userWith(world, 'reader', ['read topic mails']);
      const { broker: writer } = await userWith(world, 'writer', ['write topic mails']);
      await schedule(writer, DAY_MS, [message('a')]);
      expect(await errorOf(schedule(reader, 0, [message('a')]))).toBe(DENIED);
      expect(await errorOf(cancel(reader, 'a'))).toBe(DENIED);
      expect(await errorOf(pendingIds(writer))).toBe(DENIED);
      expect(await pendingIds(reader)).toEqual(['a']);
    }));

  test('a token that is restricted to certain record keys cannot schedule, replace, cancel or list records with other keys', () =>
    withMails({ brokers: 3 }, async (world) => {
      const grants = [{ operations: ['read', 'write'], topic: TOPIC, keyPrefix: 'c17/' }] as const;
      const { broker } = await userWith(world, 'bob', ['all topic mails'], grants);
      // Use enough ids to cover every partition of the internal topic that stores scheduled
      // records. Some requests must then be forwarded to another broker.
      const others = ['a', 'b', 'c', 'd', 'e', 'f'];
      for (const id of others) {
        await schedule(world.broker, DAY_MS, id === 'a' ? [message(id)] : keyed(id, 'c18/x'));
        expect(await errorOf(schedule(broker, 0, keyed(id, 'c17/x')))).toBe(DENIED);
      }
      expect(await errorOf(schedule(broker, 0, keyed('own', 'c18/x')))).toBe(DENIED);
      expect(await errorOf(schedule(broker, 0, [message('own')]))).toBe(DENIED);
      await schedule(broker, DAY_MS, keyed('own', 'c17/x'));
      await schedule(broker, DAY_MS, keyed('own', 'c17/y'));
      expect(await broker.ask(listScheduled, { topic: TOPIC, limit: 1 })).toMatchObject({
        total: undefined,
        records: [{ id: 'own' }],
      });
      expect(await cancel(broker, ...others, 'own')).toEqual(['own']);
      expect(await pendingIds(world.broker)).toEqual(others);
    }));

  test('a token that is restricted to one record key can schedule, list and cancel only records with that key', () =>
    withMails({ brokers: 3 }, async (world) => {
      const grants = [{ operations: ['read', 'write'], topic: TOPIC, key: 'c17' }] as const;
      const { broker } = await userWith(world, 'bob', ['all topic mails'], grants);
      // Scheduled records are stored in an internal topic that is partitioned by id. Use several
      // ids, so that some requests have to be forwarded to another broker.
      const ids = ['a', 'b', 'c', 'd', 'e', 'f'];
      for (const id of ids) await schedule(broker, DAY_MS, keyed(id, 'c17'));
      await schedule(world.broker, DAY_MS, keyed('other', 'c170'));
      expect(await errorOf(schedule(broker, 0, keyed('own', 'c170')))).toBe(DENIED);
      expect((await pendingIds(broker)).toSorted()).toEqual(ids);
      expect((await cancel(broker, ...ids, 'other')).toSorted()).toEqual(ids);
    }));

  test('not even an administrator can read, write or delete the internal topic of scheduled records', () =>
    withMails({}, async ({ cluster }) => {
      const broker = cluster.broker(1);
      await schedule(broker, DAY_MS, [message('a')]);
      const place = { topic: SCHEDULE_TOPIC, partition: 1 };
      const fetch = { ...place, offset: 0, bytesMin: 1, bytesMax: 1000, waitMsMax: 0 };
      expect(await errorOf(broker.fetch(fetch))).toBe(DENIED);
      expect(await errorOf(broker.own.fetchKnown(fetch))).toBe(DENIED);
      const rejected = [{ errorName: DENIED }];
      expect(
        await broker.own.read({
          ...fetch,
          first: 0,
          signal: new AbortController().signal,
          partitions: [fetch],
        }),
      ).toMatchObject(rejected);
      const write = { ...place, acks: -1, records: batchOf('x'), timeoutMs: 1000 } as const;
      for (const attempt of [
        () => broker.produce(write),
        () => broker.own.produce(write),
        () => schedule(broker, 0, [message('a')], { topic: SCHEDULE_TOPIC }),
        () => broker.deleteRecords({ ...place, beforeOffset: 1 }),
        () => broker.alterTopicConfig(SCHEDULE_TOPIC, { 'cleanup.policy': 'delete' }),
        () => broker.deleteTopic(SCHEDULE_TOPIC),
      ]) {
        expect(await errorOf(attempt())).toBe('INVALID_TOPIC_EXCEPTION');
      }
    }));
});
