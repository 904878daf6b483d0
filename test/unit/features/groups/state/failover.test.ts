// Goal: a coordinator failover keeps the decisions that members have received, and discards
// uncommitted ones. A request that exceeds a coordinator limit gets a specific error code.
// Method: the same setup as in coordinator.test.ts, except that some tests delay the commit of the
// coordinator's records.
import { describe, expect, it } from 'vitest';
import type { GroupRequestOf } from '../../../../../src/api/group/requests.ts';
import {
  bytesOf,
  GroupRig,
  joinAll,
  SECOND,
  stableGroup,
  subscription,
  syncAll,
  TestMember,
} from './rig.ts';

describe('a new coordinator', () => {
  it('restores the members of a stable group, and gives each a full session timeout', () => {
    const rig = new GroupRig();
    const [first, second] = stableGroup(rig, 2) as [TestMember, TestMember];
    rig.advance(9 * SECOND);
    rig.failOver();
    rig.advance(9 * SECOND);
    expect(first.heartbeat()).toEqual({ kind: 'heartbeat' });
    expect(first.sync()).toMatchObject({ assignment: bytesOf(first.memberId) });
    expect(rig.state()).toBe('Stable 2');
    rig.advance(SECOND);
    expect(second.heartbeat()).toBe('UNKNOWN_MEMBER_ID');
    expect(first.heartbeat()).toBe('REBALANCE_IN_PROGRESS');
  });

  it('does not wait for a member that left just before the failover', () => {
    const rig = new GroupRig();
    const [first, second] = stableGroup(rig, 2) as [TestMember, TestMember];
    second.leave();
    rig.failOver();
    rig.advance(1);
    expect(first.heartbeat()).toBe('REBALANCE_IN_PROGRESS');
    joinAll([first]);
    expect(rig.state()).toBe('CompletingRebalance 3');
  });

  it('restores a stable group in which the group leader assigned no partitions', () => {
    const rig = new GroupRig();
    const options = { sessionTimeoutMs: 100 * SECOND, rebalanceTimeoutMs: 30 * SECOND };
    const members = stableGroup(rig, 2, options) as [TestMember, TestMember];
    joinAll(members);
    for (const member of members) member.startSync();
    expect(rig.state()).toBe('Stable 3');
    rig.failOver();
    expect(rig.state()).toBe('Stable 3');
    rig.advance(60 * SECOND);
    for (const member of members) expect(member.heartbeat()).toEqual({ kind: 'heartbeat' });
    // Check that the members can still start a rebalance. A rejoin with an unchanged subscription
    // normally starts one only if it comes from the group leader. But a group in which nothing was
    // assigned is stored without its leader, so after the failover any member's rejoin must start
    // one.
    for (const member of members) member.startJoin();
    expect(rig.state()).toBe('CompletingRebalance 4');
  });

  it('continues a rebalance that was between the JoinGroup and SyncGroup phases', () => {
    const rig = new GroupRig();
    const members = stableGroup(rig, 2) as [TestMember, TestMember];
    joinAll(members);
    rig.failOver();
    expect(rig.state()).toBe('CompletingRebalance 3');
    expect(members[1].commit(1)).toBe('REBALANCE_IN_PROGRESS');
    syncAll(members);
    expect(rig.state()).toBe('Stable 3');
  });

  it('removes members that do not send a SyncGroup request after the failover', () => {
    const rig = new GroupRig();
    const options = { sessionTimeoutMs: 100 * SECOND, rebalanceTimeoutMs: 30 * SECOND };
    const members = stableGroup(rig, 2, options) as [TestMember, TestMember];
    joinAll(members);
    rig.failOver();
    const token = members[1].startSync();
    rig.advance(30 * SECOND);
    expect(rig.answers.get(token)).toBe('REBALANCE_IN_PROGRESS');
    expect(members[0].heartbeat()).toBe('UNKNOWN_MEMBER_ID');
  });

  it('resumes from the last committed generation if the old coordinator failed before committing the next one', () => {
    const rig = new GroupRig();
    const [first] = stableGroup(rig, 1) as [TestMember];
    rig.holdsCommits = true;
    const second = new TestMember(rig);
    const token = second.startJoin();
    first.startJoin();
    expect(rig.answers.has(token)).toBe(false);
    rig.failOver();
    rig.holdsCommits = false;
    expect(rig.state()).toBe('Stable 1');
    expect(first.heartbeat()).toEqual({ kind: 'heartbeat' });
  });

  it('never reuses a generation', () => {
    const rig = new GroupRig();
    const [first, second] = stableGroup(rig, 2) as [TestMember, TestMember];
    second.leave();
    const token = first.startJoin();
    expect(first.joined(token).generationId).toBe(3);
    rig.failOver();
    joinAll([new TestMember(rig), first]);
    expect(first.generationId).toBe(4);
    first.leave();
    rig.advance(60 * SECOND);
    rig.failOver();
    const late = new TestMember(rig);
    expect(late.join().generationId).toBeGreaterThan(5);
  });

  it('returns a retriable error to a joining member until it knows which assignment protocols the existing members support', () => {
    const protocolsOf = (...names: readonly string[]) =>
      names.map((name) => ({ name, metadata: subscription('t') }));
    const rig = new GroupRig();
    const members = stableGroup(rig, 2, { protocols: protocolsOf('range', 'sticky') });
    rig.failOver();
    const next = new TestMember(rig, { protocols: protocolsOf('sticky') });
    const otherMember = new TestMember(rig, { protocols: protocolsOf('other') });
    for (const one of [next, otherMember]) {
      expect(rig.ask(one.joinRequest())).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    }
    expect(members[0]!.heartbeat()).toBe('REBALANCE_IN_PROGRESS');
    joinAll(members);
    expect(rig.ask(otherMember.joinRequest())).toBe('INCONSISTENT_GROUP_PROTOCOL');
    joinAll([next, ...members]);
    expect(rig.describe().members).toHaveLength(3);
  });

  it('returns UNKNOWN_MEMBER_ID to a member that got its id from the previous coordinator but had not joined yet', () => {
    const rig = new GroupRig();
    const member = new TestMember(rig);
    member.join({ requiresKnownMemberId: true });
    rig.failOver();
    expect(rig.ask(member.joinRequest())).toBe('UNKNOWN_MEMBER_ID');
    expect(rig.describe().state).toBe('Dead');
  });
});

