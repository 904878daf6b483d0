// Goal: consumer groups work no matter which broker a client connects to. Committed offsets survive
// broker restarts, and are removed when their topic is deleted.
// Method: simulated brokers that run in virtual time.
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf, SimCluster } from '../../../src/sim/sim-cluster.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { settle } from '../../support/settle.ts';
import { partitionForKey } from '../../../src/cluster/coordinator/state-topic.ts';
import { GROUPS_TOPIC } from '../../../src/model/topic-partition.ts';
import {
  commitOf,
  committedOffset,
  errorOf,
  joinAndSync,
  joinRequest,
  persistently,
  sync,
} from '../../support/group-member.ts';
import {
  GROUP,
  groupsPartition,
  groupsReplica,
  identityOf,
  TOPIC,
  withCoordinator,
} from '../../support/group-world.ts';
import {
  batchOf,
  inWorld,
  leaderOf,
  pause,
  readAll,
  type World,
} from '../../support/sim-broker.ts';

const SMALL_SNAPSHOTS = {
  settings: { 'offsets.topic.segment.bytes': 1024 },
  limits: { host: { snapshotEveryBytes: 2000 } },
};

test('a group id maps to the same __consumer_offsets partition as in Kafka', () => {
  // The expected values come from Java's String.hashCode. "polygenelubricants" hashes to
  // Integer.MIN_VALUE, which Kafka maps to partition 0.
  expect(partitionForKey('', 50)).toBe(0);
  expect(partitionForKey('a', 50)).toBe(97 % 50);
  expect(partitionForKey('ab', 50)).toBe((31 * 97 + 98) % 50);
  expect(partitionForKey('polygenelubricants', 50)).toBe(0);
});

describe('any broker accepts group requests', () => {
  test('two members join the same group and commit offsets through brokers that are not the coordinator', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      const coordinator = await withCoordinator({ simulation, cluster });
      const others = cluster.ids.filter((id) => id !== coordinator);
      const joined = await Promise.all(others.map((id) => joinAndSync(cluster.broker(id), GROUP)));
      const generations = joined.map(({ generationId }) => generationId);
      expect(new Set(generations).size).toBe(1);
      expect(joined.filter(({ isLeader }) => isLeader)).toHaveLength(1);
      expect(joined.map(({ assignment }) => assignment).toSorted()).toEqual(['part 0', 'part 1']);

      const [one] = joined;
      const { memberId, generationId } = one!;
      const identity = { groupId: GROUP, memberId, generationId };
      await cluster.broker(others[1]!).group({ kind: 'heartbeat', ...identity });
      const committed = await cluster
        .broker(others[0]!)
        .group({ ...commitOf(GROUP, TOPIC, 17), ...identity });
      expect(committed.partitions).toEqual([{ topic: TOPIC, partition: 0 }]);
      for (const id of cluster.ids) {
        expect(await committedOffset(cluster.broker(id), GROUP, TOPIC)).toBe(17);
        expect(await committedOffset(cluster.broker(id), GROUP, TOPIC, 1)).toBeUndefined();
        const { groups } = await cluster.broker(id).group({ kind: 'list' });
        expect(groups).toEqual([{ groupId: GROUP, protocolType: 'consumer', state: 'Stable' }]);
        const described = await cluster
          .broker(id)
          .group({ kind: 'describe', groupIds: [GROUP, 'nobody'] });
        expect(described.groups[0]).toMatchObject({ state: 'Stable', generationId });
        expect(described.groups[0]!.members).toHaveLength(2);
        expect(described.groups[1]).toMatchObject({
          groupId: 'nobody',
          state: 'Dead',
          members: [],
        });
      }
    });
  });

  test('a SyncGroup request waits for a slow group leader to send the assignment, even for longer than offsets.commit.timeout.ms', async () => {
    const settings = { 'offsets.commit.timeout.ms': 100 };
    await inWorld({ brokers: 3, settings }, async ({ simulation, cluster }) => {
      const coordinator = await withCoordinator({ simulation, cluster });
      const broker = cluster.broker(cluster.ids.find((id) => id !== coordinator)!);
      const members = await Promise.all(
        [1, 2].map(async () => {
          const { memberId } = await broker.group(joinRequest(GROUP, ''));
          return broker.group(joinRequest(GROUP, memberId));
        }),
      );
      const synced = members.map(async (joined) => {
        if (joined.memberId === joined.leader) await pause(simulation, 8000);
        return sync(broker, GROUP, joined, (ids) => ids.map((_, at) => `part ${at}`));
      });
      const assignments = (await Promise.all(synced)).map(({ assignment }) => assignment);
      expect(assignments.toSorted()).toEqual(['part 0', 'part 1']);
    });
  });

  test('an offset commit rejects unknown partitions and still stores the offsets of the others', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await withCoordinator(world);
      const { cluster } = world;
      const [known] = commitOf(GROUP, TOPIC, 5).offsets;
      const [unknown] = commitOf(GROUP, 'nowhere', 6).offsets;
      const [tooFar] = commitOf(GROUP, TOPIC, 7, 4).offsets;
      const { partitions } = await cluster
        .broker(2)
        .group({ ...commitOf(GROUP, TOPIC, 0), offsets: [unknown, known, tooFar] });
      expect(partitions.map(({ error }) => error)).toEqual([
        'UNKNOWN_TOPIC_OR_PARTITION',
        undefined,
        'UNKNOWN_TOPIC_OR_PARTITION',
      ]);
      expect(await committedOffset(cluster.broker(1), GROUP, TOPIC)).toBe(5);
      expect(await committedOffset(cluster.broker(1), GROUP, 'nowhere')).toBeUndefined();
    });
  });
});

