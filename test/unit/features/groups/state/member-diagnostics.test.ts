// Goal: a coordinator records enough about its members to explain later why one went silent.
// Method: a coordinator with a manually advanced clock. The events are those that go into the
// group's history.
import { describe, expect, it } from 'vitest';
import type { MemberSigns } from '../../../../../src/api/group/requests.ts';
import type { GroupEvent } from '../../../../../src/features/groups/state/coordinator-result.ts';
import type { ConnectionEnd, GroupResponseOf } from '../../../../../src/api/group/requests.ts';
import { GroupRig, SECOND, START_MS, subscription } from './rig.ts';

const TIMES = { sessionTimeoutMs: 10 * SECOND, rebalanceTimeoutMs: 60 * SECOND };

function join(rig: GroupRig, times = TIMES): { memberId: string; generationId: number } {
  const joined = rig.ask({
    kind: 'join',
    groupId: 'g',
    memberId: '',
    clientId: 'c',
    clientHost: '/h',
    ...times,
    protocolType: 'consumer',
    requiresKnownMemberId: false,
    protocols: [{ name: 'range', metadata: subscription('t', 'u') }],
  }) as GroupResponseOf<'join'>;
  const { memberId, generationId } = joined;
  rig.ask({ kind: 'sync', groupId: 'g', memberId, generationId, assignments: [] });
  return { memberId, generationId };
}

function end(rig: GroupRig, memberId: string, how: ConnectionEnd): void {
  expect(rig.ask({ kind: 'client-gone', groupId: 'g', memberId, how })).toEqual({
    kind: 'client-gone',
  });
}

function beatTwice(rig: GroupRig, member: ReturnType<typeof join>, seconds: number): void {
  for (let beats = 0; beats < 2; beats += 1) {
    rig.advance(seconds * SECOND);
    rig.ask({ kind: 'heartbeat', groupId: 'g', ...member });
  }
}

function last(rig: GroupRig, kind: GroupEvent['kind']): GroupEvent | undefined {
  return rig.events.findLast((event) => event.kind === kind);
}

