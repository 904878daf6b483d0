// Goal: a committed offset is kept until the group overwrites it, deletes it, or stays inactive for
// the retention time. A rejected commit gets an error that gives the reason.
// Method: the same setup as in coordinator.test.ts. Offsets are fetched from the state that was
// replayed from the log.
import { describe, expect, it } from 'vitest';
import type { GroupRequestOf, OffsetToCommit } from '../../../../../src/api/group/requests.ts';
import {
  bytesOf,
  DAY,
  GroupRig,
  joinAll,
  SECOND,
  stableGroup,
  START_MS,
  subscription,
  TestMember,
} from './rig.ts';

/** Commits without group membership, like an administrator or a consumer with manual assignment. */
function simpleCommit(
  offsets: readonly Partial<OffsetToCommit>[],
  groupId = 'g',
): GroupRequestOf<'commit-offsets'> {
  const whole = offsets.map((one) => ({
    topic: 't',
    partition: 0,
    offset: 1,
    metadata: '',
    ...one,
  }));
  return { kind: 'commit-offsets', groupId, generationId: -1, memberId: '', offsets: whole };
}

describe('committed offsets', () => {
  it('a commit stores the offset, leader epoch and metadata of each partition', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    const partitions = [{ topic: 't', partition: 0 }];
    expect(member.commit(41, { leaderEpoch: 3, metadata: 'mine' })).toEqual({
      kind: 'commit-offsets',
      partitions,
    });
    const committed = { topic: 't', partition: 0, offset: 41, leaderEpoch: 3, metadata: 'mine' };
    expect(rig.fetch('g', partitions)).toEqual([committed]);
    member.commit(7, { topic: 'u', partition: 2 });
    expect(rig.fetch('g')).toEqual([
      committed,
      { topic: 'u', partition: 2, offset: 7, metadata: '' },
    ]);
    expect(rig.fetch('other')).toEqual([]);
    expect(rig.fetch('g', [{ topic: 't', partition: 1 }])).toEqual([
      { topic: 't', partition: 1, offset: undefined, metadata: '' },
    ]);
  });

  it('are not rewritten within 30 s if unchanged, but each commit still writes at least one record', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    const commit = (offsets: readonly number[]): number => {
      const before = rig.log.length;
      const wanted = offsets.map((offset, partition) => ({
        topic: 't',
        partition,
        offset,
        metadata: '',
      }));
      const answer = rig.ask({ kind: 'commit-offsets', ...member.identity, offsets: wanted });
      expect(answer).toEqual({
        kind: 'commit-offsets',
        partitions: wanted.map(({ topic, partition }) => ({ topic, partition })),
      });
      expect(rig.fetch('g').map(({ offset }) => offset)).toEqual(offsets);
      return rig.log.length - before;
    };
    expect(commit([1, 2, 3])).toBe(3);
    // No offset has changed, but the coordinator still writes one record. A committed write proves
    // that this broker is still the coordinator.
    expect(commit([1, 2, 3])).toBe(1);
    expect(commit([1, 5, 3])).toBe(1);
    for (let at = 0; at < 31; at += 1) {
      rig.advance(SECOND);
      member.heartbeat();
    }
    expect(commit([1, 5, 3])).toBe(3);
  });

  it('a commit that lists a partition twice stores the offset listed last, even if that offset was already committed', () => {
    const rig = new GroupRig();
    rig.ask(simpleCommit([{ offset: 6 }]));
    rig.ask(simpleCommit([{ offset: 5 }, { offset: 6 }]));
    expect(rig.committed()).toBe(6);
  });

  it('committing an unchanged offset again updates its commit time only in memory', () => {
    const rig = new GroupRig();
    const offsets = [{ partition: 0 }, { partition: 1 }];
    const again = (): (number | undefined)[] =>
      offsets.map((one) => rig.coordinator.repeatedAtMs('g', { topic: 't', ...one }));
    rig.ask(simpleCommit(offsets));
    expect(again()).toEqual([undefined, undefined]);
    rig.advance(5 * SECOND);
    rig.ask(simpleCommit(offsets));
    // Neither offset has changed, but a commit always writes at least one record, so partition 0
    // was rewritten. Partition 1 was skipped, so the coordinator keeps its commit time in memory.
    expect(again()).toEqual([undefined, START_MS + 5 * SECOND]);
    rig.ask(simpleCommit([{ partition: 1, offset: 2 }]));
    expect(again()).toEqual([undefined, undefined]);
  });

  it('a commit is rejected for an unknown member, for an old generation, and between JoinGroup and SyncGroup', () => {
    const rig = new GroupRig();
    const members = stableGroup(rig, 2) as [TestMember, TestMember];
    const [first, second] = members;
    const unknownMember = new TestMember(rig);
    unknownMember.memberId = 'nobody';
    expect(unknownMember.commit(1)).toBe('UNKNOWN_MEMBER_ID');
    unknownMember.generationId = 2;
    expect(unknownMember.commit(1)).toBe('UNKNOWN_MEMBER_ID');
    unknownMember.options.groupId = 'other';
    expect(unknownMember.commit(1)).toBe('ILLEGAL_GENERATION');
    second.generationId = 1;
    expect(second.commit(1)).toBe('ILLEGAL_GENERATION');
    joinAll(members);
    expect(first.commit(1)).toBe('REBALANCE_IN_PROGRESS');
    expect(rig.image.offset('g', 't', 0)).toBeUndefined();
  });

  it('a commit is still accepted while the group waits for its members to rejoin', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    new TestMember(rig).startJoin();
    expect(rig.state()).toBe('PreparingRebalance 1');
    expect(member.commit(5)).toMatchObject({ kind: 'commit-offsets' });
    expect(rig.committed()).toBe(5);
  });

  it('a commit without a generation is allowed only while the group has no members', () => {
    const rig = new GroupRig();
    expect(rig.ask(simpleCommit([{ offset: 3 }]))).toMatchObject({ kind: 'commit-offsets' });
    expect(rig.committed()).toBe(3);
    expect(rig.state()).toBe('Empty 0');
    const [member] = stableGroup(rig, 1) as [TestMember];
    expect(rig.ask(simpleCommit([{ offset: 4 }]))).toBe('UNKNOWN_MEMBER_ID');
    member.leave();
    rig.ask(simpleCommit([{ offset: 4 }]));
    expect(rig.committed()).toBe(4);
    expect(member.commit(9)).toBe('UNKNOWN_MEMBER_ID');
  });

  it('a commit without a generation is rejected during a rebalance, even after the last member has left', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    new TestMember(rig).join({ requiresKnownMemberId: true });
    member.leave();
    expect(rig.describe()).toMatchObject({ state: 'PreparingRebalance', members: [] });
    expect(rig.ask(simpleCommit([{}]))).toBe('UNKNOWN_MEMBER_ID');
    rig.advance(10 * SECOND);
    expect(rig.state()).toBe('Empty 2');
    expect(rig.ask(simpleCommit([{}]))).toMatchObject({ kind: 'commit-offsets' });
  });

  it('a commit is rejected for an invalid partition, and succeeds for the other partitions', () => {
    const rig = new GroupRig();
    const long = 'é'.repeat(2049);
    const answer = rig.ask(
      simpleCommit([
        { partition: 0 },
        { partition: 1, metadata: long },
        { partition: -1 },
        { topic: '' },
        { topic: '../t' },
        { partition: 2, offset: Number.NaN },
        { partition: 3, metadata: long.slice(1) },
      ]),
    );
    expect(answer).toEqual({
      kind: 'commit-offsets',
      partitions: [
        { topic: 't', partition: 0 },
        { topic: 't', partition: 1, error: 'OFFSET_METADATA_TOO_LARGE' },
        { topic: 't', partition: -1, error: 'UNKNOWN_TOPIC_OR_PARTITION' },
        { topic: '', partition: 0, error: 'UNKNOWN_TOPIC_OR_PARTITION' },
        { topic: '../t', partition: 0, error: 'UNKNOWN_TOPIC_OR_PARTITION' },
        { topic: 't', partition: 2, error: 'OFFSET_OUT_OF_RANGE' },
        { topic: 't', partition: 3 },
      ],
    });
    expect(rig.fetch('g').map(({ partition }) => partition)).toEqual([0, 3]);
  });

  it('committing a negative offset, as kafkajs does, deletes the committed offset', () => {
    const rig = new GroupRig();
    rig.ask(simpleCommit([{ offset: 3 }]));
    rig.ask(simpleCommit([{ offset: -2 }]));
    expect(rig.committed()).toBeUndefined();
    expect(rig.describe().state).toBe('Dead');
  });

  it('a commit with more offsets than fit in one record batch is rejected as a whole', () => {
    const rig = new GroupRig({ batchBytesMax: 1000 });
    const offsets = Array.from({ length: 20 }, (_, partition) => ({ partition }));
    expect(rig.ask(simpleCommit(offsets))).toBe('INVALID_COMMIT_OFFSET_SIZE');
    expect(rig.log).toEqual([]);
    expect(rig.describe().state).toBe('Dead');
  });

  it('an OffsetFetch with a member id is rejected for an unknown member or an old generation', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    const fetch = { kind: 'fetch-offsets', groupId: 'g', memberId: member.memberId } as const;
    expect(rig.fetchAs({ ...fetch, generationId: 1 })).toMatchObject({ offsets: [] });
    expect(rig.fetchAs({ ...fetch, generationId: 0 })).toBe('ILLEGAL_GENERATION');
    expect(rig.fetchAs({ ...fetch, memberId: 'other' })).toBe('UNKNOWN_MEMBER_ID');
  });

  it('can be stored and fetched with an empty group id', () => {
    const rig = new GroupRig();
    rig.ask(simpleCommit([{ offset: 7 }], ''));
    expect(rig.fetch('')).toMatchObject([{ offset: 7 }]);
  });
});

