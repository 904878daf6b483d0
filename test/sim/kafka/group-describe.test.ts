// Goal: the broker behaves like Kafka when a describe request lists a group twice or names an
// unknown group.
// Method: sends individual requests to one simulated broker.
import { expect, test } from 'vitest';
import { atGateway, JOBS } from '../../support/kafka-gateway-world.ts';

test('a group that is listed many times in one request is described only once', () =>
  atGateway(async ({ client }) => {
    await client.ask('ConsumerGroupHeartbeat', 1, {
      groupId: 'g',
      memberId: 'a',
      memberEpoch: 0,
      rebalanceTimeoutMs: 10_000,
      subscribedTopicNames: [JOBS],
      topicPartitions: [],
    });
    const { groups } = await client.ask('ConsumerGroupDescribe', 1, {
      groupIds: ['g', 'g', 'other', 'g'],
      includeAuthorizedOperations: false,
    });
    expect(groups.map(({ groupId }) => groupId)).toEqual(['g', 'other']);
  }));

test('DescribeGroups v5 reports the authorized operations of an unknown group, while v6 returns an error without them', () =>
  atGateway(async ({ client }) => {
    const request = { groups: ['nobody'], includeAuthorizedOperations: true };
    expect((await client.ask('DescribeGroups', 5, request)).groups).toMatchObject([
      { errorCode: 0, groupState: 'Dead', authorizedOperations: 3400 },
    ]);
    expect((await client.ask('DescribeGroups', 6, request)).groups).toMatchObject([
      { errorCode: 69, authorizedOperations: -(2 ** 31) },
    ]);
  }));
