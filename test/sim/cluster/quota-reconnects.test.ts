// Goal: connections that come and go share a byte rate quota with those that stay. Every request gets
// a response, and only a Kafka writer gains something by reconnecting: one request.
// Method: simulated brokers, and clients that keep their connection or open one for each request.
import { expect, it } from 'vitest';
import { changeQuotas } from '../../../src/broker/admin-operation-registry.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import type { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { atGateway, type GatewayWorld, JOBS } from '../../support/kafka-gateway-world.ts';
import { GATEWAY_PORT } from '../../support/resuming-reader.ts';
import { pause, readAll } from '../../support/sim-broker.ts';

/** One record takes ten seconds of the quota, so a quota allows three or four in this time. */
const SECONDS = 30;
const BYTES = 10_000;
const LONG = { virtualMsMax: 1_200_000 };
const QUOTA = [{ clientId: null, limits: { consumer_byte_rate: 1000, producer_byte_rate: 1000 } }];

function batch(bytes = BYTES): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new Uint8Array(bytes), timestampMs: 0 });
  return builder.finish();
}

function produce(client: RawKafkaClient, bytes = BYTES) {
  return client.ask('Produce', 7, {
    acks: -1,
    timeoutMs: 1000,
    topicData: [{ name: JOBS, partitionData: [{ index: 0, records: [batch(bytes)] }] }],
  });
}

function fetch(client: RawKafkaClient, session = { sessionId: 0, sessionEpoch: -1 }) {
  return client.ask('Fetch', 11, {
    ...session,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1e6,
    isolationLevel: 0,
    topics: [
      { topic: JOBS, partitions: [{ partition: 1, fetchOffset: 0, partitionMaxBytes: 1e6 }] },
    ],
  });
}

/** Sets the quota, after writing the record that every `fetch` asks for. */
function underQuota(script: (world: GatewayWorld) => Promise<void>): Promise<void> {
  return atGateway(async (world) => {
    const broker = world.cluster.broker(1);
    await broker.produce({
      topic: JOBS,
      partition: 1,
      acks: -1,
      records: batch(),
      timeoutMs: 5000,
    });
    await broker.ask(changeQuotas, QUOTA);
    await pause(world.simulation, 1000);
    await script(world);
  }, LONG);
}

function expectQuota(records: number): void {
  expect(records).toBeGreaterThanOrEqual(3);
  expect(records).toBeLessThanOrEqual(4);
}

it('a new subscription starts at once, but gets no records until the debt is paid', () =>
  ClientWorld.run({}, async (world) => {
    const broker = world.cluster.broker(1);
    await broker.produce({
      topic: TOPIC,
      partition: 0,
      acks: -1,
      records: batch(),
      timeoutMs: 5000,
    });
    await broker.ask(changeQuotas, QUOTA);
    await world.pause(1000);
    const brokers = [`ws://${hostOf(1)}:${GATEWAY_PORT}`];
    const kafka = world.kafka({ isBrowser: true, config: { brokers } });
    let [starts, records] = [0, 0];
    for (let second = 0; second < SECONDS; second += 1) {
      const consumer = kafka.consumer({});
      const unlisten = consumer.on(consumer.events.FETCH_START, () => {
        starts += 1;
        unlisten();
      });
      consumer.assign([{ topic: TOPIC, partition: 0, offset: '0' }]);
      await consumer.run({ eachMessage: async () => void (records += 1) });
      await world.pause(1000);
      await consumer.disconnect();
    }
    expect(starts).toBe(SECONDS);
    expectQuota(records);
  }));

it('a subscription gets its backlog at the rate of the quota from the start', () =>
  ClientWorld.run({}, async (world) => {
    const broker = world.cluster.broker(1);
    for (let count = 0; count < 60; count += 1) {
      const records = batch(1000);
      await broker.produce({ topic: TOPIC, partition: 0, acks: -1, records, timeoutMs: 5000 });
    }
    await broker.ask(changeQuotas, QUOTA);
    await world.pause(1000);
    const consumer = world.kafka().consumer({});
    let records = 0;
    consumer.assign([{ topic: TOPIC, partition: 0, offset: '0' }]);
    await consumer.run({ eachMessage: async () => void (records += 1) });
    await world.pause(10_000);
    expect(records).toBeGreaterThanOrEqual(9);
    expect(records).toBeLessThanOrEqual(12);
  }));

it('a Fetch on a new connection is answered at once, without records while there is debt', () =>
  underQuota(async ({ simulation, connect }) => {
    let records = 0;
    for (let second = 0; second < SECONDS; second += 1) {
      await using client = await connect();
      const sentMs = simulation.now;
      const { responses, throttleTimeMs } = await fetch(client);
      expect(simulation.now - sentMs).toBeLessThan(100);
      expect(throttleTimeMs).toBeGreaterThan(0);
      records += responses.length;
      await pause(simulation, 1000);
    }
    expectQuota(records);
  }));