describe('a commit whose record is still replicating', () => {
  it('is not visible to a fetch, and is not acknowledged', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    member.commit(1);
    rig.holdsCommits = true;
    expect(member.commit(2)).toBeUndefined();
    expect(rig.committed()).toBe(1);
    rig.commitNext();
    expect(rig.committed()).toBe(2);
  });

  it('is lost if the coordinator fails over before the record is committed', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    rig.holdsCommits = true;
    member.commit(2);
    rig.failOver();
    rig.holdsCommits = false;
    expect(rig.committed()).toBeUndefined();
    expect(member.commit(3)).toMatchObject({ kind: 'commit-offsets' });
    expect(rig.committed()).toBe(3);
  });
});

describe('deletion', () => {
  it('of a group succeeds only if the group is empty, and also deletes its offsets', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    member.commit(1);
    const remove = { kind: 'delete', groupIds: ['g', 'other'] } as const;
    const notFound = { groupId: 'other', error: 'GROUP_ID_NOT_FOUND' };
    const answer = rig.ask(remove);
    expect(answer).toEqual({
      kind: 'delete',
      groups: [{ groupId: 'g', error: 'NON_EMPTY_GROUP' }, notFound],
    });
    member.leave();
    expect(rig.ask(remove)).toEqual({ kind: 'delete', groups: [{ groupId: 'g' }, notFound] });
    expect([...rig.image.groupIds]).toEqual([]);
    expect(rig.image.sizeBytes).toBe(0);
    expect(rig.describe().state).toBe('Dead');
    rig.failOver();
    expect(rig.describe().state).toBe('Dead');
  });

  it('of a group fails with POLICY_VIOLATION and removes nothing if the tombstones for its offsets do not fit in one batch', () => {
    const rig = new GroupRig({ batchBytesMax: 1000 });
    for (let partition = 0; partition < 20; partition += 1) rig.ask(simpleCommit([{ partition }]));
    expect(rig.ask({ kind: 'delete', groupIds: ['g'] })).toMatchObject({
      groups: [{ error: 'POLICY_VIOLATION' }],
    });
    expect(rig.fetch('g')).toHaveLength(20);
    const partitions = rig.fetch('g').slice(0, 10);
    rig.ask({ kind: 'delete-offsets', groupId: 'g', partitions: partitions.slice(0, 8) });
    expect(rig.ask({ kind: 'delete', groupIds: ['g'] })).toEqual({
      kind: 'delete',
      groups: [{ groupId: 'g' }],
    });
  });

  it('of a committed offset fails with GROUP_SUBSCRIBED_TO_TOPIC if a member subscribes to the topic', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    member.commit(1);
    member.commit(1, { topic: 'u' });
    const partitions = [
      { topic: 't', partition: 0 },
      { topic: 'u', partition: 0 },
      { topic: 'u', partition: 1 },
    ];
    const remove = { kind: 'delete-offsets', groupId: 'g', partitions } as const;
    expect(rig.ask(remove)).toEqual({
      kind: 'delete-offsets',
      partitions: [
        { ...partitions[0], error: 'GROUP_SUBSCRIBED_TO_TOPIC' },
        partitions[1],
        partitions[2],
      ],
    });
    expect(rig.fetch('g').map(({ topic }) => topic)).toEqual(['t']);
    member.leave();
    rig.ask(remove);
    expect(rig.fetch('g')).toEqual([]);
    expect(rig.ask({ ...remove, groupId: 'other' })).toBe('GROUP_ID_NOT_FOUND');
  });

  it("of committed offsets fails if the group's members have subscriptions that the coordinator cannot decode", () => {
    const rig = new GroupRig();
    const partitions = [{ topic: 't', partition: 0 }];
    const protocols = [{ name: 'mine', metadata: bytesOf('?') }];
    stableGroup(rig, 1, { protocols });
    expect(rig.ask({ kind: 'delete-offsets', groupId: 'g', partitions })).toMatchObject({
      partitions: [{ error: 'GROUP_SUBSCRIBED_TO_TOPIC' }],
    });
    const connect = new TestMember(rig, { groupId: 'c', protocols });
    connect.join({ protocolType: 'connect' });
    expect(rig.ask({ kind: 'delete-offsets', groupId: 'c', partitions })).toBe('NON_EMPTY_GROUP');
  });

  it('of a topic removes its committed offsets from every group, even if the tombstones do not fit in one batch', () => {
    const rig = new GroupRig({ batchBytesMax: 1000 });
    for (const groupId of ['a', 'b']) {
      for (let partition = 0; partition < 20; partition += 1) {
        rig.ask(simpleCommit([{ partition }], groupId));
      }
      rig.ask(simpleCommit([{ topic: 'u' }], groupId));
    }
    const { records } = rig.topicDeleted('t');
    expect(records.length).toBeGreaterThan(5);
    expect(records.length).toBeLessThan(20);
    rig.advance(0);
    for (const groupId of ['a', 'b']) {
      expect(rig.fetch(groupId)).toMatchObject([{ topic: 'u', offset: 1 }]);
    }
  });

  it('of a topic removes its committed offsets in batches, but keeps an offset committed after the topic is recreated', () => {
    const rig = new GroupRig({ groupsMax: 5000 });
    const offsets = [0, 1, 2].map((partition) => ({ partition }));
    for (let i = 0; i < 3000; i += 1) rig.ask(simpleCommit(offsets, `g${i}`));
    const before = rig.log.length;
    expect(rig.topicDeleted('t').records.length).toBeLessThan(1100);
    // Simulate a commit to the recreated topic while the old offsets are still being removed.
    rig.ask(simpleCommit([{ offset: 7 }], 'g2999'));
    while (rig.coordinator.nextDeadlineMs() === 0) {
      const last = rig.log.length;
      rig.advance(0);
      expect(rig.log.length).toBeGreaterThan(last);
    }
    expect(rig.log.length - before).toBe(9001);
    expect(rig.image.groupIds).toEqual(new Set(['g2999']));
    expect(rig.fetch('g2999')).toMatchObject([{ partition: 0, offset: 7 }]);
  });
});

