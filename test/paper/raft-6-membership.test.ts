// Goal: membership changes follow section 6 of the Raft paper, with one test per rule.
// Method: some tests run one server with scripted peers and a prepared log. The others run several
// servers in a simulated Raft group.
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../src/model/ids.ts';
import { showPosition } from '../../src/model/log-position.ts';
import { configurationFrom, logFrom } from '../support/raft-logs.ts';
import { LoneServer, appendEntries, requestVote, success, vote } from '../support/raft-messages.ts';
import { showLog } from '../support/raft-print.ts';
import { RaftWorld, voters, type Packet } from '../support/raft-world.ts';

function leaderWith(log: string, ...friends: number[]): LoneServer {
  const server = new LoneServer({ term: 1, log });
  server.elect(...friends);
  return server;
}

/**
 * Creates five servers, of which `members` form the Raft group. Elects server 1 as the leader and
 * lets the other members catch up.
 */
function ledBy1(members: string): RaftWorld {
  const world = new RaftWorld({ servers: 5, configuration: configurationFrom(members) });
  world.elect(1);
  world.tickAll(10);
  return world;
}

function change(world: RaftWorld, members: string): void {
  world.changeMembership(1, configurationFrom(members));
}

const isAmong =
  (...ids: number[]) =>
  ({ from, to }: Packet): boolean =>
    ids.includes(from) && ids.includes(to);

function logOf(world: RaftWorld, id: number): string {
  return showLog(world.server(id).disk.memory);
}

/**
 * Whether `id` could win an election among these servers alone, given what is on their disks. Has
 * no side effects.
 */
function canWin(world: RaftWorld, id: number, ...helpers: number[]): boolean {
  const others = new RaftWorld({ servers: 5 });
  for (const [one, { disk }] of world.servers) {
    others.boot(one, { term: disk.hardState.currentTerm, log: disk.stored });
  }
  others.step(id, { kind: 'campaign-requested' });
  others.stabilize(
    (packet) => others.raft(id).role !== 'leader' && isAmong(id, ...helpers)(packet),
  );
  return others.raft(id).role === 'leader';
}

