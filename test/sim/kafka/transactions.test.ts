// Goal: a rejected transactional request gets the error code that Kafka returns for that request
// version, and leaves no partial result visible.
// Method: one simulated broker, and a client that sends individual Kafka protocol requests.
import { describe, expect, test } from 'vitest';
import { errorNameOf } from '../../../src/model/errors.ts';
import type { RequestDraft } from '../../../src/protocol/kafka/api-registry.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { batchSizeAt } from '../../../src/record/batch-header.ts';
import { isTransactionMarker } from '../../../src/record/transaction-marker.ts';
import type { SimClusterOptions } from '../../../src/sim/sim-cluster.ts';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { ProfiledClient } from '../../support/kafka-client-profiles.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';
import { valuesIn } from '../../support/transaction-world.ts';

const TP = { topic: 'orders', partition: 0 };
const SOFTWARE = { clientSoftwareName: 'sarama', clientSoftwareVersion: '1' };

interface Producer {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

const nameOf = (code: number): string => (code === 0 ? 'ok' : errorNameOf(code));

class Client {
  readonly raw: RawKafkaClient;

  private constructor(raw: RawKafkaClient) {
    this.raw = raw;
  }

  static async connect({ simulation }: World): Promise<Client> {
    const connection = await simulation.network
      .node('client')
      .connect({ host: 'broker-1', port: KAFKA_PORT });
    const client = new Client(new RawKafkaClient(connection));
    await client.raw.ask('ApiVersions', 3, SOFTWARE);
    return client;
  }

  async start(transactionalId: string, transactionTimeoutMs = 60_000): Promise<Producer> {
    const { errorCode, producerId, producerEpoch } = await this.raw.ask('InitProducerId', 4, {
      transactionalId,
      transactionTimeoutMs,
    });
    expect(nameOf(errorCode)).toBe('ok');
    return { transactionalId, producerId, producerEpoch };
  }

  async add(producer: Producer, version = 3, partitions = [0]): Promise<string[]> {
    const {
      resultsByTopicV3AndBelow: [topic],
    } = await this.raw.ask('AddPartitionsToTxn', version, {
      v3AndBelowTransactionalId: producer.transactionalId,
      v3AndBelowProducerId: producer.producerId,
      v3AndBelowProducerEpoch: producer.producerEpoch,
      v3AndBelowTopics: [{ name: TP.topic, partitions }],
    });
    return topic!.resultsByPartition.map(({ partitionErrorCode }) => nameOf(partitionErrorCode));
  }

  async write(
    { transactionalId, producerId: id, producerEpoch: epoch }: Producer,
    value: string,
    {
      version = 12,
      baseSequence = 0,
      ...others
    }: { version?: number; baseSequence?: number } & Partial<RequestDraft<'Produce'>> = {},
  ): Promise<string> {
    const builder = new BatchBuilder({
      kind: 'transactional',
      producer: { id, epoch, baseSequence },
    });
    builder.append({ key: null, value: new TextEncoder().encode(value), timestampMs: 1 });
    const topicData = [
      { name: TP.topic, partitionData: [{ index: 0, records: builder.finish() }] },
    ];
    const { responses } = await this.raw.ask('Produce', version, {
      transactionalId,
      acks: -1,
      timeoutMs: 5000,
      topicData,
      ...others,
    });
    return nameOf(responses[0]!.partitionResponses[0]!.errorCode);
  }

  async end(producer: Producer, committed: boolean, version = 5): Promise<string> {
    return nameOf((await this.raw.ask('EndTxn', version, { ...producer, committed })).errorCode);
  }

  async fetch(version: number, isolationLevel: number, maxWaitMs = 0) {
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }];
    const topics = [{ topic: TP.topic, partitions }];
    const { responses } = await this.raw.ask('Fetch', version, {
      maxWaitMs,
      minBytes: 1,
      isolationLevel,
      topics,
    });
    const { records, highWatermark, lastStableOffset, abortedTransactions } =
      responses[0]!.partitions[0]!;
    const batches: string[] = [];
    for (let at = 0; at < records!.length; at += batchSizeAt(records!, at)) {
      batches.push(isTransactionMarker(records!.subarray(at)) ? 'marker' : 'records');
    }
    return { batches, highWatermark, lastStableOffset, abortedTransactions };
  }
}

