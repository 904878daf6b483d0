// Goal: an application is warned if a key of a compacted topic has, or is about to get, records in
// two partitions. Method: simulated brokers, and a client whose warnings are collected.
import { expect, it } from 'vitest';
import { logLevel } from '../../../src/client/kafkajs-enums.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { pause } from '../../support/sim-broker.ts';

function clientOf(world: ClientWorld) {
  const warnings: string[] = [];
  const kafka = world.kafka({
    config: {
      logLevel: logLevel.WARN,
      logCreator:
        () =>
        ({ log }) =>
          void warnings.push(log.message),
    },
  });
  const send = async (...records: [key: string, partition: number][]): Promise<void> => {
    const producer = kafka.producer();
    await producer.connect();
    const messages = records.map(([key, partition]) => ({ key, partition, value: '1' }));
    await producer.send({ topic: TOPIC, messages });
  };
  return { kafka, warnings, send };
}

it('a table warns once about keys in two partitions', () =>
  ClientWorld.run({ partitions: 2 }, async (world) => {
    const { kafka, warnings, send } = clientOf(world);
    await send(['a', 0], ['a', 0], ['b', 1]);
    const table = kafka.table(TOPIC);
    await table.ready;
    expect(warnings).toEqual([]);
    await send(['a', 1], ['b', 0]);
    await table.sync();
    expect(warnings).toEqual([expect.stringContaining('two partitions')]);
    await kafka.close();
  }));

it.each([
  { policy: 'compact', hasRecords: true, isRefused: true },
  { policy: 'compact,delete', hasRecords: true, isRefused: true },
  { policy: 'compact', hasRecords: false, isRefused: false },
  { policy: 'delete', hasRecords: true, isRefused: false },
])('only a compacted topic with records gets no more partitions: %j', (example) =>
  ClientWorld.run({ partitions: 2 }, async (world) => {
    const { kafka, send } = clientOf(world);
    const { cluster } = world;
    await cluster.broker(1).alterTopicConfig(TOPIC, { 'cleanup.policy': example.policy });
    if (example.hasRecords) await send(['a', 1]);
    const growing = kafka
      .admin()
      .createPartitions({ topicPartitions: [{ topic: TOPIC, count: 3 }] });
    if (example.isRefused) {
      await expect(growing).rejects.toThrow(`topic create NEW --like=${TOPIC} --partitions 3`);
      for (const id of cluster.ids) {
        await expect(
          cluster.broker(id).addPartitions(TOPIC, 3, { validateOnly: id === 2 }),
        ).rejects.toMatchObject({ errorName: 'POLICY_VIOLATION' });
      }
    } else await growing;
    const [topic] = await cluster.broker(1).describeTopics([TOPIC]);
    expect(topic!.partitions).toHaveLength(example.isRefused ? 2 : 3);
    await kafka.close();
  }),
);

it('a compacted topic gets no more partitions while one of them has no leader', () =>
  ClientWorld.run({}, async ({ cluster, simulation }) => {
    const configs = { 'cleanup.policy': 'compact' };
    await cluster.broker(1).createTopic({ name: 'single', placed: [[1], [3]], configs });
    cluster.kill(3);
    await pause(simulation, 5000);
    await expect(cluster.broker(1).addPartitions('single', 3)).rejects.toMatchObject({
      errorName: 'POLICY_VIOLATION',
      message: expect.stringContaining('cannot be checked now'),
    });
  }));
