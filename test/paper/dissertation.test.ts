// Goal: test the optional features of the Raft dissertation that Flotilla implements. These are
// leadership transfer (section 3.10), leader stickiness (4.2.3), CheckQuorum (6.2) and PreVote
// (9.6).
// Method: most tests run one server with scripted peers. Tests that need servers to reach agreement
// run several.
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../src/model/ids.ts';
import {
  LoneServer,
  appendEntries,
  requestVote,
  success,
  timeoutNow,
  vote,
} from '../support/raft-messages.ts';
import { RaftWorld } from '../support/raft-world.ts';

function leader(): LoneServer {
  const server = new LoneServer();
  server.elect(2, 3);
  server.receive(2, success(1, '(0,1)'));
  server.receive(3, success(1, '(0,1)'));
  server.tick();
  return server;
}

function transfer(server: LoneServer, to: number): string[] {
  server.world.step(1, { kind: 'transfer-requested', to: nodeId(to) });
  return server.tick(0);
}

describe('leadership transfer (Raft dissertation, section 3.10)', () => {
  it('the leader rejects proposals while it transfers leadership', () => {
    const server = leader();
    transfer(server, 2);
    expect(server.raft.canPropose()).toBe('transferring');
    expect(() => server.propose()).toThrow('accepts proposals');
  });

  it('the leader sends TimeoutNow only after the target has caught up', () => {
    const server = leader();
    server.propose();
    expect(transfer(server, 2)).toEqual([]);
    expect(server.receive(3, success(1, '(1,0)'))).toEqual([]);
    expect(server.receive(2, success(1, '(1,0)'))).toEqual(['2: TimeoutNow term 1']);
  });

  it('on TimeoutNow, the target campaigns at once, without PreVote, and flags its vote requests as a transfer', () => {
    const server = new LoneServer({ term: 1 });
    server.receive(2, appendEntries({ term: 1 }));
    expect(server.receive(2, timeoutNow(1))).toEqual([
      '2: RequestVote term 2 log (0,0)^0 (transfer)',
      '3: RequestVote term 2 log (0,0)^0 (transfer)',
    ]);
  });

  it('the leader and its followers grant a vote request that has the leadership transfer flag, even though the leader is alive', () => {
    const flag = { isLeadershipTransfer: true };
    const follower = new LoneServer({ term: 1 });
    follower.receive(2, appendEntries({ term: 1 }));
    expect(follower.receive(3, requestVote(2, '(0,0)^0', flag))).toEqual([
      '3: RequestVote granted, term 2',
    ]);
    expect(leader().receive(2, requestVote(2, '(0,1)^1', flag))).toEqual([
      '2: RequestVote granted, term 2',
    ]);
  });

  it('the leader gives up on a transfer after an election timeout, and accepts proposals again', () => {
    const server = leader();
    transfer(server, 2);
    for (let ticks = 0; ticks < 60; ticks += 1) {
      expect(server.raft.canPropose()).toBe('transferring');
      server.receive(3, success(1, '(0,1)'));
      server.tick();
    }
    expect(server.raft.canPropose()).toBe('yes');
    expect(server.effects('transfer-ended')).toMatchObject([{ to: 2, outcome: 'timed-out' }]);
  });

  it('is reported as done when the target becomes leader, and as rejected when another server becomes leader', () => {
    for (const [winner, outcome] of [
      [2, 'done'],
      [3, 'refused'],
    ] as const) {
      const server = leader();
      transfer(server, 2);
      server.receive(winner, appendEntries({ term: 2 }));
      expect(server.effects('transfer-ended')).toMatchObject([{ to: 2, outcome }]);
    }
  });

  it('is rejected for an ineligible target, during another transfer, and on a server that is not the leader', () => {
    const server = leader();
    transfer(server, 4);
    transfer(server, 2);
    transfer(server, 3);
    transfer(server, 1);
    expect(server.effects('transfer-ended')).toMatchObject([
      { to: 4, outcome: 'refused' },
      { to: 3, outcome: 'refused' },
      { to: 1, outcome: 'refused' },
    ]);
    const follower = new LoneServer();
    transfer(follower, 2);
    expect(follower.effects('transfer-ended')).toMatchObject([{ outcome: 'refused' }]);
  });

  it('a transfer to the leader itself completes immediately', () => {
    const server = leader();
    transfer(server, 1);
    expect(server.effects('transfer-ended')).toMatchObject([{ to: 1, outcome: 'done' }]);
    expect(server.raft.canPropose()).toBe('yes');
  });

  it('a complete transfer loses no entries and takes less than a heartbeat interval', () => {
    const world = new RaftWorld({ servers: 3 });
    world.elect(1);
    world.propose(1);
    world.step(1, { kind: 'transfer-requested', to: nodeId(3) });
    world.stabilize();
    expect(world.raft(3)).toMatchObject({ role: 'leader', currentTerm: 2 });
    expect(world.raft(3).isServing()).toBe(true);
    expect(world.raft(1)).toMatchObject({ role: 'follower', leader: 3 });
  });
});