it('a throttled Fetch continues its fetch session, but does not start one', () =>
  underQuota(async ({ client, connect }) => {
    const start = { sessionId: 0, sessionEpoch: 0 };
    const { sessionId } = await fetch(client, start);
    const empty = { errorCode: 0, responses: [] };
    expect(await fetch(await connect(), start)).toMatchObject({ ...empty, sessionId: 0 });
    // Two more responses leave a debt that is longer than one pause of the connection.
    const other = await connect();
    await fetch(other);
    await Promise.all([fetch(other), fetch(client, { sessionId, sessionEpoch: 1 })]);
    expect(await fetch(client, { sessionId, sessionEpoch: 2 })).toMatchObject({
      ...empty,
      sessionId,
    });
    const { responses } = await fetch(client, { sessionId, sessionEpoch: 3 });
    expect(responses).toHaveLength(1);
  }));

it('Kafka readers take turns at a quota, and none waits long for a response', () =>
  underQuota(async ({ simulation, connect }) => {
    const endMs = simulation.now + 240_000;
    const read = async (): Promise<number> => {
      await using client = await connect();
      let records = 0;
      while (simulation.now < endMs) {
        const sentMs = simulation.now;
        records += (await fetch(client)).responses.length;
        expect(simulation.now - sentMs).toBeLessThan(11_000);
      }
      return records;
    };
    const counts = await Promise.all(Array.from({ length: 6 }, read));
    // The quota allows four for each, and each can be one ahead.
    expect(Math.min(...counts)).toBeGreaterThanOrEqual(3);
    expect(counts.reduce((sum, count) => sum + count)).toBeLessThanOrEqual(30);
  }));

it('a Kafka reader that keeps reconnecting does not starve one that waits', () =>
  underQuota(async ({ simulation, client, connect }) => {
    const endMs = simulation.now + 200_000;
    let [old, young] = [0, 0];
    const stay = async (): Promise<void> => {
      while (simulation.now < endMs) {
        const { responses, throttleTimeMs } = await fetch(client);
        old += responses.length;
        await pause(simulation, throttleTimeMs + 500);
      }
    };
    const reconnect = async (): Promise<void> => {
      while (simulation.now < endMs) {
        await using other = await connect();
        young += (await fetch(other)).responses.length;
        await pause(simulation, 250);
      }
    };
    await Promise.all([stay(), reconnect()]);
    expect(old).toBeGreaterThanOrEqual(9);
    expect(old + young).toBeLessThanOrEqual(22);
  }));

it('short Kafka jobs below the quota recover from a burst, and each is written once', () =>
  underQuota(async ({ cluster, simulation, connect }) => {
    const job = async (): Promise<number> => {
      await using client = await connect();
      const sentMs = simulation.now;
      const { throttleTimeMs } = await produce(client, 900);
      expect(simulation.now - sentMs).toBeLessThan(1000);
      return throttleTimeMs;
    };
    expect(Math.max(...(await Promise.all(Array.from({ length: 100 }, job))))).toBeGreaterThan(
      5000,
    );
    const throttleTimesMs: number[] = [];
    for (let count = 0; count < 30; count += 1) {
      await pause(simulation, 1700);
      throttleTimesMs.push(await job());
    }
    expect(throttleTimesMs.at(-1)).toBeLessThan(100);
    expect(await readAll(cluster.broker(1), JOBS, 0)).toHaveLength(130);
  }));

it('pipelined Produce requests are written at the rate of the quota', () =>
  underQuota(async ({ cluster, simulation, client }) => {
    for (let count = 0; count < 20; count += 1) produce(client).catch(() => undefined);
    await pause(simulation, SECONDS * 1000);
    expectQuota((await readAll(cluster.broker(1), JOBS, 0)).length);
  }));

it('a new Kafka connection is served although older ones keep the quota in debt', () =>
  underQuota(async ({ simulation, connect }) => {
    const keepProducing = async (client: RawKafkaClient): Promise<void> => {
      for (;;) await pause(simulation, (await produce(client)).throttleTimeMs);
    };
    const clients = await Promise.all(Array.from({ length: 5 }, connect));
    for (const client of clients) keepProducing(client).catch(() => undefined);
    await pause(simulation, 60_000);
    const sentMs = simulation.now;
    const { throttleTimeMs } = await produce(await connect());
    expect(simulation.now - sentMs).toBeLessThan(1000);
    // The debt is longer than the default request timeout of most clients.
    expect(throttleTimeMs).toBeGreaterThan(30_000);
  }));

it('a Kafka writer that keeps reconnecting does not starve one that waits', () =>
  underQuota(async ({ simulation, client, connect }) => {
    const endMs = simulation.now + 200_000;
    const waitsMs: number[] = [];
    const stay = async (): Promise<void> => {
      while (simulation.now < endMs) {
        waitsMs.push((await produce(client, 2000)).throttleTimeMs);
        await pause(simulation, waitsMs.at(-1)!);
      }
    };
    const reconnect = async (): Promise<void> => {
      while (simulation.now < endMs) {
        await using other = await connect();
        await produce(other, 2000);
        await pause(simulation, 500);
      }
    };
    await Promise.all([stay(), reconnect()]);
    expect(Math.max(...waitsMs)).toBeLessThan(20_000);
  }));
