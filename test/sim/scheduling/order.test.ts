// Goal: scheduled records of one key arrive by due time, and then in the order in which they were
// scheduled. An ID still names one record, whichever partition of the internal topic stores it.
// Method: simulated brokers, with the producer or the admin operations.
import { describe, expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { cancelScheduled, finalizeUpgrade } from '../../../src/broker/admin-operation-registry.ts';
import { SCHEDULE_TOPIC } from '../../../src/model/topic-partition.ts';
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
} from '../../support/schedule-world.ts';
import { clientIn, openGatewayOf } from '../../support/sim-clients.ts';

// Load the module now, because a dynamic import cannot complete in virtual time.
await import('../../../src/client/producer/scheduled-records.ts');

const idsOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `id${at}`);
const IDS = idsOf(12);
const keyed = (id: string, key = 'k', value = id) =>
  message(id, { key: bytesOf(key), value: bytesOf(value) });
const ofOneKey = (ids: readonly string[]) => ids.map((id) => keyed(id));
const cancel = (broker: BrokerApi, ids: readonly string[]) =>
  broker.ask(cancelScheduled, { topic: TOPIC, requestId: '', ids });

describe('records of one key arrive in order', () => {
  test.each(['one call', 'calls that are not awaited'])('from %s', (how) =>
    withMails({ brokers: 3 }, async (world) => {
      for (const id of world.cluster.ids) await openGatewayOf(world, id);
      const producer = clientIn(world).producer();
      await producer.connect();
      const messages = idsOf(60).map((value) => ({ key: 'k', value }));
      const calls = how === 'one call' ? [messages] : messages.map((one) => [one]);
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
  withMails({ brokers: 3 }, async ({ broker, sleep, now }) => {
    const time = { atMs: Math.ceil(now()) + 5000 };
    const ids = idsOf(6000);
    for (let at = 0; at < ids.length; at += 1000)
      await schedule(broker, 0, ofOneKey(ids.slice(at, at + 1000)), { time });
    await sleep(7000);
    const records = await recordsIn(broker);
    expect(records.at(-1)!.timestampMs - time.atMs).toBeLessThan(11 * 25);
    expect(records.map(({ value }) => textOf(value))).toEqual(ids);
  }));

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

  test('keeps its record if the new one is rejected', () =>
    withMails({ settings: { 'scheduled.topic.bytes.max': 6000 } }, async ({ broker, sleep }) => {
      await schedule(broker, 3000, [keyed('a')]);
      for (const key of IDS) {
        const large = keyed('a', key, 'x'.repeat(2000));
        expect(await errorOf(schedule(broker, 0, [large]))).toBe('POLICY_VIOLATION');
      }
      await sleep(4000);
      expect(await valuesIn(broker)).toEqual(['a']);
    }));

  test('keeps its latest record if earlier requests arrive again', () =>
    withMails({}, async ({ broker, sleep }) => {
      for (const key of [...IDS, ...IDS.slice(0, -1)])
        await schedule(broker, 3000, [keyed('a', key, key)], { requestId: key });
      await sleep(4000);
      expect(await valuesIn(broker)).toEqual(['id11']);
    }));

  test('has one record after concurrent calls to one broker', () =>
    withMails({ brokers: 3 }, async ({ broker }) => {
      await schedule(broker, 60_000, [keyed('a')]);
      await Promise.all(IDS.map((key) => schedule(broker, 60_000, [keyed('a', key)])));
      expect(await pendingIds(broker)).toEqual(['a']);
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
