// Runs the consumer contract tests with our WebSocket client and both group protocols, against
// in-process brokers.
import { Kafka } from '../../src/client/node/kafka.ts';
import { startCluster } from '../../src/testing/index.ts';
import { type ContractServer, consumerCases } from './client-consumer.cases.ts';

for (const groupProtocol of ['classic', 'consumer'] as const) {
  consumerCases(`flotilla/client, ${groupProtocol} protocol`, () => open(groupProtocol));
}

async function open(groupProtocol: 'classic' | 'consumer'): Promise<ContractServer> {
  const cluster = await startCluster({ brokers: 3 });
  const connection = await cluster.client();
  return {
    client: () => {
      const kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
      return {
        producer: () => kafka.producer(),
        consumer: (config) => kafka.consumer({ ...config, groupProtocol }),
      };
    },
    createTopic: async (name, partitionCount) => {
      await connection.createTopic({ name, partitionCount, replicationFactor: 3 });
      await cluster.ready(name);
    },
    addPartitions: (topic, count) => connection.addPartitions(topic, count),
    close: async () => {
      await connection.close();
      await cluster[Symbol.asyncDispose]();
    },
  };
}