describe('joint consensus (Raft paper, section 6)', () => {
  it('no stage of a membership change allows two leaders in one term (Figure 10: 1,2,3 becomes 1,2,3,4,5)', () => {
    const world = ledBy1('1,2,3+4,5');
    change(world, '1,2,3,4,5');
    world.stabilize(({ from, to }) => from === 1 && to > 2);
    world.take();
    // Server 2 has not seen the membership change, but servers 3, 4 and 5 have. Without joint
    // consensus, there could be two leaders: {1, 2} is a majority of the old voters, and {3, 4, 5}
    // is a majority of the new voters.
    world.crash(1);
    world.boot(1, { term: 1, log: world.server(2).disk.stored });
    expect(canWin(world, 1, 2)).toBe(true);
    expect(canWin(world, 3, 4, 5)).toBe(false);
  });

  it('a change starts with a log entry that holds both the old and the new voters', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,4');
    const joint = '(0,0)^0 | start (0,1)^1 | voters 1,2,3 -> 1,2,4 (0,2)^1';
    expect(logOf(world, 1)).toBe(joint);
    world.stabilize(({ from }) => from === 1);
    for (const id of [2, 3, 4]) expect(logOf(world, id)).toBe(joint);
  });

  it('a configuration takes effect when it is appended, without waiting for its commit', () => {
    const server = new LoneServer({ term: 1 });
    server.receive(2, appendEntries({ term: 1, entries: 's1 c1:1,2,3+4' }));
    expect(server.raft.configuration).toEqual(configurationFrom('1,2,3+4'));
  });

  it('a server reverts to the previous configuration when the latest configuration entry is truncated from its log', () => {
    const server = new LoneServer({ term: 1, log: 's1 c1:1,2,3>3,4 c1:3,4' });
    expect(server.raft.configuration).toEqual(voters(3, 4));
    server.receive(2, appendEntries({ term: 2, prev: '(0,2)^1', entries: 's2' }));
    expect(server.raft.configuration).toEqual(configurationFrom('1,2,3>3,4'));
    server.receive(3, appendEntries({ term: 3, prev: '(0,1)^1', entries: 's3' }));
    expect(server.raft.configuration).toEqual(voters(1, 2, 3));
  });

  it('a deposed leader reverts to the previous configuration when the new leader overwrites its uncommitted configuration entry', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '2,3,4');
    world.take();
    for (const id of [2, 3]) world.tick(id, 30);
    world.step(2, { kind: 'campaign-requested' });
    world.stabilize(isAmong(2, 3));
    expect(world.raft(1).configuration).toEqual(configurationFrom('1,2,3>2,3,4'));
    world.tickAll(10);
    expect(world.leader).toBe(2);
    expect(world.raft(1).configuration).toEqual(configurationFrom('1,2,3+4'));
  });

  it('the leader replicates to the old voters, the new voters and the learners', () => {
    const server = leaderWith('s1 c1:1,2,3>2,4+5', 2, 3, 4);
    const peers = server.raft.followers().map((peer) => Number(peer.nodeId));
    expect(peers.sort((a, b) => a - b)).toEqual([2, 3, 4, 5]);
  });

  it.each([1, 2, 3, 4, 5])(
    'old and new voters are all eligible: server %i can be elected while the voters change from 1,2,3 to 3,4,5',
    (id) => {
      const world = new RaftWorld({ servers: 5, configuration: configurationFrom('1,2,3+4,5') });
      for (const one of [1, 2, 3, 4, 5]) {
        const { base } = world.server(one).disk.stored;
        world.boot(one, { term: 1, log: logFrom(base, 's1 c1:1,2,3>3,4,5') });
      }
      world.step(id, { kind: 'campaign-requested' });
      world.stabilize(() => world.raft(id).role !== 'leader');
      expect(world.raft(id).role).toBe('leader');
    },
  );

  it.each([
    { granted: [2], role: 'candidate' },
    { granted: [2, 3], role: 'candidate' },
    { granted: [3, 4], role: 'leader' },
    { granted: [2, 4], role: 'candidate' },
    { granted: [4, 5], role: 'candidate' },
    { granted: [2, 4, 5], role: 'leader' },
  ])(
    'while the voters change from 1,2,3 to 3,4,5, winning an election requires a majority of both sets (server 1 with votes from $granted is a $role)',
    ({ granted, role }) => {
      const server = new LoneServer({ term: 1, log: 's1 c1:1,2,3>3,4,5' });
      server.world.step(1, { kind: 'campaign-requested' });
      for (const id of [2, 3, 4, 5]) server.receive(id, vote(2, true, true));
      expect(server.raft.role).toBe('candidate');
      for (const id of granted) server.receive(id, vote(2, true));
      expect(server.raft.role).toBe(role);
    },
  );

  it.each([
    { acks: [2, 3], isCommitted: false },
    { acks: [3, 4], isCommitted: true },
    { acks: [4, 5], isCommitted: false },
    { acks: [2, 4, 5], isCommitted: true },
  ])(
    'an entry needs a majority of both the old and the new voters to commit (stored on server 1 and $acks, committed: $isCommitted)',
    ({ acks, isCommitted }) => {
      const server = leaderWith('s1 c1:1,2,3>3,4,5', 2, 3, 4);
      for (const id of acks) server.receive(id, success(2, '(0,3)'));
      expect(showPosition(server.raft.commitIndex)).toBe(isCommitted ? '(0,3)' : '(0,0)');
    },
  );

  it('CheckQuorum makes the leader step down if a majority of the old voters responds but a majority of the new voters does not', () => {
    const server = leaderWith('s1 c1:1,2,3>3,4,5', 2, 3, 4);
    server.tick(59);
    for (const id of [2, 3]) server.receive(id, success(2, '(0,0)'));
    server.tick(1);
    expect(server.raft.role).toBe('follower');
  });

  it('proposals are still committed during a membership change', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,4');
    const isCommitted = (offset: number) => (): boolean =>
      world.raft(1).commitIndex.nextOffset < offset;
    world.propose(1);
    expect(world.raft(1).configuration.oldVoters).toBeDefined();
    world.stabilize(isCommitted(1));
    world.propose(1);
    world.stabilize(isCommitted(2));
    expect(world.raft(1).commitIndex.nextOffset).toBe(2);
  });

  it('after the leader crashes during a change, a server can be elected with or without the C_old,new entry', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,4');
    expect(canWin(world, 2, 3)).toBe(true);
    world.stabilize(({ from, to }) => from === 1 && to === 2);
    expect(canWin(world, 2, 3)).toBe(false);
    expect(canWin(world, 2, 3, 4)).toBe(true);
    expect(canWin(world, 3, 1)).toBe(false);
  });

  it('a majority of C_new cannot commit or elect a leader without a majority of C_old', () => {
    const world = ledBy1('1,2,3+4,5');
    change(world, '3,4,5');
    const before = world.raft(1).commitIndex;
    world.propose(1);
    world.hold(1);
    world.stabilize(isAmong(1, 4, 5));
    expect(world.raft(1).commitIndex).toEqual(before);
    expect(canWin(world, 4, 3, 5)).toBe(false);
  });

  it('prevents a server without the C_old,new entry from being elected once that entry is committed', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,4');
    world.stabilize(({ to }) => to !== 3);
    expect(world.raft(1).configuration).toEqual(voters(1, 2, 4));
    expect(canWin(world, 3, 1, 2, 4, 5)).toBe(false);
  });

  it('the leader appends the new configuration (C_new) only after the joint configuration (C_old,new) is committed', () => {
    const server = leaderWith('s1 c1:1,2,3>1,2,4', 2, 4);
    server.receive(4, success(2, '(0,3)'));
    expect(server.raft.configuration).toEqual(configurationFrom('1,2,3>1,2,4'));
    server.receive(2, success(2, '(0,3)'));
    expect(server.raft.configuration).toEqual(voters(1, 2, 4));
  });

  it('a new leader completes a membership change that the previous leader started', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '2,3,4');
    world.stabilize(({ from, to }) => from === 1 && to === 2);
    world.take();
    world.crash(1);
    world.tickAll(60);
    expect(world.leader).toBe(2);
    expect(world.raft(4).configuration).toEqual(voters(2, 3, 4));
  });

  it('the group no longer needs the removed servers once C_new is committed', () => {
    const world = ledBy1('1,2,3+4');
    change(world, '1,2,4');
    world.stabilize();
    world.crash(3);
    world.crash(4);
    world.propose(1);
    world.stabilize();
    expect(world.raft(1).commitIndex.nextOffset).toBe(1);
  });
});

