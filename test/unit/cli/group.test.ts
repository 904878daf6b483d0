// Goal: the `flotilla group` commands show a group's progress. They change its offsets only if the
// user asks for that and the group has no members.
// Method: call the commands' functions against a test cluster, while members join and leave.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeMemberAssignment } from '../../../src/client/consumer/assigner-protocol.ts';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { mayReadAgain, retrying, retryingAtStart } from '../../../src/cli/connect/retry-rules.ts';
import { renderGroup } from '../../../src/cli/commands/group.ts';
import type { StartAt } from '../../../src/cli/consume/parse-offset-option.ts';
import {
  describeGroup,
  groupPartitions,
  partitionsOf,
} from '../../../src/cli/group/group-offsets.ts';
import { commitSeek, planSeek } from '../../../src/cli/group/reset-offsets.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { produceText } from '../../support/text-records.ts';

let cluster: TestCluster;
let broker: FlotillaConnection;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { orders: 2, audit: 1 } });
  broker = await cluster.client();
  await produceText(broker, 'orders', ['a', 'b', 'c', 'd'], 0);
  await produceText(broker, 'orders', ['e'], 1);
});

afterAll(() => cluster[Symbol.asyncDispose]());

/**
 * Commits offsets for the topic `orders`. It retries, because the coordinator might still be
 * loading when the first test runs.
 */
async function commit(groupId: string, offsets: Readonly<Record<number, number>>): Promise<void> {
  const request = {
    kind: 'commit-offsets',
    groupId,
    generationId: -1,
    memberId: '',
    offsets: Object.entries(offsets).map(([partition, offset]) => ({
      topic: 'orders',
      partition: Number(partition),
      offset,
      metadata: '',
    })),
  } as const;
  await retrying(() => broker.group(request), retryingAtStart(mayReadAgain));
}

/**
 * Adds a member to the group and assigns it partition 0 of `topic`. Returns a function that makes
 * the member leave the group.
 */
async function join(groupId: string, topic = 'orders'): Promise<() => Promise<void>> {
  const joined = await broker.group({
    kind: 'join',
    groupId,
    memberId: '',
    clientId: 'member',
    clientHost: '127.0.0.1',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    protocolType: 'consumer',
    protocols: [{ name: 'RoundRobinAssigner', metadata: new Uint8Array() }],
    requiresKnownMemberId: false,
  });
  const { memberId, generationId } = joined;
  const assignment = encodeMemberAssignment({ version: 0, assignment: { [topic]: [0] } });
  const assignments = [{ memberId, assignment }];
  await broker.group({ kind: 'sync', groupId, memberId, generationId, assignments });
  return async () => void (await broker.group({ kind: 'leave', groupId, members: [{ memberId }] }));
}

async function committedOf(groupId: string): Promise<Record<string, number | undefined>> {
  const { offsets } = await broker.group({ kind: 'fetch-offsets', groupId });
  return Object.fromEntries(offsets.map((one) => [`${one.topic}/${one.partition}`, one.offset]));
}

async function movesOf(groupId: string, to: StartAt, topics?: readonly string[]) {
  const steps = await planSeek(broker, {
    groupId,
    to,
    ...(topics === undefined ? {} : { topics }),
  });
  return steps.map((step) => `${step.topic}/${step.partition} ${step.from ?? '-'} > ${step.to}`);
}

test('a group is shown with its members, committed offsets and lag', async () => {
  await commit('shown', { 0: 1, 1: 1 });
  const leave = await join('shown');
  const group = await describeGroup(broker, 'shown');
  expect(group?.members.map(partitionsOf)).toEqual([[{ topic: 'orders', partition: 0 }]]);
  const partitions = await groupPartitions(broker, group!);
  const [member] = group!.members;
  expect(partitions).toMatchObject([
    { topic: 'orders', partition: 0, committed: 1, end: 4, lag: 3, memberId: member!.memberId },
    { topic: 'orders', partition: 1, committed: 1, end: 1, lag: 0, memberId: undefined },
  ]);
  const coordinator = { nodeId: nodeId(1), host: 'h', httpPort: 1, peerPort: 2, isConnected: true };
  const named = { ...group!, members: [{ ...member!, memberId: 'member-1' }] };
  const rows = partitions.map((row) => ({
    ...row,
    memberId: row.memberId === undefined ? undefined : 'member-1',
    trend: row.lag === 0 ? undefined : ('growing' as const),
    unreadSinceMs: row.lag === 0 ? undefined : Date.now() - 600_000,
  }));
  expect(renderGroup({ group: named, coordinator, partitions: rows }))
    .toBe(`GROUP  STATE   GENERATION  ASSIGNOR            MEMBERS  LAG  COORDINATOR
shown  Stable  1           RoundRobinAssigner  1        3    1

MEMBER    CLIENT  HOST        INSTANCE  PARTITIONS
member-1  member  /127.0.0.1  -         1

TOPIC   PARTITION  COMMITTED  END  LAG  TREND    OLDEST  MEMBER
orders  0          1          4    3    growing  10 min  member-1
orders  1          1          1    0    -        -       -

To see why it is behind: npx flotilla group explain shown
`);
  await leave();
});

