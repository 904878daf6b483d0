// Goal: when kafkajs commits offset -2 ("earliest"), the broker stores the log start offset. An
// unknown topic in the request does not fail the commits for the other topics.
// Method: send OffsetCommit to a gateway session that is backed by a mock broker.
import { expect, it } from 'vitest';
import type { BrokerApi, ListedOffset } from '../../../../src/api/broker-api.ts';
import type { OwnReplicas } from '../../../../src/cluster/local-broker.ts';
import type { CommitOffsetsRequest } from '../../../../src/api/group/requests.ts';
import { BrokerError, ERRORS } from '../../../../src/model/errors.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

it('OffsetCommit with offset -2 commits the earliest offset of the partition, and an unknown topic does not fail the other topics', async () => {
  const committed: (readonly [string, number])[] = [];
  const group = async ({ offsets }: CommitOffsetsRequest) => {
    committed.push(...offsets.map(({ topic, offset }) => [topic, offset] as const));
    return { partitions: offsets.map(({ topic, partition }) => ({ topic, partition })) };
  };
  const listOffsets: BrokerApi['listOffsets'] = async ({ topic }) => {
    if (topic === 'gone') throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION');
    return { offset: 5 } as ListedOffset;
  };
  const broker = localBroker({ group: group as unknown as OwnReplicas['group'] }, { listOffsets });
  const world = new SessionWorld(broker);
  const topic = (name: string, committedOffset: number) => ({
    name,
    partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }],
  });
  world.ask('OffsetCommit', 5, {
    groupId: 'g',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [topic('here', -2), topic('gone', -2), topic('also here', 7)],
  });
  await settle();
  const { topics } = world.take<'OffsetCommit'>()[0]!.body;
  const codes = topics.map(({ name, partitions }) => [name, partitions[0]!.errorCode]);
  expect(codes).toEqual([
    ['here', 0],
    ['gone', ERRORS.UNKNOWN_TOPIC_OR_PARTITION.code],
    ['also here', 0],
  ]);
  expect(committed).toEqual([
    ['here', 5],
    ['also here', 7],
  ]);
});
