/**
 * Sends the group requests for single-member groups, from joining a group to deleting it. The topic
 * `a` must already exist.
 */
import { APIS } from '../../../../src/protocol/kafka/api-registry.ts';
import type { RequestDraft } from '../../../../src/protocol/kafka/api-registry.ts';
import type { Side } from '../side.ts';
import { topicIds } from './create-topics.ts';
import { inVersions } from './in-versions.ts';

const METADATA = new Uint8Array([0, 1, 0, 0, 0, 1, 0, 1, 97, 0, 0, 0, 0]);

export async function groups(side: Side): Promise<void> {
  const ids = await topicIds(side, ['a']);
  const topicId = ids.get('a')!;
  await inVersions(side, 'FindCoordinator', {
    'of a group': (version) => (version < 4 ? { key: 'g' } : { coordinatorKeys: ['g'] }),
    'of a group without a name': (version) =>
      version < 4 ? { key: '' } : { coordinatorKeys: [''] },
    'of an unknown kind': (version) =>
      version < 4 ? { key: 'g' } : { keyType: 7, coordinatorKeys: ['g'] },
  });
  await commit(side, topicId);
  await join(side);
  await describe(side);
}

async function commit(side: Side, topicId: string): Promise<void> {
  type Draft = RequestDraft<'OffsetCommit'>;
  const to = (more: Partial<Draft> = {}, partitionIndex = 0, committedOffset = 5) => {
    return (version: number): Draft => ({
      groupId: 'g',
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [
        {
          ...(version < 10 ? { name: 'a' } : { topicId: topicId as never }),
          partitions: [{ partitionIndex, committedOffset, committedMetadata: 'note' }],
        },
      ],
      ...more,
    });
  };
  await inVersions(side, 'OffsetCommit', {
    'without a member': to(),
    'of a group without a name': to({ groupId: '' }),
    'of an unknown member': to({ memberId: 'stranger' }),
    'of a generation that does not exist': to({
      memberId: 'stranger',
      generationIdOrMemberEpoch: 7,
    }),
    'of a partition that does not exist': to({}, 99),
    'a negative offset': to({}, 1, -1),
    'too much metadata': (version) => {
      const draft = to()(version);
      const partitions = draft.topics[0]!.partitions.map((one) => ({
        ...one,
        committedMetadata: 'x'.repeat(5000),
      }));
      return { ...draft, topics: [{ ...draft.topics[0]!, partitions }] };
    },
  });
  const of = (groupId: string, partitionIndexes: number[] | null) => (version: number) => {
    const name = version < 10 ? { name: 'a' } : { topicId: topicId as never };
    const topics = partitionIndexes === null ? null : [{ ...name, partitionIndexes }];
    if (version >= 8) return { groups: [{ groupId, topics }] };
    return { groupId, topics: topics?.map((one) => ({ ...one, name: 'a' })) ?? [] };
  };
  await inVersions(side, 'OffsetFetch', {
    'of a group': of('g', [0, 1, 99]),
    'all offsets of a group': of('g', null),
    'of a group that does not exist': of('nobody', [0]),
    'of a group without a name': of('', [0]),
  });
  await inVersions(side, 'OffsetDelete', {
    'of a partition': () => ({
      groupId: 'g',
      topics: [{ name: 'a', partitions: [{ partitionIndex: 1 }, { partitionIndex: 99 }] }],
    }),
    'of a topic that does not exist': () => ({
      groupId: 'g',
      topics: [{ name: 'nothing', partitions: [{ partitionIndex: 0 }] }],
    }),
    'of a group that does not exist': () => ({
      groupId: 'nobody',
      topics: [{ name: 'a', partitions: [{ partitionIndex: 0 }] }],
    }),
    'of a group without a name': () => ({
      groupId: '',
      topics: [{ name: 'a', partitions: [{ partitionIndex: 0 }] }],
    }),
  });
}

