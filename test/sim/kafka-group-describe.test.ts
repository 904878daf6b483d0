// Goal: a short request gets no huge answer. Method: one simulated broker, and a request that names a group again and again.
import { expect, test } from 'vitest';
import { atDoor, JOBS } from '../support/kafka-door-world.ts';

test('a group that is named many times is described once', () =>
  atDoor(async ({ client }) => {
    await client.ask('ConsumerGroupHeartbeat', 1, {
      ...{ groupId: 'g', memberId: 'a', memberEpoch: 0, rebalanceTimeoutMs: 10_000 },
      ...{ subscribedTopicNames: [JOBS], topicPartitions: [] },
    });
    const { groups } = await client.ask('ConsumerGroupDescribe', 1, {
      groupIds: ['g', 'g', 'other', 'g'],
      includeAuthorizedOperations: false,
    });
    expect(groups.map(({ groupId }) => groupId)).toEqual(['g', 'other']);
  }));
