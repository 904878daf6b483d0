// Goal: a reader of a compacted partition gets the remaining records, and reaches the end with few
// requests.
// Method: simulated brokers with their gateways. The test decides which records are removed.
import { describe, expect, test } from 'vitest';
import type { ListOffsetsRequest } from '../../../src/api/broker-api.ts';
import { RangeReader } from '../../../src/cli/consume/range-reader.ts';
import { compileFormat } from '../../../src/cli/consume/output-formats.ts';
import { RecordOutput } from '../../../src/cli/consume/record-output.ts';
import { BrokerClient } from '../../../src/client/connection/broker-client.ts';
import { contextOf } from '../../../src/client/client-context.ts';
import { Kafka } from '../../../src/client/kafka.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import {
  baseOffsetAt,
  batchSizeAt,
  crcIsTrue,
  lastOffsetDeltaAt,
  readBatchHeader,
  recordsCountAt,
  replaceRecords,
} from '../../../src/record/batch-header.ts';
import { keepRecords } from '../../../src/record/key-filter.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { KAFKA_PORT, WEB_SOCKET_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import type { BatchFilter } from '../../../src/storage/log.ts';
import { compactWith } from '../../support/compaction.ts';
import { ProfiledClient } from '../../support/kafka-client-profiles.ts';
import { inWorld, keyedBatchOf, pause, type World } from '../../support/sim-broker.ts';

const TP = { topic: 'table', partition: 0 };
const SETTINGS = { 'journal.bytes': 0 };
const BATCHES = 12;
/** Records per batch. */
const RECORDS = 3;
const END = BATCHES * RECORDS;

const headerOnly = (batch: Uint8Array): Uint8Array => replaceRecords(batch, new Uint8Array(), 0, 0);

/**
 * Writes keyed records to a topic, compacts every replica with the filter `keptOf`, and then runs
 * `script`.
 *
 * Only closed segments can be compacted, so this function transfers leadership first. The new
 * leader appends a Raft control entry, which rolls the last segment that holds records.
 */
async function withTable(
  keptOf: BatchFilter,
  script: (world: World) => Promise<void>,
): Promise<void> {
  await inWorld({ brokers: 3, hasGateways: true, settings: SETTINGS }, async (world) => {
    const { cluster, simulation } = world;
    const configs = { 'segment.bytes': '1024', 'retention.ms': '-1' };
    const broker = cluster.broker(1);
    const { topicId } = await broker.createTopic({ name: TP.topic, placed: [[1, 2, 3]], configs });
    for (let n = 0; n < BATCHES; n += 1) {
      const records = keyedBatchOf(
        ...Array.from({ length: RECORDS }, (_, at): [string, string] => [
          `k${at}`,
          `${n * RECORDS + at}`.padEnd(400, ' '),
        ]),
      );
      await broker.produce({ ...TP, acks: -1, records, timeoutMs: 5000 });
    }
    await broker.transferLeadership(TP, nodeId(2));
    await pause(simulation, 500);
    for (const id of cluster.ids) {
      const replica = cluster.replica(id, partitionKey({ topicId, partition: 0 }))!;
      expect(replica.highWatermark).toBe(END);
      await compactWith(replica, keptOf);
    }
    await script(world);
  });
}

async function kafkaClient({ simulation }: World, id: number): Promise<RawKafkaClient> {
  const network = simulation.network.node('client');
  return new RawKafkaClient(await network.connect({ host: hostOf(id), port: KAFKA_PORT }));
}

interface Asked {
  readonly offset: number;
  readonly version?: number;
  readonly maxWaitMs?: number;
  readonly maxBytes?: number;
}

