// Goal: a Kafka request sees the effects of the earlier ones on its connection.
// Method: the pairs of `kafka-compare`, sent to one of five simulated brokers.
import { expect, test } from 'vitest';
import { atGateway } from '../../support/kafka-gateway-world.ts';
import { REQUEST_PAIRS, runPair } from '../../support/kafka-request-pairs.ts';
import { pause } from '../../support/sim-broker.ts';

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
