// Goal: a single group cannot use up the coordinator's state size limit, which all groups share. A
// rejected request says which limit was reached.
// Method: on one simulated broker, members with very large subscriptions join until the coordinator
// rejects them.
import { getEventListeners } from 'node:events';
import { describe, expect, test } from 'vitest';
import { BrokerError } from '../../../src/model/errors.ts';
import { commitOf, errorOf, joinRequest } from '../../support/group-member.ts';
import { onShareStage, QUEUE } from '../../support/share-stage.ts';
import { A, onStage, type Stage } from '../../support/transaction-stage.ts';

/**
 * Settings that limit a coordinator's state to 1 MiB. The broker derives that limit by dividing
 * `peer.frame.max.bytes` by 4.
 */
const SMALL = {
  brokers: 1,
  settings: { 'peer.frame.max.bytes': 4 * 1024 * 1024, 'frame.max.bytes': 2 * 1024 * 1024 },
};
const CLIENT = { clientId: 'test', clientHost: '/host', memberEpoch: 0 };

function names(count: number, character = 'x'): string[] {
  return Array.from({ length: count }, (_, at) => String(at).padEnd(249, character));
}

type Join = (stage: Stage, groupId: string, memberId: string) => Promise<unknown>;

const JOINS: Record<string, Join> = {
  share: ({ broker }, groupId, memberId) =>
    broker.share({ kind: 'heartbeat', groupId, memberId, ...CLIENT, topics: names(100) }),
  consumer: ({ broker }, groupId, memberId) =>
    broker.group({
      kind: 'consumer-heartbeat',
      groupId,
      memberId,
      ...CLIENT,
      rebalanceTimeoutMs: 60_000,
      topics: names(100),
      owned: [],
    }),
  classic: async (stage, groupId) => {
    const protocols = [{ name: 'range', metadata: new Uint8Array(25_000) }];
    const joined = stage.broker.group(
      joinRequest(groupId, '', { protocols, requiresKnownMemberId: false }),
    );
    // A successful JoinGroup blocks until the other members join, so wait only long enough to see a
    // rejection.
    await Promise.race([joined, stage.pause(5)]);
  },
};

async function joinUntilRejected(stage: Stage, join: Join, groupId: string): Promise<BrokerError> {
  await stage.insist(() => stage.broker.group({ kind: 'list' }));
  for (let member = 0; member < 100; member += 1) {
    try {
      await join(stage, groupId, `member-${member}`);
    } catch (error) {
      if (error instanceof BrokerError) return error;
      throw error;
    }
  }
  expect.unreachable('the coordinator accepted every member');
}

describe.each(Object.entries(JOINS))('a %s group with large subscriptions', (_, join) => {
  test('rejects new members with GROUP_MAX_SIZE_REACHED once it reaches its size limit, while other groups can still join and commit', () =>
    onStage(SMALL, async (stage) => {
      const { errorName } = await joinUntilRejected(stage, join, 'greedy');
      expect(errorName).toBe('GROUP_MAX_SIZE_REACHED');
      expect(await errorOf(join(stage, 'modest', 'first'))).toBe('no error');
      expect(await stage.broker.group(commitOf('reader', A.topic, 1))).toEqual({
        kind: 'commit-offsets',
        partitions: [A],
      });
    }));
});

test('the subscriptions of members that have left do not count toward the size limit of a consumer group', () =>
  onStage(SMALL, async (stage) => {
    const join = JOINS['consumer']!;
    const { errorName } = await joinUntilRejected(stage, join, 'busy');
    expect(errorName).toBe('GROUP_MAX_SIZE_REACHED');
    await stage.broker.group({
      kind: 'consumer-heartbeat',
      groupId: 'busy',
      memberId: 'member-0',
      ...CLIENT,
      memberEpoch: -1,
    });
    expect(await errorOf(join(stage, 'busy', 'replacement'))).toBe('no error');
  }));

test('a member that changes its subscription many times does not push its consumer group over the size limit', () =>
  onStage(SMALL, async (stage) => {
    await stage.insist(() => stage.broker.group({ kind: 'list' }));
    const member = { groupId: 'busy', ...CLIENT, rebalanceTimeoutMs: 60_000, owned: [] };
    for (let change = 0; change < 40; change += 1) {
      const topics = names(100, change % 2 === 0 ? 'x' : 'y');
      await stage.broker.group({ kind: 'consumer-heartbeat', ...member, memberId: 'ann', topics });
    }
    expect(await errorOf(JOINS['consumer']!(stage, 'busy', 'bob'))).toBe('no error');
  }));

test('a share group rejects a member whose subscription would push the group over its size limit', () =>
  onShareStage(SMALL, async (queue) => {
    // Each subscription takes about 200 KB, and the limit is 512 KiB.
    const topics = names(800);
    await queue.join('ann', 1, { topics });
    await queue.join('bob', 1, { topics });
    expect(await errorOf(queue.join('cat', 1, { topics }))).toBe('GROUP_MAX_SIZE_REACHED');
    expect(await errorOf(queue.join('cat'))).toBe('no error');
  }));

test('a coordinator that has reached its state size limit rejects a commit with an error that gives the limit in bytes', () =>
  onStage(SMALL, async (stage) => {
    for (const groupId of ['a', 'b', 'c']) await joinUntilRejected(stage, JOINS['share']!, groupId);
    await expect(stage.broker.group(commitOf('reader', A.topic, 1))).rejects.toThrow(
      /has reached its limit of 1048576 bytes/,
    );
  }));

test('a share group rejects oversized subscriptions, but admits a member that names an illegal topic', () =>
  onShareStage({ brokers: 1 }, async (queue) => {
    await queue.join('ann');
    const topics = names(1000, '\u4E2D');
    expect(await errorOf(queue.join('bob', 1, { topics }))).toBe('INVALID_REQUEST');
    expect(await errorOf(queue.join('bob', 1, { topics: ['^jobs$'] }))).toBe('no error');
    expect(await errorOf(queue.join('cy', 1, { topics: names(1000) }))).toBe('no error');
  }));

test('if a set-offsets request lists a partition many times, only the last offset is written', () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    await queue.add(['a', 'b', 'c']);
    const groups = await stage.replica({ topic: '__consumer_offsets', partition: 0 }, 1);
    const before = groups.logEndOffset;
    const offsets = [...Array.from({ length: 999 }, (_, at) => (at % 2 === 0 ? 0 : 2)), 1];
    const partitions = offsets.map((offset) => ({ ...A, offset }));
    const response = await stage.broker.share({ kind: 'set-offsets', groupId: QUEUE, partitions });
    expect(response.partitions).toHaveLength(1000);
    expect(groups.logEndOffset - before).toBeLessThan(10);
    expect(await queue.progress()).toMatchObject({ startOffset: 1 });
  }));

test('many waiting requests of one connection do not make Node warn of a listener leak', () =>
  onStage({ brokers: 1 }, async (stage) => {
    const connection = new AbortController();
    const joins = Array.from({ length: 25 }, (_, at) =>
      stage.broker.group(joinRequest(`group-${at}`, '', { requiresKnownMemberId: false }), {
        signal: connection.signal,
      }),
    );
    await stage.pause(1);
    expect(getEventListeners(connection.signal, 'abort').length).toBeLessThan(10);
    await Promise.all(joins);
  }));
