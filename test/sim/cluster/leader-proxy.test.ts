// Goal: a broker that proxies requests for partitions that it does not lead behaves as their
// leaders would.
// Method: simulated brokers. Requests go to a broker that is not the leader.
import { expect, test } from 'vitest';
import { baseOffsetAt } from '../../../src/record/batch-header.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { batchOf, inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const TP = { topic: 't', partition: 0 };
const RECORDS = 5;

/**
 * Creates a topic and produces `RECORDS` records to it. Returns the broker ids, with the
 * partition's leader first.
 */
async function withRecords({ simulation, cluster }: World): Promise<[number, ...number[]]> {
  const asked = cluster.broker(cluster.ids[0]!);
  await asked.createTopic({ name: TP.topic, partitionCount: 1, replicationFactor: 3 });
  let leader = await leaderOf(asked, TP.topic);
  while (leader === undefined) {
    await pause(simulation, 50);
    leader = await leaderOf(asked, TP.topic);
  }
  for (let i = 0; i < RECORDS; i += 1) {
    const records = batchOf(`${i}`);
    await cluster.broker(leader).produce({ ...TP, acks: -1, records, timeoutMs: 1000 });
  }
  // Wait until all brokers are connected and know the commit offset.
  await pause(simulation, 2000);
  return [leader, ...cluster.ids.filter((id) => id !== leader)];
}

test("a read from a broker's local replica, whether leader or follower, returns only committed records", async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { cluster } = world;
    const [leader, ...others] = await withRecords(world);
    const known = async (id: number, offset: number): Promise<number[] | undefined> => {
      const request = { ...TP, offset, bytesMin: 1, bytesMax: 1e6, waitMsMax: 1000 };
      const found = await cluster.broker(id).own.fetchKnown(request);
      return found?.batches.map((batch) => baseOffsetAt(batch));
    };
    for (const id of cluster.ids) {
      expect(await known(id, 2)).toEqual([2, 3, 4]);
      expect(await known(id, RECORDS)).toBeUndefined();
      expect(await known(id, -1)).toBeUndefined();
    }
    for (const id of others) cluster.kill(id);
    const alone = { ...TP, acks: 1 as const, records: batchOf('alone'), timeoutMs: 1000 };
    expect((await cluster.broker(leader).own.produce(alone)).baseOffset).toBe(RECORDS);
    expect(await known(leader, RECORDS)).toBeUndefined();
  });
});

test('a DeleteRecords request sent to a broker that is not the leader advances the log start offset on all replicas', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { cluster } = world;
    const [, other] = await withRecords(world);
    expect(await cluster.broker(other!).deleteRecords({ ...TP, beforeOffset: 3 })).toBe(3);
    const { replicas } = await cluster.broker(other!).describePartition(TP);
    expect(replicas.map((one) => one.isReachable && one.logStartOffset)).toEqual([3, 3, 3]);
    const beyond = { ...TP, beforeOffset: 99 };
    await expect(cluster.broker(other!).deleteRecords(beyond)).rejects.toMatchObject({
      errorName: 'OFFSET_OUT_OF_RANGE',
    });
  });
});

test('a broker whose disk hangs still serves a fetch by proxying it to the leader', async () => {
  await inWorld({ brokers: 3, hasGateways: true }, async ({ simulation, cluster }) => {
    await cluster.broker(2).createTopic({ name: TP.topic, placed: [[2, 1, 3]] });
    const request = { ...TP, acks: -1 as const, timeoutMs: 5000 };
    await cluster.broker(2).produce({ ...request, records: batchOf('a record') });
    // Restart broker 1, so that it has no records cached in memory.
    await cluster.stopBroker(1);
    await cluster.startBroker(1);
    await pause(simulation, 3000);
    const network = simulation.network.node('client');
    const address = { host: hostOf(1), port: KAFKA_PORT };
    await using client = new RawKafkaClient(await network.connect(address));
    simulation.disk(hostOf(1)).stall(60_000);
    const startedMs = simulation.now;
    // Use Fetch version 11, as kafkajs does.
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 }];
    const answer = await client.ask('Fetch', 11, {
      maxWaitMs: 5000,
      minBytes: 1,
      maxBytes: 1e6,
      isolationLevel: 0,
      topics: [{ topic: TP.topic, partitions }],
    });
    expect(answer.responses[0]!.partitions[0]!.records?.length).toBeGreaterThan(0);
    expect(simulation.now - startedMs).toBeLessThan(1000);
  });
});
