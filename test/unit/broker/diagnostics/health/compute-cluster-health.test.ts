// Goal: the health check gives accurate reasons why a cluster is unhealthy. Each reason is one
// sentence, and the number of reasons is limited.
// Method: the test builds a metadata image, and tells simulated brokers the leader and in-sync
// replicas of each partition.
import { describe, expect, test } from 'vitest';
import { clusterHealthOf } from '../../../../../src/broker/diagnostics/health/compute-cluster-health.ts';
import type { HealthQueries } from '../../../../../src/broker/diagnostics/health/health-queries.ts';
import { METADATA_PARTITION } from '../../../../../src/cluster/metadata/metadata-partition.ts';
import type { MultiRaftHost } from '../../../../../src/host/multi-raft-host.ts';
import { MetadataImage } from '../../../../../src/metadata/metadata-image.ts';
import { encodeSnapshot } from '../../../../../src/metadata/metadata-snapshot-codec.ts';
import { nodeId, term } from '../../../../../src/model/ids.ts';
import { introduce, replicaIdOf, startHost } from '../../../../support/host-rig.ts';
import { hostOf, idOf, PEER_PORT } from '../../../../support/peer-rig.ts';
import type { Clock } from '../../../../../src/platform/clock.ts';
import { simulatedWorld, sleep, until } from '../../../../support/worlds.ts';

const TOPIC_ID = idOf('D', 500);

function imageOf(partitionCount: number): MetadataImage {
  const replicas = [1, 2].map(replicaIdOf);
  const brokers = [1, 2].map((id) => ({
    ...replicaIdOf(id),
    host: hostOf(id),
    httpPort: 8080,
    peerPort: PEER_PORT,
  }));
  const partitions = Array.from({ length: partitionCount }, () => replicas);
  const topics = [{ topicId: TOPIC_ID, name: 'orders', partitions, configs: new Map() }];
  return MetadataImage.fromSnapshot(
    encodeSnapshot({
      brokers,
      topics,
      nextProducerId: 0,
      formerTopics: [],
      level: 0,
      generation: 0,
      brokerStates: [],
      entries: [],
    }),
  );
}

function learn(host: MultiRaftHost, partition: number, inSync: readonly number[]): void {
  const id = { topicId: TOPIC_ID, partition };
  const row = { id, term: term(1), leader: nodeId(1), inSync: inSync.map(nodeId) };
  host.leadership.learn(row);
}

async function play(
  script: (host: MultiRaftHost, other: MultiRaftHost, clock: Clock) => Promise<void>,
): Promise<void> {
  const { simulation, clock } = simulatedWorld();
  const work = async (): Promise<void> => {
    const host = await startHost(simulation, 1);
    const other = await startHost(simulation, 2);
    introduce(other, [1, 2]);
    introduce(host, [1, 2]);
    await sleep(clock, 500);
    const leader = { leader: nodeId(1), inSync: [nodeId(1)] };
    host.leadership.learn({ id: METADATA_PARTITION, term: term(1), ...leader });
    await script(host, other, clock);
    await host.stop();
    await other.stop();
  };
  await simulation.run(work());
}

const nothing = (): Promise<undefined> => Promise.resolve(undefined);
const noFault: HealthQueries = {
  startOf: (id) => `start ${id}`,
  faultOf: nothing,
  metadataFaultOf: nothing,
  stateOf: async () => ({}),
  notReady: () => [],
  isRecovering: false,
  votersMax: 3,
  gate: { status: 'current', isCutOff: false } as const,
  self: nodeId(1),
  connectivity: { isBehind: () => false, isReached: () => false, unlinkedLeader: () => undefined },
  replicasOf: () => Promise.resolve([]),
};

