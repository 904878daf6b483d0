// Goal: a group reads a partition from the beginning if the partition was added after the group
// started. For older partitions, the client's offset reset policy applies.
// Method: a group member assigns itself older and newer partitions, and the test checks which
// offsets the coordinator commits for it.
import { describe, expect, it } from 'vitest';
import { encodeMemberAssignment } from '../../../../../src/client/consumer/assigner-protocol.ts';
import type { GroupSettings } from '../../../../../src/features/groups/state/coordinator-settings.ts';
import { DAY, GroupRig, SECOND, START_MS, TestMember } from './rig.ts';

const MINUTE = 60 * SECOND;

/** A group of one member. */
class Reader {
  readonly rig: GroupRig;
  private member: TestMember;

  constructor(settings: Partial<GroupSettings> = {}) {
    this.rig = new GroupRig(settings);
    this.member = new TestMember(this.rig, { sessionTimeoutMs: 1000 * SECOND });
  }

  /** Starts a new generation with this assignment. */
  assign(assignment: Record<string, number[]>): void {
    this.member.join();
    const bytes = encodeMemberAssignment({ version: 0, assignment });
    this.rig.send({
      kind: 'sync',
      ...this.member.identity,
      assignments: [{ memberId: this.member.memberId, assignment: bytes }],
    });
  }

  add(...names: string[]): void {
    for (const name of names) this.rig.addedAtMs.set(name, this.rig.nowMs);
  }

  /** Advances time while keeping the member alive. */
  pass(ms: number): void {
    for (let left = ms; left > 0; left -= 10 * MINUTE) {
      this.rig.advance(Math.min(left, 10 * MINUTE));
      this.member.heartbeat();
    }
  }

  leave(): void {
    this.member.leave();
    this.member = new TestMember(this.rig, { sessionTimeoutMs: 1000 * SECOND });
  }

  get committed(): string[] {
    return this.rig
      .fetch('g')
      .map(({ topic, partition, offset }) => `${topic}/${partition} ${offset}`)
      .sort();
  }
}

describe('a partition that a group is assigned for the first time', () => {
  it('gets no initial committed offset if the partition is older than the group', () => {
    const reader = new Reader();
    reader.add('a/0', 'b/0');
    reader.pass(SECOND);
    reader.assign({ a: [0] });
    reader.assign({ a: [0], b: [0] });
    expect(reader.committed).toEqual([]);
  });

  it('starts at offset 0 if the partition was added to a topic that the group already consumes', () => {
    const reader = new Reader();
    reader.assign({ a: [0] });
    reader.pass(30 * DAY);
    reader.add('a/1');
    reader.pass(DAY);
    reader.assign({ a: [0, 1] });
    expect(reader.committed).toEqual(['a/1 0']);
    expect(reader.rig.eventsOf('new-partitions')).toEqual([
      { kind: 'new-partitions', groupId: 'g', partitions: 1 },
    ]);
  });

  it('starts at offset 0 if the partition is new, even if one rebalance has already skipped it', () => {
    const reader = new Reader();
    reader.assign({ a: [0] });
    reader.pass(DAY);
    reader.add('a/1');
    reader.pass(4 * MINUTE);
    reader.assign({ a: [0] });
    reader.pass(MINUTE);
    reader.assign({ a: [0, 1] });
    expect(reader.committed).toEqual(['a/1 0']);
  });

  it('begins at offset 0 if its topic was just created', () => {
    const reader = new Reader();
    reader.assign({ a: [0] });
    reader.pass(DAY);
    reader.add('b/0');
    reader.pass(5 * MINUTE);
    reader.assign({ a: [0], b: [0] });
    expect(reader.committed).toEqual(['b/0 0']);
  });

  it.each(['still has members', 'is empty', 'has another coordinator'])(
    'begins at offset 0 if its topic was recreated (at that time, the group %s)',
    (how) => {
      const reader = new Reader();
      reader.assign({ a: [0], b: [0] });
      reader.pass(DAY);
      if (how === 'is empty') reader.leave();
      if (how === 'has another coordinator') reader.rig.failOver();
      reader.rig.topicDeleted('a');
      reader.add('a/0');
      reader.rig.advance(MINUTE);
      reader.assign({ a: [0], b: [0] });
      expect(reader.committed).toEqual(['a/0 0']);
    },
  );

  it("is not treated as newly created just because the wall clock is days ahead of the coordinator's clock", () => {
    const reader = new Reader();
    reader.rig.clockAheadMs = 3 * DAY;
    reader.rig.addedAtMs.set('b/0', reader.rig.nowMs + 2 * DAY);
    reader.assign({ a: [0] });
    reader.assign({ a: [0], b: [0] });
    expect(reader.committed).toEqual([]);
  });

  it('gets no automatic offset commit if its topic was created long before the group subscribed', () => {
    const reader = new Reader();
    reader.assign({ a: [0] });
    reader.pass(DAY);
    reader.add('b/0');
    reader.pass(DAY);
    reader.assign({ a: [0], b: [0] });
    expect(reader.committed).toEqual([]);
  });

  it('keeps its committed offset if the group has already committed one', () => {
    const reader = new Reader();
    reader.assign({ a: [0] });
    reader.leave();
    reader.add('a/1');
    const offsets = [{ topic: 'a', partition: 1, offset: 7, metadata: '' }];
    const anybody = { groupId: 'g', generationId: -1, memberId: '' };
    reader.rig.ask({ kind: 'commit-offsets', ...anybody, offsets });
    reader.pass(SECOND);
    reader.assign({ a: [0, 1] });
    expect(reader.committed).toEqual(['a/1 7']);
  });
});