describe('adding servers (Raft paper, section 6)', () => {
  it('a new server starts as a learner, which receives entries but is not part of any quorum', () => {
    const world = ledBy1('1,2,3');
    change(world, '1,2,3+4,5');
    world.tickAll(10);
    const before = world.raft(1).commitIndex;
    world.propose(1);
    world.stabilize(isAmong(1, 4, 5));
    expect(logOf(world, 5)).toBe(logOf(world, 1));
    expect(world.raft(1).commitIndex).toEqual(before);
    world.stabilize(isAmong(1, 2));
    expect(world.raft(1).commitIndex.nextOffset).toBe(1);
  });

  it('a new server cannot become a voter until it has caught up with the rest of the cluster', () => {
    const world = ledBy1('1,2,3');
    const next = voters(1, 2, 3, 4);
    expect(world.raft(1).membershipBlocker(next)).toBe('not-caught-up');
    change(world, '1,2,3+4');
    world.stabilize(({ to }) => to !== 4);
    expect(world.raft(1).membershipBlocker(next)).toBe('not-caught-up');
    world.tickAll(10);
    expect(world.raft(1).membershipBlocker(next)).toBeUndefined();
  });

  it('a learner grants votes and accepts entries from a leader that is not in its configuration (unlike in the Raft paper)', () => {
    const learner = new LoneServer({ term: 1 }, configurationFrom('2,3+1'));
    expect(learner.receive(5, requestVote(2, '(0,0)^0'))).toEqual([
      '5: RequestVote granted, term 2',
    ]);
    expect(learner.receive(5, appendEntries({ term: 2, entries: 's2' }))).toEqual([
      '5: success, term 2 match (0,1)',
    ]);
  });

  it('a server does not start an election if it is a learner or has no configuration yet', () => {
    const learner = new LoneServer({}, configurationFrom('2,3+1'));
    const newcomer = new LoneServer({}, voters());
    expect(learner.tick(100)).toEqual([]);
    expect(newcomer.tick(100)).toEqual([]);
  });

  it('a server does not start an election if its directory id differs from the one in the voter set', () => {
    const world = new RaftWorld({ servers: 3 });
    const [one, ...others] = voters(1, 2, 3).voters;
    const earlier = { ...one!, directoryId: others[0]!.directoryId };
    const configuration = { voters: [earlier, ...others], learners: [] };
    const { base } = world.server(1).disk.stored;
    world.boot(1, { term: 1, log: logFrom({ ...base, configuration }, '') });
    world.step(1, { kind: 'campaign-requested' });
    expect(world.raft(1).role).toBe('follower');
    expect(world.take(1)).toEqual([]);
    world.step(1, { kind: 'received', from: nodeId(2), message: requestVote(2, '(0,0)^0') });
    expect(world.raft(1).votedFor).toBe(2);
  });
});

