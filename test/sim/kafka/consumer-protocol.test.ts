// Goal: the Kafka gateway advertises the KIP-848 and share group APIs only after the cluster
// upgrade is finalized. KIP-848 groups are visible to both old and new admin tools. An invalid
// heartbeat gets Kafka's error code and does not affect the group.
// Method: sends individual requests to simulated brokers.
import { describe, expect, test } from 'vitest';
import type { RequestDraft } from '../../../src/protocol/kafka/api-registry.ts';
import type { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { atGateway, JOBS, nameOf, type GatewayWorld } from '../../support/kafka-gateway-world.ts';
import { pause } from '../../support/sim-broker.ts';

const NEW_KEYS = [68, 69, 76, 77, 78, 79, 90, 91, 92];
const JOIN = {
  groupId: 'g',
  memberId: 'a',
  memberEpoch: 0,
  rebalanceTimeoutMs: 10_000,
  subscribedTopicNames: [JOBS],
  topicPartitions: [],
};

type Beat = Partial<RequestDraft<'ConsumerGroupHeartbeat'>>;

function beat(client: RawKafkaClient, fields: Beat) {
  return client.ask('ConsumerGroupHeartbeat', 1, { ...JOIN, ...fields });
}

/** Lets member `a` receive and confirm both partitions. Returns its epoch. */
async function settled(
  { client, simulation, topicId }: GatewayWorld,
  fields: Beat = {},
): Promise<number> {
  const joined = await beat(client, fields);
  await pause(simulation, 1500);
  const { memberEpoch, assignment } = await beat(client, {
    ...fields,
    memberEpoch: joined.memberEpoch,
  });
  expect(assignment).toEqual({ topicPartitions: [{ topicId, partitions: [0, 1] }] });
  await beat(client, { ...fields, memberEpoch, ...assignment });
  return memberEpoch;
}

async function announced(client: RawKafkaClient) {
  const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
  const { apiKeys, finalizedFeatures } = await client.ask('ApiVersions', 4, software);
  return {
    keys: apiKeys.map(({ apiKey }) => apiKey).filter((key) => NEW_KEYS.includes(key)),
    features: finalizedFeatures.map(({ name, maxVersionLevel }) => `${name}=${maxVersionLevel}`),
  };
}

test('the KIP-848 APIs are advertised', () =>
  atGateway(async ({ client }) => {
    expect(await announced(client)).toEqual({
      keys: NEW_KEYS,
      features: [
        'group.version=1',
        'metadata.version=25',
        'share.version=2',
        'transaction.version=2',
      ],
    });
  }));

test('a KIP-848 group is listed with the type "consumer", and DescribeGroups v5 reports it as Stable', () =>
  atGateway(async (world) => {
    const { client } = world;
    await settled(world);
    await client.ask('ShareGroupHeartbeat', 1, { ...JOIN, groupId: 'queue' });
    const listed = async (...typesFilter: string[]) => {
      const { groups } = await client.ask('ListGroups', 5, { statesFilter: [], typesFilter });
      return groups.map(({ groupId, groupType }) => `${groupId} ${groupType}`).toSorted();
    };
    expect(await listed()).toEqual(['g consumer', 'queue share']);
    expect([await listed('Share'), await listed('classic')]).toEqual([['queue share'], []]);
    const described = async (version: number) =>
      (await client.ask('DescribeGroups', version, { groups: ['g'] })).groups[0]!;
    expect(await described(5)).toMatchObject({
      errorCode: 0,
      groupState: 'Stable',
      members: [{ memberId: 'a' }],
    });
    expect(nameOf(await described(6))).toBe('GROUP_ID_NOT_FOUND');
    const asked = { groupIds: ['queue'], includeAuthorizedOperations: false };
    const { groups } = await client.ask('ConsumerGroupDescribe', 1, asked);
    expect(nameOf(groups[0]!)).toBe('GROUP_ID_NOT_FOUND');
  }));

test('an offset commit is rejected if it uses an OffsetCommit version below 9, or a member epoch that the member never had', () =>
  atGateway(async (world) => {
    const epoch = await settled(world);
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }];
    const commit = async (version: number, generationIdOrMemberEpoch: number) => {
      const { topics } = await world.client.ask('OffsetCommit', version, {
        groupId: 'g',
        memberId: 'a',
        generationIdOrMemberEpoch,
        topics: [{ name: JOBS, topicId: world.topicId, partitions }],
      });
      return nameOf(topics[0]!.partitions[0]!);
    };
    const fetch = async (memberEpoch: number) => {
      const groups = [{ groupId: 'g', memberId: 'a', memberEpoch, topics: null }];
      return nameOf((await world.client.ask('OffsetFetch', 9, { groups })).groups[0]!);
    };
    expect([await commit(8, epoch), await commit(9, epoch + 1), await commit(10, epoch)]).toEqual([
      'UNSUPPORTED_VERSION',
      'STALE_MEMBER_EPOCH',
      'ok',
    ]);
    expect([await fetch(epoch + 1), await fetch(epoch)]).toEqual(['STALE_MEMBER_EPOCH', 'ok']);
  }));

