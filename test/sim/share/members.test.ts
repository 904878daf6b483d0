// Goal: the coordinator tracks the members of a share group, and keeps share groups separate from
// consumer groups.
// Method: simulated brokers. Each test is one script in virtual time.
import { expect, test } from 'vitest';
import type { BrokerError } from '../../../src/model/errors.ts';
import { errorOf } from '../../support/group-member.ts';
import { numbered, onShareStage, QUEUE, type Member } from '../../support/share-stage.ts';
import { A, GROUP, GROUPS } from '../../support/transaction-stage.ts';

const partitionsOf = ({ heard }: Member) =>
  heard?.assignment?.flatMap(({ partitions }) => partitions);

test('the members of a share group split the partitions, and are notified of each assignment change once', () =>
  onShareStage({}, async (queue, stage) => {
    const one = await queue.join('one');
    expect(partitionsOf(one)).toEqual([0, 1]);
    const [two, three] = [await queue.join('two'), await queue.join('three')];
    const all = await queue.join('all', 1, { takesAll: true });
    for (const member of [one, two, three]) await member.heartbeat();
    expect([one, two, three, all].map(partitionsOf)).toEqual([[0], [1], [0], [0, 1]]);
    expect((await one.heartbeat()).assignment).toBeUndefined();
    await stage.broker.addPartitions(A.topic, 4);
    await stage.pause(200);
    await one.heartbeat();
    expect(partitionsOf(one)).toEqual([0, 3]);
  }));

test('a member gets its assignment again if heartbeat responses were lost, and a member with an old epoch is fenced', () =>
  onShareStage({}, async (queue) => {
    const one = await queue.join('one');
    const { memberEpoch } = one.heard!;
    for (const id of ['two', 'three']) {
      await queue.join(id);
      expect((await one.heartbeat({ memberEpoch })).assignment).toBeDefined();
    }
    await one.heartbeat();
    expect(await errorOf(one.heartbeat({ memberEpoch }))).toBe('FENCED_MEMBER_EPOCH');
    expect(await errorOf(one.heartbeat({ memberId: 'nobody' }))).toBe('UNKNOWN_MEMBER_ID');
    expect(await errorOf(one.heartbeat({ memberEpoch: 0 }))).toBe('INVALID_REQUEST');
    expect(partitionsOf(await queue.join('one'))).toEqual([0]);
  }));

test('a share group cannot be deleted until its last member has timed out, even across a coordinator failover', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.configure({ 'share.session.timeout.ms': '6000' });
    await queue.add(['a']);
    const member = await queue.join('one');
    await member.tell('accept', await member.fetch());
    const { broker } = stage;
    const remove = async () =>
      (await broker.group({ kind: 'delete', groupIds: [QUEUE] })).groups[0]!.error;
    const forget = () =>
      broker.share({ kind: 'delete-offsets', groupId: QUEUE, topics: [A.topic] });
    expect([await remove(), await errorOf(forget())]).toEqual([
      'NON_EMPTY_GROUP',
      'NON_EMPTY_GROUP',
    ]);
    await stage.lead(GROUPS, 2);
    const listed = async () =>
      (await broker.group({ kind: 'list' })).groups.map(({ type, state }) => [type, state]);
    await stage.until(listed, [['share', 'Stable']]);
    await stage.until(listed, [['share', 'Empty']]);
    expect(await forget()).toMatchObject({ topics: [{ topic: A.topic }] });
    expect(await queue.progress()).toBeUndefined();
    expect(await remove()).toBeUndefined();
    expect(await errorOf(broker.share({ kind: 'describe', groupId: QUEUE }))).toBe(
      'GROUP_ID_NOT_FOUND',
    );
    expect(await (await queue.join('one')).fetch()).toMatchObject([{ value: 'a', attempt: 1 }]);
  }));

test('a group id belongs to either a share group or a consumer group, never both', () =>
  onShareStage({}, async (queue, { broker }) => {
    const member = await queue.join('one');
    const commit = (groupId: string) =>
      broker.group({
        kind: 'commit-offsets',
        groupId,
        memberId: '',
        generationId: -1,
        offsets: [{ ...A, offset: 0, metadata: '' }],
      });
    expect(await errorOf(commit(QUEUE))).toBe('GROUP_ID_NOT_FOUND');
    await commit(GROUP);
    expect(
      await errorOf(member.heartbeat({ groupId: GROUP, memberEpoch: 0, topics: [A.topic] })),
    ).toBe('GROUP_ID_NOT_FOUND');
    expect(
      await errorOf(
        broker.share({ kind: 'set-offsets', groupId: GROUP, partitions: [{ ...A, offset: 0 }] }),
      ),
    ).toBe('GROUP_ID_NOT_FOUND');
  }));

test('a coordinator whose state has reached its size limit rejects new share group members, but existing members can still fetch', () =>
  onShareStage(
    {
      settings: {
        'peer.frame.max.bytes': 256 * 1024,
        'message.max.bytes': 64 * 1024,
        'fetch.max.bytes': 64 * 1024,
        'frame.max.bytes': 128 * 1024,
      },
    },
    async (queue, { broker }) => {
      await queue.add(numbered(200));
      const member = await queue.join('one');
      const first = await member.fetch(1);
      const topics = numbered(20).map((name) => name.padEnd(200, 'x'));
      let refusal: string | undefined;
      for (let n = 0; n < 100 && refusal === undefined; n += 1) {
        const join = {
          kind: 'heartbeat',
          memberEpoch: 0,
          clientId: '',
          clientHost: '',
          topics,
        } as const;
        refusal = await broker.share({ ...join, groupId: `g${n}`, memberId: 'm' }).then(
          () => undefined,
          (error: BrokerError) => error.errorName,
        );
      }
      expect(refusal).toBe('COORDINATOR_NOT_AVAILABLE');
      expect(await member.tell('accept', first)).toBeUndefined();
      expect(await member.fetch(200)).toHaveLength(50);
    },
  ));
