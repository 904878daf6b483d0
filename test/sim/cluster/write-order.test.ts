// Goal: a connection's writes are not stored behind later ones when it closes or leadership moves.
// Method: simulated brokers, and producers without idempotence that have several writes in flight.
import { describe, expect, it } from 'vitest';
import type { Acks } from '../../../src/api/broker-api.ts';
import { BrokerClient } from '../../../src/client/connection/broker-client.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { KAFKA_PORT, WEB_SOCKET_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';

const TP = { topic: TOPIC, partition: 0 };
const timeoutMs = 60_000;

interface Connection {
  readonly send: (value: string, acks: Acks) => Promise<unknown>;
  readonly close: () => void;
}

type Connect = (world: World, broker: number) => Promise<Connection>;

const overKafka: Connect = async ({ simulation }, broker) => {
  const address = { host: hostOf(broker), port: KAFKA_PORT };
  const client = new RawKafkaClient(await simulation.network.node('client').connect(address));
  return {
    send: (value, acks) => {
      const partitionData = [{ index: 0, records: [batchOf(value)] }];
      const topicData = [{ name: TOPIC, partitionData }];
      return client.ask('Produce', 7, { acks, timeoutMs, topicData });
    },
    close: () => client.close(),
  };
};

const overWebSocket: Connect = async ({ simulation }, broker) => {
  const address = { host: hostOf(broker), port: WEB_SOCKET_PORT };
  const socket = await simulation.network.node('client').connect(address);
  const client = new BrokerClient(socket, simulation.clock('client'), {
    clientName: 'test',
    requestTimeoutMs: timeoutMs,
    silenceMsMax: timeoutMs,
  });
  await client.sendHello('0');
  return {
    send: (value, acks) => client.produce({ ...TP, acks, timeoutMs, records: batchOf(value) }),
    close: () => socket.close('done'),
  };
};

/** Broker 1 leads the partition, and has room for only one large batch at a time. */
function withLeader(script: (world: World) => Promise<void>): Promise<void> {
  const limits = { host: { uncommittedBytesMax: 15_000 } };
  return inWorld({ brokers: 3, hasGateways: true, limits }, async (world) => {
    await world.cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
    await pause(world.simulation, 1000);
    await script(world);
  });
}

const large = (number: number): string => String(number).padEnd(10_000);
const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);
const stored = async ({ cluster }: World): Promise<number[]> =>
  (await readAll(cluster.broker(1), TOPIC)).map(Number);

/** Sends ten writes to slow disks, so that nine of them wait. */
async function sendTen(world: World, { send }: Connection, acks: Acks): Promise<void> {
  for (const id of world.cluster.ids) world.simulation.disk(hostOf(id)).syncDelayMs = 200;
  for (const number of upTo(10)) send(large(number), acks).catch(() => undefined);
  await pause(world.simulation, 50);
}

describe.each([
  ['Kafka', 'the leader', overKafka, 1],
  ['Kafka', 'another broker', overKafka, 2],
  ['WebSocket', 'the leader', overWebSocket, 1],
  ['WebSocket', 'another broker', overWebSocket, 2],
])('a %s connection to %s closes while its writes wait', (_, __, connect, broker) => {
  it('and they are not stored behind those of the next connection', () =>
    withLeader(async (world) => {
      const first = await connect(world, broker);
      await sendTen(world, first, -1);
      first.close();
      await (await connect(world, 1)).send(large(10), -1);
      await pause(world.simulation, 10_000);
      expect(await stored(world)).toEqual([0, 10]);
    }));

  it('and with acks=0 they are all stored', () =>
    withLeader(async (world) => {
      const connection = await connect(world, broker);
      await sendTen(world, connection, 0);
      connection.close();
      await pause(world.simulation, 10_000);
      expect(await stored(world)).toEqual(upTo(10));
    }));
});

it('the waiting writes that a killed broker forwarded are not stored behind later ones', () =>
  withLeader(async (world) => {
    await sendTen(world, await overWebSocket(world, 2), -1);
    world.cluster.kill(2, 'process');
    await (await overWebSocket(world, 1)).send(large(10), -1);
    await pause(world.simulation, 10_000);
    expect(await stored(world)).toEqual([0, 10]);
  }));

/** Calls `send` every 2 ms, while leadership moves from, past and to broker 1. */
async function sendDuringTransfers(
  { cluster, simulation }: World,
  send: (value: string) => Promise<unknown>,
): Promise<PromiseSettledResult<unknown>[]> {
  const outcomes: Promise<PromiseSettledResult<unknown>[]>[] = [];
  const sendSome = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left -= 1) {
      outcomes.push(Promise.allSettled([send(String(outcomes.length))]));
      await pause(simulation, 2);
    }
  };
  const transfer = (to: number) => cluster.broker(1).transferLeadership(TP, nodeId(to));
  await transfer(1);
  for (const to of [2, 3, 1]) {
    await sendSome(10);
    await Promise.all([transfer(to), sendSome(30)]);
  }
  return (await Promise.all(outcomes)).flat();
}

it('a leadership transfer stores a WebSocket write in order, or tells the client that it did not', () =>
  withLeader(async (world) => {
    const { send } = await overWebSocket(world, 1);
    const outcomes = await sendDuringTransfers(world, (value) => send(value, -1));
    const errors = outcomes.flatMap((one) => ('reason' in one ? [one.reason as BrokerError] : []));
    expect(errors.filter(({ written }) => written !== 'no')).toEqual([]);
    const acknowledged = upTo(outcomes.length).filter((at) => 'value' in outcomes[at]!);
    expect(await stored(world)).toEqual(acknowledged);
  }));

it.each([-1, 1, 0])(
  'a producer without idempotence keeps its order through leadership transfers (acks=%i)',
  (acks) =>
    ClientWorld.run({}, async (world) => {
      const producer = world.kafkaOn(1).producer({ idempotent: false });
      await producer.connect();
      const outcomes = await sendDuringTransfers(world, (value) =>
        producer.send({ topic: TOPIC, acks, messages: [{ value }] }),
      );
      await world.pause(1000);
      const numbers = await stored(world);
      // With acks=0, the client does not learn that the old leader has rejected a write.
      const expected = upTo(outcomes.length).filter((one) => acks !== 0 || numbers.includes(one));
      expect(numbers).toEqual(expected);
    }),
);