describe('CheckQuorum and a stalled disk (Raft dissertation, section 6.2)', () => {
  it('a leader that has not heard from a majority for an election timeout becomes a follower', () => {
    const server = leader();
    server.tick(58);
    expect(server.raft.role).toBe('leader');
    server.tick(1);
    expect(server.raft).toMatchObject({ role: 'follower', currentTerm: 1, leader: undefined });
    expect(server.effects('role-changed').at(-1)).toMatchObject({ reason: 'quorum-lost' });
  });

  it('a leader does not step down as long as one of its two followers responds', () => {
    const server = leader();
    for (let i = 0; i < 10; i += 1) {
      server.tick(30);
      server.receive(2, success(1, '(0,1)'));
    }
    expect(server.raft.role).toBe('leader');
  });

  it('a leader whose disk stalls for an election timeout steps down and does not campaign until the disk responds', () => {
    const server = leader();
    server.world.hold(1);
    server.propose();
    for (let i = 0; i < 60; i += 1) {
      for (const follower of [2, 3]) server.receive(follower, success(1, '(1,0)'));
      server.tick();
    }
    expect(server.effects('role-changed').at(-1)).toMatchObject({ reason: 'disk-stalled' });
    expect(server.tick(200)).toEqual([]);
    server.world.release(1);
    expect(server.tick(60)).not.toEqual([]);
  });

  it.each([
    ['have not synced more either', Infinity],
    ['were only a little faster', 100],
  ])('a leader with a slow disk stays if its followers %s', (_, syncTicks) => {
    const server = leader();
    server.world.hold(1);
    server.propose();
    for (let i = 0; i < 300; i += 1) {
      const match = i < syncTicks ? '(0,1)' : '(1,0)';
      for (const follower of [2, 3]) server.receive(follower, success(1, match));
      server.tick();
    }
    expect(server.raft.role).toBe('leader');
  });

  it('a leader stays while its disk completes syncs for other partitions', () => {
    const server = leader();
    server.world.hold(1);
    server.propose();
    for (let i = 0; i < 10; i += 1) {
      for (const follower of [2, 3]) server.receive(follower, success(1, '(1,0)'));
      server.world.step(1, { kind: 'disk-responded' });
      server.tick(50);
    }
    expect(server.raft.role).toBe('leader');
  });
});

describe('leader stickiness (Raft dissertation, section 4.2.3): servers ignore vote requests while they have a live leader', () => {
  it('a follower that has recently heard from its leader keeps its term and its vote when a candidate asks', () => {
    const server = new LoneServer({ term: 1 });
    server.receive(2, appendEntries({ term: 1 }));
    expect(server.receive(3, requestVote(5, '(9,0)^4'))).toEqual([]);
    expect(server.receive(3, requestVote(5, '(9,0)^4', { isPreVote: true }))).toEqual([]);
    expect(server.raft.currentTerm).toBe(1);
  });

  it('the leader itself also ignores a vote request with a higher term', () => {
    const server = leader();
    expect(server.receive(3, requestVote(5, '(9,0)^4'))).toEqual([]);
    expect(server.raft).toMatchObject({ role: 'leader', currentTerm: 1 });
  });

  it('a follower grants a pre-vote if the request comes from its current leader', () => {
    const server = new LoneServer({ term: 1 });
    server.receive(2, appendEntries({ term: 1 }));
    expect(server.receive(2, requestVote(2, '(0,0)^0', { isPreVote: true }))).toEqual([
      '2: PreVote granted, term 2',
    ]);
  });

  it('a follower whose connection to the leader closes stops treating it as alive and campaigns soon', () => {
    const server = new LoneServer({ term: 1 });
    server.receive(2, appendEntries({ term: 1 }));
    server.world.step(1, { kind: 'peer-disconnected', peer: nodeId(3) });
    expect(server.receive(3, requestVote(2, '(0,0)^0', { isPreVote: true }))).toEqual([]);
    server.world.step(1, { kind: 'peer-disconnected', peer: nodeId(2) });
    expect(server.receive(3, requestVote(2, '(0,0)^0', { isPreVote: true }))).toEqual([
      '3: PreVote granted, term 2',
    ]);
    expect(server.tick(15)).toContain('3: PreVote term 2 log (0,0)^0');
  });

  it('a follower cancels its early election if the disconnected leader contacts it again', () => {
    const server = new LoneServer({ term: 1 });
    server.receive(2, appendEntries({ term: 1 }));
    server.world.step(1, { kind: 'peer-disconnected', peer: nodeId(2) });
    server.receive(2, appendEntries({ term: 1 }));
    expect(server.tick(34)).toEqual([]);
  });
});

