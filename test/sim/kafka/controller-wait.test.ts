// Goal: an admin request waits for a missing or busy controller until its own timeout.
// Method: Kafka requests to simulated brokers.
import { expect, test } from 'vitest';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { atGateway, nameOf, type GatewayWorld } from '../../support/kafka-gateway-world.ts';
import { pause } from '../../support/sim-broker.ts';

async function create({ client }: GatewayWorld, names: readonly string[], timeoutMs: number) {
  const topics = names.map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }));
  const validateOnly = names.length > 1;
  const response = await client.ask('CreateTopics', 5, { topics, timeoutMs, validateOnly });
  return [...new Set(response.topics.map(nameOf))];
}

test('a topic is created while the controller is being transferred', () =>
  atGateway(
    async (world) => {
      const { cluster, simulation } = world;
      for (let round = 0; round < 3; round += 1) {
        const { controller } = await cluster.broker(1).describeCluster();
        const leader = cluster
          .replicas(controller!)
          .find(({ options }) => options.id.topicId === METADATA_PARTITION.topicId)!;
        const created = create(world, [`t${round}`], 5000);
        await leader.transferLeadership(nodeId((controller! % 3) + 1));
        expect(await created).toEqual(['ok']);
        await pause(simulation, 1000);
      }
    },
    { brokers: 3 },
  ));

test('without a controller, a request waits for the next election, but not for long at a broker that may be cut off', () =>
  atGateway(
    async (world) => {
      const { cluster, simulation } = world;
      for (const id of [2, 3]) await cluster.stopBroker(id);
      await pause(simulation, 10_000);
      const sentMs = simulation.now;
      expect(await create(world, ['early'], 60_000)).toEqual(['NOT_CONTROLLER']);
      expect(simulation.now - sentMs).toBeLessThan(10_000);
      const created = create(world, ['late'], 30_000);
      await pause(simulation, 2600);
      await cluster.startBroker(2);
      expect(await created).toEqual(['ok']);
    },
    { brokers: 3 },
  ));

test('a request may have more topics than the controller queues', () =>
  atGateway(async (world) => {
    const names = Array.from({ length: 1500 }, (_, n) => `t${n}`);
    expect(await create(world, names, 30_000)).toEqual(['ok']);
  }));
