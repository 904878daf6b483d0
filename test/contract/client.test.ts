// Runs the producer and admin contract tests with our WebSocket client, against in-process brokers.
import { Kafka } from '../../src/client/node/kafka.ts';
import { startCluster } from '../../src/testing/index.ts';
import { clientCases, type ContractClient } from './client.cases.ts';

clientCases('flotilla/client', async (brokerCount) => {
  const cluster = await startCluster({ brokers: brokerCount });
  return {
    // The cast is needed because of one difference in the types: kafkajs passes a larger cluster
    // interface to partition assigners than our client does.
    client: () => new Kafka({ brokers: cluster.urls, logLevel: 0 }) as unknown as ContractClient,
    close: () => cluster[Symbol.asyncDispose](),
  };
});
