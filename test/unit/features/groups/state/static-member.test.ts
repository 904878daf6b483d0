// Goal: a static member (KIP-345, KIP-814) keeps its partitions if it restarts within its session
// timeout.
// Method: send scripted member requests directly to a group coordinator, and check its responses.
import { describe, expect, it } from 'vitest';
import {
  bytesOf,
  GroupRig,
  joinAll,
  SECOND,
  stableGroup,
  subscription,
  TestMember,
} from './rig.ts';

const options = (i: number) => ({
  groupInstanceId: `i${i}`,
  sessionTimeoutMs: 100 * SECOND,
  rebalanceTimeoutMs: 30 * SECOND,
});

describe('a restarted static member', () => {
  it('replaces its old instance without a rebalance, and the old one is fenced', () => {
    const rig = new GroupRig();
    const [, old] = stableGroup(rig, 2, options) as [TestMember, TestMember];
    const restarted = new TestMember(rig, options(1));
    const answer = restarted.join();
    expect(answer).toMatchObject({ generationId: 2, skipAssignment: false, members: [] });
    expect(answer.memberId).not.toBe(old.memberId);
    expect(answer.memberId).toMatch(/^i1-/);
    expect(rig.state()).toBe('Stable 2');
    expect(restarted.sync()).toMatchObject({ assignment: bytesOf(old.memberId) });
    expect(old.heartbeat()).toBe('FENCED_INSTANCE_ID');
    expect(old.sync()).toBe('FENCED_INSTANCE_ID');
    expect(old.commit(3)).toBe('FENCED_INSTANCE_ID');
    expect(rig.ask(old.joinRequest())).toBe('FENCED_INSTANCE_ID');
    expect(restarted.heartbeat()).toEqual({ kind: 'heartbeat' });
  });

  it('is accepted even if the group is full', () => {
    const rig = new GroupRig({ groupSizeMax: 2, batchBytesMax: 4000 });
    const protocols = [{ name: 'range', metadata: new Uint8Array(400) }];
    stableGroup(rig, 2, (i) => ({ ...options(i), protocols }));
    expect(rig.ask(new TestMember(rig, options(2)).joinRequest())).toBe('GROUP_MAX_SIZE_REACHED');
    const restarted = new TestMember(rig, { ...options(1), protocols });
    expect(restarted.join().generationId).toBe(2);
    expect(rig.state()).toBe('Stable 2');
  });

  it('that was the group leader remains the leader, and its JoinGroup response sets skipAssignment', () => {
    const rig = new GroupRig();
    stableGroup(rig, 2, options);
    const restarted = new TestMember(rig, options(0));
    const answer = restarted.join();
    expect(answer).toMatchObject({ skipAssignment: true, leader: answer.memberId });
    const instances = new Set(answer.members.map((member) => member.groupInstanceId));
    expect(instances).toEqual(new Set(['i0', 'i1']));
  });

  it('can still heartbeat with its new member id if the coordinator fails over right after the JoinGroup response', () => {
    const rig = new GroupRig();
    const [, old] = stableGroup(rig, 2, options) as [TestMember, TestMember];
    const restarted = new TestMember(rig, options(1));
    restarted.join();
    rig.failOver();
    expect(old.heartbeat()).toBe('FENCED_INSTANCE_ID');
    expect(restarted.heartbeat()).toEqual({ kind: 'heartbeat' });
    expect(restarted.sync()).toMatchObject({ assignment: bytesOf(old.memberId) });
  });

  it.each([
    [
      'its owned partitions, which differ after every restart',
      [...subscription('t'), 1, 2],
      'Stable 2',
    ],
    ['its topics', [...subscription('t', 'u')], 'PreparingRebalance 2'],
    ['metadata that is not a subscription', [1], 'PreparingRebalance 2'],
  ])(
    'triggers a rebalance only if its subscription has changed (here the change is to %s)',
    (_, metadata, state) => {
      const rig = new GroupRig();
      stableGroup(rig, 2, options);
      const protocols = [{ name: 'range', metadata: Uint8Array.from(metadata) }];
      new TestMember(rig, { ...options(1), protocols }).startJoin();
      expect(rig.state()).toBe(state);
    },
  );

  it('joins a rebalance that is in progress, and the pending request of the old instance fails', () => {
    const rig = new GroupRig();
    const [first, old] = stableGroup(rig, 2, options) as [TestMember, TestMember];
    const lost = old.startJoin({ protocols: [{ name: 'range', metadata: bytesOf('new') }] });
    const restarted = new TestMember(rig, options(1));
    const token = restarted.startJoin();
    expect(rig.answers.get(lost)).toBe('FENCED_INSTANCE_ID');
    first.join();
    expect(restarted.joined(token).generationId).toBe(3);
    // The member restarts again, this time between JoinGroup and SyncGroup. The group leader is
    // computing the assignment with the member's previous id, so the rebalance must start over.
    const sync = restarted.startSync();
    const second = new TestMember(rig, options(1)).startJoin();
    expect(rig.answers.get(sync)).toBe('FENCED_INSTANCE_ID');
    expect(rig.state()).toBe('PreparingRebalance 3');
    expect(rig.answers.has(second)).toBe(false);
  });
});

describe('a static member', () => {
  it('that missed a rebalance is still assigned partitions, and is removed only when its session expires', () => {
    const rig = new GroupRig();
    const [first, absent] = stableGroup(rig, 2, options) as [TestMember, TestMember];
    const token = first.startJoin();
    rig.advance(30 * SECOND);
    expect(first.joined(token)).toMatchObject({ generationId: 3, members: [{}, {}] });
    first.sync({ [first.memberId]: 'a', [absent.memberId]: 'b' });
    rig.advance(40 * SECOND);
    first.heartbeat();
    const restarted = new TestMember(rig, options(1));
    expect(restarted.join().generationId).toBe(3);
    expect(restarted.sync()).toMatchObject({ assignment: bytesOf('b') });
    rig.advance(99 * SECOND);
    first.heartbeat();
    rig.advance(SECOND);
    expect(rig.describe().members).toHaveLength(1);
  });

  it('that does not rejoin keeps the rebalance open until its session expires, if no other member has rejoined either', () => {
    const rig = new GroupRig();
    const members = stableGroup(rig, 3, (i) => (i === 2 ? {} : options(i)));
    members[2]!.leave();
    rig.advance(30 * SECOND);
    expect(rig.state()).toBe('PreparingRebalance 3');
    rig.advance(70 * SECOND);
    expect(rig.state()).toBe('Empty 4');
  });

  it('with an unknown member id gets UNKNOWN_MEMBER_ID', () => {
    const rig = new GroupRig();
    stableGroup(rig, 1, options);
    const otherMember = new TestMember(rig, options(5));
    otherMember.memberId = 'nobody';
    expect(rig.ask(otherMember.joinRequest())).toBe('UNKNOWN_MEMBER_ID');
    const [a, b] = [new TestMember(rig, options(0)), new TestMember(rig, options(0))];
    a.join();
    b.join();
    expect(rig.describe().members).toHaveLength(1);
    joinAll([b]);
  });
});
