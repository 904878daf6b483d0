// Goal: consumers that share a small response memory budget get every record, however they fetch,
// and release all of the memory.
// Method: a broker's Kafka gateway in virtual time. Its clients disconnect at random, including in
// the middle of a Fetch.
import { expect, test } from 'vitest';
import { startKafkaGateway } from '../../../src/gateway/kafka/tcp-listener.ts';
import { KafkaSessions } from '../../../src/gateway/kafka/kafka-sessions.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { RequestDraft } from '../../../src/protocol/kafka/api-registry.ts';
import { baseOffsetAt, batchSizeAt, lastOffsetDeltaAt } from '../../../src/record/batch-header.ts';
import { noMeter } from '../../../src/sim/observers.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import { SILENT } from '../../support/log-entries.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';
import { TinyMemories } from '../../support/tiny-memory.ts';

const SEEDS = Array.from({ length: Number(process.env['MEMORY_SEEDS'] ?? 1) }, (_, at) => at + 1);
const TOPIC = 't';
const PARTITIONS = 4;
const BATCHES = 60;
const BATCH_BYTES_MAX = 3000;
const PLACE = { host: 'broker-1', port: 9999 };
const LIMITS = { fetchBytesLeast: 2000, fetchBytesInFlight: 8000 };
/**
 * How long the test waits after the last fetch, so that the broker has time to release the memory
 * that it used for responses and prefetched records.
 */
const FORGOTTEN_MS = 15_000;
/**
 * The Fetch versions and session modes to test. Version 11 is included because kafkajs uses it, and
 * the broker prefetches records for clients that might be kafkajs.
 */
const READERS = [
  { version: 11, hasSession: false },
  { version: 12, hasSession: false },
  { version: 12, hasSession: true },
];

interface Reader {
  readonly version: number;
  readonly hasSession: boolean;
  readonly random: SimRandom;
}

/** Reads each partition to its end. */
async function readToEnds({ simulation }: World, ends: readonly number[], reader: Reader) {
  const { version, hasSession, random } = reader;
  const network = simulation.network.node(`client-${version}-${hasSession}`);
  const offsets = ends.map(() => 0);
  let client = new RawKafkaClient(await network.connect(PLACE));
  let session = { sessionId: 0, sessionEpoch: hasSession ? 0 : -1 };
  const request = (): RequestDraft<'Fetch'> => ({
    ...session,
    maxWaitMs: random.integer(0, 300),
    isolationLevel: 0,
    minBytes: random.integer(1, 3000),
    maxBytes: random.integer(1, 30_000),
    topics: [
      {
        topic: TOPIC,
        partitions: offsets.map((fetchOffset, partition) => {
          return { partition, fetchOffset, partitionMaxBytes: random.integer(1, 10_000) };
        }),
      },
    ],
  });
  for (let fetches = 0; offsets.some((offset, at) => offset < ends[at]!); fetches += 1) {
    expect(fetches).toBeLessThan(20 * BATCHES);
    if (random.chance(0.1)) {
      void client.ask('Fetch', version, request()).catch(() => undefined);
      await pause(simulation, random.integer(0, 30));
      client.close();
      client = new RawKafkaClient(await network.connect(PLACE));
      if (hasSession) session = { sessionId: 0, sessionEpoch: 0 };
    }
    const { sessionId, errorCode, responses } = await client.ask('Fetch', version, request());
    expect(errorCode).toBe(0);
    if (hasSession) {
      session = { sessionId, sessionEpoch: sessionId === 0 ? 0 : session.sessionEpoch + 1 };
    }
    for (const { partitionIndex, records } of responses.flatMap(({ partitions }) => partitions)) {
      const bytes = Buffer.from(records ?? []);
      for (let at = 0; at < bytes.length; at += batchSizeAt(bytes, at)) {
        expect(baseOffsetAt(bytes, at)).toBe(offsets[partitionIndex]);
        offsets[partitionIndex]! += lastOffsetDeltaAt(bytes, at) + 1;
      }
    }
  }
  client.close();
}

test.each(SEEDS)(
  'consumers that share a small response memory budget get every record, and all of the memory is released (seed %i)',
  async (seed) => {
    await inWorld({ brokers: 2, seed, virtualMsMax: 1e7 }, async (world) => {
      const { simulation, cluster } = world;
      const broker = cluster.broker(1);
      const random = new SimRandom(seed, 'readers');
      const memory = new TinyMemories({ isDiskFailing: false }).open(simulation, PLACE.host);
      const usedBytes = (): number => memory.responses.usedBytes;
      const clock = simulation.clock(PLACE.host);
      const sessions = new KafkaSessions(
        {
          autoCreatesTopics: false,
          memory,
          drainMs: 1000,
          limits: LIMITS,
        },
        {
          broker,
          logger: SILENT,
          clock,
          meter: noMeter,
        },
      );
      await startKafkaGateway(PLACE, { network: simulation.network.node(PLACE.host), sessions });
      await broker.createTopic({ name: TOPIC, partitionCount: PARTITIONS, replicationFactor: 2 });
      const ends = Array.from({ length: PARTITIONS }, () => 0);
      for (let batch = 0; batch < BATCHES; batch += 1) {
        const partition = random.integer(0, PARTITIONS - 1);
        const records = batchOf('x'.repeat(random.integer(1, BATCH_BYTES_MAX)));
        await broker.produce({ topic: TOPIC, partition, acks: -1, records, timeoutMs: 5000 });
        ends[partition]! += 1;
      }
      for (let partition = 0; partition < PARTITIONS; partition += 1) {
        await broker.transferLeadership({ topic: TOPIC, partition }, nodeId(1));
      }
      await pause(simulation, 1000);
      await Promise.all(READERS.map((one) => readToEnds(world, ends, { ...one, random })));
      await pause(simulation, FORGOTTEN_MS);
      expect(usedBytes()).toBe(0);
    });
  },
);
