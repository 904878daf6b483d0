// Goal: any broker shows the live state of a partition's Raft group: its servers, their messages,
// and why the leader changed.
// Method: three simulated brokers. The leader's process exits, or the leader is cut off.
import { expect, test } from 'vitest';
import type { RaftGroup } from '../../../src/api/views/raft-group.ts';
import { movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { leaderMap } from '../../../src/broker/diagnostics/leader-map.ts';
import { raftGroup } from '../../../src/broker/admin-operations/describe-raft-group.ts';
import { partitionHistory } from '../../../src/broker/admin-operations/partition-history.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

const TP = { topic: 'orders', partition: 0 };

async function withTopic(script: (world: World) => Promise<void>): Promise<void> {
  await inWorld({ brokers: 3 }, async (world) => {
    await world.cluster.broker(1).createTopic({ name: TP.topic, placed: [[1, 2, 3]] });
    const records = batchOf('a', 'b');
    await world.cluster.broker(1).produce({ ...TP, acks: -1, timeoutMs: 5000, records });
    // A follower may still be opening its replica.
    await pause(world.simulation, 500);
    await script(world);
  });
}

/** Polls the view, as the console does. */
async function watch({ cluster, simulation }: World, id: number): Promise<RaftGroup> {
  await raftGroup(cluster.broker(id), TP);
  await pause(simulation, 2500);
  return raftGroup(cluster.broker(id), TP);
}

function leaderOf({ servers }: RaftGroup) {
  const leaders = servers.flatMap((one) => (one.isReachable && one.role === 'leader' ? [one] : []));
  return leaders.toSorted((a, b) => b.term - a.term)[0];
}

test("describing a partition's Raft group returns the state of each server and the messages between the servers", async () => {
  await withTopic(async (world) => {
    const group = await watch(world, 2);
    expect(group.servers.map(({ nodeId }) => nodeId)).toEqual([1, 2, 3]);
    const leader = leaderOf(group);
    expect(leader).toMatchObject({
      nodeId: 1,
      votedFor: 1,
      electionTimer: null,
      isVoter: true,
      highWatermark: 2,
      epochs: [{ term: 1, startOffset: 0 }],
      followers: [
        { nodeId: 2, progress: 'replicate', lag: 0 },
        { nodeId: 3, progress: 'replicate', lag: 0 },
      ],
    });
    expect(leader!.office!.reason).toBeUndefined();
    expect(group.servers[1]).toMatchObject({ role: 'follower', leader: 1, votedFor: 1 });
    const kinds = new Set(group.messages.map(({ kind, from, to }) => `${kind} ${from} ${to}`));
    expect(kinds).toContain('beat 1 2');
    expect(kinds).toContain('beat-answer 3 1');
  });
});

test('after the leader is killed, the Raft status gives its closed connections as the reason for the election', async () => {
  await withTopic(async (world) => {
    await raftGroup(world.cluster.broker(2), TP);
    world.cluster.kill(1);
    const group = await watch(world, 2);
    expect(group.servers[0]).toMatchObject({ nodeId: 1, isReachable: false });
    const leader = leaderOf(group)!;
    expect(leader.term).toBeGreaterThan(1);
    expect(leader.office!.reason).toBe('The connection to broker 1 closed.');
    const votes = group.messages.filter(({ kind }) => kind === 'request-vote-response');
    expect(votes.some(({ isPreVote, isGranted }) => isGranted && !isPreVote)).toBe(true);

    const { leaderships, events } = await partitionHistory(world.cluster.broker(2), TP);
    expect(leaderships[0]).toMatchObject({
      nodeId: 1,
      reason: 'The connection to broker 1 closed.',
    });
    const voters = events.filter(
      ({ votedFor, term }) => votedFor === leader.nodeId && term === leader.term,
    );
    expect(new Set(voters.map(({ nodeId }) => nodeId))).toEqual(new Set([2, 3]));
  });
});

test("a query for a partition's leader history at a date before 1970 succeeds on every broker, and finds no leader", async () => {
  await withTopic(async ({ cluster }) => {
    const atMs = Date.UTC(1969, 0);
    const { at, notAsked } = await partitionHistory(cluster.broker(2), TP, atMs);
    expect({ at, notAsked }).toEqual({ at: { atMs, leadership: undefined }, notAsked: [] });
  });
});

test('a request for the Raft status of a partition reports an isolated leader as unreachable instead of waiting for it to respond', async () => {
  await withTopic(async (world) => {
    const { simulation } = world;
    for (const other of [2, 3]) simulation.network.partition(hostOf(1), hostOf(other));
    const group = await watch(world, 2);
    const leader = leaderOf(group)!;
    expect(leader.office!.reason).toBe(`Broker ${leader.nodeId} stopped hearing from broker 1.`);
    expect(group.servers[0]).toEqual({
      nodeId: 1,
      isReachable: false,
      reason: expect.stringMatching(/^Broker 1 (does not respond|cannot be reached)\.$/),
    });
    const { leaderships } = await partitionHistory(world.cluster.broker(2), TP);
    expect(leaderships[0]!.reason).toMatch(/^Broker \d stopped hearing from broker 1\.$/);
  });
});

test('describing the Raft group of the metadata partition returns its servers and its leader', async () => {
  await withTopic(async ({ cluster }) => {
    const { servers } = await raftGroup(cluster.broker(3), { topic: METADATA_TOPIC, partition: 0 });
    expect(leaderOf({ servers, messages: [], ...TP })).toBeDefined();
    expect(servers).toHaveLength(3);
  });
});

test('a request for the Raft view of an unknown partition is rejected with an error that names the partition', async () => {
  await withTopic(async ({ cluster }) => {
    await expect(raftGroup(cluster.broker(2), { ...TP, partition: 7 })).rejects.toThrow(
      'Topic "orders" has partitions 0 to 0, not 7.',
    );
  });
});

test('the overview of partition leaders lists every leader, and adds details only for partitions that are moving or out of sync', async () => {
  await withTopic(async (world) => {
    const { cluster, simulation } = world;
    expect(await leaderMap(cluster.broker(3))).toEqual({
      topics: [{ name: TP.topic, partitions: [[1, 1, [1, 2, 3]]] }],
    });
    await cluster.stopBroker(3);
    await cluster.broker(2).produce({ ...TP, acks: -1, timeoutMs: 5000, records: batchOf('c') });
    await pause(simulation, 3000);
    const admin = cluster.broker(2);
    await admin.ask(movePartitions, { moves: [{ ...TP, replicas: [3, 1] }], reason: 'test' });
    await pause(simulation, 500);
    const unusual = { inSync: [1, 2], target: [3, 1], lag: { 3: 1 } };
    expect(await leaderMap(cluster.broker(2))).toEqual({
      topics: [{ name: TP.topic, partitions: [[1, 1, [3, 1, 2], unusual]] }],
    });
    const onlyTopics = {
      describeTopics: () => cluster.broker(2).describeTopics(),
      ask: () => Promise.reject(new BrokerError('CLUSTER_AUTHORIZATION_FAILED')),
    };
    const { topics } = await leaderMap(onlyTopics);
    expect(topics[0]!.partitions[0]![3]).toEqual({ inSync: [1, 2], target: [3, 1] });
  });
});