/** Returns the batches of the response. */
async function fetch(
  client: RawKafkaClient,
  { offset, version = 12, maxWaitMs = 1000, maxBytes = 1e6 }: Asked,
): Promise<Uint8Array[]> {
  const partition = { partition: 0, fetchOffset: offset, partitionMaxBytes: maxBytes };
  const { responses } = await client.ask('Fetch', version, {
    maxWaitMs,
    minBytes: 1,
    maxBytes: 1e6,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic: TP.topic, partitions: [{ ...partition, currentLeaderEpoch: -1 }] }],
  });
  const [answer] = responses[0]!.partitions;
  expect(answer).toMatchObject({ errorCode: 0, highWatermark: END });
  const { records } = answer!;
  const batches: Uint8Array[] = [];
  for (let at = 0; at < (records?.length ?? 0);) {
    const size = batchSizeAt(records!, at);
    batches.push(records!.subarray(at, at + size));
    at += size;
  }
  return batches;
}

const endOf = (batch: Uint8Array): number => baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;

describe('a Kafka client', () => {
  test('that fetches an offset that compaction has removed gets the next remaining batch', async () => {
    await withTable(
      (batch) => (baseOffsetAt(batch) === 27 ? batch : undefined),
      async (world) => {
        await using client = await kafkaClient(world, 2);
        for (const offset of [0, 17, 26, 27, 29]) {
          const [first] = await fetch(client, { offset });
          expect(baseOffsetAt(first!)).toBe(27);
        }
      },
    );
  });

  test('gets an empty batch that ends at the high watermark if compaction has removed all records from its offset on', async () => {
    await withTable(
      (batch) => (baseOffsetAt(batch) === 0 ? batch : undefined),
      async (world) => {
        await using client = await kafkaClient(world, 2);
        const startedMs = world.simulation.now;
        for (const offset of [3, 20, END - 1]) {
          const batches = await fetch(client, { offset });
          expect(batches.map((batch) => endOf(batch))).toEqual([END]);
          expect(batches.map((batch) => recordsCountAt(batch))).toEqual([0]);
        }
        expect(world.simulation.now - startedMs).toBeLessThan(100);
        expect(await fetch(client, { offset: END })).toEqual([]);
        expect(world.simulation.now - startedMs).toBeGreaterThan(900);
      },
    );
  });

  test('skips batches that compaction has emptied, and receives the next batch that has records', async () => {
    await withTable(
      (batch) => (baseOffsetAt(batch) === 27 ? batch : headerOnly(batch)),
      async (world) => {
        await using client = await kafkaClient(world, 2);
        for (const maxBytes of [1, 100, 1e6]) {
          const batches = await fetch(client, { offset: 0, maxBytes });
          expect(batches.map((batch) => baseOffsetAt(batch))).toEqual([27]);
        }
        expect(
          (await fetch(client, { offset: 30, maxBytes: 1 })).map((batch) => endOf(batch)),
        ).toEqual([END]);
      },
    );
  });

  test('that reports no software name receives an empty batch when compaction has removed the end of the log', async () => {
    await withTable(
      (batch) => (baseOffsetAt(batch) === 0 ? batch : undefined),
      async (world) => {
        for (const name of ['aiokafka', 'sarama for Kafka 2.0'] as const) {
          const { raw, profile } = await ProfiledClient.connect(world, name, { broker: 2 });
          const batches = await fetch(raw, { offset: 3, version: profile.Fetch });
          expect(batches.map((batch) => recordsCountAt(batch))).toEqual([0]);
        }
        // kafka-go would rewind to the start if it received an empty batch.
        const { raw } = await ProfiledClient.connect(world, 'kafka-go', { broker: 2 });
        const [skipped] = await fetch(raw, { offset: 3, version: 10 });
        expect([...iterateRecords(skipped!)].map(({ offset }) => offset)).toEqual([2]);
        expect(endOf(skipped!)).toBe(END);
      },
    );
  });

  test('reaches the log end offset even if compaction has removed the last records', async () => {
    await withTable(
      (batch) => (baseOffsetAt(batch) === 0 ? batch : undefined),
      async (world) => {
        // Fetch from the leader, and also from a broker that has to forward the request to the
        // leader.
        for (const id of [2, 3]) {
          await using client = await kafkaClient(world, id);
          const startedMs = world.simulation.now;
          const [control, ...others] = await fetch(client, { offset: 3, version: 11 });
          expect(others).toEqual([]);
          expect(readBatchHeader(control!)).toMatchObject({
            attributes: 0x30,
            baseOffset: END - 1,
          });
          expect(crcIsTrue(control!)).toBe(true);
          const [record] = [...iterateRecords(control!)];
          expect(record).toMatchObject({ offset: END - 1, key: Uint8Array.of(0, 0, 0, 1) });
          await using python = await kafkaClient(world, 2);
          const [earlier] = await fetch(python, { offset: 3, version: 4 });
          expect([...iterateRecords(earlier!)].map(({ offset }) => offset)).toEqual([2]);
          expect(endOf(earlier!)).toBe(END);
          expect(world.simulation.now - startedMs).toBeLessThan(500);
        }
      },
    );
  });

  test('is not sent a batch in which compaction has left no records at or after the fetch offset', async () => {
    const firstKey = [{ bytes: new TextEncoder().encode('k0'), isExact: false }];
    await withTable(
      (batch) => keepRecords(batch, firstKey),
      async (world) => {
        await using client = await kafkaClient(world, 2);
        expect(
          (await fetch(client, { offset: 4, maxBytes: 1 })).map((batch) => baseOffsetAt(batch)),
        ).toEqual([6]);
        expect((await fetch(client, { offset: END - 2 })).map((batch) => endOf(batch))).toEqual([
          END,
        ]);
      },
    );
  });
});