function withClient(
  script: (client: Client, world: World & { committed(): Promise<string[]> }) => Promise<void>,
  options: Partial<SimClusterOptions> = {},
): Promise<void> {
  return inWorld({ brokers: 1, hasGateways: true, ...options }, async (world) => {
    const broker = world.cluster.broker(1);
    await broker.createTopic({ name: TP.topic, partitionCount: 1, replicationFactor: 1 });
    const client = await Client.connect(world);
    await client.raw.ask('FindCoordinator', 3, { key: 'pay', keyType: 1 });
    await client.raw.ask('FindCoordinator', 3, { key: 'billing', keyType: 0 });
    await pause(world.simulation, 500);
    await script(client, { ...world, committed: () => valuesIn(broker, TP) });
  });
}

describe('a read-committed consumer', () => {
  test("blocks at an open transaction, and receives the transaction's records once the producer commits", () =>
    withClient(async (client, world) => {
      const producer = await client.start('pay');
      await client.write(producer, 'a');
      const reader = await Client.connect(world);
      const askedMs = world.simulation.now;
      expect(await reader.fetch(12, 1, 2000)).toMatchObject({
        batches: [],
        highWatermark: 1,
        lastStableOffset: 0,
      });
      expect(world.simulation.now - askedMs).toBeGreaterThanOrEqual(2000);
      const latest = async (isolationLevel: number) => {
        const topics = [{ name: TP.topic, partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
        const answer = await reader.raw.ask('ListOffsets', 5, {
          replicaId: -1,
          isolationLevel,
          topics,
        });
        return answer.topics[0]!.partitions[0]!.offset;
      };
      expect([await latest(0), await latest(1)]).toEqual([1, 0]);
      const waiting = reader.fetch(12, 1, 30_000);
      await client.end(producer, true);
      expect((await waiting).batches).toEqual(['records', 'marker']);
      expect(world.simulation.now - askedMs).toBeLessThan(3000);
    }));

  test('receives only the abort marker of an aborted transaction, without its records, and the abortedTransactions list is empty', () =>
    withClient(async (client) => {
      const producer = await client.start('pay');
      await client.write(producer, 'a');
      await client.end(producer, false);
      expect(await client.fetch(12, 1)).toEqual({
        batches: ['marker'],
        highWatermark: 2,
        lastStableOffset: 2,
        abortedTransactions: [],
      });
      expect((await client.fetch(12, 0)).batches).toEqual(['records', 'marker']);
    }));

  test('receives UNSTABLE_OFFSET_COMMIT from an OffsetFetch with requireStable while a transaction has a pending commit for that partition', () =>
    withClient(async (client) => {
      const producer = await client.start('pay');
      const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }];
      await client.raw.ask('TxnOffsetCommit', 5, {
        ...producer,
        groupId: 'billing',
        topics: [{ name: TP.topic, partitions }],
      });
      const fetched = async (requireStable: boolean) => {
        const topics = [{ name: TP.topic, partitionIndexes: [0] }];
        const answer = await client.raw.ask('OffsetFetch', 7, {
          groupId: 'billing',
          topics,
          requireStable,
        });
        const { errorCode, committedOffset } = answer.topics[0]!.partitions[0]!;
        return [nameOf(errorCode), committedOffset];
      };
      expect(await fetched(true)).toEqual(['UNSTABLE_OFFSET_COMMIT', -1]);
      expect(await fetched(false)).toEqual(['ok', -1]);
      await client.end(producer, true);
      expect(await fetched(true)).toEqual(['ok', 7]);
    }));
});

