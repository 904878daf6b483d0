// Goal: if a partition is added after a group was created, the group reads it from its first
// record. This holds even if brokers learn of the partition late, or if retention has deleted some
// of its records.
// Method: simulated brokers, and a member that assigns itself the partitions that the test chooses.
import { expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { encodeMemberAssignment } from '../../../src/client/consumer/assigner-protocol.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  commitOf,
  committedOffset,
  errorOf,
  joinRequest,
  persistently,
} from '../../support/group-member.ts';
import { GROUP, withCoordinator } from '../../support/group-world.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';

/**
 * Picks a group whose coordinator is not the controller. The test needs a coordinator with stale
 * metadata, and the controller's metadata is never stale.
 */
async function groupElsewhere({ cluster }: World, controller: number): Promise<string> {
  for (let number = 1; ; number += 1) {
    const name = `billing-${number}`;
    if ((await cluster.broker(1).findCoordinator(name)).nodeId !== controller) return name;
  }
}

async function join(broker: BrokerApi, groupId: string, memberId: string) {
  const joined = await broker.group(joinRequest(groupId, memberId));
  return joined.isMemberIdRequired
    ? broker.group(joinRequest(groupId, joined.memberId))
    : Promise.resolve(joined);
}

test('a group starts at offset 0 in a partition that is so new that the coordinator has no metadata for it yet', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { cluster, simulation } = world;
    const controller = (await cluster.broker(1).describeCluster()).controller!;
    await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3 });
    const groupId = await groupElsewhere(world, controller);
    const { nodeId } = await cluster.broker(1).findCoordinator(groupId);
    const broker = cluster.broker(nodeId);
    const patiently = <T>(work: () => Promise<T>): Promise<T> =>
      persistently(work, (ms) => pause(simulation, ms));
    await patiently(() => committedOffset(broker, groupId, TOPIC));
    let memberId = '';
    for (const count of [1, 2]) {
      const joined = await join(broker, groupId, memberId);
      ({ memberId } = joined);
      if (count > 1) {
        simulation.network.partition(hostOf(nodeId), hostOf(controller));
        await cluster.broker(controller).addPartitions(TOPIC, count);
      }
      const partitions = Array.from({ length: count }, (_, at) => at);
      const assignment = encodeMemberAssignment({
        version: 0,
        assignment: { [TOPIC]: partitions },
      });
      const { generationId } = joined;
      const assignments = [{ memberId, assignment }];
      const request = { kind: 'sync', groupId, memberId, generationId, assignments } as const;
      const synced = patiently(() => broker.group(request));
      if (count > 1) await pause(simulation, 100);
      simulation.network.heal();
      await synced;
    }
    expect(await committedOffset(broker, groupId, TOPIC, 0)).toBeUndefined();
    expect(await committedOffset(broker, groupId, TOPIC, 1)).toBe(0);
  });
});

test('a group whose committed offset is 0 resumes at the log start offset after the first records are deleted', async () => {
  await inWorld({ brokers: 3 }, async ({ cluster }) => {
    const broker = cluster.broker(1);
    await broker.createTopic({ name: TOPIC, partitionCount: 2, replicationFactor: 3 });
    await broker.group(commitOf('billing', TOPIC, 0));
    await broker.group(commitOf('billing', TOPIC, 1, 1));
    for (const partition of [0, 1]) {
      const write = { acks: -1, records: batchOf('x'), timeoutMs: 1000 } as const;
      for (let count = 0; count < 5; count += 1) {
        await broker.produce({ topic: TOPIC, partition, ...write });
      }
      const { leader } = await broker.describePartition({ topic: TOPIC, partition });
      await cluster.broker(leader!).own.deleteRecords({ topic: TOPIC, partition, beforeOffset: 3 });
    }
    expect(await committedOffset(broker, 'billing', TOPIC, 0)).toBe(3);
    // Partition 1 has a committed offset above 0, so the broker returns it unchanged although that
    // record was deleted. The consumer's own offset reset policy decides what happens next.
    expect(await committedOffset(broker, 'billing', TOPIC, 1)).toBe(1);
    const { offsets } = await broker.group({ kind: 'fetch-offsets', groupId: 'billing' });
    expect(offsets.map(({ offset }) => offset)).toEqual([0, 1]);
  });
});

test('OffsetFetch for a committed offset of 0 fails retriably until the partition has a leader, and then returns the log start offset', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { simulation, cluster } = world;
    const coordinator = await withCoordinator(world);
    const broker = cluster.broker(coordinator);
    const other = cluster.ids.find((id) => id !== coordinator)!;
    await broker.createTopic({ name: 'single', placed: [[other]] });
    await pause(simulation, 500);
    await broker.group(commitOf(GROUP, 'single', 0));
    const write = { topic: 'single', partition: 0, acks: -1, timeoutMs: 1000 } as const;
    await broker.produce({ ...write, records: batchOf('a', 'b', 'c', 'd', 'e') });
    const before = { topic: 'single', partition: 0, beforeOffset: 5 };
    await cluster.broker(other).own.deleteRecords(before);
    cluster.kill(other, 'power');
    await pause(simulation, 3000);
    const committed = () => committedOffset(broker, GROUP, 'single');
    expect(await errorOf(committed())).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    await cluster.startBroker(other);
    expect(await persistently(committed, (ms) => pause(simulation, ms))).toBe(5);
  });
});

test('an offset fetch returns a retriable error within three seconds, even if many of its partitions have no leader', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { simulation, cluster } = world;
    const coordinator = await withCoordinator(world);
    const broker = cluster.broker(coordinator);
    const partitionCount = 300;
    await broker.createTopic({ name: 'single', partitionCount, replicationFactor: 1 });
    const partitions = Array.from({ length: partitionCount }, (_, partition) => ({
      topic: 'single',
      partition,
      offset: 0,
      metadata: '',
    }));
    await broker.group({ ...commitOf(GROUP, 'single', 0), offsets: partitions });
    cluster.kill(
      cluster.ids.find((id) => id !== coordinator)!,
      'power',
    );
    await pause(simulation, 5000);
    const startMs = simulation.now;
    const fetched = broker.group({ kind: 'fetch-offsets', groupId: GROUP, partitions });
    expect(await errorOf(fetched)).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(simulation.now - startMs).toBeLessThan(3000);
  });
});
