// Goal: the admin methods that are loaded on demand work. Method: simulated brokers.
import { expect, it } from 'vitest';
import { simulate } from '../../../src/testing/index.ts';

const topic = 'orders';

it('a reassignment is listed until it ends, and a rejected partition does not stop it', () =>
  simulate({ brokers: 3, seed: 1 }, async (cluster) => {
    const admin = cluster.kafka().admin();
    await admin.createTopics({ topics: [{ topic, numPartitions: 2, replicationFactor: 1 }] });
    const replicas = async () =>
      (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!.partitions[0]!.replicas;
    const from = (await replicas())[0]!;
    const to = (from % 3) + 1;
    const alter = (...partitionAssignment: { partition: number; replicas: number[] }[]) =>
      admin.alterPartitionReassignments({ topics: [{ topic, partitionAssignment }] });
    await expect(alter({ partition: 2 ** 32, replicas: [to] })).rejects.toThrow('not a valid');
    await expect(
      alter({ partition: 1, replicas: [] }, { partition: 0, replicas: [to] }),
    ).rejects.toMatchObject({
      errors: [{ partition: 1, type: 'INVALID_REPLICA_ASSIGNMENT' }],
    });
    const [all, other] = await Promise.all([
      admin.listPartitionReassignments({}),
      admin.listPartitionReassignments({ topics: [{ topic, partitions: [1] }] }),
    ]);
    const move = { partition: 0, addingReplicas: [to], removingReplicas: [from] };
    expect([all.topics, other.topics]).toMatchObject([[{ name: topic, partitions: [move] }], []]);
    await cluster.sleep('30s');
    expect([await replicas(), await admin.listPartitionReassignments({})]).toEqual([
      [to],
      { topics: [] },
    ]);
  }));

it('the admin methods that load their code on demand take the same virtual time in each run', async () => {
  const timesMs: number[] = [];
  const run = () =>
    simulate({ brokers: 1, seed: 1, topics: { [topic]: 1 } }, async (cluster) => {
      const admin = cluster.kafka().admin();
      await admin.listPartitionReassignments({});
      await admin.describeAcls({
        resourceType: 1,
        resourcePatternType: 1,
        operation: 1,
        permissionType: 1,
      });
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '0' }] });
      timesMs.push(cluster.now);
    });
  await run();
  await run();
  expect(timesMs[0]).toBe(timesMs[1]);
});
