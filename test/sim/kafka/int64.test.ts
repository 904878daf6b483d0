// Goal: a request with an extreme int64 value gets the same response as from Kafka, and the
// connection stays open.
// Method: simulated brokers. A JavaScript number cannot hold such values, so each request is
// encoded with a placeholder, whose bytes are then replaced.
import { expect, test } from 'vitest';
import type { Connection } from '../../../src/platform/network.ts';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { nameOf } from '../../support/kafka-gateway-world.ts';
import { A, B, GROUP, onStage, type Stage } from '../../support/transaction-stage.ts';

const N = 0x12_3456_789a_bcde;
const LARGEST = 2n ** 63n - 1n;
const SMALLEST = -(2n ** 63n);

function bytesOf(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
}

/**
 * Connects a client that replaces the placeholder `N` with `value` in every request that it sends.
 */
async function connect(stage: Stage, broker: number, value: bigint): Promise<RawKafkaClient> {
  const address = { host: `broker-${broker}`, port: KAFKA_PORT };
  const connection = await stage.simulation.network.node('client').connect(address);
  const send = connection.send.bind(connection);
  const patched: Connection['send'] = (chunks) => {
    const frame = Buffer.concat(chunks);
    for (let at; (at = frame.indexOf(bytesOf(BigInt(N)))) >= 0;) bytesOf(value).copy(frame, at);
    return send([frame]);
  };
  return new RawKafkaClient(Object.assign(connection, { send: patched }));
}

const fetchOf = (partitions: readonly { partition: number; fetchOffset: number }[]) => ({
  maxWaitMs: 100,
  minBytes: 1,
  maxBytes: 1e6,
  isolationLevel: 0,
  topics: [
    { topic: A.topic, partitions: partitions.map((one) => ({ ...one, partitionMaxBytes: 1e6 })) },
  ],
});

const timesOf = (timestamp: number) => ({
  replicaId: -1,
  isolationLevel: 0,
  topics: [{ name: A.topic, partitions: [{ partitionIndex: 0, timestamp }] }],
});

test('a fetch at the maximum int64 offset fails only for that partition, and a lookup of the maximum int64 timestamp finds no record', () =>
  onStage({ hasGateways: true, brokers: 1 }, async (stage) => {
    await stage.plain(A, 'a');
    await stage.plain(B, 'b');
    const client = await connect(stage, 1, LARGEST);
    const { topics } = await client.ask('ListOffsets', 7, timesOf(N));
    expect(topics[0]!.partitions).toMatchObject([{ errorCode: 0, offset: -1, timestamp: -1 }]);
    const both = [N, 0].map((fetchOffset, partition) => ({ partition, fetchOffset }));
    const { partitions } = (await client.ask('Fetch', 12, fetchOf(both))).responses[0]!;
    expect(partitions.map(nameOf)).toEqual(['OFFSET_OUT_OF_RANGE', 'ok']);
    expect(partitions[1]!.records!.length).toBeGreaterThan(0);
  }));

test.each([LARGEST, SMALLEST])(
  'every request gets a response even if its int64 fields hold the largest or smallest value (here %d)',
  (value) =>
    onStage({ hasGateways: true }, async (stage) => {
      await stage.plain(A, 'a');
      await stage.producer('pay');
      const { topicId } = await stage.located(A);
      const producer = { transactionalId: 'pay', producerId: N, producerEpoch: 0 };
      const name = A.topic;
      const offset = { partitionIndex: 0, committedOffset: N, committedMetadata: '' };
      const offsets = { groupId: GROUP, topics: [{ name, partitions: [offset] }] };
      const acknowledgementBatches = [{ firstOffset: N, lastOffset: N, acknowledgeTypes: [1] }];
      const shared = {
        groupId: 'queue',
        memberId: 'member',
        topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
      };
      const builder = new BatchBuilder();
      builder.append({ key: null, value: null, timestampMs: N });
      const topicData = [{ name, partitionData: [{ index: 0, records: builder.finish() }] }];
      // Send the requests to every broker, so that both leaders and non-leaders receive them. The
      // first requests use the same API versions as kafkajs, because a non-leader forwards that
      // client's requests to the leader.
      for (const broker of stage.cluster.ids) {
        const client = await connect(stage, broker, value);
        const responses = [
          await client.ask('Fetch', 11, fetchOf([{ partition: 0, fetchOffset: N }])),
          await client.ask('ListOffsets', 3, timesOf(N)),
          await client.ask('DeleteRecords', 1, {
            topics: [{ name, partitions: [{ partitionIndex: 0, offset: N }] }],
            timeoutMs: 1000,
          }),
          await client.ask('Produce', 7, { acks: -1, timeoutMs: 1000, topicData }),
          await client.ask('AddOffsetsToTxn', 1, { ...producer, groupId: GROUP }),
          await client.ask('AddPartitionsToTxn', 1, {
            v3AndBelowTransactionalId: 'pay',
            v3AndBelowProducerId: N,
            v3AndBelowProducerEpoch: 0,
            v3AndBelowTopics: [{ name, partitions: [0] }],
          }),
          await client.ask('TxnOffsetCommit', 1, { ...producer, ...offsets }),
          await client.ask('EndTxn', 1, { ...producer, committed: true }),
          await client.ask('InitProducerId', 4, { ...producer, transactionTimeoutMs: 1000 }),
          await client.ask('OffsetCommit', 4, { ...offsets, memberId: '', retentionTimeMs: N }),
          await client.ask('OffsetFetch', 5, { groupId: GROUP, topics: null }),
          await client.ask('ListTransactions', 1, {
            stateFilters: [],
            producerIdFilters: [N],
            durationFilter: N,
          }),
          await client.ask('WriteTxnMarkers', 1, {
            markers: [
              {
                ...producer,
                transactionResult: false,
                coordinatorEpoch: 0,
                topics: [{ name, partitionIndexes: [0] }],
              },
            ],
          }),
          await client.ask('AlterShareGroupOffsets', 0, {
            groupId: 'queue',
            topics: [{ topicName: name, partitions: [{ partitionIndex: 0, startOffset: N }] }],
          }),
          await client.ask('ShareFetch', 1, {
            ...shared,
            shareSessionEpoch: 0,
            maxWaitMs: 0,
            minBytes: 0,
            maxRecords: 1,
            batchSize: 1,
            forgottenTopicsData: [],
            topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }],
          }),
          await client.ask('ShareAcknowledge', 1, { ...shared, shareSessionEpoch: 1 }),
        ];
        // No response may contain error code -1 (UNKNOWN_SERVER_ERROR).
        expect(JSON.stringify(responses)).not.toMatch(/rrorCode":-1/);
      }
      expect(await stage.values(A)).toEqual(['a']);
    }),
);
