// Goal: every broker tells kafkajs that one and the same broker leads all partitions. Other clients
// get the real leaders.
// Method: call the function that picks that broker, and send Metadata requests to a gateway
// session.
import { describe, expect, it } from 'vitest';
import type { ClusterDescription } from '../../../../src/api/broker-api.ts';
import { byAddress, kafkaNodes } from '../../../../src/gateway/kafka/advertised-brokers.ts';
import { oneLeaderFor } from '../../../../src/gateway/kafka/kafkajs-workaround.ts';
import { nodeId, term } from '../../../../src/model/ids.ts';
import { CLUSTER_ID, TOPIC_ID } from '../broker.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';
import { FULL_CONNECTIVITY } from './session-world.ts';

/** The brokers in `down` are not connected to the responding broker. */
function clusterOf(count: number, down: readonly number[] = []): ClusterDescription {
  const brokers = Array.from({ length: count }, (_, at) => ({
    nodeId: nodeId(at + 1),
    host: `broker-${at + 1}`,
    httpPort: 8080,
    peerPort: 9080,
    kafkaPort: 9092,
    isConnected: !down.includes(at + 1),
  }));
  return { clusterId: CLUSTER_ID, nodeId: nodeId(9), controller: nodeId(1), brokers };
}

interface Asked {
  readonly clientId?: string;
}

function leaderOf(cluster: ClusterDescription, asked: Asked = {}): number | undefined {
  const { clientId = 'shop' } = asked;
  return oneLeaderFor(
    clientId,
    { nodes: kafkaNodes(cluster, byAddress('PLAINTEXT')) },
    { connectivity: () => FULL_CONNECTIVITY },
  );
}

describe('the single broker that is reported to kafkajs as the leader of all partitions', () => {
  const clientIds = Array.from({ length: 300 }, (_, at) => `client ${at}`);

  it('is chosen by client id, so that clients are spread across the brokers', () => {
    const counts = new Map<number | undefined, number>();
    for (const clientId of clientIds) {
      const leader = leaderOf(clusterOf(3), { clientId });
      counts.set(leader, (counts.get(leader) ?? 0) + 1);
    }
    expect(new Set(counts.keys())).toEqual(new Set([1, 2, 3]));
    expect(Math.min(...counts.values())).toBeGreaterThan(60);
  });

  it('stays the same when any other broker leaves the cluster', () => {
    for (const clientId of clientIds) {
      const leader = leaderOf(clusterOf(4), { clientId })!;
      const other = (leader % 4) + 1;
      expect(leaderOf(clusterOf(4, [other]), { clientId })).toBe(leader);
      expect(leaderOf(clusterOf(4, [leader]), { clientId })).not.toBe(leader);
    }
  });
});

describe('Metadata', () => {
  const partition = (at: number, leader: number | undefined) => ({
    partition: at,
    leader: leader === undefined ? undefined : nodeId(leader),
    leaderEpoch: term(3),
    replicas: [nodeId(1), nodeId(2), nodeId(3)],
    inSyncReplicas: [nodeId(1)],
  });

  const leadersIn = async (version: number): Promise<(readonly number[])[]> => {
    const partitions = [partition(0, 1), partition(1, 2), partition(2, undefined)];
    const world = new SessionWorld(
      localBroker(
        {},
        {
          describeCluster: () => Promise.resolve(clusterOf(3)),
          describeTopics: () => Promise.resolve([{ name: 't', topicId: TOPIC_ID, partitions }]),
        },
      ),
    );
    world.ask('Metadata', version, { topics: [{ name: 't' }] });
    await settle();
    const [topic] = world.take<'Metadata'>()[0]!.body.topics;
    return topic!.partitions.map(({ errorCode, leaderId }) => [errorCode, leaderId]);
  };

  it('tells kafkajs that one broker leads every partition, even a partition that has no leader', async () => {
    const leader = leaderOf(clusterOf(3), { clientId: 'test' });
    expect(await leadersIn(6)).toEqual([
      [0, leader],
      [0, leader],
      [0, leader],
    ]);
  });

  it('reports the real partition leaders to clients other than kafkajs', async () => {
    const LEADER_NOT_AVAILABLE = 5;
    for (const version of [5, 7]) {
      expect(await leadersIn(version)).toEqual([
        [0, 1],
        [0, 2],
        [LEADER_NOT_AVAILABLE, -1],
      ]);
    }
  });
});
