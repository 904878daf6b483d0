// Goal: a leader starts a membership change only when it is safe and useful, and completes every
// change that was started. Method: simulated groups whose messages the test delivers. The paper's
// statements are tested in test/paper/raft-6-membership.test.ts.
import { describe, expect, it } from 'vitest';
import { nodeId, uuid } from '../../../src/model/ids.ts';
import { configurationFrom } from '../../support/raft-logs.ts';
import { showPosition } from '../../../src/model/log-position.ts';
import { showLog } from '../../support/raft-print.ts';
import { RaftWorld, replicaOf, voters, type Packet } from '../../support/raft-world.ts';

/** Server 1 leads servers 2 to 5, which are all caught up. */
function ledBy1(members: string): RaftWorld {
  const world = new RaftWorld({ servers: 5, configuration: configurationFrom(members) });
  world.elect(1);
  world.tickAll(10);
  return world;
}

function blocker(world: RaftWorld, members: string): string | undefined {
  return world.raft(1).membershipBlocker(configurationFrom(members));
}

function change(world: RaftWorld, members: string): void {
  world.changeMembership(1, configurationFrom(members));
}

function logOf(world: RaftWorld, id: number): string {
  return showLog(world.server(id).disk.memory);
}

const isNot =
  (...ids: number[]) =>
  ({ from, to }: Packet): boolean =>
    !ids.includes(from) && !ids.includes(to);

describe('a membership change', () => {
  it('that affects only learners appends one configuration entry, and a new learner receives the whole log', () => {
    const world = ledBy1('1,2,3');
    world.propose(1, 3);
    change(world, '1,2,3+4');
    world.tickAll(10);
    expect(logOf(world, 4)).toBe(
      '(0,0)^0 | start (0,1)^1 | 0..2 (3,0)^1 | voters 1,2,3 learners 4 (3,1)^1',
    );
    expect(world.raft(4).configuration).toEqual(configurationFrom('1,2,3+4'));
    expect(showPosition(world.raft(4).commitIndex)).toBe('(3,1)');
  });

  it('that affects voters appends two configuration entries (joint, then final), and completes automatically', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,4');
    world.stabilize();
    world.tickAll(10);
    expect(logOf(world, 4)).toBe(
      '(0,0)^0 | start (0,1)^1 | voters 1,2,3 -> 1,2,4 (0,2)^1 | voters 1,2,4 (0,3)^1',
    );
    expect(
      world
        .raft(1)
        .followers()
        .map((peer) => peer.nodeId),
    ).toEqual([2, 4]);
  });

  it('can demote a voter to learner and promote a learner to voter', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,4+3');
    world.stabilize();
    expect(world.raft(1).configuration).toEqual(configurationFrom('1,2,4+3'));
    const isVoter = world
      .raft(1)
      .followers()
      .map((peer) => [peer.nodeId, peer.isVoter]);
    expect(isVoter).toEqual([
      [2, true],
      [4, true],
      [3, false],
    ]);
  });
});

describe('a leader does not start a membership change', () => {
  it('while it is transferring leadership, and neither does a follower', () => {
    const world = ledBy1('1,2,3');
    expect(world.raft(2).membershipBlocker(voters(1, 2))).toBe('not-leader');
    world.step(1, { kind: 'transfer-requested', to: nodeId(2) });
    expect(blocker(world, '1,2')).toBe('transferring');
  });

  it('before the no-op entry that starts its term is committed', () => {
    const world = new RaftWorld({ servers: 3 });
    world.step(1, { kind: 'campaign-requested' });
    world.stabilize(() => world.raft(1).role !== 'leader');
    expect(blocker(world, '1,2,3+4')).toBe('term-not-committed');
    world.stabilize();
    expect(blocker(world, '1,2,3+4')).toBeUndefined();
  });

  it('while another change is in progress, whether or not that one uses joint consensus', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,3+4,5');
    expect(blocker(world, '1,2,3')).toBe('change-in-progress');
    world.tickAll(10);
    change(world, '1,2,4+5');
    expect(blocker(world, '1,2,3')).toBe('change-in-progress');
    world.stabilize();
    world.tickAll(10);
    expect(blocker(world, '1,2')).toBeUndefined();
  });

  it.each([
    ['1,2,3+4', 'unchanged'],
    ['+4', 'no-voters'],
    ['1,2,2', 'repeated-node'],
    ['1,2,3+3', 'repeated-node'],
    ['1,2,3,5', 'not-caught-up'],
    ['1,2,3,4', undefined],
    ['1,2,3', undefined],
    ['2,3,4', undefined],
  ])(
    'if the new configuration is not acceptable (members %s, expected rejection reason %s)',
    (members, expected) => {
      expect(blocker(ledBy1('1,2,3+4'), members)).toBe(expected);
    },
  );

  it('that adds a node that is already a member under another directory id', () => {
    const elsewhere = { ...replicaOf(3), directoryId: uuid('AAAAAAAAAAAAAAAAAAAzAg') };
    const membership = { voters: [replicaOf(1), replicaOf(2), elsewhere], learners: [] };
    expect(ledBy1('1,2,3').raft(1).membershipBlocker(membership)).toBe('repeated-node');
  });

  it('if a learner to be promoted has not responded for an election timeout', () => {
    const world = ledBy1('1,2,3+4');
    const tick = (): void => {
      world.step(1, { kind: 'tick', isHeartbeatDue: true });
      world.stabilize(isNot(4));
    };
    for (let i = 0; i < 58; i += 1) tick();
    expect(blocker(world, '1,2,4')).toBeUndefined();
    for (let i = 0; i < 2; i += 1) tick();
    expect(blocker(world, '1,2,4')).toBe('not-caught-up');
    // Replacing the unresponsive learner 4 with a new learner 5 is still allowed, because the
    // voters do not change.
    expect(blocker(world, '1,2,3+5')).toBeUndefined();
  });

  it('if a majority of the new voters is not available to commit it', () => {
    const world = ledBy1('1,2,3');
    world.crash(3);
    world.tickAll(61);
    expect(blocker(world, '1,3')).toBe('not-caught-up');
    expect(blocker(world, '3')).toBe('not-caught-up');
    expect(blocker(world, '1,2')).toBeUndefined();
  });
});

