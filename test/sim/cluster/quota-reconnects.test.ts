// Goal: a client cannot exceed a byte rate quota by reconnecting, on any listener.
// Method: simulated brokers, and a client that opens a new connection every second.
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
      consumer.on(consumer.events.FETCH_START, () => (starts += 1));
      consumer.assign([{ topic: TOPIC, partition: 0, offset: '0' }]);
      await consumer.run({ eachMessage: async () => void (records += 1) });
      await world.pause(1000);
      await consumer.disconnect();
    }
    expect(starts).toBe(SECONDS);
    expectQuota(records);
  }));

it.each(['Fetch', 'Produce'] as const)('a %s on a new Kafka connection waits for the debt', (api) =>
  atGateway(async ({ cluster, simulation, connect }) => {
    const broker = cluster.broker(1);
    await broker.produce({
      topic: JOBS,
      partition: 1,
      acks: -1,
      records: batch(),
      timeoutMs: 5000,
    });
    await broker.ask(changeQuotas, QUOTA);
    await pause(simulation, 1000);
    const ask = (client: RawKafkaClient): Promise<unknown> =>
      api === 'Produce'
        ? produce(client)
        : client.ask('Fetch', 11, {
            maxWaitMs: 0,
            minBytes: 0,
            maxBytes: 1e6,
            isolationLevel: 0,
            topics: [
              {
                topic: JOBS,
                partitions: [{ partition: 1, fetchOffset: 0, partitionMaxBytes: 1e6 }],
              },
            ],
          });
    let answers = 0;
    for (const endMs = simulation.now + SECONDS * 1000; simulation.now < endMs; answers += 1) {
      await using client = await connect();
      await ask(client);
      await pause(simulation, 1000);
    }
    expect(answers).toBeLessThanOrEqual(4);
    expectQuota(api === 'Fetch' ? answers : (await readAll(broker, JOBS, 0)).length);
  }),
);

it('a new Kafka connection is served although older ones keep the quota in debt', () =>
  atGateway(async ({ cluster, simulation, connect }) => {
    await cluster.broker(1).ask(changeQuotas, QUOTA);
    await pause(simulation, 1000);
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

/** Lets long-lived and reconnecting producers compete for ten minutes. Returns each write's wait. */
async function compete(
  { cluster, simulation, connect }: GatewayWorld,
  { staying, reconnecting, bytes }: Record<'staying' | 'reconnecting' | 'bytes', number>,
): Promise<Record<'oldWaitsMs' | 'newWaitsMs', number[]>> {
  await cluster.broker(1).ask(changeQuotas, QUOTA);
  await pause(simulation, 1000);
  const endMs = simulation.now + 600_000;
  const [oldWaitsMs, newWaitsMs] = [[] as number[], [] as number[]];
  const stay = async (): Promise<void> => {
    await using client = await connect();
    while (simulation.now < endMs) {
      const { throttleTimeMs } = await produce(client, bytes);
      oldWaitsMs.push(throttleTimeMs);
      await pause(simulation, throttleTimeMs);
    }
  };
  const reconnect = async (): Promise<void> => {
    await pause(simulation, 60_000);
    while (simulation.now < endMs) {
      await using client = await connect();
      const sentMs = simulation.now;
      await produce(client, bytes);
      newWaitsMs.push(simulation.now - sentMs);
    }
  };
  await Promise.all([
    ...Array.from({ length: staying }, stay),
    ...Array.from({ length: reconnecting }, reconnect),
  ]);
  return { oldWaitsMs, newWaitsMs };
}

it('a client that keeps reconnecting leaves a part of the quota to an older connection', () =>
  atGateway(async (world) => {
    const { oldWaitsMs, newWaitsMs } = await compete(world, {
      staying: 1,
      reconnecting: 1,
      bytes: 2000,
    });
    expect(Math.max(...oldWaitsMs)).toBeLessThan(20_000);
    expect(newWaitsMs.length).toBeGreaterThan(100);
    // The quota allows 300 records in this time.
    expect(oldWaitsMs.length + newWaitsMs.length).toBeLessThan(310);
  }, LONG));

it('sharing the quota does not make new connections wait for their request timeout', () =>
  atGateway(async (world) => {
    const { newWaitsMs } = await compete(world, { staying: 3, reconnecting: 4, bytes: 5000 });
    expect(Math.max(...newWaitsMs)).toBeLessThan(30_000);
  }, LONG));
