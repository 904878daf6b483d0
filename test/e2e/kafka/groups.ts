/**
 * The test cases that versions.test.ts runs for the APIs of the new consumer protocol and of
 * share groups. Each API version is tested with its own group.
 */
import { expect } from 'vitest';
import type { KafkaClient } from '../../support/kafka-client.ts';
import { TOPIC, type Cases } from './membership.ts';
import { LONGER_THAN_TEST_MS } from '../../support/time-limits.ts';

const JOIN = { memberId: 'm', memberEpoch: 0, subscribedTopicNames: [TOPIC] };
const CONSUMER_JOIN = { ...JOIN, rebalanceTimeoutMs: 1000, topicPartitions: [] };
const ASSIGNED = { topicPartitions: [{ partitions: [0] }] };

export function groupCases(client: () => KafkaClient): Cases {
  return {
    ConsumerGroupHeartbeat: {
      draft: (version) => ({
        ...CONSUMER_JOIN,
        groupId: `beat-${version}`,
        memberId: version === 0 ? '' : 'm',
      }),
      check: (body) => {
        expect(body).toMatchObject({ errorCode: 0, heartbeatIntervalMs: expect.any(Number) });
        expect([body.memberId!.length > 0, body.memberEpoch > 0]).toEqual([true, true]);
      },
    },
    ConsumerGroupDescribe: {
      draft: async (version) => {
        const groupId = `described-${version}`;
        await client().ask('ConsumerGroupHeartbeat', 1, { ...CONSUMER_JOIN, groupId });
        return { groupIds: [groupId, 'no-such-group'], includeAuthorizedOperations: false };
      },
      check: ({ groups }, version) => {
        const member = {
          memberId: 'm',
          subscribedTopicNames: [TOPIC],
          memberType: version === 0 ? -1 : 1,
        };
        expect(groups).toMatchObject([
          { errorCode: 0, assignorName: 'uniform', members: [member] },
          { errorCode: 69 },
        ]);
      },
    },
    ShareGroupHeartbeat: {
      draft: () => ({ ...JOIN, groupId: 'share-beat' }),
      check: (body) => expect(body).toMatchObject({ errorCode: 0, assignment: ASSIGNED }),
    },
    ShareGroupDescribe: {
      draft: async () => {
        await client().ask('ShareGroupHeartbeat', 1, { ...JOIN, groupId: 'share-described' });
        return {
          groupIds: ['share-described', 'no-such-group'],
          includeAuthorizedOperations: false,
        };
      },
      check: ({ groups }) => {
        const members = [{ memberId: 'm', assignment: ASSIGNED }];
        expect(groups).toMatchObject([
          { errorCode: 0, groupState: 'Stable', members },
          { errorCode: 69 },
        ]);
      },
    },
    ...deliveryCases(client),
  };
}

function deliveryCases(client: () => KafkaClient): Cases {
  const fromStart = (groupId: string) => ({
    groupId,
    topics: [{ topicName: TOPIC, partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
  });
  /**
   * Joins the group, and returns a ShareFetch request that opens a share session and acquires the
   * first record.
   */
  const firstFetch = async (groupId: string) => {
    const { responses } = await client().ask('AlterShareGroupOffsets', 0, fromStart(groupId));
    await client().ask('ShareGroupHeartbeat', 1, { ...JOIN, groupId });
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: [] }];
    return {
      groupId,
      memberId: 'm',
      shareSessionEpoch: 0,
      maxWaitMs: LONGER_THAN_TEST_MS,
      minBytes: 1,
      maxRecords: 1,
      batchSize: 1,
      forgottenTopicsData: [],
      topics: [{ topicId: responses[0]!.topicId, partitions }],
    };
  };
  return {
    ShareFetch: {
      draft: (version) => firstFetch(`share-fetch-${version}`),
      check: ({ errorCode, acquisitionLockTimeoutMs, responses }) => {
        expect([errorCode, acquisitionLockTimeoutMs]).toEqual([0, 30_000]);
        expect(responses[0]!.partitions).toMatchObject([
          {
            errorCode: 0,
            currentLeader: { leaderId: -1, leaderEpoch: -1 },
            acquiredRecords: [{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }],
          },
        ]);
      },
    },
    ShareAcknowledge: {
      draft: async (version) => {
        const first = await firstFetch(`share-acknowledge-${version}`);
        await client().ask('ShareFetch', 1, first);
        const acknowledgementBatches = [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }];
        const partitions = [{ partitionIndex: 0, acknowledgementBatches }];
        return { ...first, shareSessionEpoch: 1, topics: [{ ...first.topics[0]!, partitions }] };
      },
      check: (body) =>
        expect(body).toMatchObject({
          errorCode: 0,
          responses: [{ partitions: [{ errorCode: 0 }] }],
        }),
    },
    DescribeShareGroupOffsets: {
      draft: async (version) => {
        const groupId = `share-offsets-${version}`;
        await client().ask('AlterShareGroupOffsets', 0, fromStart(groupId));
        return { groups: [{ groupId, topics: null }] };
      },
      check: ({ groups }, version) => {
        const [{ topicName, partitions } = { partitions: [] }] = groups[0]!.topics;
        const { startOffset, lag } = partitions[0]!;
        expect([topicName, startOffset, lag > 0]).toEqual([TOPIC, 0, version >= 1]);
      },
    },
    AlterShareGroupOffsets: {
      draft: () => fromStart('share-altered'),
      check: (body) =>
        expect(body).toMatchObject({
          errorCode: 0,
          responses: [{ partitions: [{ errorCode: 0 }] }],
        }),
    },
    DeleteShareGroupOffsets: {
      draft: async () => {
        await client().ask('AlterShareGroupOffsets', 0, fromStart('share-deleted'));
        return { groupId: 'share-deleted', topics: [{ topicName: TOPIC }] };
      },
      check: (body) =>
        expect(body).toMatchObject({
          errorCode: 0,
          responses: [{ topicName: TOPIC, errorCode: 0 }],
        }),
    },
  };
}
