// Goal: a consumer that reconnects can validate its position, even if the leader epoch has changed
// or the records that it read have been deleted.
// Method: restart the broker to start a new leader epoch, and then send raw Kafka protocol
// requests.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { batchOf } from '../../support/sim-broker.ts';

const TOPIC = 't';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { [TOPIC]: 1 } });
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function epochOf(client: KafkaClient): Promise<number> {
  const { topics } = await client.ask('Metadata', 7, { topics: [{ name: TOPIC }] });
  return topics[0]!.partitions[0]!.leaderEpoch;
}

async function endOf(client: KafkaClient, leaderEpoch: number): Promise<[number, number]> {
  const { topics } = await client.ask('OffsetForLeaderEpoch', 3, {
    topics: [{ topic: TOPIC, partitions: [{ partition: 0, leaderEpoch }] }],
  });
  const { leaderEpoch: epoch, endOffset } = topics[0]!.partitions[0]!;
  return [epoch, endOffset];
}

async function fetch(client: KafkaClient, fetchOffset: number, lastFetchedEpoch: number) {
  const partitions = [{ partition: 0, fetchOffset, lastFetchedEpoch, partitionMaxBytes: 1e6 }];
  const asked = { maxWaitMs: 0, minBytes: 0, maxBytes: 1e6, isolationLevel: 0 };
  const body = { ...asked, topics: [{ topic: TOPIC, partitions }] };
  return (await client.ask('Fetch', 12, body)).responses[0]!.partitions[0]!;
}

it('Fetch reports no divergence if lastFetchedEpoch is an epoch that has no records yet, or an epoch whose records were deleted', async () => {
  let first: number;
  {
    await using client = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
    first = await epochOf(client);
    const written = await client.ask('Produce', 9, {
      acks: -1,
      timeoutMs: 5000,
      topicData: [{ name: TOPIC, partitionData: [{ index: 0, records: batchOf('a', 'b', 'c') }] }],
    });
    expect(written.responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
  }
  await cluster.stop(1);
  await cluster.restart(1);
  await cluster.leaderOf(TOPIC);
  await using client = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
  const second = await epochOf(client);
  expect(second).toBeGreaterThan(first);
  expect(await endOf(client, second)).toEqual([second, 3]);
  const atEnd = await fetch(client, 3, second);
  expect([atEnd.errorCode, atEnd.divergingEpoch.epoch]).toEqual([0, -1]);

  const removed = await client.ask('DeleteRecords', 2, {
    timeoutMs: 5000,
    topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 3 }] }],
  });
  expect(removed.topics[0]!.partitions[0]!.lowWatermark).toBe(3);
  expect(await endOf(client, first)).toEqual([first, 3]);
  const afterRemoval = await fetch(client, 3, first);
  expect([afterRemoval.errorCode, afterRemoval.divergingEpoch.epoch]).toEqual([0, -1]);
});
