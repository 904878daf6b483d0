// Goal: no single rack holds a majority of a partition's replicas, unless the health check reports
// that risk.
// Method: six simulated brokers in three racks.
import { expect, test } from 'vitest';
import { batchOf, inWorld, pause } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const PARTITIONS = 12;
/** Brokers 1 and 4 share a rack, and so on. */
const rackOf = (id: number): string => `rack-${id % 3}`;
const WORLD = { brokers: 6, settingsOf: (id: number) => ({ 'broker.rack': rackOf(id) }) };

test('a topic that is created while one rack is down survives the loss of another rack', async () => {
  await inWorld(WORLD, async ({ cluster, simulation }) => {
    const broker = cluster.broker(1);
    for (const id of [3, 6]) await cluster.stopBroker(id);
    await pause(simulation, 3000);
    await broker.createTopic({ name: TOPIC, partitionCount: PARTITIONS / 2, replicationFactor: 3 });
    await broker.addPartitions(TOPIC, PARTITIONS);
    for (const id of [3, 6]) await cluster.startBroker(id);
    await pause(simulation, 5000);
    for (const id of [2, 5]) cluster.kill(id);
    await pause(simulation, 5000);
    const [topic] = await broker.describeTopics([TOPIC]);
    expect(topic!.partitions).toHaveLength(PARTITIONS);
    for (const [partition, { replicas }] of topic!.partitions.entries()) {
      expect(new Set(replicas.map(rackOf)).size).toBe(3);
      const records = batchOf('after');
      await broker.produce({ topic: TOPIC, partition, acks: -1, timeoutMs: 3000, records });
    }
  });
});

test('the health check reports partitions whose replicas share a rack, but only once every broker has a rack', async () => {
  let hasLastRack = false;
  const settingsOf = (id: number) => (id < 6 || hasLastRack ? WORLD.settingsOf(id) : {});
  await inWorld({ ...WORLD, settingsOf }, async ({ cluster, simulation }) => {
    const broker = cluster.broker(1);
    const placed = [
      [1, 2, 3],
      [1, 4, 2],
    ];
    await broker.createTopic({ name: TOPIC, placed });
    await pause(simulation, 3000);
    expect((await broker.clusterHealth()).reasons).toEqual([]);
    hasLastRack = true;
    await cluster.stopBroker(6);
    await cluster.startBroker(6);
    await pause(simulation, 5000);
    expect(await broker.clusterHealth()).toMatchObject({
      isHealthy: false,
      reasons: [
        'Replicas of orders/1 share a rack, so a failure of that rack can lose acknowledged records.',
      ],
      commands: ['npx flotilla cluster balance'],
    });
  });
});
