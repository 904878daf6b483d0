// Goal: Kafka's tools see the voters and observers of the metadata partition, and the progress of
// each.
// Method: a cluster in virtual time that one broker joins and another leaves. Requests go through
// the Kafka gateway.
import { describe, expect, test } from 'vitest';
import { uuid } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

const NO_ID = uuid('AAAAAAAAAAAAAAAAAAAAAA');

async function clientOf({ simulation }: World, id: number): Promise<RawKafkaClient> {
  const network = simulation.network.node('client');
  return new RawKafkaClient(await network.connect({ host: `broker-${id}`, port: KAFKA_PORT }));
}

async function quorum(client: RawKafkaClient) {
  const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
  const answer = await client.ask('DescribeQuorum', 2, { topics });
  const described = answer.topics[0]!.partitions[0]!;
  expect([answer.errorCode, described.errorCode]).toEqual([0, 0]);
  return described;
}

const idsOf = (replicas: readonly { readonly replicaId: number }[]) =>
  replicas.map(({ replicaId }) => replicaId).toSorted((a, b) => a - b);

describe('DescribeQuorum', () => {
  test('distinguishes voters from observers, and reports when each was last heard from', async () => {
    await inWorld({ brokers: 3, hasGateways: true }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.join(4);
      await pause(simulation, 5000);
      await using client = await clientOf(world, 1);
      const before = await quorum(client);
      expect([idsOf(before.currentVoters), idsOf(before.observers)]).toEqual([[1, 2, 3], [4]]);
      const all = [...before.currentVoters, ...before.observers];
      expect(new Set(all.map((one) => one.replicaDirectoryId)).size).toBe(4);
      const leader = all.find(({ replicaId }) => replicaId === before.leaderId)!;
      for (const { logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp } of all) {
        expect(logEndOffset).toBe(before.highWatermark);
        expect(leader.lastFetchTimestamp - lastFetchTimestamp).toBeLessThan(1000);
        expect(leader.lastCaughtUpTimestamp - lastCaughtUpTimestamp).toBeLessThan(1000);
      }
      await cluster.stopBroker(4);
      await pause(simulation, 10_000);
      const after = await quorum(client);
      const [gone] = after.observers;
      expect(gone!.replicaId).toBe(4);
      expect(gone!.logEndOffset).toBeGreaterThan(0);
      const now = after.currentVoters.find(({ replicaId }) => replicaId === after.leaderId)!;
      const silentMs = now.lastFetchTimestamp - gone!.lastFetchTimestamp;
      expect(silentMs).toBeGreaterThan(9000);
      expect(silentMs).toBeLessThan(12_000);
    });
  });
});

describe('AddRaftVoter and RemoveRaftVoter', () => {
  test('are rejected with an error that explains how to add or remove a broker', async () => {
    await inWorld({ brokers: 3, hasGateways: true }, async (world) => {
      await world.cluster.join(4);
      await pause(world.simulation, 5000);
      await using client = await clientOf(world, 2);
      const before = await quorum(client);
      const all = [...before.currentVoters, ...before.observers];
      const voterDirectoryId = (id: number) =>
        all.find(({ replicaId }) => replicaId === id)?.replicaDirectoryId ?? NO_ID;
      const add = (voterId: number, clusterId: string | null = null) =>
        client.ask('AddRaftVoter', 1, {
          clusterId,
          voterId,
          voterDirectoryId: voterDirectoryId(voterId),
          timeoutMs: 1000,
          listeners: [],
          ackWhenCommitted: true,
        });
      const remove = (voterId: number, directory = voterDirectoryId(voterId)) =>
        client.ask('RemoveRaftVoter', 0, {
          clusterId: null,
          voterId,
          voterDirectoryId: directory,
        });
      expect(await add(3)).toMatchObject({ errorCode: 126 });
      expect(await add(4)).toMatchObject({
        errorCode: 44,
        errorMessage: expect.stringContaining('up to metadata.voters'),
      });
      expect(await add(9)).toMatchObject({
        errorCode: 102,
        errorMessage: expect.stringContaining('npx flotilla broker join'),
      });
      expect(await add(4, 'another')).toMatchObject({ errorCode: 104 });
      expect(await remove(2)).toMatchObject({
        errorCode: 44,
        errorMessage: expect.stringContaining('npx flotilla broker remove 2'),
      });
      expect(await remove(4)).toMatchObject({ errorCode: 127 });
      expect(await remove(2, voterDirectoryId(3))).toMatchObject({ errorCode: 127 });
      expect(idsOf((await quorum(client)).currentVoters)).toEqual([1, 2, 3]);
    });
  });
});