describe('a client that disconnects', () => {
  it('while its SyncGroup request is pending remains a group member, and no response is sent for that request', () => {
    const rig = new GroupRig();
    const members = stableGroup(rig, 2) as [TestMember, TestMember];
    joinAll(members);
    const token = members[1].startSync();
    rig.advance(5 * SECOND);
    rig.forget(token);
    members[0].sync({ [members[1].memberId]: 'b' });
    expect(rig.answers.has(token)).toBe(false);
    expect(members[1].sync()).toMatchObject({ assignment: bytesOf('b') });
    rig.forget(token);
    rig.forget(9999);
    rig.advance(9 * SECOND);
    expect(members[1].heartbeat()).toEqual({ kind: 'heartbeat' });
  });

  it('during a JoinGroup request blocks the rebalance until it rejoins within its session timeout', () => {
    const rig = new GroupRig();
    const [first, second] = stableGroup(rig, 2) as [TestMember, TestMember];
    const changed = { protocols: [{ name: 'range', metadata: bytesOf('new') }] };
    rig.forget(second.startJoin(changed));
    const token = first.startJoin();
    expect(rig.answers.has(token)).toBe(false);
    rig.advance(9 * SECOND);
    expect(second.join(changed).generationId).toBe(3);
    expect(first.joined(token).members).toHaveLength(2);
  });

  it('and never reconnects is removed when its session expires, and the other members continue', () => {
    const rig = new GroupRig();
    const [first, second] = stableGroup(rig, 2) as [TestMember, TestMember];
    rig.forget(second.startJoin({ protocols: [{ name: 'range', metadata: bytesOf('new') }] }));
    const token = first.startJoin();
    rig.advance(10 * SECOND);
    expect(first.joined(token).members).toHaveLength(1);
  });

  it('while its JoinGroup request is pending delays the rebalance by 10 s, not by its whole session timeout', () => {
    const rig = new GroupRig();
    const options = { sessionTimeoutMs: 45 * SECOND };
    const [first] = stableGroup(rig, 1, options) as [TestMember];
    const crashed = new TestMember(rig, options);
    crashed.join({ requiresKnownMemberId: true });
    rig.forget(crashed.startJoin());
    const token = first.startJoin();
    rig.advance(9 * SECOND);
    expect(rig.answers.has(token)).toBe(false);
    rig.advance(SECOND);
    expect(first.joined(token).members).toHaveLength(1);
    expect(rig.eventsOf('member-removed')).toMatchObject([
      { memberId: crashed.memberId, why: expect.stringContaining('did not come back') },
    ]);
  });

  it('during the initial rebalance delay is removed from the group as if its session had timed out', () => {
    const rig = new GroupRig({ initialRebalanceDelayMs: 3 * SECOND });
    const crashed = new TestMember(rig);
    crashed.join({ requiresKnownMemberId: true });
    rig.forget(crashed.startJoin());
    rig.advance(3 * SECOND);
    expect(rig.state()).toBe('Empty 1');
    expect(rig.eventsOf('member-removed')).toMatchObject([{ loss: 'session' }]);
  });

  it('during its first JoinGroup delays the rebalance by at most five minutes, even if the coordinator does not notice the disconnect', () => {
    const rig = new GroupRig();
    const [first] = stableGroup(rig, 1, { rebalanceTimeoutMs: 900 * SECOND }) as [TestMember];
    const lost = new TestMember(rig, { rebalanceTimeoutMs: 900 * SECOND }).startJoin();
    for (let i = 0; i < 34; i += 1) {
      rig.advance(9 * SECOND);
      first.heartbeat();
    }
    expect(rig.answers.get(lost)).toBe('UNKNOWN_MEMBER_ID');
    expect(first.join().members).toHaveLength(1);
  });
});

