// Goal: any broker says how much there is in each topic, whoever leads its partitions, and who could not be asked. Method:
// three simulated brokers with a topic that two of them lead.
import { expect, test } from 'vitest';
import { showTopic, showTopicSummaries } from '../../src/broker/diagnostics/topic-views.ts';
import { batchOf, inWorld, pause, type World } from '../support/sim-broker.ts';

async function withTopic(script: (world: World) => Promise<void>): Promise<void> {
  await inWorld({ brokers: 3 }, async (world) => {
    const broker = world.cluster.broker(1);
    const placed = [
      [1, 2, 3],
      [2, 3, 1],
    ];
    await broker.createTopic({ name: 'orders', placed, configs: { 'retention.ms': '60000' } });
    const produce = { topic: 'orders', acks: -1, timeoutMs: 5000 } as const;
    await broker.produce({ ...produce, partition: 0, records: batchOf('a', 'b') });
    await broker.produce({ ...produce, partition: 1, records: batchOf('c') });
    await pause(world.simulation, 500);
    await script(world);
  });
}

test('sizes come from the leaders, together for each topic and for each partition', async () => {
  await withTopic(async ({ cluster }) => {
    expect(await showTopicSummaries(cluster.broker(3))).toMatchObject({
      topics: [
        {
          name: 'orders',
          isInternal: false,
          partitions: 2,
          replicationFactor: 3,
          withoutLeader: 0,
          underReplicated: 0,
          records: 3,
          written: 3,
          isCompacted: false,
          sizeBytes: expect.any(Number),
          retentionMs: 60_000,
          retentionBytes: -1,
        },
      ],
    });
    expect(await showTopic(cluster.broker(3), 'orders')).toMatchObject({
      partitions: [
        { partition: 0, leader: 1, startOffset: 0, endOffset: 2, sizeBytes: expect.any(Number) },
        { partition: 1, leader: 2, startOffset: 0, endOffset: 1 },
      ],
      configs: expect.arrayContaining([
        expect.objectContaining({ name: 'retention.ms', value: '60000', source: 'topic' }),
      ]),
      notAsked: [],
    });
  });
});

test('what a broker leads that does not answer is unknown, and not nothing', async () => {
  await withTopic(async ({ cluster, simulation }) => {
    cluster.kill(1);
    await pause(simulation, 3000);
    const topic = (await showTopic(cluster.broker(3), 'orders')) as { notAsked: object[] };
    expect(topic.notAsked).toEqual([{ nodeId: 1, reason: expect.any(String) }]);
    await expect(showTopic(cluster.broker(3), 'missing')).rejects.toMatchObject({
      errorName: 'UNKNOWN_TOPIC_OR_PARTITION',
    });
  });
});

test('where compaction removes records, their number is said to be the most that there can be', async () => {
  await withTopic(async ({ cluster }) => {
    await cluster.broker(1).alterTopicConfig('orders', { 'cleanup.policy': 'compact' });
    expect(await showTopic(cluster.broker(1), 'orders')).toMatchObject({ isCompacted: true });
    expect(await showTopicSummaries(cluster.broker(1))).toMatchObject({
      topics: [{ name: 'orders', isCompacted: true, records: 3 }],
    });
  });
});