describe('bad input', () => {
  test('a fenced producer gets the error code that its request version supports', () =>
    withClient(async (client, world) => {
      const old = await client.start('pay');
      await client.write(old, 'old');
      await client.start('pay');
      expect(await client.add(old, 1)).toEqual(['INVALID_PRODUCER_EPOCH']);
      expect(await client.add(old, 2)).toEqual(['PRODUCER_FENCED']);
      expect(await client.write(old, 'late', { baseSequence: 1 })).toBe('INVALID_PRODUCER_EPOCH');
      expect(await client.end(old, true, 1)).toBe('INVALID_PRODUCER_EPOCH');
      expect(await client.end(old, true, 5)).toBe('PRODUCER_FENCED');
      const again = (version: number) =>
        client.raw.ask('InitProducerId', version, { ...old, transactionTimeoutMs: 1000 });
      expect(nameOf((await again(3)).errorCode)).toBe('INVALID_PRODUCER_EPOCH');
      expect(nameOf((await again(4)).errorCode)).toBe('PRODUCER_FENCED');
      expect(await world.committed()).toEqual([]);
    }));

  test('an unknown or empty transactional id and an out-of-range transaction timeout are rejected', () =>
    withClient(async (client) => {
      const unknown = { transactionalId: 'nobody', producerId: 77, producerEpoch: 0 };
      expect(await client.add(unknown)).toEqual(['INVALID_PRODUCER_ID_MAPPING']);
      expect(await client.write(unknown, 'a')).toBe('INVALID_PRODUCER_ID_MAPPING');
      expect(await client.end(unknown, true)).toBe('INVALID_PRODUCER_ID_MAPPING');
      const init = async (transactionalId: string, transactionTimeoutMs: number) =>
        nameOf(
          (await client.raw.ask('InitProducerId', 4, { transactionalId, transactionTimeoutMs }))
            .errorCode,
        );
      expect(await init('', 1000)).toBe('INVALID_REQUEST');
      expect(await init('x'.repeat(1001), 1000)).toBe('INVALID_REQUEST');
      expect(await init('pay', 0)).toBe('INVALID_TRANSACTION_TIMEOUT');
      expect(await init('pay', 900_001)).toBe('INVALID_TRANSACTION_TIMEOUT');
      expect((await client.fetch(12, 0)).highWatermark).toBe(0);
    }));

  test('a write to a partition that was not added to the transaction, or does not exist, is rejected', () =>
    withClient(async (client) => {
      const producer = await client.start('pay');
      expect(await client.add(producer, 3, [0, 9])).toEqual([
        'OPERATION_NOT_ATTEMPTED',
        'UNKNOWN_TOPIC_OR_PARTITION',
      ]);
      expect(await client.write(producer, 'a', { version: 10 })).toBe('INVALID_TXN_STATE');
      expect(await client.write(producer, 'a', { version: 11 })).toBe('TRANSACTION_ABORTABLE');
      expect(await client.write(producer, 'a', { acks: 1 })).toBe('INVALID_REQUIRED_ACKS');
      expect((await client.fetch(12, 0)).highWatermark).toBe(0);
    }));

  test('a produce request with a transactional producer id is rejected if its transactional id is wrong or missing', () =>
    withClient(async (client, world) => {
      const victim = await client.start('pay');
      await client.start('other');
      await client.write(victim, 'own');
      const forged = { baseSequence: 1 };
      expect(await client.write({ ...victim, transactionalId: 'other' }, 'forged', forged)).toBe(
        'INVALID_PRODUCER_ID_MAPPING',
      );
      expect(await client.write(victim, 'forged', { ...forged, transactionalId: null })).toBe(
        'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
      );
      await client.end(victim, true);
      expect(await world.committed()).toEqual(['own']);
    }));

  test('a commit after the transaction timeout is rejected, and the producer can continue after an abort', () =>
    withClient(async (client, world) => {
      const producer = await client.start('pay', 1000);
      await client.write(producer, 'late');
      await pause(world.simulation, 1001);
      expect(await client.end(producer, true)).toBe('PRODUCER_FENCED');
      const next = {
        ...producer,
        ...(await client.raw.ask('EndTxn', 5, { ...producer, committed: false })),
      };
      expect(await client.write(next, 'in time')).toBe('ok');
      expect(await client.end(next, true)).toBe('ok');
      expect(await world.committed()).toEqual(['in time']);
    }));

  test('aborting a timed-out transaction with EndTxn v4 fails with PRODUCER_FENCED', () =>
    withClient(async (client, world) => {
      const producer = await client.start('pay', 1000);
      await client.add(producer);
      await pause(world.simulation, 1001);
      expect(await client.end(producer, false, 4)).toBe('PRODUCER_FENCED');
      expect(await client.add(await client.start('pay'))).toEqual(['ok']);
    }));
});

