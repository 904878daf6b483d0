// The state machine of a group member. Method: feed in inputs one by one at chosen times, and
// compare the effects.
import { describe, expect, it } from 'vitest';
import {
  ClassicMembership,
  type MemberEffect,
  type MemberInput,
  type ClassicMembershipOptions,
} from '../../../../src/client/consumer/classic-membership.ts';
import { protocolError } from '../../../../src/client/error-mapping.ts';
import type { JoinGroupResponse } from '../../../../src/api/group/requests.ts';
import type { ErrorName } from '../../../../src/model/errors.ts';

const OPTIONS: ClassicMembershipOptions = {
  groupId: 'g',
  clientId: 'c',
  sessionTimeoutMs: 30_000,
  rebalanceTimeoutMs: 60_000,
  heartbeatIntervalMs: 3000,
  retriesMax: 2,
  backOffMs: (retry) => retry * 100,
  protocols: () => [{ name: 'RoundRobinAssigner', metadata: new Uint8Array([1]) }],
};

class Rig {
  nowMs = 1000;
  readonly machine: ClassicMembership;

  constructor(options: Partial<ClassicMembershipOptions> = {}) {
    this.machine = new ClassicMembership({ ...OPTIONS, ...options });
  }

  step(input: MemberInput): readonly MemberEffect[] {
    return this.machine.step(input, this.nowMs);
  }

  /** Returns the id of the request in these effects. */
  request(effects: readonly MemberEffect[]): number {
    return (effects.find((effect) => 'request' in effect) as { request: number }).request;
  }

  refuse(effects: readonly MemberEffect[], name: ErrorName): readonly MemberEffect[] {
    return this.step({
      kind: 'refused',
      request: this.request(effects),
      error: protocolError(name),
    });
  }

  join(effects: readonly MemberEffect[], more: Partial<JoinGroupResponse> = {}) {
    const response = { ...JOINED, ...more };
    return this.step({ kind: 'joined', request: this.request(effects), response });
  }

  sync(effects: readonly MemberEffect[], assignment = new Uint8Array([7])) {
    const response = { kind: 'sync' as const, protocolType: '', protocolName: '', assignment };
    return this.step({ kind: 'synced', request: this.request(effects), response });
  }

  /** Completes a rebalance as a member that is not the group leader. */
  becomeStable(): readonly MemberEffect[] {
    return this.sync(this.join(this.step({ kind: 'start' })));
  }

  /** Advances to the next heartbeat and returns its effects. */
  heartbeat(): readonly MemberEffect[] {
    this.nowMs = this.machine.nextTickMs()!;
    return this.step({ kind: 'tick' });
  }
}

const JOINED: JoinGroupResponse = {
  kind: 'join',
  isMemberIdRequired: false,
  memberId: 'm-1',
  generationId: 4,
  protocolType: 'consumer',
  protocolName: 'RoundRobinAssigner',
  leader: 'm-0',
  skipAssignment: false,
  members: [],
};

const kinds = (effects: readonly MemberEffect[]): string[] => effects.map(({ kind }) => kind);

