// Goal: readers that are stuck or on a thin link cause no gap for the consumers of another topic, and
// get all their records once they go on.
// Method: a simulated broker with the shares of 512 MiB and batches of real size. The memory suite
// has the whole table, with real processes.
import { expect, test } from 'vitest';
import { BrokerClient } from '../../../src/client/connection/broker-client.ts';
import { divideMemory, MEMORY_BYTES_LEAST } from '../../../src/config/memory-shares.ts';
import { KafkaSessions } from '../../../src/gateway/kafka/kafka-sessions.ts';
import { startKafkaGateway } from '../../../src/gateway/kafka/tcp-listener.ts';
import { listenerMemory } from '../../../src/gateway/memory/listener-memory.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { batchSizeAt, crcIsTrue } from '../../../src/record/batch-header.ts';
import { noMeter } from '../../../src/sim/observers.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { SpillFile } from '../../../src/gateway/memory/spill-file.ts';
import { SILENT } from '../../support/log-entries.ts';
import { GATEWAY_PORT } from '../../support/resuming-reader.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';
import { openGatewayOf } from '../../support/sim-clients.ts';

const HOST = hostOf(1);
const PORTS = { flotilla: GATEWAY_PORT, kafka: 9999 };
const SLOW_READERS = 50;
const BACKLOG = 2;
const WRITES = 10;
const GAP_MS_MAX = 2000;
type Protocol = keyof typeof PORTS;

interface Wanted {
  readonly topic: string;
  readonly count: number;
  /** The bytes of one fetch, or the credit. */
  readonly bytesMax: number;
  readonly minBytes?: number;
  readonly started?: (connection: Connection) => void;
}

/** Returns when each batch arrived. */
async function read(world: World, protocol: Protocol, name: string, wanted: Wanted) {
  const { topic, count, bytesMax, minBytes = 1, started } = wanted;
  const clock = world.simulation.clock(name);
  const network = world.simulation.network.node(name);
  const connection = await network.connect({ host: HOST, port: PORTS[protocol] });
  const arrivals: number[] = [];
  const take = (batch: Uint8Array): number => {
    expect(crcIsTrue(batch)).toBe(true);
    return arrivals.push(world.simulation.now);
  };
  if (protocol === 'kafka') {
    await using client = new RawKafkaClient(connection);
    started?.(connection);
    while (arrivals.length < count) {
      const partitions = [{ partition: 0, fetchOffset: arrivals.length, partitionMaxBytes: 1e8 }];
      const limits = { maxWaitMs: 20_000, minBytes, maxBytes: bytesMax, isolationLevel: 0 };
      const response = await client.ask('Fetch', 12, {
        ...limits,
        topics: [{ topic, partitions }],
      });
      const bytes = response.responses[0]!.partitions[0]!.records!;
      for (let at = 0; at < bytes.length; at += batchSizeAt(bytes, at))
        take(bytes.subarray(at, at + batchSizeAt(bytes, at)));
    }
    return arrivals;
  }
  const options = { clientName: name, requestTimeoutMs: 100_000, silenceMsMax: 100_000 };
  const client = new BrokerClient(connection, clock, options);
  await client.sendHello('0');
  await new Promise<void>((done, onEnded) => {
    const onRecords = (batches: readonly Uint8Array[]): void => {
      if (batches.map(take).includes(count)) done();
    };
    const credit = { creditBytes: bytesMax, creditRecords: count };
    client.subscribe({ topic, partition: 0, start: 'earliest', ...credit, onRecords, onEnded });
    started?.(connection);
  });
  await client.close();
  return arrivals;
}

async function openBroker(world: World): Promise<SpillFile> {
  const { simulation, cluster } = world;
  const [broker, clock] = [cluster.broker(1), simulation.clock(HOST)];
  const file = new SpillFile({ disk: simulation.disk(HOST), clock, directory: DATA_DIRECTORY });
  const memory = listenerMemory(clock, divideMemory(MEMORY_BYTES_LEAST), { file, logger: SILENT });
  await openGatewayOf(world, 1, broker, memory.responses);
  const sessions = new KafkaSessions(
    { autoCreatesTopics: false, memory, drainMs: 1000 },
    { broker, logger: SILENT, clock, meter: noMeter },
  );
  const network = simulation.network.node(HOST);
  await startKafkaGateway({ host: HOST, port: PORTS.kafka }, { network, sessions });
  for (const name of ['backlog', 'news'])
    await broker.createTopic({ name, partitionCount: 1, replicationFactor: 1 });
  return file;
}

test.each([
  ['stuck', 'flotilla'],
  ['stuck', 'kafka'],
  ['thin', 'flotilla'],
  ['patient', 'kafka'],
] as const)('%s readers on the %s protocol delay no other consumer', (kind, protocol) =>
  inWorld({ brokers: 1, virtualMsMax: 1e6 }, async (world) => {
    const { simulation, cluster } = world;
    const file = await openBroker(world);
    const write = (topic: string, bytes: number) => {
      const records = batchOf('x'.repeat(bytes));
      return cluster.broker(1).produce({ topic, partition: 0, acks: -1, records, timeoutMs: 5000 });
    };
    for (let batch = 0; batch < BACKLOG; batch += 1) await write('backlog', 1_000_000);
    const paused: Connection[] = [];
    const slow = Array.from({ length: SLOW_READERS }, (_, at) => {
      const link = simulation.network.link(HOST, `slow-${at}`);
      if (kind === 'thin') link.latencyUs = [200_000, 200_000];
      return read(world, protocol, `slow-${at}`, {
        topic: 'backlog',
        count: BACKLOG,
        bytesMax: 1e7,
        // The broker holds what it has found for such a fetch, and waits for more.
        minBytes: kind === 'patient' ? 1e7 : 1,
        started: (connection) => kind === 'stuck' && paused.push(connection) && connection.pause(),
      });
    });
    await pause(simulation, 1000);
    const healthy = (['flotilla', 'kafka'] as const).map((one) =>
      read(world, one, one, { topic: 'news', count: WRITES, bytesMax: 1e7 }),
    );
    const writtenMs: number[] = [];
    let fileBytes = 0;
    for (let at = 0; at < WRITES; at += 1) {
      writtenMs.push(simulation.now);
      await write('news', at % 2 === 0 ? 50_000 : 500_000);
      fileBytes = Math.max(fileBytes, file.bytes);
      await pause(simulation, 500);
    }
    const gaps = (await Promise.all(healthy)).flatMap((all) =>
      all.map((ms, at) => ms - writtenMs[at]!),
    );
    expect(Math.max(...gaps)).toBeLessThan(GAP_MS_MAX);
    if (kind !== 'patient') expect(fileBytes).toBeGreaterThan(0);
    for (const connection of paused) connection.resume();
    for (const arrivals of await Promise.all(slow)) expect(arrivals).toHaveLength(BACKLOG);
  }),
);