describe('a leader that is not part of the new configuration (Raft paper, section 6)', () => {
  it('keeps replicating, but leaves itself out of the quorum', () => {
    const server = leaderWith('s1 c1:1,2,3>2,3 c1:2,3', 2, 3);
    expect(server.raft.role).toBe('leader');
    server.receive(2, success(2, '(0,4)'));
    expect(showPosition(server.raft.commitIndex)).toBe('(0,0)');
    server.receive(3, success(2, '(0,4)'));
    expect(showPosition(server.raft.commitIndex)).toBe('(0,4)');
  });

  it('gives up leadership when C_new is committed', () => {
    const world = ledBy1('1,2,3');
    change(world, '2,3');
    world.stabilize(() => world.raft(1).configuration.oldVoters !== undefined);
    expect(world.raft(1).role).toBe('leader');
    world.stabilize(() => world.raft(1).role === 'leader');
    expect(world.raft(1).configuration).toEqual(voters(2, 3));
    expect(world.raft(1).role).toBe('follower');
    world.tickAll(200);
    expect(world.raft(1).currentTerm).toBe(1);
    expect(world.leader).toBe(2);
  });

  it('can still start an election while its removal is uncommitted, but does not count its own vote', () => {
    const server = new LoneServer({ term: 1, log: 's1 c1:1,2,3>2,3 c1:2,3' });
    server.world.step(1, { kind: 'campaign-requested' });
    server.receive(2, vote(2, true, true));
    expect(server.raft.role).toBe('pre-candidate');
    server.receive(3, vote(2, true, true));
    expect(server.raft.role).toBe('candidate');
  });
});

describe('removed servers (Raft paper, section 6)', () => {
  it('campaign when the heartbeats stop, but do not depose the leader', () => {
    const world = ledBy1('1,2,3');
    change(world, '1,2');
    world.stabilize();
    world.tickAll(300);
    expect(world.marks.get('request-vote/sticky')).toBeGreaterThan(3);
    expect(world.raft(1)).toMatchObject({ role: 'leader', currentTerm: 1 });
  });

  it('do not campaign once they know that their removal is committed', () => {
    const server = new LoneServer({ term: 1, log: 's1 c1:1,2,3>2,3 c1:2,3' });
    server.receive(2, appendEntries({ term: 1, prev: '(0,3)^1', commit: '(0,3)' }));
    expect(server.tick(200)).toEqual([]);
    expect(server.raft.role).toBe('follower');
  });

  it('cannot win the vote or raise the term of a server that has recently heard from its leader', () => {
    const server = new LoneServer({ term: 1 });
    server.receive(2, appendEntries({ term: 1 }));
    server.tick(29);
    expect(server.receive(3, requestVote(9, '(0,0)^0'))).toEqual([]);
    expect(server.raft.currentTerm).toBe(1);
    server.tick(1);
    expect(server.receive(3, requestVote(9, '(0,0)^0'))).toEqual([
      '3: RequestVote granted, term 9',
    ]);
  });
});