/** Creates the public client, as an application would. */
function flotillaIn(world: World): Kafka {
  return new Kafka(...clientArguments(world));
}

function clientArguments({ simulation, cluster }: World): Parameters<typeof contextOf> {
  const network = simulation.network.node('app');
  return [
    { brokers: cluster.ids.map((id) => `ws://${hostOf(id)}:${WEB_SOCKET_PORT}`), logLevel: 0 },
    {
      clock: simulation.clock('app'),
      random: simulation.random('app'),
      createSocket: (url) =>
        network.connect({ host: new URL(url).hostname, port: WEB_SOCKET_PORT }),
      logCreator: () => () => undefined,
      toBytes: (bytes) => Buffer.from(bytes),
    },
  ];
}

test('compaction does not change the log start and end offsets, and a timestamp lookup finds the first remaining record', async () => {
  await withTable(
    (batch) => (baseOffsetAt(batch) === 27 ? batch : undefined),
    async ({ cluster }) => {
      const list = async (at: ListOffsetsRequest['at']): Promise<number | undefined> =>
        (await cluster.broker(1).listOffsets({ ...TP, at })).offset;
      expect(await list({ kind: 'earliest' })).toBe(0);
      expect(await list({ kind: 'latest' })).toBe(END);
      expect(await list({ kind: 'timestamp', timestampMs: 1 })).toBe(27);
      expect(await list({ kind: 'record', from: 5 })).toBe(27);
      expect(await list({ kind: 'record', from: 30 })).toBeUndefined();
    },
  );
});

test('"consume -e" exits even if compaction has removed the last records of the log', async () => {
  await withTable(
    (batch) => (baseOffsetAt(batch) === 0 ? batch : undefined),
    async (world) => {
      let text = '';
      const output = new RecordOutput({
        recordsMax: Number.POSITIVE_INFINITY,
        format: compileFormat('%o '),
        write: async (bytes) => void (text += new TextDecoder().decode(bytes)),
      });
      const reader = new RangeReader(contextOf(...clientArguments(world)), {
        topic: TP.topic,
        ranges: new Map([[0, { start: 0, end: END }]]),
        exitAtEnd: true,
        readUncommitted: false,
        output,
        printNotice: (line) => (text += line),
      });
      await reader.run(new AbortController().signal);
      expect(text).toBe('0 1 2 ');
    },
  );
});