describe('the __consumer_offsets topic', () => {
  test('is created once, on all brokers, by the first request that needs it', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      const asked = cluster.ids.flatMap((id) => ['a', 'b', 'c'].map((group) => ({ id, group })));
      const found = await Promise.all(
        asked.map(async ({ id, group }) => ({
          group,
          coordinator: (await cluster.broker(id).findCoordinator(group)).nodeId,
        })),
      );
      for (const { group, coordinator } of found) {
        expect(coordinator).toBe(found.find((other) => other.group === group)!.coordinator);
      }
      await pause(simulation, 500);
      const [topic] = await cluster.broker(2).describeTopics([GROUPS_TOPIC]);
      expect(topic!.partitions).toHaveLength(6);
      for (const { inSyncReplicas } of topic!.partitions) expect(inSyncReplicas).toEqual([1, 2, 3]);
      const leaders = topic!.partitions.map(({ leader }) => leader);
      for (const id of cluster.ids) expect(leaders.filter((one) => one === id)).toHaveLength(2);
    });
  });

  test('is not created by read-only requests', async () => {
    await inWorld({ brokers: 3 }, async ({ cluster }) => {
      for (const id of cluster.ids) {
        expect((await cluster.broker(id).group({ kind: 'list' })).groups).toEqual([]);
        const { groups } = await cluster.broker(id).group({ kind: 'describe', groupIds: [GROUP] });
        expect(groups).toMatchObject([{ groupId: GROUP, state: 'Dead' }]);
        const deleted = await cluster.broker(id).group({ kind: 'delete', groupIds: [GROUP] });
        expect(deleted.groups).toEqual([{ groupId: GROUP, error: 'GROUP_ID_NOT_FOUND' }]);
      }
      const topics = await cluster.broker(1).describeTopics();
      expect(topics.map(({ name }) => name)).toEqual([]);
    });
  });

  test('is not created until all expected brokers have registered, so that it gets its full replication factor', async () => {
    const simulation = new Simulation({ seed: 1, settle });
    const cluster = new SimCluster(simulation, { brokers: 3 });
    const script = async (): Promise<void> => {
      await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
      while (cluster.nodes.some((node) => node.readiness().length > 0)) await pause(simulation, 20);
      await expect(cluster.broker(1).findCoordinator(GROUP)).rejects.toThrow(
        '__consumer_offsets cannot be created until 3 brokers are registered; there are 2. Start the others.',
      );
      expect(await errorOf(cluster.broker(2).findCoordinator(GROUP))).toBe(
        'COORDINATOR_NOT_AVAILABLE',
      );
      await cluster.startBroker(3);
      await pause(simulation, 2000);
      const found = await cluster.broker(2).findCoordinator(GROUP);
      expect(cluster.ids).toContain(found.nodeId);
    };
    await simulation.run(script(), 60_000);
  });

  test('can be read by clients, but not written, expanded, deleted or created', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster } = world;
      await withCoordinator(world);
      const broker = cluster.broker(2);
      await broker.group(commitOf(GROUP, TOPIC, 5));
      const { partition } = groupsPartition();
      const write = { acks: -1, records: batchOf('x'), timeoutMs: 1000 } as const;
      expect(await errorOf(broker.produce({ topic: GROUPS_TOPIC, partition, ...write }))).toBe(
        'INVALID_TOPIC_EXCEPTION',
      );
      expect(await errorOf(broker.deleteTopic(GROUPS_TOPIC))).toBe('INVALID_TOPIC_EXCEPTION');
      expect(await errorOf(broker.addPartitions(GROUPS_TOPIC, 9))).toBe('INVALID_TOPIC_EXCEPTION');
      expect(await errorOf(broker.createTopic({ name: '__transaction_state' }))).toBe(
        'INVALID_TOPIC_EXCEPTION',
      );
      expect(await readAll(broker, GROUPS_TOPIC, partition)).toHaveLength(1);
      expect((await broker.describePartition(groupsPartition())).replicas).toHaveLength(3);
    });
  });
});

