// Goal: recent librdkafka versions see a dead broker in Metadata for as long as they would with
// Kafka, and no other client does.
// Method: three simulated brokers, one of which is killed twice.
import { expect, test } from 'vitest';
import { KAFKA_PORT } from '../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../src/sim/raw-kafka-client.ts';
import { inWorld, pause, type World } from '../support/sim-broker.ts';

async function listed({ simulation }: World, name: string, version: 12 | 13): Promise<number[]> {
  const address = { host: 'broker-1', port: KAFKA_PORT };
  const client = new RawKafkaClient(await simulation.network.node('client').connect(address));
  await client.ask('ApiVersions', 3, { clientSoftwareName: name, clientSoftwareVersion: '1' });
  const { brokers } = await client.ask('Metadata', version, { topics: [] });
  return brokers.map(({ nodeId }) => nodeId);
}

test('only recent librdkafka clients still see a dead broker in Metadata responses during a grace period', () =>
  inWorld({ brokers: 3, hasGateways: true }, async (world) => {
    const { cluster, simulation } = world;
    for (let death = 1; death <= 2; death += 1) {
      await pause(simulation, 2000);
      cluster.kill(3);
      await pause(simulation, 6000);
      expect(await listed(world, 'confluent-kafka-python', 13)).toEqual([1, 2, 3]);
      expect(await listed(world, 'librdkafka', 13)).toEqual([1, 2, 3]);
      expect(await listed(world, 'librdkafka', 12)).toEqual([1, 2]);
      expect(await listed(world, 'apache-kafka-java', 13)).toEqual([1, 2]);
      await pause(simulation, 9000);
      expect(await listed(world, 'librdkafka', 13)).toEqual([1, 2]);
      await cluster.startBroker(3);
    }
  }));
