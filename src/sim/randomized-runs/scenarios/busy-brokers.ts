/**
 * Floods a compacted topic while the disks are slow and the brokers' limits are small. The producers
 * are not idempotent, have several requests in flight, and resend what is rejected. Some of their
 * batches decompress to several MiB. They use both protocols, at the leader and at other brokers.
 */
import { BrokerClient } from '../../../client/connection/broker-client.ts';
import { BrokerError, errorNameOf } from '../../../model/errors.ts';
import { BatchBuilder } from '../../../record/batch-builder.ts';
import { compressSnappy, decompressSnappy, snappySlices } from '../../../record/codecs/snappy.ts';
import { installCodec } from '../../../record/compression.ts';
import { iterateRecords } from '../../../record/iterate-records.ts';
import { RawKafkaClient } from '../../raw-kafka-client.ts';
import { hostOf } from '../../sim-cluster.ts';
import { KAFKA_PORT, WEB_SOCKET_PORT } from '../../simulated-client-listeners.ts';
import { checkRefusal, noteBroken, pause, type SwarmWorld } from '../shared-simulation-state.ts';
import { epochsOf, scenarioOf, SYNCS_PER_WRITE, type Stage } from './gray-failures.ts';

const FLOOD = 'flood';
const PARTITIONS = 2;
const SNAPPY = 2;
const MIB = 1024 * 1024;
/** Long enough that no write times out, after which a resent write may be out of order. */
const TIMEOUT_MS = 120_000;
/** The last version that a broker forwards to the leader. */
const PRODUCE_VERSION = 9;

type Send = (partition: number, records: Uint8Array) => Promise<unknown>;

export const createBusyBrokers = scenarioOf(async (stage) => {
  const { world, clients, random } = stage;
  const { fleet, simulation, checks } = world;
  installCodec(SNAPPY, {
    compress: compressSnappy,
    decompress: decompressSnappy,
    decompressInSlices: snappySlices,
  });
  await fleet.broker(1).createTopic({
    name: FLOOD,
    partitionCount: PARTITIONS,
    replicationFactor: 3,
    configs: { 'cleanup.policy': 'compact' },
  });
  await clients.check(1000);
  const syncMs = random.integer(50, 600);
  const fault = `a flood of writes, and ${syncMs} ms per sync`;
  simulation.trace(`swarm: ${fault}`);
  world.scenarioFaults['write-flood'] += 1;
  const epochs = epochsOf(world);
  const disks = fleet.ids.map((id) => simulation.disk(hostOf(id)));
  for (const disk of disks) disk.syncDelayMs = syncMs;
  const names = Array.from({ length: random.integer(3, 6) }, (_, n) => `flood-${n}`);
  const sent = new Map<string, readonly number[]>();
  for (const name of names) {
    flood(stage, name).then(
      (counts) => sent.set(name, counts),
      (error: unknown) => noteBroken(world, error),
    );
  }
  while (sent.size < names.length)
    await clients.check(500, { fault, ms: SYNCS_PER_WRITE * syncMs });
  checks.progress.keptLeaders(fault, epochs, epochsOf(world));
  for (const disk of disks) disk.syncDelayMs = 0;
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    const keys = await keysOf(world, partition);
    for (const [name, counts] of sent) {
      const stored = keys.filter(([writer]) => writer === name).map(([, n]) => Number(n));
      checks.sendOrder.compare(name, `${FLOOD}/${partition}`, counts[partition]!, stored);
    }
  }
  await fleet.broker(1).deleteTopic(FLOOD);
});

/** Resolves with the number of records written to each partition. */
async function flood({ world }: Stage, name: string): Promise<readonly number[]> {
  const random = world.simulation.random(`swarm/${name}`);
  const host = hostOf(world.fleet.ids[random.integer(1, world.fleet.ids.length) - 1]!);
  const { send, close } = await (random.chance(0.5) ? overKafka : overWebSocket)(world, name, host);
  const inFlightMax = random.integer(2, 20);
  const largeChance = random.chance(0.5) ? 0.1 : 0;
  const inFlight = new Set<Promise<void>>();
  const counts = Array.from({ length: PARTITIONS }, () => 0);
  for (let left = random.integer(30, 60); left > 0; left -= 1) {
    const partition = random.integer(0, PARTITIONS - 1);
    const isLarge = random.chance(largeChance);
    const builder = new BatchBuilder(isLarge || random.chance(0.2) ? { compression: SNAPPY } : {});
    builder.append({
      key: new TextEncoder().encode(`${name} ${counts[partition]!++}`),
      value: new Uint8Array(isLarge ? random.integer(MIB, 3 * MIB) : random.integer(1, 40_000)),
      timestampMs: 1000,
    });
    const written: Promise<void> = sendUntilWritten(world, send, partition, builder.finish())
      .catch((error: unknown) => noteBroken(world, error))
      .finally(() => inFlight.delete(written));
    inFlight.add(written);
    if (inFlight.size >= inFlightMax) await Promise.race(inFlight);
    await pause(world, random.integer(0, 10));
  }
  await Promise.all(inFlight);
  close();
  return counts;
}

async function sendUntilWritten(
  world: SwarmWorld,
  send: Send,
  partition: number,
  batch: Uint8Array,
): Promise<void> {
  for (;;) {
    try {
      return void (await send(partition, batch.slice()));
    } catch (error) {
      checkRefusal(error, 'produce');
      await pause(world, 100);
    }
  }
}

interface Producer {
  readonly send: Send;
  readonly close: () => void;
}

async function overKafka(
  { simulation }: SwarmWorld,
  name: string,
  host: string,
): Promise<Producer> {
  const socket = await simulation.network.node(name).connect({ host, port: KAFKA_PORT });
  const client = new RawKafkaClient(socket);
  return {
    send: async (index, records) => {
      const { responses } = await client.ask('Produce', PRODUCE_VERSION, {
        acks: -1,
        timeoutMs: TIMEOUT_MS,
        topicData: [{ name: FLOOD, partitionData: [{ index, records }] }],
      });
      const { errorCode } = responses[0]!.partitionResponses[0]!;
      if (errorCode !== 0) throw new BrokerError(errorNameOf(errorCode));
    },
    close: () => client.close(),
  };
}

async function overWebSocket(
  { simulation }: SwarmWorld,
  name: string,
  host: string,
): Promise<Producer> {
  const socket = await simulation.network.node(name).connect({ host, port: WEB_SOCKET_PORT });
  const client = new BrokerClient(socket, simulation.clock(name), {
    clientName: name,
    requestTimeoutMs: TIMEOUT_MS,
    silenceMsMax: TIMEOUT_MS,
  });
  await client.sendHello('0');
  return {
    send: (partition, records) =>
      client.produce({ topic: FLOOD, partition, acks: -1, records, timeoutMs: TIMEOUT_MS }),
    close: () => socket.close('done'),
  };
}

/** Returns each record's writer and number, in log order. */
async function keysOf({ fleet }: SwarmWorld, partition: number): Promise<string[][]> {
  const keys: string[][] = [];
  const decoder = new TextDecoder();
  for (;;) {
    const { batches, highWatermark } = await fleet.broker(1).fetch({
      topic: FLOOD,
      partition,
      offset: keys.length,
      bytesMin: 1,
      bytesMax: 100_000,
      waitMsMax: 0,
    });
    for (const batch of batches) {
      for (const { key } of iterateRecords(batch))
        keys.push(decoder.decode(key ?? undefined).split(' '));
    }
    if (keys.length >= highWatermark) return keys;
  }
}