describe('committed offsets survive', () => {
  test('snapshots and a power failure of every broker', async () => {
    await inWorld({ brokers: 3, ...SMALL_SNAPSHOTS }, async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      await withCoordinator(world);
      const member = await joinAndSync(cluster.broker(1), GROUP);
      for (let offset = 1; offset <= 100; offset += 1) {
        const identity = identityOf(member);
        await cluster.broker(1).group({ ...commitOf(GROUP, TOPIC, offset), ...identity });
      }
      await wait(500);
      for (const id of cluster.ids) {
        const base = groupsReplica(world, id).log.base.position;
        expect(base.nextOffset).toBeGreaterThan(50);
      }
      for (const id of cluster.ids) cluster.kill(id, 'power');
      await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
      const offset = () => committedOffset(cluster.broker(2), GROUP, TOPIC);
      expect(await persistently(offset, wait)).toBe(100);
      const { groups } = await cluster.broker(3).group({ kind: 'describe', groupIds: [GROUP] });
      expect(groups[0]).toMatchObject({ state: 'Stable', generationId: member.generationId });
    });
  });

  test('a failover to a broker that was down for so long that it had to catch up from a snapshot', async () => {
    await inWorld({ brokers: 3, ...SMALL_SNAPSHOTS }, async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const coordinator = await withCoordinator(world);
      const [away, stays] = cluster.ids.filter((id) => id !== coordinator);
      await cluster.broker(stays!).group(commitOf(GROUP, TOPIC, 1));
      cluster.kill(away!, 'power');
      for (let offset = 2; offset <= 150; offset += 1) {
        const commit = () => cluster.broker(stays!).group(commitOf(GROUP, TOPIC, offset));
        await persistently(commit, wait);
      }
      await cluster.startBroker(away!);
      await wait(2000);
      expect(groupsReplica(world, away!).log.base.position.nextOffset).toBeGreaterThan(50);
      await cluster.broker(stays!).transferLeadership(groupsPartition(), nodeId(away!));
      cluster.kill(coordinator);
      const offset = () => committedOffset(cluster.broker(stays!), GROUP, TOPIC);
      expect(await persistently(offset, wait)).toBe(150);
      expect(
        await leaderOf(cluster.broker(stays!), GROUPS_TOPIC, groupsPartition().partition),
      ).toBe(away);
    });
  });
});

describe("a group member's session", () => {
  test("survives forward and backward jumps of the coordinator's wall clock, and still expires once the member stops heartbeating", async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const coordinator = await withCoordinator(world);
      const member = await joinAndSync(cluster.broker(1), GROUP);
      const heartbeat = { kind: 'heartbeat', groupId: GROUP, ...identityOf(member) } as const;
      for (const jumpMs of [3_600_000, -7_200_000]) {
        simulation.skewOf(hostOf(coordinator)).wallMs += jumpMs;
        await pause(simulation, 4000);
        await cluster.broker(1).group(heartbeat);
      }
      // A silent member is still removed.
      await pause(simulation, 11_000);
      expect(await errorOf(cluster.broker(1).group(heartbeat))).toBe('UNKNOWN_MEMBER_ID');
    });
  });
});

describe('deleting a topic', () => {
  test("removes the groups' offsets for that topic, and no others", async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      await withCoordinator(world);
      const broker = cluster.broker(2);
      const shape = { name: 'other', partitionCount: 1, replicationFactor: 3 };
      await broker.createTopic(shape);
      await pause(simulation, 500);
      const groups = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
      for (const group of groups) {
        await broker.group(commitOf(group, TOPIC, 5));
        await broker.group(commitOf(group, 'other', 6));
      }
      await broker.deleteTopic('other');
      await broker.createTopic(shape);
      await pause(simulation, 500);
      for (const group of groups) {
        expect(await committedOffset(broker, group, TOPIC)).toBe(5);
        expect(await committedOffset(broker, group, 'other')).toBeUndefined();
      }
    });
  });

  test("while the coordinator is failing over still removes the topic's committed offsets", async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const coordinator = await withCoordinator(world);
      const others = cluster.ids.filter((id) => id !== coordinator);
      const broker = cluster.broker(others[0]!);
      await broker.group(commitOf(GROUP, TOPIC, 5));
      await broker.group(commitOf(GROUP, TOPIC, 6, 1));
      cluster.kill(coordinator);
      // Delete the topic before a new coordinator is elected.
      await persistently(() => broker.deleteTopic(TOPIC), wait);
      const offset = () => committedOffset(broker, GROUP, TOPIC);
      await persistently(offset, wait);
      await wait(2000);
      expect(await persistently(offset, wait)).toBeUndefined();
      const { offsets } = await broker.group({ kind: 'fetch-offsets', groupId: GROUP });
      expect(offsets).toEqual([]);
    });
  });
});