test('all records of a topic count as lag for a group that has committed no offsets', async () => {
  const leave = await join('stuck');
  const group = await describeGroup(broker, 'stuck');
  const partitions = await groupPartitions(broker, group!);
  expect(partitions).toMatchObject([
    { partition: 0, committed: undefined, end: 4, lag: 4 },
    { partition: 1, committed: undefined, lag: 1, trend: 'unread' },
  ]);
  const coordinator = { nodeId: nodeId(1), host: 'h', httpPort: 1, peerPort: 2, isConnected: true };
  const members = [{ ...group!.members[0]!, memberId: 'm' }];
  const rows = [{ ...partitions[0]!, memberId: 'm', unreadSinceMs: undefined }];
  const shown = renderGroup({ group: { ...group!, members }, coordinator, partitions: rows });
  expect(shown).toContain(`
TOPIC   PARTITION  COMMITTED  END  LAG  TREND  OLDEST  MEMBER
orders  0          -          4    4    -      -       m

COMMITTED is "-" where the group has no committed offset; LAG then counts all records.
`);
  await leave();
  const left = await describeGroup(broker, 'stuck');
  const unknown = renderGroup({ group: left!, coordinator, partitions: [] });
  expect(unknown.split('\n')[1]).toMatch(/^stuck +Empty +2 +- +0 +- +1$/);
});

test('describing a group that does not exist returns undefined instead of an empty group', async () => {
  expect(await describeGroup(broker, 'nobody')).toBeUndefined();
});

test('an assignment of a non-consumer protocol type is not decoded', () => {
  expect(partitionsOf({ assignment: new Uint8Array([1, 2, 3]) })).toEqual([]);
  expect(partitionsOf({ assignment: new Uint8Array() })).toEqual([]);
});

test('a dry run of an offset reset shows the new offsets without committing them', async () => {
  await commit('planned', { 0: 2 });
  expect(await movesOf('planned', { kind: 'start' })).toEqual(['orders/0 2 > 0', 'orders/1 - > 0']);
  expect(await movesOf('planned', { kind: 'end' })).toEqual(['orders/0 2 > 4', 'orders/1 - > 1']);
  expect(await movesOf('planned', { kind: 'offset', offset: 3 })).toEqual([
    'orders/0 2 > 3',
    'orders/1 - > 1',
  ]);
  expect(await movesOf('planned', { kind: 'last', count: 1 })).toEqual([
    'orders/0 2 > 3',
    'orders/1 - > 0',
  ]);
  expect(await movesOf('planned', { kind: 'time', timestampMs: 0 })).toEqual([
    'orders/0 2 > 0',
    'orders/1 - > 0',
  ]);
  const never = { kind: 'time', timestampMs: 9_999_999_999_999 } as const;
  expect(await movesOf('planned', never)).toEqual(['orders/0 2 > 4', 'orders/1 - > 1']);
  expect(await movesOf('planned', { kind: 'end' }, ['orders', 'audit'])).toEqual([
    'audit/0 - > 0',
    'orders/0 2 > 4',
    'orders/1 - > 1',
  ]);
  expect(await committedOf('planned')).toEqual({ 'orders/0': 2 });
});

test('executing an offset reset commits the planned offsets, even for a new group', async () => {
  const request = {
    groupId: 'made',
    to: { kind: 'end' },
    topics: ['orders'],
    partition: 1,
  } as const;
  const steps = await planSeek(broker, request);
  await commitSeek(broker, 'made', steps);
  expect(await committedOf('made')).toEqual({ 'orders/1': 1 });
});

test('the offsets of a group with members are not moved, even if a member joins between planning and committing', async () => {
  await commit('busy', { 0: 1 });
  const steps = await planSeek(broker, { groupId: 'busy', to: { kind: 'end' } });
  const leave = await join('busy');
  await expect(planSeek(broker, { groupId: 'busy', to: { kind: 'end' } })).rejects.toThrow(
    'Group "busy" has 1 member; its offsets can be moved only when it has none.',
  );
  await expect(commitSeek(broker, 'busy', steps)).rejects.toThrow(/member/);
  expect(await committedOf('busy')).toEqual({ 'orders/0': 1 });
  await leave();
});

test('an offset reset is rejected if the target offset is out of range or the group does not exist', async () => {
  await commit('strict', { 0: 1 });
  const beyond = planSeek(broker, { groupId: 'strict', to: { kind: 'offset', offset: 9 } });
  await expect(beyond).rejects.toThrow('orders/0 has offsets from 0 up to but not including 4');
  await expect(planSeek(broker, { groupId: 'nobody', to: { kind: 'start' } })).rejects.toThrow(
    'There is no group "nobody".',
  );
});

test("a group's description shows no end offset and no lag for an assigned partition whose topic no longer exists", async () => {
  await commit('left', { 0: 1 });
  const leave = await join('left', 'gone');
  const group = await describeGroup(broker, 'left');
  const [gone] = await groupPartitions(broker, group!);
  expect(gone).toMatchObject({ topic: 'gone', committed: undefined, end: undefined });
  expect(gone!.lag).toBeUndefined();
  await leave();
});