const MIB = 1024 * 1024;

describe('the limits of a group coordinator', () => {
  it('a group admits only the first group.max.size members that join during a rebalance', () => {
    const rig = new GroupRig({ groupSizeMax: 2 });
    const [first, second] = stableGroup(rig, 2) as [TestMember, TestMember];
    const third = new TestMember(rig);
    expect(rig.ask(third.joinRequest())).toBe('GROUP_MAX_SIZE_REACHED');
    expect(rig.state()).toBe('Stable 2');
    const token = first.startJoin();
    third.startJoin();
    expect(rig.ask(second.joinRequest())).toBe('GROUP_MAX_SIZE_REACHED');
    rig.advance(60 * SECOND);
    expect(first.joined(token).members).toHaveLength(2);
  });

  it('the oldest pending member id is evicted when the number of pending ids exceeds group.max.size', () => {
    const rig = new GroupRig({ groupSizeMax: 2 });
    const members = [1, 2, 3].map(() => new TestMember(rig));
    for (const member of members) member.join({ requiresKnownMemberId: true });
    expect(rig.ask(members[0]!.joinRequest())).toBe('UNKNOWN_MEMBER_ID');
    expect(members[2]!.join().generationId).toBe(1);
  });

  it('a new group is rejected once the maximum number of groups is reached, whichever request would create it', () => {
    const rig = new GroupRig({ groupsMax: 1 });
    stableGroup(rig, 1);
    const other = new TestMember(rig, { groupId: 'other' });
    expect(rig.ask(other.joinRequest())).toBe('COORDINATOR_NOT_AVAILABLE');
    expect(other.commit(1)).toBe('COORDINATOR_NOT_AVAILABLE');
    expect(other.heartbeat()).toBe('UNKNOWN_MEMBER_ID');
    expect(rig.ask({ kind: 'list' })).toMatchObject({ groups: [{ groupId: 'g' }] });
  });

  it('if too many requests are already waiting, a new one gets a retriable error and changes nothing', () => {
    const rig = new GroupRig({ waitingMax: 1 });
    const [first] = stableGroup(rig, 1) as [TestMember];
    const second = new TestMember(rig);
    second.startJoin();
    const third = new TestMember(rig);
    expect(rig.ask(third.joinRequest())).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(rig.describe().members).toHaveLength(2);
    expect(rig.ask(first.joinRequest())).toBe('COORDINATOR_LOAD_IN_PROGRESS');
  });

  it.each<[string, Partial<GroupRequestOf<'join'>>]>([
    ['protocol metadata', { protocols: [{ name: 'range', metadata: new Uint8Array(70_000) }] }],
    ['protocol name', { protocols: [{ name: 'x'.repeat(256), metadata: new Uint8Array() }] }],
    ['client id', { clientId: 'x'.repeat(256) }],
    ['client id', { clientId: '\ud800' }],
    ['instance id', { groupInstanceId: '' }],
    [
      'number of protocols',
      { protocols: Array.from({ length: 101 }, () => ({ name: 'a', metadata: bytesOf('') })) },
    ],
  ])(
    'a JoinGroup request with an oversized or malformed field is rejected (here the %s)',
    (_, wrong) => {
      const rig = new GroupRig();
      expect(rig.ask(new TestMember(rig).joinRequest(wrong))).toBe('INVALID_REQUEST');
      expect(rig.describe().state).toBe('Dead');
    },
  );

  it('allow 250 members that each subscribe to 100 topics with long names to join and rejoin', () => {
    // These limits are a quarter of the defaults, so 250 members here are equivalent to 1,000 with
    // the default limits.
    const bounds = { groupSizeMax: 250, batchBytesMax: 2 * MIB, stateBytesMax: 4 * MIB };
    const rig = new GroupRig(bounds);
    const topics = Array.from({ length: 100 }, (_, at) => `${at}`.padStart(30, 'topic-'));
    const protocolsWith = (ownedBytes: number) =>
      ['range', 'cooperative-sticky'].map((name) => ({
        name,
        metadata: Uint8Array.of(...subscription(...topics), ...new Uint8Array(ownedBytes)),
      }));
    const first = new TestMember(rig, { protocols: protocolsWith(0) });
    first.join();
    const others = Array.from({ length: 249 }, () => new TestMember(rig, first.options));
    const members = [...others, first];
    for (const ownedBytes of [0, 340]) {
      const protocols = protocolsWith(ownedBytes);
      for (const { options } of members) options.protocols = protocols;
      joinAll(members);
      syncAll(members);
      expect(rig.state()).toMatch(/^Stable/);
      expect(rig.describe().members).toHaveLength(250);
    }
    expect(rig.largestBatchBytes).toBeLessThan(2 * MIB);
  });

  it('a group metadata record that would be too large is stored without the subscriptions of dynamic members', () => {
    const rig = new GroupRig({ batchBytesMax: 4000 });
    const protocols = [{ name: 'range', metadata: subscription('t'.repeat(200)) }];
    const options = { protocols, sessionTimeoutMs: 100 * SECOND };
    const members = stableGroup(rig, 20, (i) =>
      i < 2 ? { ...options, groupInstanceId: `i${i}` } : options,
    );
    expect(rig.largestBatchBytes).toBeLessThan(4000);
    rig.failOver();
    const kept = rig.describe().members.map(({ metadata }) => metadata.length);
    expect(kept).toEqual([212, 212, ...Array.from({ length: 18 }, () => 0)]);
    // The new coordinator has no stored subscription for most members, but it does not start a
    // rebalance for that reason. At the next rebalance, the members resend their subscriptions, so
    // the group leader receives all of them.
    expect(members[5]!.heartbeat()).toEqual({ kind: 'heartbeat' });
    const tokens = members.slice(2).map((member) => [member, member.startJoin()] as const);
    rig.advance(60 * SECOND);
    const answers = tokens.map(([member, token]) => member.joined(token));
    const toLeader = answers.find((answer) => answer.members.length > 0)!;
    expect(toLeader.members).toHaveLength(20);
    for (const { metadata } of toLeader.members) expect(metadata).toEqual(protocols[0]!.metadata);
  });

  it("after a failover, a static group leader that rejoins receives all members' subscriptions, even those too large to persist", () => {
    const protocols = [{ name: 'range', metadata: subscription('t'.repeat(200)) }];
    const options = { protocols, sessionTimeoutMs: 100 * SECOND };
    const failedOver = (isSynced: boolean): [GroupRig, TestMember[]] => {
      const rig = new GroupRig({ batchBytesMax: 4000 });
      const members = stableGroup(rig, 20, (i) =>
        i === 0 ? { ...options, groupInstanceId: 'i0' } : options,
      );
      if (!isSynced) joinAll(members);
      expect(members[0]!.leader).toBe(members[0]!.memberId);
      rig.failOver();
      return [rig, members];
    };
    // Test two reasons for the group leader to rejoin. If `isSynced` is false, the leader missed
    // its JoinGroup response. If it is true, the leader was restarted and has no member id.
    for (const isSynced of [false, true]) {
      const [rig, [leader, ...others]] = failedOver(isSynced);
      const token = leader!.startJoin(isSynced ? { memberId: '' } : {});
      for (const member of others) member.startJoin();
      const { members } = leader!.joined(token);
      expect(members).toHaveLength(20);
      for (const { metadata } of members) expect(metadata).toEqual(protocols[0]!.metadata);
      expect(rig.state()).toMatch(/^CompletingRebalance/);
    }
  });

  it('a new static member is rejected if its subscription would make the group metadata record too large', () => {
    const rig = new GroupRig({ batchBytesMax: 4000 });
    const protocolsOf = (bytes: number) => [{ name: 'range', metadata: new Uint8Array(bytes) }];
    const options = { protocols: protocolsOf(1000), sessionTimeoutMs: 100 * SECOND };
    const members = stableGroup(rig, 2, (i) => ({ ...options, groupInstanceId: `i${i}` }));
    const third = new TestMember(rig, { ...options, groupInstanceId: 'i2' });
    expect(rig.ask(third.joinRequest())).toBe('GROUP_MAX_SIZE_REACHED');
    expect(rig.state()).toBe('Stable 2');
    for (const member of members) member.options.protocols = protocolsOf(1400);
    joinAll(members);
    expect(rig.state()).toBe('CompletingRebalance 3');
    expect(rig.largestBatchBytes).toBeLessThan(4000);
  });

  it('a coordinator at its state size limit rejects new offsets and groups, but still updates existing offsets', () => {
    const rig = new GroupRig({ stateBytesMax: 500 });
    const offsets = Array.from({ length: 20 }, (_, partition) => partition);
    const member = new TestMember(rig);
    const answers = offsets.map((partition) => member.commit(1, { partition }));
    expect(answers[0]).toMatchObject({ partitions: [{ topic: 't', partition: 0 }] });
    expect(answers[19]).toMatchObject({ partitions: [{ error: 'POLICY_VIOLATION' }] });
    expect(member.commit(2)).toEqual({
      kind: 'commit-offsets',
      partitions: [{ topic: 't', partition: 0 }],
    });
    const other = new TestMember(rig, { groupId: 'other' });
    expect(rig.ask(other.joinRequest())).toBe('COORDINATOR_NOT_AVAILABLE');
  });

  it('a commit is rejected if its larger offset metadata would exceed the state size limit', () => {
    const rig = new GroupRig({ stateBytesMax: 5000 });
    const member = new TestMember(rig);
    const partitions = Array.from({ length: 50 }, (_, partition) => partition);
    for (const partition of partitions) member.commit(1, { partition });
    const metadata = 'x'.repeat(1000);
    const answers = partitions.map((partition) => member.commit(2, { partition, metadata }));
    expect(answers[0]).toMatchObject({ partitions: [{ topic: 't', partition: 0 }] });
    expect(answers[49]).toMatchObject({ partitions: [{ error: 'POLICY_VIOLATION' }] });
    expect(rig.image.sizeBytes).toBeLessThan(12_000);
    // Requests that need no additional space still succeed.
    member.commit(3, { partition: 0, metadata });
    member.commit(3, { partition: 49 });
    expect([0, 49].map((partition) => rig.committed('g', 't', partition))).toEqual([3, 3]);
  });

  it('keep each write below the maximum batch size when the timers of many groups expire at once', () => {
    const rig = new GroupRig({ batchBytesMax: 2000 });
    for (let i = 0; i < 50; i += 1) stableGroup(rig, 1, { groupId: `g${i}` });
    const before = rig.log.length;
    rig.largestBatchBytes = 0;
    rig.advance(10 * SECOND);
    expect(rig.log.length - before).toBe(50);
    expect(rig.largestBatchBytes).toBeLessThan(2000);
  });
});