describe('a group that had no members for a while', () => {
  it.each(['the same', 'another'])(
    'starts at offset 0 only in partitions that were created while it was empty (on %s coordinator)',
    (coordinator) => {
      const reader = new Reader();
      reader.add('a/0', 'b/0');
      reader.pass(SECOND);
      reader.assign({ a: [0] });
      reader.pass(MINUTE);
      reader.leave();
      reader.pass(SECOND);
      reader.add('a/1', 'c/0');
      reader.pass(MINUTE);
      if (coordinator === 'another') reader.rig.failOver();
      reader.assign({ a: [0, 1], b: [0], c: [0] });
      expect(reader.committed).toEqual(['a/1 0', 'c/0 0']);
    },
  );

  it.each(['the same', 'another'])(
    'starts at offset 0 in a partition that its last members had not noticed yet (on %s coordinator)',
    (coordinator) => {
      const reader = new Reader();
      reader.add('a/0', 'b/0');
      reader.pass(SECOND);
      reader.assign({ a: [0] });
      reader.pass(20 * MINUTE);
      reader.add('a/1');
      reader.pass(SECOND);
      reader.leave();
      const offsets = [{ topic: 'a', partition: 0, offset: 7, metadata: '' }];
      const anybody = { groupId: 'g', generationId: -1, memberId: '' };
      reader.rig.ask({ kind: 'commit-offsets', ...anybody, offsets });
      if (coordinator === 'another') reader.rig.failOver();
      reader.assign({ a: [0, 1], b: [0] });
      expect(reader.committed).toEqual(['a/0 7', 'a/1 0']);
    },
  );

  it("starts at offset 0 in a partition that was created after the group's first offset commit, if a non-member made that commit", () => {
    const reader = new Reader();
    const offsets = [{ topic: 'a', partition: 0, offset: 7, metadata: '' }];
    const anybody = { groupId: 'g', generationId: -1, memberId: '' };
    reader.add('a/1');
    reader.pass(SECOND);
    reader.rig.ask({ kind: 'commit-offsets', ...anybody, offsets });
    reader.pass(SECOND);
    reader.add('a/2');
    reader.assign({ a: [0, 1, 2] });
    expect(reader.committed).toEqual(['a/0 7', 'a/2 0']);
  });
});

describe('a coordinator that takes over', () => {
  it("commits offset 0 for a partition that was added to a stable group's topic before the failover", () => {
    const reader = new Reader();
    reader.add('a/0');
    reader.pass(SECOND);
    reader.assign({ a: [0] });
    reader.add('a/1');
    reader.pass(SECOND);
    reader.rig.failOver();
    reader.assign({ a: [0, 1] });
    expect(reader.committed).toEqual(['a/1 0']);
  });
});

describe('new partitions', () => {
  it("get their initial offsets committed without exceeding the coordinator's batch size limit", () => {
    const reader = new Reader({ batchBytesMax: 10_000 });
    reader.assign({ a: [0] });
    reader.pass(SECOND);
    const numbers = Array.from({ length: 500 }, (_, at) => at);
    reader.add(...numbers.map((partition) => `a/${partition}`));
    reader.assign({ a: numbers });
    expect(reader.committed.length).toBeGreaterThan(20);
    expect(reader.rig.largestBatchBytes).toBeLessThan(10_000);
  });

  it('get no initial offset in a group whose protocol type is not "consumer"', () => {
    const rig = new GroupRig();
    rig.addedAtMs.set('a/1', START_MS + DAY);
    const member = new TestMember(rig);
    for (const partitions of [[0], [0, 1]]) {
      member.join({ protocolType: 'connect' });
      const assignment = encodeMemberAssignment({ version: 0, assignment: { a: partitions } });
      const assignments = [{ memberId: member.memberId, assignment }];
      rig.send({ kind: 'sync', ...member.identity, assignments });
    }
    expect(rig.fetch('g')).toEqual([]);
  });
});
