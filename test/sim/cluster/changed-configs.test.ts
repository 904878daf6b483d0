// Goal: an update to a topic's configs builds on the latest values, even if it goes through a
// broker whose metadata is behind.
// Method: three simulated brokers. Two Kafka clients change the same topic in quick succession.
import { expect, test } from 'vitest';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

const TOPIC_RESOURCE = 2;
const SET = 0;
const APPEND = 2;

async function clientOf({ simulation }: World, id: number): Promise<RawKafkaClient> {
  const network = simulation.network.node('client');
  return new RawKafkaClient(await network.connect({ host: `broker-${id}`, port: KAFKA_PORT }));
}

async function change(
  client: RawKafkaClient,
  resourceName: string,
  [name, value]: readonly [string, string],
  configOperation = SET,
): Promise<void> {
  const configs = [{ name, configOperation, value }];
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName, configs }];
  const asked = { resources, validateOnly: false };
  const { responses } = await client.ask('IncrementalAlterConfigs', 1, asked);
  expect(responses[0]!.errorCode).toBe(0);
}

/**
 * Changes a new topic's configs through broker 1, and immediately makes a second change. This is
 * repeated three times, each time with a different broker receiving the second change. Returns the
 * resulting configs of each run.
 */
async function configsAfter(
  first: readonly [string, string],
  second: (client: RawKafkaClient, topic: string) => Promise<void>,
): Promise<object[]> {
  return inWorld({ brokers: 3, hasGateways: true }, async (world) => {
    const { cluster, simulation } = world;
    const results: object[] = [];
    for (const id of cluster.ids) {
      const name = `table-${id}`;
      await cluster.broker(1).createTopic({ name, partitionCount: 1, replicationFactor: 3 });
      await pause(simulation, 1000);
      await using one = await clientOf(world, 1);
      await using other = await clientOf(world, id);
      await change(one, name, first);
      await second(other, name);
      await pause(simulation, 1000);
      const configs = await cluster.broker(1).describeTopicConfig(name);
      const own = configs.filter(({ source }) => source === 'topic');
      results.push(Object.fromEntries(own.map((entry) => [entry.name, entry.value])));
    }
    return results;
  });
}

test('appending "delete" to cleanup.policy right after it was set to "compact" results in "compact,delete"', async () => {
  const configs = await configsAfter(['cleanup.policy', 'compact'], (client, topic) =>
    change(client, topic, ['cleanup.policy', 'delete'], APPEND),
  );
  expect(configs).toEqual(
    Array.from({ length: 3 }, () => ({ 'cleanup.policy': 'compact,delete' })),
  );
});

test('concurrent appends to a list config through two brokers both take effect', async () => {
  await inWorld({ brokers: 3, hasGateways: true }, async (world) => {
    const { cluster } = world;
    const configs = { 'cleanup.policy': '' };
    await cluster.broker(1).createTopic({ name: 'table', placed: [[1, 2, 3]], configs });
    await using one = await clientOf(world, 2);
    await using other = await clientOf(world, 3);
    await Promise.all([
      change(one, 'table', ['cleanup.policy', 'compact'], APPEND),
      change(other, 'table', ['cleanup.policy', 'delete'], APPEND),
    ]);
    await pause(world.simulation, 1000);
    const entries = await cluster.broker(1).describeTopicConfig('table');
    const policy = entries.find(({ name }) => name === 'cleanup.policy')!.value;
    expect(policy.split(',').sort()).toEqual(['compact', 'delete']);
  });
});

test('AlterConfigs with an empty config list removes a topic config that was set just before', async () => {
  const configs = await configsAfter(['retention.ms', '1000'], async (client, resourceName) => {
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName, configs: [] }];
    const { responses } = await client.ask('AlterConfigs', 1, { resources, validateOnly: false });
    expect(responses[0]!.errorCode).toBe(0);
  });
  expect(configs).toEqual([{}, {}, {}]);
});