test("an EndTxn request that arrives late on an old connection does not commit the producer's next transaction", () =>
  withClient(async (old, world) => {
    const producer = await old.start('pay');
    await old.add(producer);
    await old.write(producer, 'first', { version: 9 });
    // This connection never adds a partition to a transaction. So the broker can tell that its
    // EndTxn is stale only because the producer has since used a newer connection.
    const unused = await Client.connect(world);
    const client = await Client.connect(world);
    expect(await client.end(producer, true, 3)).toBe('ok');
    await client.add(producer);
    await client.write(producer, 'half of the second', { version: 9, baseSequence: 1 });
    await expect(old.end(producer, true, 3)).rejects.toThrow();
    await expect(unused.end(producer, true, 3)).rejects.toThrow();
    expect(await client.end(producer, false, 3)).toBe('ok');
    expect(await world.committed()).toEqual(['first']);
  }));

test('a batch that reuses the sequence numbers of an aborted batch is rejected instead of acknowledged as a duplicate', () =>
  withClient(async (client, world) => {
    const producer = await client.start('pay');
    await client.add(producer);
    await client.write(producer, 'a', { version: 7 });
    await client.end(producer, false, 1);
    await client.add(producer);
    expect(await client.write(producer, 'a', { version: 7 })).toBe('INVALID_TXN_STATE');
    expect(await client.write(producer, 'a', { version: 11 })).toBe('TRANSACTION_ABORTABLE');
    expect(await client.write(producer, 'b', { version: 11, baseSequence: 1 })).toBe('ok');
    // Batch "a" must still be rejected now that batch "b" has been written after it.
    expect(await client.write(producer, 'a', { version: 11 })).toBe('TRANSACTION_ABORTABLE');
    expect(await client.write(producer, 'b', { version: 11, baseSequence: 1 })).toBe('ok');
    await client.end(producer, true, 1);
    expect(await world.committed()).toEqual(['b']);
  }));

test("Kafka's tools find an open transaction in a partition, and abort it", () =>
  withClient(async (client) => {
    const producer = await client.start('pay');
    await client.write(producer, 'a');
    const topics = [{ name: TP.topic, partitionIndexes: [0] }];
    const described = await client.raw.ask('DescribeProducers', 0, { topics });
    expect(described.topics[0]!.partitions[0]!.activeProducers).toMatchObject([
      { currentTxnStartOffset: 0 },
    ]);
    const mark = async (changes: object) => {
      const marker = {
        ...producer,
        transactionResult: false,
        coordinatorEpoch: 0,
        topics,
        ...changes,
      };
      const { markers } = await client.raw.ask('WriteTxnMarkers', 1, { markers: [marker] });
      return nameOf(markers[0]!.topics[0]!.partitions[0]!.errorCode);
    };
    expect(await mark({ transactionResult: true })).toBe('CLUSTER_AUTHORIZATION_FAILED');
    expect(await mark({ producerEpoch: 5 })).toBe('INVALID_PRODUCER_EPOCH');
    expect(await mark({})).toBe('ok');
    expect(await client.fetch(12, 1)).toMatchObject({ batches: ['marker'], lastStableOffset: 2 });
  }));

test('ListTransactions returns only the ids that the broker coordinates', () =>
  inWorld({ brokers: 3, hasGateways: true }, async (world) => {
    await pause(world.simulation, 2000);
    const { nodeId } = await world.cluster.broker(1).findTransactionCoordinator('pay');
    await (await ProfiledClient.connect(world, 'librdkafka', { broker: nodeId })).start('pay');
    for (const broker of world.cluster.ids) {
      const { raw } = await ProfiledClient.connect(world, 'librdkafka', { broker });
      const request = { stateFilters: [], producerIdFilters: [] };
      expect(await raw.ask('ListTransactions', 0, request)).toMatchObject({
        errorCode: 0,
        transactionStates: broker === nodeId ? [{ transactionalId: 'pay' }] : [],
      });
    }
  }));
