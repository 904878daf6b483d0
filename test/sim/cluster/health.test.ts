// Goal: `cluster health` reports why a partition is out of sync, and how to fix a broker whose
// metadata is damaged.
// Method: simulated brokers. One is down, or its metadata log is damaged.
import { expect, test, vi } from 'vitest';
import { movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';

async function reasonsAt({ cluster }: World, id: number): Promise<readonly string[]> {
  return (await cluster.broker(id).clusterHealth()).reasons;
}

test('the health report shows why a partition is moving, and which broker the move is waiting for', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2]] });
    await cluster.stopBroker(3);
    await pause(simulation, 1000);
    const admin = cluster.broker(1);
    const move = { topic: TOPIC, partition: 0, replicas: [1, 3] };
    await admin.ask(movePartitions, { moves: [move], reason: 'by hand' });
    await pause(simulation, 1000);
    expect(await reasonsAt(world, 2)).toEqual([
      `Broker 3 on ${hostOf(3)} cannot be reached.`,
      'orders/0 has 2 of 3 replicas in sync, because it is moving (by hand): waits for broker 3, which is away.',
    ]);
    await cluster.startBroker(3);
    await pause(simulation, 5000);
    expect(await reasonsAt(world, 2)).toEqual([]);
  });
});

test('a broker that has had no metadata since its restart reports a moving partition', async () => {
  await inWorld({ brokers: 5 }, async (world) => {
    const { cluster, simulation } = world;
    const { controller } = await cluster.broker(1).describeCluster();
    const [leader, follower, away, restarted] = cluster.ids.filter((id) => id !== controller);
    const admin = cluster.broker(leader!);
    await admin.createTopic({ name: TOPIC, placed: [[leader!, follower!]] });
    await cluster.stopBroker(away!);
    const move = { topic: TOPIC, partition: 0, replicas: [leader!, away!] };
    await admin.ask(movePartitions, { moves: [move], reason: 'by hand' });
    await pause(simulation, 1000);
    cluster.kill(restarted!);
    simulation.network.partition(hostOf(restarted!), hostOf(controller!));
    await cluster.startBroker(restarted!);
    await pause(simulation, 1000);
    expect(await reasonsAt(world, restarted!)).toContain(
      'orders/0 has 2 of 3 replicas in sync, because it is moving (by hand).',
    );
  });
});

test('a damaged metadata replica is reported with the command that fixes it, and another broker becomes a voter', async () => {
  const settings = { 'metadata.voters': 3, 'journal.bytes': 0 };
  await inWorld({ brokers: 3, settings }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.join(4);
    // Kill the broker instead of stopping it. After a clean shutdown, it would skip reading the log
    // at startup and would not notice the damage.
    cluster.kill(3);
    const disk = simulation.disk(hostOf(3));
    const directory = `${DATA_DIRECTORY}/__cluster_metadata-0`;
    const log = (await disk.list(directory)).find(({ name }) => name.endsWith('.log'))!;
    const file = await disk.open(`${directory}/${log.name}`, 'write');
    await file.write(100, [new Uint8Array(100).fill(7)]);
    await file.sync();
    await file.close();
    await cluster.startBroker(3);
    await pause(simulation, 3000);
    const [reason, ...others] = await reasonsAt(world, 1);
    expect(reason).toMatch(
      /^Broker 3: .*__cluster_metadata-0.*; add a new broker, then replace this one with: npx flotilla broker replace 3 NEW_ID\.$/,
    );
    expect(others).toEqual([]);
    await pause(simulation, 80_000);
    const replica = cluster.replica(1, partitionKey(METADATA_PARTITION))!;
    const voters = replica.raft.configuration.voters.map(({ nodeId }) => nodeId);
    expect(new Set(voters)).toEqual(new Set([1, 2, 4].map(nodeId)));
  });
});

test("a partition's description includes the leader's state even if the limit on forwarded requests prevents querying every replica", async () => {
  const limits = { host: { forwardedMax: 2 } };
  await inWorld({ brokers: 4, limits }, async (world) => {
    const { cluster, simulation } = world;
    const partition = { topic: TOPIC, partition: 0 };
    await cluster.broker(1).createTopic({ name: TOPIC, placed: [[2, 3, 4]] });
    await cluster.broker(2).transferLeadership(partition, nodeId(4));
    await pause(simulation, 1000);
    const { replicas } = await cluster.broker(1).describePartition(partition);
    expect(replicas.map((replica) => replica.isReachable)).toEqual([true, false, true]);
  });
});

test('a broker that does not report its state makes the cluster unhealthy', () =>
  inWorld({ brokers: 3 }, async (world) => {
    const question = vi.spyOn(world.cluster.node(3).broker.forwarded, 'question');
    question.mockRejectedValue(new BrokerError('REQUEST_TIMED_OUT'));
    expect(await reasonsAt(world, 1)).toEqual([
      expect.stringContaining('Broker 3 did not respond'),
    ]);
  }));

test.each([
  [1, 2],
  [2, 3],
])(
  'with a dead link from broker %i to %i, health names the link and no failing writes',
  (from, to) =>
    inWorld({ brokers: 3 }, async ({ cluster, simulation }) => {
      await cluster.broker(1).createTopic({ name: 'orders', partitionCount: 3 });
      await pause(simulation, 1000);
      simulation.network.partition(hostOf(from), hostOf(to));
      await pause(simulation, 5000);
      for (const [self, other] of [
        [from, to],
        [to, from],
      ] as const) {
        const health = await cluster.broker(self).clusterHealth();
        expect(health).toMatchObject({ isHealthy: false, partitionsWithoutLeader: 0 });
        expect(health.reasons[0]).toContain(
          `Broker ${other} on ${hostOf(other)} is running, but broker ${self} has no link to it`,
        );
        expect(health.reasons.join()).not.toMatch(/no leader/);
        expect(health.commands!.join()).not.toMatch(/start/);
      }
    }),
);
