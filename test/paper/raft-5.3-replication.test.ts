// Goal: section 5.3 of the Raft paper and the AppendEntries rules of Figure 2, one test per
// rule. Method: one server with scripted peers, or several servers where logs must converge.
import { describe, expect, it } from 'vitest';
import { showPosition } from '../../src/model/log-position.ts';
import { LoneServer, appendEntries, rejected, success } from '../support/raft-messages.ts';
import { logFrom } from '../support/raft-logs.ts';
import { showLog } from '../support/raft-print.ts';
import { RaftWorld, voters } from '../support/raft-world.ts';

function leader(size = 3): LoneServer {
  const server = new LoneServer({}, voters(...[1, 2, 3, 4, 5].slice(0, size)));
  server.elect(2, 3);
  return server;
}

/**
 * Returns a leader whose first entry of the term is committed. Every follower has acknowledged that
 * entry, so the leader sends new entries without probing first.
 */
function activeLeader(size = 3): LoneServer {
  const server = leader(size);
  for (let id = 2; id <= size; id += 1) server.receive(id, success(1, '(0,1)'));
  server.tick();
  return server;
}

describe('log replication (Raft paper, section 5.3): the leader', () => {
  it('adds a proposal to its own log and sends it to all followers at once', () => {
    const server = activeLeader();
    expect(server.propose(2)).toEqual([
      '2: AppendEntries term 1 prev (0,1)^1 [0..1 (2,0)^1] commit (0,1)',
      '3: AppendEntries term 1 prev (0,1)^1 [0..1 (2,0)^1] commit (0,1)',
    ]);
    expect(server.log).toBe('(0,0)^0 | start (0,1)^1 | 0..1 (2,0)^1');
  });

  it.each([
    { size: 3, acks: [], commit: '(0,1)' },
    { size: 3, acks: [2], commit: '(1,0)' },
    { size: 5, acks: [2], commit: '(0,1)' },
    { size: 5, acks: [2, 4], commit: '(1,0)' },
    { size: 5, acks: [2, 2], commit: '(0,1)' },
  ])(
    'commits an entry of its term when a majority has it (acknowledged by the followers $acks in a cluster of $size)',
    ({ size, acks, commit }) => {
      const server = activeLeader(size);
      server.propose();
      for (const id of acks) server.receive(id, success(1, '(1,0)'));
      expect(showPosition(server.raft.commitIndex)).toBe(commit);
    },
  );

  it('counts its own copy of an entry toward the majority only after syncing it to disk', () => {
    const server = activeLeader();
    server.world.hold(1);
    server.propose();
    server.receive(2, success(1, '(1,0)'));
    expect(showPosition(server.raft.commitIndex)).toBe('(0,1)');
    server.world.release(1);
    expect(showPosition(server.raft.commitIndex)).toBe('(1,0)');
  });

  it('commits an entry that a majority of servers have stored, even if its own copy is not synced yet', () => {
    const server = activeLeader();
    server.world.hold(1);
    server.propose();
    server.receive(2, success(1, '(1,0)'));
    server.receive(3, success(1, '(1,0)'));
    expect(showPosition(server.raft.commitIndex)).toBe('(1,0)');
  });

  it('commits the whole log up to a committed entry, whichever terms it has', () => {
    const server = new LoneServer({ term: 3, log: '1 2 2' });
    server.elect(2);
    server.receive(2, success(4, '(3,0)'));
    expect(showPosition(server.raft.commitIndex)).toBe('(0,0)');
    server.receive(2, success(4, '(3,1)'));
    expect(showPosition(server.raft.commitIndex)).toBe('(3,1)');
  });

  it('passes its commit index on to the followers in AppendEntries', () => {
    const server = activeLeader();
    server.propose();
    server.receive(2, success(1, '(1,0)'));
    expect(server.propose()).toEqual([
      '2: AppendEntries term 1 prev (1,0)^1 [1..1 (2,0)^1] commit (1,0)',
      '3: AppendEntries term 1 prev (1,0)^1 [1..1 (2,0)^1] commit (1,0)',
    ]);
  });

  it('starts its term with every nextIndex at the end of its own log', () => {
    const server = new LoneServer({ term: 3, log: '1 2*4' });
    server.elect(2);
    expect(server.raft.followers().map(({ next }) => showPosition(next))).toEqual([
      '(5,0)',
      '(5,0)',
    ]);
  });

  it("moves nextIndex back after a rejection, skipping a whole term of the follower's log at a time", () => {
    const server = new LoneServer({ term: 4, log: '1 1 4*7 4' });
    server.elect(3);
    expect(server.receive(2, rejected(5, '(10,0)^4', '(8,0)^3'))).toEqual([
      '2: AppendEntries term 5 prev (2,0)^1 [2..8 (9,0)^4, 9..9 (10,0)^4, start (10,1)^5] commit (0,0)',
    ]);
  });

  it('resends AppendEntries with each heartbeat while a follower does not respond', () => {
    const server = leader();
    for (let i = 0; i < 5; i += 1) {
      expect(server.heartbeat()).toContain('3: AppendEntries term 1 prev (0,0)^0 [] commit (0,0)');
    }
  });

  it('ignores duplicate and late responses', () => {
    const server = activeLeader();
    server.propose();
    server.receive(2, success(1, '(1,0)'));
    const before = server.raft.describe();
    server.receive(2, success(1, '(1,0)'));
    server.receive(2, rejected(1, '(0,0)^0', '(0,0)^0'));
    server.receive(2, success(1, '(0,1)'));
    expect(server.raft.describe()).toEqual(before);
  });

  it("a matchIndex beyond the end of the leader's log is ignored", () => {
    const server = activeLeader();
    server.receive(2, success(1, '(99,0)'));
    expect(showPosition(server.raft.followers()[0]!.match)).toBe('(0,1)');
  });

  it('throws if it receives entries from another leader of the same term (Leader Append-Only, Figure 3)', () => {
    const server = activeLeader();
    expect(() => server.receive(3, appendEntries({ term: 1, entries: 's1' }))).toThrow(
      'a term has one leader',
    );
  });
});