describe('while the membership changes', () => {
  it("a linearizable read that is waiting for a voter's response completes once that voter is removed", () => {
    const world = ledBy1('1,2');
    change(world, '1');
    const [joint] = world.takePackets(() => true);
    world.step(1, { kind: 'read-requested', id: 7 });
    world.take();
    world.deliver(joint!);
    world.stabilize();
    expect(world.raft(1).configuration).toEqual(voters(1));
    expect(world.server(1).effects.filter(({ kind }) => kind === 'read-confirmed')).toHaveLength(1);
  });

  it('the leader stops tracking a learner that is removed while catching up, and ignores its late response', () => {
    const world = ledBy1('1,2,3');
    world.propose(1);
    world.tickAll(10);
    world.moveBase(1, world.raft(1).commitIndex);
    change(world, '1,2,3+4');
    world.stabilize(({ message }) => message.kind !== 'install-snapshot');
    expect(world.raft(1).followers().at(-1)).toMatchObject({ nodeId: 4, progress: 'catch-up' });
    world.tickAll(1);
    const late = world.takePackets(({ from }) => from === 4);
    change(world, '1,2,3');
    world.stabilize();
    for (const packet of late) world.deliver(packet);
    expect(
      world
        .raft(1)
        .followers()
        .map((peer) => peer.nodeId),
    ).toEqual([2, 3]);
  });

  it('a new replica that replaces a learner on the same broker must catch up from the start of the log before it is promoted', () => {
    const world = ledBy1('1,2,3+4');
    const fresh = { ...replicaOf(4), directoryId: uuid('AAAAAAAAAAAAAAAAAAAzAg') };
    const { voters: now } = voters(1, 2, 3);
    const promoted = { voters: [...now, fresh], learners: [] };
    expect(world.raft(1).membershipBlocker(promoted)).toBe('repeated-node');
    world.changeMembership(1, { voters: now, learners: [fresh] });
    const view = world.raft(1).followers().at(-1)!;
    expect(showPosition(view.match)).toBe('(0,0)');
    expect(world.raft(1).membershipBlocker(promoted)).toBe('change-in-progress');
    world.stabilize(isNot(4));
    expect(world.raft(1).membershipBlocker(promoted)).toBe('not-caught-up');
  });

  it('the leader stays in the joint configuration during a leadership transfer, and completes the change if the transfer fails', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,4');
    world.step(1, { kind: 'transfer-requested', to: nodeId(2) });
    const isLost = ({ message }: Packet): boolean => message.kind === 'timeout-now';
    world.stabilize((packet) => !isLost(packet));
    expect(world.raft(1).configuration).toEqual(configurationFrom('1,2,3>1,2,4'));
    for (let i = 0; i < 60; i += 1) {
      world.takePackets(isLost);
      world.tick(1);
      world.stabilize((packet) => !isLost(packet));
    }
    expect(world.raft(1).configuration).toEqual(voters(1, 2, 4));
  });
});

describe('a leader that removes itself from the Raft group', () => {
  it('commits its pending entries before it hands over leadership', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '2,3,4');
    world.stabilize(() => world.raft(1).configuration.oldVoters !== undefined);
    world.propose(1);
    const isFirst = ({ message }: Packet): boolean =>
      message.kind !== 'append-entries' || message.entries.every(({ kind }) => kind !== 'batch');
    world.stabilize(isFirst);
    expect(world.raft(1).canPropose()).toBe('transferring');
    expect(blocker(world, '2,3')).toBe('transferring');
    expect(world.raft(1).role).toBe('leader');
    world.stabilize();
    expect(world.server(1).effects.findLast(({ kind }) => kind === 'role-changed')).toMatchObject({
      role: 'follower',
      reason: 'removed',
    });
    expect(showPosition(world.raft(1).commitIndex)).toBe('(1,0)');
    expect(world.leader).toBe(2);
    world.tickAll(200);
    expect(world.raft(1).role).toBe('follower');
    expect(world.leader).toBe(2);
  });
});