test('a Metadata request with a topic id and an empty topic name finds the topic', () =>
  atGateway(async ({ client, topicId }) => {
    const { topics } = await client.ask('Metadata', 13, { topics: [{ name: '', topicId }] });
    expect(topics).toMatchObject([{ errorCode: 0, name: JOBS, topicId }]);
  }));

describe('a ConsumerGroupHeartbeat request', () => {
  test.each<[string, Beat, string]>([
    ['without a member id', { memberId: '' }, 'INVALID_REQUEST'],
    ['that joins without topics', { subscribedTopicNames: null }, 'INVALID_REQUEST'],
    ['with an epoch below -2', { memberEpoch: -3 }, 'INVALID_REQUEST'],
    ['from an unknown member', { memberEpoch: 1 }, 'UNKNOWN_MEMBER_ID'],
    ['with an unknown assignor', { serverAssignor: 'sticky' }, 'UNSUPPORTED_ASSIGNOR'],
    ['with a malformed regex', { subscribedTopicRegex: '(' }, 'INVALID_REGULAR_EXPRESSION'],
    [
      'with a regex that contains a backreference',
      { subscribedTopicRegex: '(a)\\1' },
      'INVALID_REGULAR_EXPRESSION',
    ],
    ['with the instance id of another member', { instanceId: 'one' }, 'UNRELEASED_INSTANCE_ID'],
  ])(
    'is rejected if it is invalid, and the group is unchanged (here, a heartbeat %s)',
    (_, fields, error) =>
      atGateway(async (world) => {
        const own = { instanceId: 'one' };
        const memberEpoch = await settled(world, own);
        expect(nameOf(await beat(world.client, { memberId: 'b', ...fields }))).toBe(error);
        await pause(world.simulation, 1500);
        const again = await beat(world.client, { ...own, memberEpoch, topicPartitions: null });
        expect(again).toMatchObject({ errorCode: 0, memberEpoch, assignment: null });
      }),
  );

  test('with an old epoch is fenced', () =>
    atGateway(async (world) => {
      const first = await settled(world);
      let memberEpoch = first;
      for (const other of ['x', 'y']) {
        const fields = { subscribedTopicNames: [JOBS, other], topicPartitions: null };
        ({ memberEpoch } = await beat(world.client, { ...fields, memberEpoch }));
        await pause(world.simulation, 1500);
        ({ memberEpoch } = await beat(world.client, { ...fields, memberEpoch }));
      }
      expect(memberEpoch).toBe(first + 2);
      expect(nameOf(await beat(world.client, { memberEpoch: first }))).toBe('FENCED_MEMBER_EPOCH');
    }));

  // A matcher that backtracks would need 2^200 steps for the long name.
  test('with a regex that would cause catastrophic backtracking is accepted, and does not block the broker', () =>
    atGateway(async (world) => {
      await world.cluster.broker(1).createTopic({ name: `${'a'.repeat(200)}-` });
      await settled(world, { subscribedTopicNames: [], subscribedTopicRegex: '(a+)+b|jobs' });
    }));
});