describe('log replication (Raft paper, section 5.3): the follower', () => {
  it.each([
    { prev: '(0,0)^0', answer: '2: success, term 3 match (0,0)' },
    { prev: '(1,0)^1', answer: '2: success, term 3 match (1,0)' },
    { prev: '(2,0)^2', answer: '2: success, term 3 match (2,0)' },
    { prev: '(1,0)^2', answer: '2: rejected, term 3 prev (1,0)^2 hint (1,0)^1' },
    { prev: '(2,0)^1', answer: '2: rejected, term 3 prev (2,0)^1 hint (1,0)^1' },
    { prev: '(2,1)^2', answer: '2: rejected, term 3 prev (2,1)^2 hint (2,0)^2' },
    { prev: '(5,0)^3', answer: '2: rejected, term 3 prev (5,0)^3 hint (2,0)^2' },
  ])(
    'accepts entries only if its log has the previous entry, in the same term ($prev)',
    ({ prev, answer }) => {
      const server = new LoneServer({ term: 2, log: '1 2' });
      expect(server.receive(2, appendEntries({ term: 3, prev }))).toEqual([answer]);
    },
  );

  it.each([
    { prev: '(2,0)^2', entries: '3', log: '1 2 3' },
    { prev: '(1,0)^1', entries: '3 4', log: '1 3 4' },
    { prev: '(0,0)^0', entries: '1', log: '1 2' },
    { prev: '(0,0)^0', entries: '3', log: '3' },
    { prev: '(0,0)^0', entries: '1 2 3', log: '1 2 3' },
    { prev: '(1,0)^1', entries: '', log: '1 2' },
    { prev: '(0,0)^0', entries: '1 s3', log: '1 s3' },
  ])(
    'truncates its log at the first conflict, and appends only what it lacks (entries: $entries, previous entry: $prev)',
    ({ prev, entries, log }) => {
      const server = new LoneServer({ term: 4, log: '1 2' });
      server.receive(2, appendEntries({ term: 4, prev, entries }));
      const { base } = server.world.server(1).disk.memory;
      expect(server.log).toBe(showLog(logFrom(base, log)));
    },
  );

  it.each([
    { commit: '(0,0)', learned: '(0,0)' },
    { commit: '(2,0)', learned: '(2,0)' },
    { commit: '(9,0)', learned: '(3,0)' },
  ])(
    "follows the leader's commit index, up to the end of the request's entries ($commit)",
    ({ commit, learned }) => {
      const server = new LoneServer({ term: 1, log: '1 1' });
      server.receive(2, appendEntries({ term: 1, prev: '(2,0)^1', entries: '1', commit }));
      expect(showPosition(server.raft.commitIndex)).toBe(learned);
    },
  );

  it('advances commitIndex only to the last entry that the request covers, because later entries in its log may come from another leader', () => {
    const server = new LoneServer({ term: 2, log: '1 2 2' });
    server.receive(2, appendEntries({ term: 3, prev: '(1,0)^1', commit: '(3,0)' }));
    expect(showPosition(server.raft.commitIndex)).toBe('(1,0)');
  });

  it('a stale, shorter request truncates nothing and does not lower the commit index', () => {
    const server = new LoneServer({ term: 1 });
    server.receive(2, appendEntries({ term: 1, entries: 's1 1 1', commit: '(1,0)' }));
    expect(server.receive(2, appendEntries({ term: 1, entries: 's1 1' }))).toEqual([
      '2: success, term 1 match (2,0)',
    ]);
    expect(server.log).toBe('(0,0)^0 | start (0,1)^1 | 0..0 (1,0)^1 | 1..1 (2,0)^1');
    expect(showPosition(server.raft.commitIndex)).toBe('(1,0)');
  });

  it('rejects entries that arrive out of order, and accepts them once it has the preceding entries', () => {
    const server = new LoneServer({ term: 1 });
    const first = appendEntries({ term: 1, entries: 's1 1' });
    const second = appendEntries({ term: 1, prev: '(1,0)^1', entries: '1' });
    expect(server.receive(2, second)).toEqual(['2: rejected, term 1 prev (1,0)^1 hint (0,0)^0']);
    server.receive(2, first);
    expect(server.receive(2, second)).toEqual(['2: success, term 1 match (2,0)']);
  });

  it("drops an AppendEntries request if its entries have a gap or a term higher than the request's term", () => {
    const server = new LoneServer({ term: 1 });
    const gap = appendEntries({ term: 1, entries: 's1 1 1' });
    const broken = { ...gap, entries: [gap.entries[0]!, gap.entries[2]!] };
    expect(server.receive(2, broken)).toEqual([]);
    expect(server.receive(2, appendEntries({ term: 1, entries: 's2' }))).toEqual([]);
    expect(server.receive(2, appendEntries({ term: 1, entries: '1 s0' }))).toEqual([]);
    expect(server.log).toBe('(0,0)^0');
  });
});

describe('log replication (Raft paper, section 5.3): the logs converge', () => {
  it.each([
    ['a', '1 1 1 4 4 5 5 6 6'],
    ['b', '1 1 1 4'],
    ['c', '1 1 1 4 4 5 5 6 6 6 6'],
    ['d', '1 1 1 4 4 5 5 6 6 6 7 7'],
    ['e', '1 1 1 4 4 4 4'],
    ['f', '1 1 1 2 2 2 3 3 3 3 3'],
  ])('follower (%s) of Figure 7 ends up with the same log as the leader', (_, follower) => {
    const world = new RaftWorld({ servers: 3 });
    const { base } = world.server(1).disk.stored;
    world.boot(1, { term: 7, log: logFrom(base, '1 1 1 4 4 5 5 6 6 6') });
    world.boot(2, { term: 7, log: logFrom(base, follower) });
    world.boot(3, { term: 7 });
    world.elect(1);
    world.tickAll(5);
    const log = showLog(world.server(1).disk.memory);
    expect(showLog(world.server(2).disk.memory)).toBe(log);
    expect(showLog(world.server(3).disk.memory)).toBe(log);
    expect(showPosition(world.raft(2).commitIndex)).toBe('(10,1)');
  });
});
