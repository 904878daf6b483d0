/**
 * One simulated broker with a topic, and clients that send individual requests to its Kafka
 * listener.
 */
import { errorNameOf } from '../../src/model/errors.ts';
import type { Uuid } from '../../src/model/ids.ts';
import { KAFKA_PORT } from '../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../src/sim/raw-kafka-client.ts';
import { inWorld, pause, type World } from './sim-broker.ts';

export const JOBS = 'jobs';

export interface GatewayWorld extends World {
  readonly client: RawKafkaClient;
  readonly topicId: Uuid;
  readonly connect: () => Promise<RawKafkaClient>;
}

export function nameOf({ errorCode }: { readonly errorCode: number }): string {
  return errorCode === 0 ? 'ok' : errorNameOf(errorCode);
}

export function atGateway(
  script: (world: GatewayWorld) => Promise<void>,
  options: Partial<Parameters<typeof inWorld>[0]> = {},
): Promise<void> {
  return inWorld(
    { brokers: 1, hasGateways: true, settings: { 'default.replication.factor': 1 }, ...options },
    async (world) => {
      const { cluster, simulation } = world;
      const connect = async (): Promise<RawKafkaClient> => {
        const address = { host: 'broker-1', port: KAFKA_PORT };
        return new RawKafkaClient(await simulation.network.node('client').connect(address));
      };
      const { topicId } = await cluster.broker(1).createTopic({ name: JOBS, partitionCount: 2 });
      const client = await connect();
      await client.ask('FindCoordinator', 3, { key: 'any', keyType: 0 });
      await pause(simulation, 500);
      await script({ ...world, client, topicId, connect });
    },
  );
}