describe('the cluster health report', () => {
  test('is healthy when all brokers are connected and all partitions have a leader and are in sync', async () => {
    await play(async (host) => {
      learn(host, 0, [1, 2]);
      learn(host, 1, [1, 2]);
      expect(await clusterHealthOf(imageOf(2), host, noFault)).toEqual({
        isHealthy: true,
        reasons: [],
        brokersConnected: 2,
        brokersKnown: 2,
        partitions: 2,
        partitionsWithoutLeader: 0,
        partitionsUnderReplicated: 0,
      });
    });
  });

  test('is unhealthy when a broker is down, or a partition is leaderless or under-replicated', async () => {
    await play(async (host, other, clock) => {
      learn(host, 1, [1]);
      await other.stop();
      await until(clock, () => !host.peers.isConnected(nodeId(2)));
      expect(await clusterHealthOf(imageOf(2), host, noFault)).toEqual({
        isHealthy: false,
        reasons: [
          'Writes to orders/0 are failing: it has no leader.',
          `Broker 2 on ${hostOf(2)} cannot be reached.`,
          'orders/1 is missing its replica on broker 2.',
        ],
        // The suggested command for each reason above. Only the unreachable broker has one.
        commands: ['', 'start 2', ''],
        problems: [
          { kind: 'no-leader', subject: 'cluster', text: expect.any(String) },
          { kind: 'broker-down', subject: 'broker 2', text: expect.any(String), next: 'start 2' },
          { kind: 'replicas-missing', subject: 'broker 2', text: expect.any(String) },
        ],
        brokersConnected: 1,
        brokersKnown: 2,
        partitions: 2,
        partitionsWithoutLeader: 1,
        partitionsUnderReplicated: 1,
      });
    });
  });

  test("includes a broker's reason for being out of sync, and requests it only once for all of that broker's partitions", async () => {
    await play(async (host) => {
      learn(host, 0, [1]);
      learn(host, 1, [1]);
      const asked: string[] = [];
      const { reasons } = await clusterHealthOf(imageOf(2), host, {
        ...noFault,
        faultOf: async (broker, tp) => {
          asked.push(`${broker} ${tp.topic}/${tp.partition}`);
          return 'the disk of /data is full; free some room there';
        },
      });
      expect(asked).toEqual(['2 orders/0']);
      expect(reasons).toEqual([
        'Broker 2, orders/0: the disk of /data is full; free some room there.',
        'orders/0 and orders/1 are missing their replicas on broker 2.',
      ]);
    });
  });

  test('is unhealthy when a leader rejects writes, even if all replicas are in sync', async () => {
    await play(async (host) => {
      learn(host, 0, [1, 2]);
      learn(host, 1, [1, 2]);
      const reason = 'the disk of /data is full; free some room there';
      const { isHealthy, reasons } = await clusterHealthOf(imageOf(2), host, {
        ...noFault,
        stateOf: async (broker) =>
          broker === 1 ? { obstacle: { partition: 'orders/1', reason } } : {},
      });
      expect(isHealthy).toBe(false);
      expect(reasons).toEqual([`Broker 1, orders/1: ${reason}.`]);
    });
  });

  test.each([
    [1, []],
    [2, [expect.stringContaining('Broker 2 did not respond')]],
  ])(
    'names a connected broker only if it fails to respond twice (%d)',
    async (failures, expected) => {
      await play(async (host) => {
        learn(host, 0, [1, 2]);
        let left = failures;
        const stateOf = async (broker: number) => (broker === 2 && left-- > 0 ? undefined : {});
        const { reasons } = await clusterHealthOf(imageOf(1), host, { ...noFault, stateOf });
        expect(reasons).toEqual(expected);
      });
    },
  );

  test('summarizes all leaderless partitions in a single reason, which says that writes are failing', async () => {
    await play(async (host) => {
      const health = await clusterHealthOf(imageOf(50), host, noFault);
      expect(health.partitionsWithoutLeader).toBe(50);
      expect(health.reasons).toEqual([
        'Writes are failing on 50 partitions, which have no leader: orders/0, orders/1, orders/2 and 47 more.',
      ]);
    });
  });

  test('lists at most twenty reasons, followed by the number of omitted reasons', async () => {
    await play(async (host) => {
      for (let partition = 0; partition < 50; partition += 1) learn(host, partition, [1]);
      const { reasons } = await clusterHealthOf(imageOf(50), host, noFault);
      expect(reasons).toHaveLength(21);
      expect(reasons.at(-1)).toBe('And 30 more.');
    });
  });
});
