// Goal: a compacted topic rejects records without a key and requests to delete records, and the
// errors explain why.
// Method: the tests send requests to two brokers over the Kafka protocol, over WebSocket and
// through the CLI.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { errorNameOf } from '../../../src/model/errors.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { flotilla } from '../../support/run-command.ts';

const GZIP = 1;
const TOPIC = 'table';
const PER_RECORD = 'The record has no key, which a compacted topic needs.';
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 2 });
  const client = await cluster.client();
  const configs = { 'cleanup.policy': 'compact' };
  await client.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 2, configs });
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

function batchOf(...keys: readonly (string | null)[]): Uint8Array {
  const builder = new BatchBuilder({ compression: GZIP });
  for (const key of keys) {
    const bytes = key === null ? null : new TextEncoder().encode(key);
    builder.append({ key: bytes, value: new Uint8Array(9), timestampMs: Date.now() });
  }
  return builder.finish();
}

test.each([1, 2])(
  "broker %i rejects a Kafka client's batch for a compacted topic, and the error lists the records that have no key",
  async (broker) => {
    await using client = await KafkaClient.connect(cluster.kafkaAddresses[broker - 1]!);
    // The test can produce to either broker, whichever one is the leader. For older Produce
    // versions such as v9, a follower forwards the request to the leader.
    const write = async (records: Uint8Array) => {
      const partitionData = [{ index: 0, records }];
      const topicData = [{ name: TOPIC, partitionData }];
      const { responses } = await client.ask('Produce', 9, {
        acks: -1,
        timeoutMs: 9000,
        topicData,
      });
      return responses[0]!.partitionResponses[0]!;
    };
    const refused = await write(batchOf('a', null, 'b', null));
    expect(errorNameOf(refused.errorCode)).toBe('INVALID_RECORD');
    expect(refused.errorMessage).toContain('Record 1 of the batch has no key');
    expect(refused.recordErrors).toEqual([
      { batchIndex: 1, batchIndexErrorMessage: PER_RECORD },
      { batchIndex: 3, batchIndexErrorMessage: PER_RECORD },
    ]);
    expect((await write(batchOf('a', 'b'))).errorCode).toBe(0);
  },
);

test.each([1, 2])(
  "broker %i rejects a WebSocket client's batch for a compacted topic, and the error lists the records that have no key",
  async (broker) => {
    const client = await cluster.client({ broker });
    const request = { topic: TOPIC, partition: 0, acks: -1, timeoutMs: 9000 } as const;
    await expect(client.produce({ ...request, records: batchOf('a', null) })).rejects.toMatchObject(
      {
        errorName: 'INVALID_RECORD',
        faultyRecords: [1],
      },
    );
  },
);

test('records of a compact-only topic cannot be deleted by offset', async () => {
  const leader = await cluster.leaderOf(TOPIC);
  await using client = await KafkaClient.connect(cluster.kafkaAddresses[leader - 1]!);
  const remove = async () => {
    const partitions = [{ partitionIndex: 0, offset: 1 }];
    const asked = { topics: [{ name: TOPIC, partitions }], timeoutMs: 9000 };
    const { topics } = await client.ask('DeleteRecords', 2, asked);
    return topics[0]!.partitions[0]!;
  };
  expect(errorNameOf((await remove()).errorCode)).toBe('POLICY_VIOLATION');
  const admin = await cluster.client();
  await admin.alterTopicConfig(TOPIC, { 'cleanup.policy': 'compact,delete' });
  await expect.poll(async () => (await remove()).lowWatermark).toBe(1);
  await admin.alterTopicConfig(TOPIC, { 'cleanup.policy': 'compact' });
});

test('the CLI explains that records for a compacted topic need a key', async () => {
  const env = { FLOTILLA_BROKERS: cluster.url };
  const plain = await flotilla(['produce', TOPIC], { env, input: 'a line\n' });
  expect([plain.code, plain.stderr]).toEqual([
    1,
    expect.stringContaining('Topic "table" is compacted, so each record needs a key.'),
  ]);
  const json = ['produce', TOPIC, '--format', 'json'];
  const some = await flotilla(json, { env, input: '{"value":"x"}\n' });
  expect(some.code).toBe(1);
  expect(some.stderr).toContain('has no key, which each record of a compacted topic needs');
  const keyed = await flotilla(json, { env, input: '{"key":"k","value":"x"}\n' });
  expect([keyed.code, keyed.stderr]).toEqual([0, expect.stringContaining('1 record')]);
});