describe('a member of a group', () => {
  it('sends JoinGroup and SyncGroup, and then starts consuming its assignment', () => {
    const rig = new Rig();
    const join = rig.step({ kind: 'start' });
    expect(join).toMatchObject([
      { kind: 'join', body: { groupId: 'g', memberId: '', requiresKnownMemberId: true } },
    ]);
    const sync = rig.join(join);
    expect(sync).toMatchObject([
      { kind: 'sync', body: { memberId: 'm-1', generationId: 4, assignments: [] } },
    ]);
    expect(rig.machine.generation).toBeUndefined();
    expect(rig.sync(sync)).toMatchObject([
      { kind: 'adopt', generation: { generationId: 4, memberId: 'm-1', leader: 'm-0' } },
    ]);
    expect(rig.machine.generation).toMatchObject({ generationId: 4 });
  });

  it('rejoins with the member id from the first response (KIP-394)', () => {
    const rig = new Rig();
    const join = rig.step({ kind: 'start' });
    expect(rig.join(join, { isMemberIdRequired: true, memberId: 'm-9' })).toMatchObject([
      { kind: 'join', body: { memberId: 'm-9' } },
    ]);
  });

  it('computes and sends the assignment when it is the leader', () => {
    const rig = new Rig();
    const members = [{ memberId: 'm-1', metadata: new Uint8Array([1]) }];
    const assign = rig.join(rig.step({ kind: 'start' }), { leader: 'm-1', members });
    expect(assign).toMatchObject([{ kind: 'assign', protocolName: 'RoundRobinAssigner', members }]);
    const assignments = [{ memberId: 'm-1', assignment: new Uint8Array([2]) }];
    const sync = rig.step({ kind: 'assigned', request: rig.request(assign), assignments });
    expect(sync).toMatchObject([{ kind: 'sync', body: { assignments } }]);
  });

  it('does not compute an assignment when it rejoins as a static leader and is told to skip it (KIP-814)', () => {
    const rig = new Rig({ groupInstanceId: 'i' });
    const join = rig.step({ kind: 'start' });
    expect(join).toMatchObject([{ body: { groupInstanceId: 'i', requiresKnownMemberId: false } }]);
    const sync = rig.join(join, { leader: 'm-1', skipAssignment: true });
    expect(sync).toMatchObject([{ kind: 'sync', body: { groupInstanceId: 'i', assignments: [] } }]);
  });

  it('sends heartbeats automatically, one at a time', () => {
    const rig = new Rig();
    rig.becomeStable();
    expect(rig.machine.nextTickMs()).toBe(4000);
    expect(kinds(rig.step({ kind: 'tick' }))).toEqual([]);
    const beat = rig.heartbeat();
    expect(beat).toMatchObject([{ kind: 'heartbeat', body: { generationId: 4, memberId: 'm-1' } }]);
    expect(rig.machine.nextTickMs()).toBeUndefined();
    rig.nowMs = 4500;
    rig.step({ kind: 'beaten', request: rig.request(beat) });
    expect(rig.machine.nextTickMs()).toBe(7500);
  });

  it('revokes all its partitions before it rejoins, and continues to send heartbeats during the revocation', () => {
    const rig = new Rig();
    rig.becomeStable();
    const beat = rig.heartbeat();
    expect(rig.refuse(beat, 'REBALANCE_IN_PROGRESS')).toEqual([
      { kind: 'revoke', reason: 'rebalance' },
    ]);
    expect(rig.machine.generation).toMatchObject({ generationId: 4 });
    const next = rig.heartbeat();
    expect(kinds(next)).toEqual(['heartbeat']);
    expect(kinds(rig.refuse(next, 'REBALANCE_IN_PROGRESS'))).toEqual([]);
    expect(rig.step({ kind: 'revoked' })).toMatchObject([
      { kind: 'join', body: { memberId: 'm-1' } },
    ]);
    expect(rig.machine.generation).toBeUndefined();
    expect(rig.machine.nextTickMs()).toBeUndefined();
  });

  it.each([
    ['ILLEGAL_GENERATION', 'm-1'],
    ['UNKNOWN_MEMBER_ID', ''],
  ] as const)(
    'resets its generation and rejoins when a heartbeat fails with %s',
    (name, memberId) => {
      const rig = new Rig();
      rig.becomeStable();
      expect(rig.refuse(rig.heartbeat(), name)).toEqual([{ kind: 'revoke', reason: 'lost' }]);
      expect(rig.machine.generation).toBeUndefined();
      expect(rig.step({ kind: 'revoked' })).toMatchObject([{ kind: 'join', body: { memberId } }]);
    },
  );

  it('resets its generation if a heartbeat fails with UNKNOWN_MEMBER_ID while it is revoking its partitions', () => {
    const rig = new Rig();
    rig.becomeStable();
    rig.refuse(rig.heartbeat(), 'REBALANCE_IN_PROGRESS');
    expect(kinds(rig.refuse(rig.heartbeat(), 'UNKNOWN_MEMBER_ID'))).toEqual([]);
    expect(rig.machine.generation).toBeUndefined();
    expect(rig.machine.nextTickMs()).toBeUndefined();
  });

  it('revokes its partitions on ILLEGAL_GENERATION only if the error is for its current generation', () => {
    const rig = new Rig();
    rig.becomeStable();
    const error = protocolError('ILLEGAL_GENERATION');
    expect(kinds(rig.step({ kind: 'fenced', generationId: 3, error }))).toEqual([]);
    expect(kinds(rig.step({ kind: 'fenced', generationId: 4, error }))).toEqual(['revoke']);
  });

  it('fails permanently when another member fences it by joining with the same instance id', () => {
    const rig = new Rig({ groupInstanceId: 'i' });
    rig.becomeStable();
    const effects = rig.refuse(rig.heartbeat(), 'FENCED_INSTANCE_ID');
    expect(effects).toMatchObject([{ kind: 'fail', error: { type: 'FENCED_INSTANCE_ID' } }]);
    expect(rig.machine.generation).toBeUndefined();
    expect(kinds(rig.step({ kind: 'start' }))).toEqual([]);
    expect(kinds(rig.step({ kind: 'leave' }))).toEqual([]);
  });

  it('keeps sending heartbeats while the coordinator is unavailable', () => {
    const rig = new Rig();
    rig.becomeStable();
    for (let i = 0; i < 10; i += 1) {
      expect(kinds(rig.refuse(rig.heartbeat(), 'NOT_COORDINATOR'))).toEqual([]);
    }
    expect(rig.machine.generation).toMatchObject({ generationId: 4 });
  });

  it('retries a rejected heartbeat after one second, and goes back to the normal heartbeat interval once a heartbeat succeeds', () => {
    const rig = new Rig();
    rig.becomeStable();
    rig.refuse(rig.heartbeat(), 'COORDINATOR_NOT_AVAILABLE');
    expect(rig.machine.nextTickMs()).toBe(rig.nowMs + 1000);
    rig.step({ kind: 'beaten', request: rig.request(rig.heartbeat()) });
    expect(rig.machine.nextTickMs()).toBe(rig.nowMs + 3000);
  });

  it('retries joining with growing backoff while there is no coordinator, then fails', () => {
    const rig = new Rig();
    let effects = rig.step({ kind: 'start' });
    for (const waitMs of [100, 200]) {
      expect(kinds(rig.refuse(effects, 'COORDINATOR_LOAD_IN_PROGRESS'))).toEqual([]);
      expect(rig.machine.nextTickMs()).toBe(rig.nowMs + waitMs);
      rig.nowMs += waitMs;
      effects = rig.step({ kind: 'tick' });
      expect(kinds(effects)).toEqual(['join']);
    }
    expect(rig.refuse(effects, 'COORDINATOR_LOAD_IN_PROGRESS')).toMatchObject([
      { kind: 'fail', retries: 3 },
    ]);
  });

  it('rejoins without backoff every time it gets REBALANCE_IN_PROGRESS while joining', () => {
    const rig = new Rig();
    let join = rig.step({ kind: 'start' });
    for (let i = 0; i < 10; i += 1) join = rig.refuse(rig.join(join), 'REBALANCE_IN_PROGRESS');
    expect(kinds(join)).toEqual(['join']);
  });

  it('fails on a non-retriable error', () => {
    const rig = new Rig();
    rig.refuse(rig.step({ kind: 'start' }), 'COORDINATOR_NOT_AVAILABLE');
    rig.nowMs = rig.machine.nextTickMs()!;
    const effects = rig.refuse(rig.step({ kind: 'tick' }), 'INCONSISTENT_GROUP_PROTOCOL');
    expect(effects).toMatchObject([{ kind: 'fail', retries: 0 }]);
  });

  it('ignores duplicate responses, and responses to requests from before it rejoined', () => {
    const rig = new Rig();
    const join = rig.step({ kind: 'start' });
    const sync = rig.join(join);
    expect(kinds(rig.join(join))).toEqual([]);
    expect(kinds(rig.refuse(join, 'UNKNOWN_MEMBER_ID'))).toEqual([]);
    expect(kinds(rig.sync(sync))).toEqual(['adopt']);
    const beat = rig.heartbeat();
    rig.step({ kind: 'fenced', generationId: 4, error: protocolError('ILLEGAL_GENERATION') });
    const rejoin = rig.step({ kind: 'revoked' });
    expect(kinds(rig.refuse(beat, 'UNKNOWN_MEMBER_ID'))).toEqual([]);
    expect(rejoin).toMatchObject([{ body: { memberId: 'm-1' } }]);
  });

  it('leaves the group when it stops, and ignores later inputs', () => {
    const rig = new Rig();
    rig.becomeStable();
    expect(rig.step({ kind: 'leave' })).toMatchObject([
      { kind: 'leave', body: { groupId: 'g', members: [{ memberId: 'm-1' }] } },
    ]);
    expect(kinds(rig.step({ kind: 'revoked' }))).toEqual([]);
    expect(rig.machine.nextTickMs()).toBeUndefined();
    expect(kinds(new Rig().step({ kind: 'leave' }))).toEqual([]);
  });

  it('does not leave the group when it stops as a static member (KIP-345)', () => {
    const rig = new Rig({ groupInstanceId: 'i' });
    rig.becomeStable();
    expect(kinds(rig.step({ kind: 'leave' }))).toEqual([]);
  });

  it('rejoins if the subscribed topics change, but rejoins for new partitions only if it is the group leader', () => {
    const follower = new Rig();
    follower.becomeStable();
    const partitions = { kind: 'subscription-changed', topicsDiffer: false } as const;
    expect(kinds(follower.step(partitions))).toEqual([]);
    expect(kinds(follower.step({ ...partitions, topicsDiffer: true }))).toEqual(['revoke']);
    const leader = new Rig();
    const assign = leader.join(leader.step({ kind: 'start' }), { leader: 'm-1' });
    const request = leader.request(assign);
    leader.sync(leader.step({ kind: 'assigned', request, assignments: [] }));
    expect(kinds(leader.step(partitions))).toEqual(['revoke']);
  });
});
