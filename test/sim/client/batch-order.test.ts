// Goal: a batch never overtakes an earlier one, and is not lost when it is too large.
// Method: the real client and simulated brokers that reject batches; the log is read back afterward.
import { expect, it } from 'vitest';
import { changeQuotas } from '../../../src/broker/admin-operation-registry.ts';
import { quotaExceeded } from '../../../src/model/quota-error.ts';
import { baseSequenceAt } from '../../../src/record/batch-header.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { producedBatch } from '../../support/producer-batches.ts';
import { readAll } from '../../support/sim-broker.ts';

const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);

it('a transaction commits in order if its first batch is split twice among many producers', () =>
  ClientWorld.run({}, async (world) => {
    const broker = world.cluster.broker(1);
    await broker.alterTopicConfig(TOPIC, { 'max.message.bytes': '2000' });
    // With this many producers, the leader cannot tell a new one from an evicted one.
    const others = upTo(100).map((at) => producedBatch({ id: 1_000_000 + at, sequence: 0 }));
    const request = { topic: TOPIC, partition: 0, acks: -1, timeoutMs: 5000 } as const;
    await Promise.all(others.map((records) => broker.produce({ ...request, records })));
    const producer = world.kafka().producer({ transactionalId: 'app', batchBytes: 10_000 });
    await producer.connect();
    const messages = upTo(11).map((at) => ({ value: String(at).padEnd(950) }));
    await producer.transaction(({ send }) => void send({ topic: TOPIC, messages }));
    const values: number[] = [];
    for await (const { value } of world.kafka().read(TOPIC, { until: 'now' })) {
      if (value?.length === 950) values.push(Number(String(value)));
    }
    expect(values).toEqual(upTo(11));
  }));

it('a recreated topic keeps the order if the first batch is throttled twice', () =>
  ClientWorld.run({}, async (world) => {
    const broker = world.cluster.broker(1);
    const producer = world.kafkaOn(1, { isBrowser: true }).producer({ batchBytes: 1000 });
    await producer.connect();
    await producer.send({ topic: TOPIC, messages: [{ value: 'old' }] });
    await broker.deleteTopic(TOPIC);
    await broker.createTopic({ name: TOPIC, partitionCount: 1 });
    await world.pause(1000);
    const produce = broker.produce.bind(broker);
    let rejections = 0;
    broker.produce = (request) => {
      if (baseSequenceAt(request.records) !== 1 || rejections === 2) return produce(request);
      rejections += 1;
      return Promise.reject(quotaExceeded('producer_byte_rate', 0));
    };
    const messages = upTo(2).map((at) => ({ value: String(at).padEnd(1000) }));
    await producer.send({ topic: TOPIC, messages });
    expect(rejections).toBe(2);
    expect((await readAll(broker, TOPIC)).map(Number)).toEqual([0, 1]);
  }));

it('with acks=0, a healthy cluster writes each sent record, even if its batch is too large', () =>
  ClientWorld.run({ partitions: 3 }, async (world) => {
    const random = world.simulation.random('test');
    const broker = world.cluster.broker(1);
    await broker.alterTopicConfig(TOPIC, { 'max.message.bytes': '9000' });
    await broker.ask(changeQuotas, [{ clientId: 'app', limits: { producer_byte_rate: 8000 } }]);
    await world.pause(1000);
    const kafka = world.kafka({ config: { clientId: 'app' } });
    const producer = kafka.producer({ deliveryTimeoutMs: 5000 });
    await producer.connect();
    const sent: number[] = [];
    let next = 0;
    for (const round of upTo(10)) {
      for (let burst = 0; burst < 3; burst += 1) {
        for (let left = random.integer(5, 70); left > 0; left -= 1) {
          const id = next;
          next += 1;
          const messages = [{ partition: random.integer(0, 2), value: String(id).padEnd(400) }];
          void producer.send({ topic: TOPIC, acks: 0, messages }).then(
            () => sent.push(id),
            () => undefined,
          );
        }
        await world.pause(random.integer(0, 4));
      }
      if (round === 2) {
        await producer.flush();
        await world.pause(1);
      }
      if (round < 9) await world.pause(random.integer(0, 3000));
    }
    await producer.disconnect();
    await world.pause(3000);
    const written: number[] = [];
    for await (const { value } of world.kafka().read(TOPIC, { until: 'now' })) {
      written.push(Number(String(value)));
    }
    expect(sent.length).toBeGreaterThan(100);
    expect(written.toSorted((a, b) => a - b)).toEqual(sent.toSorted((a, b) => a - b));
  }));