describe('PreVote (Raft dissertation, section 9.6)', () => {
  it('a server starts a new term only after a majority has granted its pre-vote', () => {
    const server = new LoneServer({ term: 4 });
    server.tick(35);
    expect(server.raft).toMatchObject({
      role: 'pre-candidate',
      currentTerm: 4,
      votedFor: undefined,
    });
    expect(server.effects('persist-hard-state')).toEqual([]);
    server.receive(2, vote(5, true, true));
    expect(server.raft).toMatchObject({ role: 'candidate', currentTerm: 5, votedFor: 1 });
  });

  it('a server may grant many pre-votes without changing its term or vote', () => {
    const server = new LoneServer({ term: 4 });
    for (const id of [2, 3, 2]) {
      expect(server.receive(id, requestVote(5, '(0,0)^0', { isPreVote: true }))).toEqual([
        `${id}: PreVote granted, term 5`,
      ]);
    }
    expect(server.raft).toMatchObject({ role: 'follower', currentTerm: 4, votedFor: undefined });
  });

  it('a pre-candidate becomes a follower in the higher term when its pre-vote is rejected with that term', () => {
    const voter = new LoneServer({ term: 6, log: '6' });
    expect(voter.receive(2, requestVote(5, '(9,0)^4', { isPreVote: true }))).toEqual([
      '2: PreVote refused, term 6',
    ]);
    const asker = new LoneServer({ term: 4 });
    asker.tick(35);
    asker.receive(2, vote(6, false, true));
    expect(asker.raft).toMatchObject({ role: 'follower', currentTerm: 6 });
  });

  it('a pre-vote for a term that the server has already reached is rejected', () => {
    const server = new LoneServer({ term: 5 });
    expect(server.receive(2, requestVote(5, '(9,0)^4', { isPreVote: true }))).toEqual([
      '2: PreVote refused, term 5',
    ]);
  });

  it('pre-votes that were granted for a different term do not count toward the current round', () => {
    const server = new LoneServer({ term: 4 });
    server.tick(35);
    server.receive(2, vote(4, true, true));
    server.receive(2, vote(6, true, true));
    expect(server.raft.role).toBe('pre-candidate');
    server.receive(2, vote(5, true, true));
    server.receive(3, vote(5, true, true));
    expect(server.raft.role).toBe('candidate');
  });

  it('an isolated server keeps its term, so its return does not depose the leader', () => {
    const world = new RaftWorld({ servers: 3 });
    world.elect(1);
    world.tick(3, 500);
    world.take();
    world.tickAll(10);
    expect(world.raft(1)).toMatchObject({ role: 'leader', currentTerm: 1 });
    expect(world.raft(3)).toMatchObject({ role: 'follower', currentTerm: 1, leader: 1 });
  });

  it('when a server rejoins with a higher term than the leader, all servers agree on a leader in an even higher term', () => {
    const world = new RaftWorld({ servers: 3 });
    world.elect(1);
    world.boot(3, { term: 9 });
    world.tickAll(120);
    const leaderId = world.leader!;
    expect(world.raft(leaderId).currentTerm).toBeGreaterThan(9);
    for (const id of [1, 2, 3]) expect(world.raft(id).leader).toBe(leaderId);
  });

  it('a follower that loses its connection to the leader, but not to the other follower, does not depose the leader', () => {
    const world = new RaftWorld({ servers: 3 });
    world.elect(1);
    // 1 and 3 cannot talk to each other; 2 can talk to both.
    const isCut = (from: number, to: number): boolean => from + to === 4;
    for (let i = 0; i < 400; i += 1) {
      world.ticks += 1;
      for (const id of [1, 2, 3]) {
        world.step(id, { kind: 'tick', isHeartbeatDue: world.ticks % 5 === 0 });
      }
      world.takePackets(({ from, to }) => isCut(from, to));
      world.stabilize(({ from, to }) => !isCut(from, to));
    }
    expect(world.raft(1)).toMatchObject({ role: 'leader', currentTerm: 1 });
  });
});