async function join(side: Side): Promise<void> {
  type Draft = RequestDraft<'JoinGroup'>;
  const draft = (groupId: string, memberId = '', more: Partial<Draft> = {}): Draft => ({
    groupId,
    memberId,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 5000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: METADATA }],
    ...more,
  });
  await inVersions(side, 'JoinGroup', {
    'without a group': () => draft(''),
    'a short session': () => draft('short', '', { sessionTimeoutMs: 1 }),
    'a long session': () => draft('long', '', { sessionTimeoutMs: 1e9 }),
    'an unknown member': () => draft('stranger', 'stranger'),
    'no protocols': () => draft('g', '', { protocols: [] }),
    'no protocol type': () => draft('g', '', { protocolType: '' }),
  });
  for (const version of [APIS.JoinGroup.versions.min, APIS.JoinGroup.versions.max]) {
    await groupLifecycle(side, `joined-${version}`, version, (memberId) =>
      draft(`joined-${version}`, memberId),
    );
  }
}

/**
 * Takes a member through JoinGroup, SyncGroup, Heartbeat and LeaveGroup. The last three are also
 * sent with a wrong member id, generation or group id.
 */
async function groupLifecycle(
  side: Side,
  groupId: string,
  version: number,
  draftOf: (memberId: string) => RequestDraft<'JoinGroup'>,
): Promise<void> {
  const first = (await side.askQuietly('JoinGroup', version, draftOf('')))!;
  const { memberId } = first;
  side.call(memberId, `member of ${groupId}`);
  const joined = (await side.ask('again', 'JoinGroup', version, draftOf(memberId)))!;
  const { generationId } = joined;
  const member = { groupId, memberId, generationId };
  const assignments = [{ memberId, assignment: METADATA }];
  const unknownMembers = {
    'an unknown member': { ...member, memberId: 'stranger' },
    'an older generation': { ...member, generationId: generationId - 1 },
    'an unknown group': { ...member, groupId: 'nobody' },
    'no group': { ...member, groupId: '' },
  };
  await inVersions(side, 'Heartbeat', { [`${groupId}, before the sync`]: () => member });
  for (const [title, one] of Object.entries({ ...unknownMembers, 'the leader': member })) {
    await inVersions(side, 'SyncGroup', {
      [`${groupId}, ${title}`]: () => ({
        protocolType: 'consumer',
        protocolName: 'range',
        ...one,
        assignments,
      }),
    });
  }
  for (const [title, one] of Object.entries({ ...unknownMembers, member })) {
    await inVersions(side, 'Heartbeat', { [`${groupId}, ${title}`]: () => one });
  }
  await inVersions(side, 'DescribeGroups', { [groupId]: () => ({ groups: [groupId] }) });
  await inVersions(side, 'DeleteGroups', {
    [`${groupId}, with a member`]: () => ({ groupsNames: [groupId] }),
  });
  for (const [title, one] of Object.entries({ ...unknownMembers, member })) {
    await inVersions(side, 'LeaveGroup', {
      [`${groupId}, ${title}`]: (leave) =>
        leave < 3 ? one : { groupId: one.groupId, members: [{ memberId: one.memberId }] },
    });
  }
}

async function describe(side: Side): Promise<void> {
  await inVersions(side, 'DescribeGroups', {
    some: () => ({ groups: ['g', 'nobody', ''], includeAuthorizedOperations: true }),
  });
  await inVersions(side, 'ListGroups', {
    all: () => ({}),
    'filtered by state': () => ({ statesFilter: ['Empty'] }),
    'filtered by an unknown state': () => ({ statesFilter: ['Asleep'] }),
    'of an unknown type': () => ({ typesFilter: ['odd'] }),
  });
  await inVersions(side, 'DeleteGroups', {
    some: () => ({ groupsNames: ['nobody', ''] }),
    'the same twice': (version) => ({ groupsNames: [`joined-${version === 0 ? 0 : 9}`, 'nobody'] }),
  });
}