describe("the coordinator's API for describing and listing groups", () => {
  it('shows the assignment of each member once the group is stable', () => {
    const rig = new GroupRig();
    const members = stableGroup(rig, 2, (i) => (i === 0 ? { groupInstanceId: 'i0' } : {}));
    const described = rig.describe();
    expect(described).toMatchObject({
      groupId: 'g',
      state: 'Stable',
      generationId: 2,
      protocolType: 'consumer',
      protocolName: 'range',
      members: [{ groupInstanceId: 'i0', clientId: 'client', clientHost: '/127.0.0.1' }, {}],
    });
    expect(described.members[1]?.assignment).toEqual(bytesOf(members[1]!.memberId));
    new TestMember(rig).startJoin();
    expect(rig.describe()).toMatchObject({ state: 'PreparingRebalance', protocolName: '' });
    expect(rig.describe().members[1]?.assignment).toEqual(new Uint8Array());
    expect(rig.describe('other')).toMatchObject({ state: 'Dead', members: [] });
  });

  it('filters the list by state, ignoring case', () => {
    const rig = new GroupRig();
    stableGroup(rig, 1, { groupId: 'a' });
    new TestMember(rig, { groupId: 'b' }).commit(1);
    const of = (states?: readonly string[]) =>
      rig.ask({ kind: 'list', ...(states === undefined ? {} : { states }) });
    const a = { groupId: 'a', protocolType: 'consumer', state: 'Stable' };
    const b = { groupId: 'b', protocolType: '', state: 'Empty' };
    expect(of()).toEqual({ kind: 'list', groups: [a, b] });
    expect(of(['stable'])).toEqual({ kind: 'list', groups: [a] });
    expect(of(['Empty', 'Dead'])).toEqual({ kind: 'list', groups: [b] });
    expect(of([])).toEqual({ kind: 'list', groups: [] });
  });
});