describe('a coordinator', () => {
  it("reports a member's connection as closed until that member sends another request", () => {
    const rig = new GroupRig();
    const { memberId, generationId } = join(rig);
    rig.advance(3 * SECOND);
    end(rig, memberId, 'closed');
    const signs = {
      memberId,
      joinedAtMs: START_MS,
      isAwaited: false,
      topics: ['t', 'u'],
      ...TIMES,
    };
    expect(rig.coordinator.signsOf('g')).toEqual([
      {
        ...signs,
        heardAtMs: START_MS,
        connection: { how: 'closed', atMs: START_MS + 3 * SECOND },
        expiresAtMs: START_MS + TIMES.sessionTimeoutMs,
      },
    ]);
    rig.ask({ kind: 'heartbeat', groupId: 'g', memberId, generationId });
    const heardAtMs = START_MS + 3 * SECOND;
    expect(rig.coordinator.signsOf('g')).toEqual([{ ...signs, heardAtMs }]);
    expect(rig.coordinator.signsOf('other')).toEqual([]);
  });

  it('reports how the connection of a timed-out member ended', () => {
    const rig = new GroupRig();
    const { memberId } = join(rig);
    rig.advance(SECOND);
    end(rig, memberId, 'closed');
    rig.advance(9 * SECOND);
    expect(last(rig, 'member-removed')).toEqual({
      kind: 'member-removed',
      groupId: 'g',
      memberId,
      clientId: 'c',
      clientHost: '/h',
      loss: 'session',
      heardAtMs: START_MS,
      connection: 'closed',
      connectionEndedAtMs: START_MS + SECOND,
      why: 'its session timed out: no heartbeat came for 10000 ms after its client had closed the connection',
    });
  });

  it.each([
    ['sends a heartbeat', 'member-returned'],
    ['loses its connection', 'connection-ended'],
  ] as const)('emits only one diagnostic event when an expired member %s twice', (_what, kind) => {
    const rig = new GroupRig();
    const { memberId, generationId } = join(rig);
    rig.advance(20 * SECOND);
    const lost = { groupId: 'g', memberId, clientId: 'c', clientHost: '/h', heardAtMs: START_MS };
    const seen = kind === 'member-returned' ? {} : { connection: 'silent' };
    for (let time = 0; time < 2; time += 1) {
      if (kind === 'connection-ended') end(rig, memberId, 'silent');
      else {
        expect(rig.ask({ kind: 'heartbeat', groupId: 'g', memberId, generationId })).toBe(
          'UNKNOWN_MEMBER_ID',
        );
      }
    }
    expect(rig.events.filter((event) => event.kind === kind)).toEqual([{ kind, ...lost, ...seen }]);
  });

  it('reports that the member holding up a rebalance has closed its connection', () => {
    const rig = new GroupRig();
    const first = join(rig);
    const second = { kind: 'join', groupId: 'g', memberId: '', clientId: 'd', ...TIMES };
    rig.send({
      ...second,
      kind: 'join',
      clientHost: '/h',
      protocolType: 'consumer',
      requiresKnownMemberId: false,
      protocols: [{ name: 'range', metadata: subscription('t') }],
    });
    end(rig, first.memberId, 'closed');
    rig.advance(SECOND);
    expect(rig.coordinator.signsOf('g')[0]).toMatchObject({
      memberId: first.memberId,
      isAwaited: true,
      connection: { how: 'closed' },
    });
  });

  it('reports nothing about the connection of a member that left', () => {
    const rig = new GroupRig();
    const { memberId } = join(rig);
    rig.ask({ kind: 'leave', groupId: 'g', members: [{ memberId }] });
    end(rig, memberId, 'closed');
    expect(last(rig, 'connection-ended')).toBeUndefined();
    expect(last(rig, 'member-removed')).toMatchObject({ loss: 'left', why: 'it left' });
  });

  it.each([
    ['a killed process', { returnsSoon: true, how: 'closed' }, 11],
    ['a network outage', { returnsSoon: true, how: 'silent' }, 30],
    ['a client whose handlers can block its heartbeats', { how: 'closed' }, 30],
  ] as const)(
    'reassigns the partitions of a disconnected member within the expected time (case: %s)',
    (_, ended, seconds) => {
      const rig = new GroupRig();
      const member = join(rig, { ...TIMES, sessionTimeoutMs: 30 * SECOND });
      const { memberId } = member;
      beatTwice(rig, member, 3);
      rig.ask({ kind: 'client-gone', groupId: 'g', memberId, ...ended });
      const [{ connection, expiresAtMs }] = rig.coordinator.signsOf('g') as [MemberSigns];
      const announcedSeconds = (expiresAtMs! - connection!.atMs) / SECOND;
      expect(Math.abs(announcedSeconds - (seconds - 1))).toBeLessThanOrEqual(1);
      rig.advance((seconds - 2) * SECOND);
      expect(last(rig, 'member-removed')).toBeUndefined();
      rig.advance(2 * SECOND);
      expect(last(rig, 'member-removed')).toMatchObject({ memberId });
    },
  );

  it.each([2, 0])(
    'does not remove a disconnected member early if its heartbeat interval is long or unknown (after %i heartbeats)',
    (beats) => {
      const rig = new GroupRig();
      const member = join(rig, { ...TIMES, sessionTimeoutMs: 30 * SECOND });
      const { memberId } = member;
      if (beats > 0) beatTwice(rig, member, 14);
      rig.ask({ kind: 'client-gone', groupId: 'g', memberId, how: 'closed', returnsSoon: true });
      rig.advance(15 * SECOND);
      expect(rig.ask({ kind: 'heartbeat', groupId: 'g', ...member })).toEqual({
        kind: 'heartbeat',
      });
    },
  );

  it('does not remove a disconnected member whose client reconnects and sends a heartbeat', () => {
    const rig = new GroupRig();
    const { memberId, generationId } = join(rig, { ...TIMES, sessionTimeoutMs: 30 * SECOND });
    rig.ask({ kind: 'client-gone', groupId: 'g', memberId, how: 'closed', returnsSoon: true });
    rig.advance(5 * SECOND);
    rig.ask({ kind: 'heartbeat', groupId: 'g', memberId, generationId });
    rig.advance(29 * SECOND);
    expect(last(rig, 'member-removed')).toBeUndefined();
  });
});
