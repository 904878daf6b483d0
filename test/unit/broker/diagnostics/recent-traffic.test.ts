import { expect, it } from 'vitest';
import {
  RecentTraffic,
  TRAFFIC_SECONDS,
} from '../../../../src/broker/diagnostics/recent-traffic.ts';
import { brokersAtWork } from '../../../../src/broker/admin-operations/list-loads.ts';
import { simulate } from '../../../../src/testing/index.ts';

const NOTHING = { bytesIn: 0, recordsIn: 0, bytesOut: 0, recordsOut: 0 };

it('the traffic statistics report the bytes and records in and out for each completed second of the last minute', () => {
  let nowMs = 100_500;
  const traffic = new RecentTraffic({ now: () => nowMs });
  traffic.appended(10, 1);
  nowMs = 100_999;
  traffic.appended(5, 2);
  traffic.fetched(7, 3);
  expect(traffic.latest()['100']).toBeUndefined();
  nowMs = 102_000;
  traffic.appended(1, 1);
  const latest = traffic.latest();
  expect(Object.keys(latest)).toHaveLength(TRAFFIC_SECONDS);
  expect(latest['100']).toEqual({ bytesIn: 15, recordsIn: 3, bytesOut: 7, recordsOut: 3 });
  expect(latest['101']).toEqual(NOTHING);
  expect(latest['102']).toBeUndefined();
});

it('the traffic statistics drop data that is older than a minute, even if there was no later traffic or the clock jumped', () => {
  let nowMs = 5000;
  const traffic = new RecentTraffic({ now: () => nowMs });
  traffic.appended(10, 1);
  for (const later of [5000 + 1000 * (TRAFFIC_SECONDS + 1), -3000, 2e12]) {
    nowMs = later;
    const latest = Object.values(traffic.latest());
    expect(latest).toEqual(Array.from({ length: TRAFFIC_SECONDS }, () => NOTHING));
  }
});

it("the brokers' load counts only the records of producers, and one leader per partition", async () => {
  await simulate({ topics: { orders: 1, __own: 1 } }, async (cluster) => {
    const producer = cluster.kafka().producer({ transactionalId: 'shop' });
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ value: 'tea' }, { value: 'cake' }] });
    await transaction.send({ topic: '__own', messages: [{ value: 'jam' }] });
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, offset: '1' }] }];
    await transaction.sendOffsets({ consumerGroupId: 'billing', topics });
    await transaction.commit();
    await producer.disconnect();
    await cluster.sleep(3000);
    const broker = await cluster.client();
    const loads = await brokersAtWork(broker);
    const seconds = loads.flatMap(({ traffic }) => Object.values(traffic!));
    const partitions = (await broker.describeTopics()).flatMap((topic) => topic.partitions);
    expect({
      records: seconds.reduce((sum, { recordsIn }) => sum + recordsIn, 0),
      leaders: loads.reduce((sum, { leads }) => sum + leads!, 0),
    }).toEqual({ records: 3, leaders: partitions.length });
  });
});
