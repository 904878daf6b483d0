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
  { policy: 'compact', hasRecords: true, count: 1 },
  { policy: 'compact', hasRecords: false, count: 0 },
  { policy: 'delete', hasRecords: true, count: 0 },
])(
  'createPartitions warns only for a compacted topic with records: %j',
  ({ policy, hasRecords, count }) =>
    ClientWorld.run({}, async (world) => {
      const { kafka, warnings, send } = clientOf(world);
      await world.cluster.broker(1).alterTopicConfig(TOPIC, { 'cleanup.policy': policy });
      if (hasRecords) await send(['a', 0]);
      await kafka.admin().createPartitions({ topicPartitions: [{ topic: TOPIC, count: 2 }] });
      expect(warnings.filter((text) => text.includes('come back'))).toHaveLength(count);
      await kafka.close();
    }),
);

it('createPartitions warns without waiting for a partition that has no leader', () =>
  ClientWorld.run({}, async (world) => {
    const { kafka, warnings } = clientOf(world);
    const configs = { 'cleanup.policy': 'compact' };
    await world.cluster
      .broker(1)
      .createTopic({ name: 'single', partitionCount: 3, replicationFactor: 1, configs });
    world.cluster.kill(3);
    await pause(world.simulation, 5000);
    const admin = kafka.admin();
    await admin.listTopics();
    const startedMs = world.now;
    await admin.createPartitions({ topicPartitions: [{ topic: 'single', count: 4 }] });
    expect(world.now - startedMs).toBeLessThan(2000);
    expect(warnings.filter((text) => text.includes('come back'))).toHaveLength(1);
    await kafka.close();
  }));