describe('a consumer of flotilla/client', () => {
  test('silently skips the offsets that compaction has removed, and commits the end offset even if the last records were removed', async () => {
    await withTable(
      (batch) => (baseOffsetAt(batch) % 15 === 0 ? batch : undefined),
      async (world) => {
        const kafka = flotillaIn(world);
        const consumer = kafka.consumer({ groupId: 'readers' });
        const events: string[] = [];
        for (const event of [consumer.events.GAP, consumer.events.CRASH]) {
          consumer.on(event, ({ type }) => events.push(type));
        }
        const offsets: number[] = [];
        await consumer.connect();
        await consumer.subscribe({ topics: [TP.topic], fromBeginning: true });
        await consumer.run({
          autoCommitInterval: 100,
          eachMessage: async ({ message }) => void offsets.push(Number(message.offset)),
        });
        await pause(world.simulation, 5000);
        expect(offsets).toEqual([0, 1, 2, 15, 16, 17, 30, 31, 32]);
        expect(events).toEqual([]);
        const admin = kafka.admin();
        await admin.connect();
        const [found] = await admin.fetchOffsets({ groupId: 'readers', topics: [TP.topic] });
        expect(found!.partitions).toMatchObject([{ partition: 0, offset: String(END) }]);
        await Promise.all([admin.disconnect(), consumer.disconnect()]);
      },
    );
  });

  test('never receives a batch without messages', async () => {
    await withTable(
      () => undefined,
      async (world) => {
        const consumer = flotillaIn(world).consumer({ groupId: 'readers' });
        const batches: number[] = [];
        await consumer.connect();
        await consumer.subscribe({ topics: [TP.topic], fromBeginning: true });
        await consumer.run({
          eachBatch: async ({ batch }) => void batches.push(batch.messages.length),
        });
        await pause(world.simulation, 5000);
        await world.cluster
          .broker(1)
          .produce({ ...TP, acks: -1, records: keyedBatchOf(['k', 'v']), timeoutMs: 5000 });
        await pause(world.simulation, 1000);
        expect(batches).toEqual([1]);
        await consumer.disconnect();
      },
    );
  });
});

test('kafka.read() with until: "now" finishes even if compaction has removed the last records of the log, with or without a key filter', async () => {
  await withTable(
    (batch) => (baseOffsetAt(batch) === 0 ? batch : undefined),
    async (world) => {
      const kafka = flotillaIn(world);
      const offsets: number[] = [];
      for (const filter of [{}, { key: 'k1' }, { key: 'missing' }]) {
        for await (const { offset } of kafka.read(TP.topic, { until: 'now', ...filter })) {
          offsets.push(Number(offset));
        }
      }
      expect(offsets).toEqual([0, 1, 2, 1]);
      const table = kafka.table(TP.topic);
      await table.ready;
      expect([...table.keys()]).toEqual(['k0', 'k1', 'k2']);
      await table.close();
    },
  );
});

describe('a subscription', () => {
  test('advances to the log end offset even if compaction has removed the last records', async () => {
    await withTable(
      (batch) => (baseOffsetAt(batch) === 0 ? batch : undefined),
      async (world) => {
        const { simulation } = world;
        const network = simulation.network.node('app');
        const socket = await network.connect({ host: hostOf(1), port: WEB_SOCKET_PORT });
        const client = new BrokerClient(socket, simulation.clock('app'), {
          clientName: 'app',
          requestTimeoutMs: 3000,
          silenceMsMax: 60_000,
        });
        await client.sendHello('0');
        const pushed: { ends: number[]; continuity: string }[] = [];
        const { started } = client.subscribe({
          ...TP,
          start: 'earliest',
          creditBytes: 1e6,
          creditRecords: 1000,
          onRecords: (batches, { continuity }) =>
            pushed.push({
              ends: batches.map((batch) => endOf(batch)),
              continuity: continuity.kind,
            }),
          onEnded: (error) => pushed.push({ ends: [], continuity: error.message }),
        });
        expect(await started).toMatchObject({ startOffset: 0, highWatermark: END });
        await pause(simulation, 20_000);
        expect(pushed).toEqual([
          { ends: [RECORDS], continuity: 'contiguous' },
          { ends: [END], continuity: 'contiguous' },
        ]);
        await client.close();
      },
    );
  });
});