describe('offset expiration', () => {
  it('never deletes the offsets of a group with members, however long it rebalances', () => {
    const rig = new GroupRig();
    const [first, second] = stableGroup(rig, 2, { sessionTimeoutMs: 1000 * SECOND }) as [
      TestMember,
      TestMember,
    ];
    first.commit(1);
    for (let i = 0; i < 2000; i += 1) {
      rig.advance(900 * SECOND);
      first.heartbeat();
      second.heartbeat();
    }
    expect(rig.nowMs).toBeGreaterThan(START_MS + 20 * DAY);
    expect(rig.committed()).toBe(1);
    expect(rig.events.filter(({ kind }) => kind.startsWith('offsets'))).toEqual([]);
  });

  it('deletes the offsets of a group that has been empty for the retention time, and warns a day in advance', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    member.commit(1);
    rig.advance(9 * SECOND);
    member.leave();
    const emptyMs = rig.nowMs;
    rig.advance(6 * DAY - 600 * SECOND);
    expect(rig.events.filter(({ kind }) => kind.startsWith('offsets'))).toEqual([]);
    rig.advance(1200 * SECOND);
    expect(rig.eventsOf('offsets-expire-soon')).toEqual([
      { kind: 'offsets-expire-soon', groupId: 'g', offsets: 1, atMs: emptyMs + 7 * DAY },
    ]);
    rig.advance(DAY - 1800 * SECOND);
    expect(rig.committed()).toBe(1);
    rig.advance(1800 * SECOND);
    expect(rig.committed()).toBeUndefined();
    expect(rig.eventsOf('offsets-expired')).toMatchObject([{ groupId: 'g', offsets: 1 }]);
    expect(rig.eventsOf('offsets-expire-soon')).toHaveLength(1);
    rig.advance(600 * SECOND);
    expect(rig.eventsOf('group-removed')).toMatchObject([{ groupId: 'g' }]);
    expect(rig.image.has('g')).toBe(false);
  });

  it('is measured from each commit in a group that never had members', () => {
    const rig = new GroupRig();
    rig.ask(simpleCommit([{ partition: 0 }]));
    rig.advance(DAY);
    rig.ask(simpleCommit([{ partition: 1 }]));
    rig.advance(6 * DAY + 1200 * SECOND);
    expect(rig.fetch('g').map(({ partition }) => partition)).toEqual([1]);
    rig.advance(DAY);
    expect(rig.describe().state).toBe('Dead');
    expect(rig.image.sizeBytes).toBe(0);
  });

  it('is measured from the commit time for an offset that was committed to an empty group', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    member.leave();
    rig.advance(500 * SECOND);
    rig.ask(simpleCommit([{ offset: 5 }]));
    rig.advance(7 * DAY - 1000 * SECOND);
    rig.ask(simpleCommit([{ offset: 6 }]));
    rig.advance(6 * DAY);
    expect(rig.committed()).toBe(6);
  });

  it('logs its warning again after a coordinator failover, before deleting the offsets', () => {
    const rig = new GroupRig({ offsetsRetentionMs: 3600 * SECOND });
    rig.ask(simpleCommit([{}]));
    rig.advance(1800 * SECOND);
    expect(rig.eventsOf('offsets-expire-soon')).toHaveLength(1);
    rig.nowMs += 2 * DAY;
    rig.failOver();
    rig.advance(600 * SECOND);
    expect(rig.eventsOf('offsets-expire-soon')).toHaveLength(2);
    expect(rig.committed()).toBe(1);
    rig.advance(600 * SECOND);
    expect(rig.committed()).toBeUndefined();
  });

  it("keeps offsets for the full retention period after a failover, even if the old coordinator's machine was suspended for days", () => {
    const rig = new GroupRig();
    rig.clockAheadMs = 8 * DAY;
    const [member] = stableGroup(rig, 1) as [TestMember];
    member.commit(1);
    member.leave();
    rig.nowMs += rig.clockAheadMs;
    rig.clockAheadMs = 0;
    rig.failOver();
    rig.advance(6 * DAY);
    expect(rig.committed()).toBe(1);
    rig.advance(DAY + 1200 * SECOND);
    expect(rig.committed()).toBeUndefined();
  });

  it('does not count a forward jump of the wall clock by several weeks toward the retention time', () => {
    const rig = new GroupRig();
    rig.ask(simpleCommit([{}]));
    rig.nowMs += 21 * DAY;
    rig.skippedMs = 21 * DAY;
    rig.failOver();
    rig.advance(DAY);
    expect(rig.committed()).toBe(1);
    rig.skippedMs = 0;
    rig.advance(1200 * SECOND);
    expect(rig.committed()).toBeUndefined();
  });

  it('does not delete offsets early if the wall clock is ahead when the coordinator becomes active and the clock is corrected later', () => {
    const rig = new GroupRig();
    rig.ask(simpleCommit([{}]));
    rig.nowMs += 30 * DAY;
    rig.failOver();
    rig.clockAheadMs = -30 * DAY;
    rig.advance(6 * DAY);
    expect(rig.committed()).toBe(1);
    rig.advance(DAY + 1200 * SECOND);
    expect(rig.committed()).toBeUndefined();
  });

  it('keeps the offsets of an empty group if a member joins before the retention time ends', () => {
    const rig = new GroupRig();
    const [member] = stableGroup(rig, 1) as [TestMember];
    member.commit(1);
    member.leave();
    rig.advance(7 * DAY - 3600 * SECOND);
    expect(rig.eventsOf('offsets-expire-soon')).toHaveLength(1);
    stableGroup(rig, 1)[0]!.leave();
    rig.advance(5 * DAY);
    expect(rig.committed()).toBe(1);
  });

  it('writes several batches if the tombstones for the expired offsets do not fit in one', () => {
    const rig = new GroupRig({ batchBytesMax: 1000, offsetsRetentionMs: 3600 * SECOND });
    for (let partition = 0; partition < 40; partition += 1) rig.ask(simpleCommit([{ partition }]));
    rig.advance(2 * 3600 * SECOND);
    expect(rig.image.sizeBytes).toBe(0);
    expect(rig.eventsOf('offsets-expired').length).toBeGreaterThan(2);
  });

  it('checks thousands of groups in small batches', () => {
    const rig = new GroupRig({ groupsMax: 5000, offsetsRetentionMs: 3600 * SECOND });
    for (let i = 0; i < 3000; i += 1) rig.ask(simpleCommit([{}], `g${i}`));
    rig.nowMs += 2 * 3600 * SECOND;
    const { events } = rig.coordinator.tick(rig.nowMs);
    expect(events.length).toBeGreaterThan(0);
    expect(events.length).toBeLessThan(1000);
    rig.advance(1200 * SECOND);
    expect(rig.image.sizeBytes).toBe(0);
  });

  it('removes a group without offsets soon after its members leave', () => {
    const rig = new GroupRig();
    stableGroup(rig, 1)[0]!.leave();
    expect(rig.image.has('g')).toBe(true);
    rig.advance(1200 * SECOND);
    expect(rig.image.has('g')).toBe(false);
    stableGroup(rig, 1, { protocols: [{ name: 'range', metadata: subscription() }] });
    expect(rig.state()).toBe('Stable 1');
  });
});

