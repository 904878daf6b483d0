// Goal: a Kafka request sees the effects of the earlier ones on its connection.
// Method: the pairs of `kafka-compare`, sent to one of five simulated brokers.
import { expect, test } from 'vitest';
import { atGateway, nameOf } from '../../support/kafka-gateway-world.ts';
import { REQUEST_PAIRS, runPair } from '../../support/kafka-request-pairs.ts';
import { batchOf, pause } from '../../support/sim-broker.ts';

test.each(REQUEST_PAIRS)('$title', (pair) =>
  atGateway(
    async ({ client, cluster, simulation }) => {
      let groupId = 'g';
      while ((await cluster.broker(1).findCoordinator(groupId)).nodeId !== 1) groupId += 'g';
      const settle = () => pause(simulation, 200);
      for (const name of ['a', 'b', 'c']) {
        expect(await runPair(pair, { client, groupId, name, settle })).toEqual(pair.onKafka);
      }
    },
    { brokers: 5 },
  ),
);

test('without a controller, the waits of admin requests do not add up', () =>
  atGateway(
    async ({ client, cluster, simulation }) => {
      const timeoutMs = 5000;
      const create = async (name: string) => {
        const assignments = [{ partitionIndex: 0, brokerIds: [1] }];
        const topics = [
          { name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] },
        ];
        const response = await client.ask('CreateTopics', 7, {
          topics,
          timeoutMs,
          validateOnly: false,
        });
        return nameOf(response.topics[0]!);
      };
      await create('local');
      cluster.kill(2);
      cluster.kill(3);
      await pause(simulation, 3000);
      const startMs = simulation.now;
      const creations = Array.from({ length: 30 }, (_, index) => create(`t${index}`));
      const topicData = [{ name: 'local', partitionData: [{ index: 0, records: batchOf('a') }] }];
      const { responses } = await client.ask('Produce', 9, { acks: -1, timeoutMs, topicData });
      expect(nameOf(responses[0]!.partitionResponses[0]!)).toBe('ok');
      expect(new Set(await Promise.all(creations))).toEqual(new Set(['NOT_CONTROLLER']));
      expect(simulation.now - startMs).toBeLessThan(2 * timeoutMs);
    },
    { brokers: 3 },
  ));

test('with a controller, an admin request succeeds although it has waited past its timeout', () =>
  atGateway(
    async ({ client }) => {
      const creations = ['a', 'b', 'c'].map((name) => {
        const topics = [
          { name, numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] },
        ];
        return client.ask('CreateTopics', 7, { topics, timeoutMs: 1, validateOnly: false });
      });
      for (const { topics } of await Promise.all(creations)) expect(nameOf(topics[0]!)).toBe('ok');
    },
    { brokers: 3 },
  ));
