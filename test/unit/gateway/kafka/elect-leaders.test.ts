// Goal: the ElectLeaders response is sent after the elections have finished, and reports their
// results.
// Method: a Kafka session runs on a fake broker. The test decides when each leadership transfer
// succeeds or fails.
import { expect, it } from 'vitest';
import { BrokerError, ERRORS } from '../../../../src/model/errors.ts';
import { nodeId, term } from '../../../../src/model/ids.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

it('ElectLeaders transfers leadership to the preferred replica and responds once it leads', async () => {
  const [first, second] = [nodeId(1), nodeId(2)];
  const partitions = [second, second, first].map((leader, partition) => ({
    partition,
    leader,
    leaderEpoch: term(1),
    replicas: [first, second],
    inSyncReplicas: [first, second],
  }));
  const transfers: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const broker = localBroker(
    {},
    {
      describeTopics: async (_, { only } = {}) => [
        { name: 'orders', partitions: only?.map((at) => partitions[at]!) ?? partitions },
      ],
      transferLeadership: (_, to) => {
        expect(to).toBe(first);
        return new Promise((resolve, reject) => void transfers.push({ resolve, reject }));
      },
    },
  );
  const world = new SessionWorld(broker);
  world.ask('ElectLeaders', 2, {
    electionType: 0,
    topicPartitions: [{ topic: 'orders', partitions: [0, 1, 2] }],
    timeoutMs: 1000,
  });
  await settle();
  expect(transfers).toHaveLength(2);
  transfers[0]!.resolve();
  await settle();
  expect(world.take()).toEqual([]);
  transfers[1]!.reject(new BrokerError('REQUEST_TIMED_OUT', 'Broker 1 lags behind.'));
  await settle();
  const [answer] = world.take<'ElectLeaders'>();
  const [{ partitionResult } = { partitionResult: [] }] = answer!.body.replicaElectionResults;
  expect(partitionResult.map(({ errorCode }) => errorCode)).toEqual([
    0,
    ERRORS.PREFERRED_LEADER_NOT_AVAILABLE.code,
    ERRORS.ELECTION_NOT_NEEDED.code,
  ]);
});