describe('an offset commit that is not allowed to rewind the group (onlyForward)', () => {
  const commit = (rig: GroupRig, offset: number, more: Partial<OffsetToCommit> = {}) =>
    rig.ask(simpleCommit([{ offset, onlyForward: true, ...more }]));

  it('skips a partition whose committed offset is already higher, and commits the other partitions', () => {
    const rig = new GroupRig();
    commit(rig, 10);
    const offsets = [0, 1].map((partition) => ({
      partition,
      offset: 9,
      onlyForward: true as const,
    }));
    expect(rig.ask(simpleCommit(offsets))).toEqual({
      kind: 'commit-offsets',
      partitions: [0, 1].map((partition) => ({ topic: 't', partition })),
    });
    expect([rig.committed(), rig.committed('g', 't', 1)]).toEqual([10, 9]);
  });

  it('updates the commit metadata when the offset equals the one already committed', () => {
    const rig = new GroupRig();
    commit(rig, 10);
    commit(rig, 10, { metadata: 'new' });
    expect(rig.fetch('g')).toMatchObject([{ offset: 10, metadata: 'new' }]);
  });

  it('does not overwrite a higher offset, even one that is not replicated yet', () => {
    const rig = new GroupRig();
    rig.holdsCommits = true;
    commit(rig, 10);
    commit(rig, 9);
    while (rig.uncommittedCount > 0) rig.commitNext();
    expect(rig.committed()).toBe(10);
  });
});
