/**
 * Compares the responses of Flotilla and Kafka for a share group with one member. The requests
 * cover the share session, valid and invalid acknowledgments, and the group's offsets.
 */
import type { Uuid } from '../../../../src/model/ids.ts';
import { batchOf } from '../../../support/sim-broker.ts';
import type { Side } from '../side.ts';
import { newTopic } from './consumer-protocol.ts';
import { until } from '../../../support/eventually.ts';

const TOPIC = 'shared';
const groupId = 'queue';
/** Kafka requires the member id to be a UUID. */
const MEMBER = { groupId, memberId: 'AAAAAAAAAAAAAAAAAAAABQ' };
const JOIN = { ...MEMBER, memberEpoch: 0, subscribedTopicNames: [TOPIC] };
const [ACCEPT, RELEASE, REJECT, RENEW] = [1, 2, 3, 4];

type Range = readonly [first: number, last: number, ...types: number[]];

export async function shareGroups(side: Side): Promise<void> {
  const topicId = await newTopic(side, TOPIC);
  const partitionData = [{ index: 0, records: batchOf('a', 'b', 'c', 'd') }];
  await side.askQuietly('Produce', 9, {
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: TOPIC, partitionData }],
  });
  const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }];
  await side.ask('a share group', 'IncrementalAlterConfigs', 1, {
    resources: [{ resourceType: 32, resourceName: groupId, configs }],
    validateOnly: false,
  });
  let memberEpoch = 0;
  await until(async () => {
    const answer = (await side.askQuietly('ShareGroupHeartbeat', 1, { ...JOIN, memberEpoch }))!;
    memberEpoch = answer.memberEpoch;
    return answer.assignment?.topicPartitions.length === 1;
  });
  const beats = {
    'nothing new': { ...MEMBER, memberEpoch },
    'no member id': { ...JOIN, memberId: '' },
    'a join without topics': { ...JOIN, subscribedTopicNames: [] },
    'an unknown member': { groupId, memberId: 'AAAAAAAAAAAAAAAAAAAABg', memberEpoch },
    'a later epoch': { ...MEMBER, memberEpoch: memberEpoch + 5 },
  };
  for (const [title, draft] of Object.entries(beats))
    await side.ask(title, 'ShareGroupHeartbeat', 1, draft);
  await session(side, topicId);
  await administer(side, 'a share group with a member');
  await side.ask('a leave', 'ShareGroupHeartbeat', 1, { ...MEMBER, memberEpoch: -1 });
  await administer(side, 'an empty share group');
  await side.ask('a share group', 'DeleteGroups', 2, { groupsNames: [groupId] });
}

async function session(side: Side, topicId: Uuid): Promise<void> {
  const request = (shareSessionEpoch: number, ...ranges: Range[]) => {
    const acknowledgementBatches = ranges.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes,
    }));
    return {
      ...MEMBER,
      shareSessionEpoch,
      maxWaitMs: 5000,
      minBytes: 1,
      maxRecords: 10,
      batchSize: 10,
      topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
      forgottenTopicsData: [],
    };
  };
  await side.ask('no session', 'ShareFetch', 2, request(1));
  await side.ask('an acknowledgement at the start', 'ShareFetch', 2, request(0, [0, 0, ACCEPT]));
  await side.ask('a new session', 'ShareFetch', 2, request(0));
  await side.ask('a wrong epoch', 'ShareFetch', 2, request(7));
  await side.ask('the first epoch', 'ShareAcknowledge', 2, request(0));
  const acknowledgements: Readonly<Record<string, Range[]>> = {
    'a record that was never acquired': [[9, 9, ACCEPT]],
    'a last offset before the first offset': [[2, 0, ACCEPT]],
    'an overlap': [
      [0, 1, ACCEPT],
      [0, 2, ACCEPT],
    ],
    'no type': [[0, 0]],
    'too few acknowledgement types': [[0, 2, ACCEPT, ACCEPT]],
    'an unknown type': [[0, 0, 9]],
    'a renewal that is not announced': [[0, 0, RENEW]],
    'accept and reject': [[1, 2, ACCEPT, REJECT]],
    'the same again': [[1, 1, ACCEPT]],
  };
  let epoch = 0;
  for (const [title, ranges] of Object.entries(acknowledgements)) {
    await side.ask(title, 'ShareAcknowledge', 2, request((epoch += 1), ...ranges));
  }
  const renewal = { ...request((epoch += 1), [0, 0, RENEW]), isRenewAck: true };
  await side.ask('a renewal', 'ShareAcknowledge', 2, renewal);
  await side.ask('a release', 'ShareAcknowledge', 1, request((epoch += 1), [0, 0, RELEASE]));
  await side.ask('after a release', 'ShareFetch', 1, request((epoch += 1)));
  await side.ask('the end of the session', 'ShareAcknowledge', 2, request(-1, [0, 0, ACCEPT]));
  await side.ask('after the end', 'ShareAcknowledge', 2, request(epoch + 1));
}

async function administer(side: Side, title: string): Promise<void> {
  const groupIds = [groupId, 'nobody'];
  await side.ask(title, 'ShareGroupDescribe', 1, { groupIds, includeAuthorizedOperations: true });
  await side.ask(title, 'ListGroups', 5, { statesFilter: [], typesFilter: ['share'] });
  const names = [TOPIC, 'nowhere'];
  await side.ask(title, 'AlterShareGroupOffsets', 0, {
    groupId,
    topics: names.map((topicName) => ({
      topicName,
      partitions: [{ partitionIndex: 0, startOffset: 1 }],
    })),
  });
  if (title.includes('empty')) {
    const topics = names.map((topicName) => ({ topicName, partitions: [0] }));
    await side.ask(title, 'DescribeShareGroupOffsets', 1, {
      groups: [
        { groupId, topics },
        { groupId: 'nobody', topics: null },
      ],
    });
  }
  await side.ask(title, 'DeleteShareGroupOffsets', 0, {
    groupId,
    topics: names.map((topicName) => ({ topicName })),
  });
}
