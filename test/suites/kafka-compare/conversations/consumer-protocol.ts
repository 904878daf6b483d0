/**
 * Sends the requests of a KIP-848 group member, from joining to leaving. It also sends invalid
 * requests, which the coordinator must reject.
 */
import type { Uuid } from '../../../../src/model/ids.ts';
import type { RequestDraft } from '../../../../src/protocol/kafka/api-registry.ts';
import type { Side } from '../side.ts';
import { until } from '../../../support/eventually.ts';

const TOPIC = 'assigned';
const MEMBER = { groupId: 'modern', memberId: 'member-1' };
const JOIN = {
  ...MEMBER,
  memberEpoch: 0,
  rebalanceTimeoutMs: 60_000,
  subscribedTopicNames: [TOPIC],
  topicPartitions: [],
};

/**
 * Creates a topic with one partition and returns its id. Waits until the partition has a leader and
 * the group coordinator is available.
 */
export async function newTopic(side: Side, name: string): Promise<Uuid> {
  const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  const made = await side.askQuietly('CreateTopics', 7, {
    topics: [topic],
    timeoutMs: 10_000,
    validateOnly: false,
  });
  const { topicId } = made!.topics[0]!;
  side.call(topicId, name);
  await until(async () => {
    const partitions = [{ partitionIndex: 0, timestamp: -1 }];
    const ends = await side.askQuietly('ListOffsets', 1, {
      replicaId: -1,
      topics: [{ name, partitions }],
    });
    await side.askQuietly('FindCoordinator', 3, { key: name, keyType: 0 });
    const offsets = await side.askQuietly('OffsetFetch', 7, { groupId: name, topics: null });
    return ends!.topics[0]!.partitions[0]!.errorCode === 0 && offsets!.errorCode === 0;
  });
  return topicId;
}

export async function consumerProtocol(side: Side): Promise<void> {
  const topicId = await newTopic(side, TOPIC);
  const beat = (title: string, draft: RequestDraft<'ConsumerGroupHeartbeat'>) =>
    side.ask(title, 'ConsumerGroupHeartbeat', 1, draft);
  const own = { ...JOIN, instanceId: 'one', rackId: 'here' };
  let memberEpoch = 0;
  await until(async () => {
    const answer = (await side.askQuietly('ConsumerGroupHeartbeat', 1, { ...own, memberEpoch }))!;
    memberEpoch = answer.memberEpoch;
    return answer.assignment?.topicPartitions.length === 1;
  });
  await beat('a full request', {
    ...own,
    memberEpoch,
    topicPartitions: [{ topicId, partitions: [0] }],
  });
  await beat('nothing new', { ...MEMBER, memberEpoch });
  const other = { ...JOIN, memberId: 'member-2' };
  const refused = {
    'no group id': { ...other, groupId: '' },
    'no member id': { ...other, memberId: '' },
    'a join without topics': { ...other, subscribedTopicNames: null },
    'a join without a rebalance timeout': { ...other, rebalanceTimeoutMs: -1 },
    'a join that already owns partitions': {
      ...other,
      topicPartitions: [{ topicId, partitions: [0] }],
    },
    'an empty instance id': { ...other, instanceId: '' },
    'an instance id that is in use': { ...other, instanceId: 'one' },
    'an unknown assignor': { ...other, serverAssignor: 'sticky' },
    'a broken regex': { ...other, subscribedTopicRegex: '(' },
    'an epoch below -2': { ...other, memberEpoch: -3 },
    'a temporary leave without an instance id': { ...MEMBER, memberEpoch: -2 },
    'an unknown member': { ...other, memberEpoch },
    'an unknown group': { ...other, groupId: 'nobody', memberEpoch },
    'a later epoch': { ...MEMBER, memberEpoch: memberEpoch + 5 },
  };
  for (const [title, draft] of Object.entries(refused)) await beat(title, draft);
  await commit(side, memberEpoch);
  await describe(side, 'a member');
  await beat('a leave', { ...MEMBER, instanceId: 'one', memberEpoch: -1 });
  await describe(side, 'no member');
}

async function commit(side: Side, epoch: number): Promise<void> {
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }];
  const epochs = { "a member's epoch": epoch, "a member's later epoch": epoch + 1 };
  for (const [title, memberEpoch] of Object.entries(epochs)) {
    for (const version of [8, 9]) {
      const topics = [{ name: TOPIC, partitions }];
      await side.ask(title, 'OffsetCommit', version, {
        ...MEMBER,
        generationIdOrMemberEpoch: memberEpoch,
        topics,
      });
    }
    await side.ask(title, 'OffsetFetch', 9, { groups: [{ ...MEMBER, memberEpoch, topics: null }] });
  }
}

async function describe(side: Side, what: string): Promise<void> {
  const title = `a consumer group with ${what}`;
  const groupIds = [MEMBER.groupId, 'nobody'];
  await side.ask(title, 'ConsumerGroupDescribe', 1, {
    groupIds,
    includeAuthorizedOperations: true,
  });
  await side.ask(title, 'ListGroups', 5, { statesFilter: [], typesFilter: ['Consumer'] });
  for (const version of [5, 6]) {
    await side.ask(title, 'DescribeGroups', version, { groups: [MEMBER.groupId] });
  }
}