test('a JoinGroup request that is still waiting fails with NETWORK_EXCEPTION when its client disconnects', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { simulation, cluster } = world;
    const coordinator = await withCoordinator(world);
    const broker = cluster.broker(coordinator);
    const first = await joinAndSync(broker, GROUP);
    const gone = new AbortController();
    const { memberId } = await broker.group(joinRequest(GROUP, ''));
    const waiting = errorOf(broker.group(joinRequest(GROUP, memberId), { signal: gone.signal }));
    await pause(simulation, 100);
    gone.abort();
    expect(await waiting).toBe('NETWORK_EXCEPTION');
    expect(first.isLeader).toBe(true);
  });
});

describe('a client with a pending JoinGroup is removed from the group without waiting for its session timeout', () => {
  /** The timeout is long, so that the member's session cannot expire during the test. */
  const sessionTimeoutMs = 100_000;
  const options = { brokers: 3, virtualMsMax: 200_000 };

  /**
   * A second member sends JoinGroup through a broker that is not the coordinator. While that
   * request is waiting, `die` is called to simulate a failure. The first member rejoins 15 s later,
   * and the function returns the resulting number of members.
   */
  async function membersAfter(
    world: World,
    die: (gone: AbortController, broker: number) => void,
  ): Promise<number> {
    const { simulation, cluster } = world;
    const coordinator = await withCoordinator(world);
    const broker = cluster.broker(coordinator);
    const other = cluster.ids.find((id) => id !== coordinator)!;
    const first = await joinAndSync(broker, GROUP);
    const gone = new AbortController();
    const request = (memberId: string) => joinRequest(GROUP, memberId, { sessionTimeoutMs });
    const { memberId } = await broker.group(request(''));
    void errorOf(cluster.broker(other).group(request(memberId), { signal: gone.signal }));
    await pause(simulation, 100);
    die(gone, other);
    for (let waited = 0; waited < 15_000; waited += 1000) {
      await errorOf(broker.group({ kind: 'heartbeat', groupId: GROUP, ...identityOf(first) }));
      await pause(simulation, 1000);
    }
    const joined = await broker.group(joinRequest(GROUP, first.memberId));
    return joined.members.length;
  }

  test('if its connection to the broker that forwarded the request closes', async () => {
    await inWorld(options, async (world) => {
      expect(await membersAfter(world, (gone) => gone.abort('closed'))).toBe(1);
    });
  });

  test('when the broker that held its connection crashes', async () => {
    await inWorld(options, async (world) => {
      const die = (_: AbortController, broker: number) => world.cluster.kill(broker);
      expect(await membersAfter(world, die)).toBe(1);
    });
  });
});

test('other requests are served while many groups are being deleted', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { cluster } = world;
    const broker = cluster.broker(await withCoordinator(world));
    const groupIds = Array.from({ length: 6000 }, (_, number) => `${GROUP}-${number}`).filter(
      (groupId) => partitionForKey(groupId, 6) === partitionForKey(GROUP, 6),
    );
    expect(groupIds.length).toBeGreaterThan(900);
    await Promise.all(groupIds.map((groupId) => broker.group(commitOf(groupId, TOPIC, 1))));
    const progress = { isDone: false };
    const deleting = broker.group({ kind: 'delete', groupIds }).then(({ groups }) => {
      progress.isDone = true;
      return groups;
    });
    let answered = 0;
    for (; !progress.isDone; answered += 1) {
      await broker.group(commitOf(GROUP, TOPIC, answered));
    }
    expect(answered).toBeGreaterThan(3);
    expect((await deleting).map(({ groupId }) => groupId)).toEqual(groupIds);
    expect((await broker.group({ kind: 'list' })).groups).toMatchObject([{ groupId: GROUP }]);
  });
});
