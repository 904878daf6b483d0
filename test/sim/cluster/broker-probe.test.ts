// Goal: a restarted broker does not report ready on /readyz/broker until a rolling restart can stop
// the next broker without stalling a partition.
// Method: complete brokers in the simulator, with a slow disk or a network partition.
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC, partitionKey } from '../../../src/model/topic-partition.ts';
import { SeededPods, type Pod } from '../../support/seeded-pods.ts';
import { batchOf, pause } from '../../support/sim-broker.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const LARGE = 'x'.repeat(500_000);

/** Brokers 1 to 3 hold the only partition, which broker 1 leads. Broker 3 has been stopped. */
function withStoppedBroker(
  count: number,
  script: (world: SeededPods, leader: Pod, stopped: Pod) => Promise<void>,
): Promise<void> {
  const world = new SeededPods(1, count);
  const [leader, , stopped] = world.pods as [Pod, Pod, Pod];
  return world.run(async () => {
    world.start(...world.pods);
    expect(await world.until(() => world.isHealthy())).toBe(true);
    const placed = [[1, 2, 3]];
    await leader.node!.broker.createTopic({ name: 'orders', placed });
    await produce(leader, 'tea');
    expect(replicaOf(leader)!.isLeader).toBe(true);
    world.kill(stopped);
    await pause(world.simulation, 2000);
    await script(world, leader, stopped);
  });
}

async function produce({ node }: Pod, value: string, count = 1): Promise<void> {
  const records = batchOf(value);
  for (let left = count; left > 0; left -= 1) {
    await node!.broker.produce({ ...ORDERS, records, acks: -1, timeoutMs: 5000 });
  }
}

function replicaOf({ node }: Pod) {
  const { topicId } = node!.memberParts.metadata.image.topic('orders')!;
  return node!.replicas.replica(partitionKey({ topicId, partition: 0 }));
}

function untilReady(world: SeededPods, pod: Pod, timeoutMs?: number): Promise<boolean> {
  return world.until(async () => (await pod.probe?.reasons())?.length === 0, timeoutMs);
}

it('the readiness probe waits for a local replica to catch up, even if that replica is being moved to another broker', () =>
  withStoppedBroker(4, async (world, leader, stopped) => {
    await produce(leader, LARGE, 20);
    const moves = [{ ...ORDERS, replicas: [1, 2, 4] }];
    const { admin } = leader.node!.memberParts;
    await admin.change({ kind: 'move-partitions', moves, reason: 'test', rate: 100_000 });
    world.simulation.disk(stopped.name).syncDelayMs = 200;
    world.start(stopped);
    expect(await untilReady(world, stopped)).toBe(true);
    expect(replicaOf(leader)!.raft.configuration.voters.map(({ nodeId }) => nodeId)).toContain(3);
    expect(replicaOf(stopped)?.highWatermark).toBe(21);
  }));

it('a restarted broker reports ready only after it has replicated all records, including those produced since the restart', () =>
  withStoppedBroker(3, async (world, leader, stopped) => {
    await produce(leader, LARGE, 60);
    world.simulation.disk(stopped.name).syncDelayMs = 1000;
    world.start(stopped);
    await world.until(async () => {
      return (await stopped.probe?.reasons())?.includes('orders/0 is still catching up.') === true;
    });
    await produce(leader, LARGE, 20);
    expect(await untilReady(world, stopped, 300_000)).toBe(true);
    expect(replicaOf(stopped)!.highWatermark).toBe(81);
  }));

it('the readiness probe reports not ready while a restarted broker cannot reach the leader of one of its partitions', () =>
  withStoppedBroker(3, async (world, leader, stopped) => {
    const { broker } = leader.node!;
    await broker.transferLeadership({ topic: METADATA_TOPIC, partition: 0 }, nodeId(2));
    await produce(leader, 'coffee');
    world.simulation.network.partition(leader.name, stopped.name);
    world.start(stopped);
    expect(await untilReady(world, stopped, 30_000)).toBe(false);
    expect(await stopped.probe!.reasons()).toEqual([expect.stringContaining('orders/0')]);
    world.simulation.network.heal();
    expect(await untilReady(world, stopped)).toBe(true);
    expect(replicaOf(stopped)!.highWatermark).toBe(2);
  }));
