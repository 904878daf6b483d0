// Goal: section 5.1 of the Raft paper, one test per rule. Method: one server with scripted
// peers.
import { describe, expect, it } from 'vitest';
import {
  LoneServer,
  appendEntries,
  installSnapshot,
  rejected,
  requestVote,
  success,
  vote,
} from '../support/raft-messages.ts';
import { voters } from '../support/raft-world.ts';

function leader(): LoneServer {
  const server = new LoneServer({ term: 1 });
  server.elect(2);
  return server;
}

function candidate(): LoneServer {
  const server = new LoneServer({ term: 1 });
  server.world.step(1, { kind: 'campaign-requested' });
  server.receive(2, vote(2, true, true));
  return server;
}

const ROLES = [
  ['follower', () => new LoneServer({ term: 2 })],
  ['candidate', candidate],
  ['leader', leader],
] as const;

describe('terms (Raft paper, section 5.1)', () => {
  it.each(ROLES)('a server adopts the higher term of a message (%s)', (_, start) => {
    const server = start();
    server.receive(3, appendEntries({ term: 7 }));
    expect(server.raft.currentTerm).toBe(7);
    expect(server.raft.votedFor).toBe(undefined);
  });

  it.each(ROLES)(
    'a message with a higher term makes any server a follower (starting role: %s)',
    (_, start) => {
      const server = start();
      server.receive(3, appendEntries({ term: 3 }));
      expect(server.raft).toMatchObject({ role: 'follower', currentTerm: 3, leader: 3 });
    },
  );

  it('a leader reverts to follower when a response has a higher term', () => {
    const server = leader();
    server.receive(3, rejected(9, '(0,0)^0', '(0,0)^0'));
    expect(server.raft).toMatchObject({ role: 'follower', currentTerm: 9, leader: undefined });
  });

  it('a candidate reverts to follower when it receives a vote rejection with a higher term', () => {
    const server = candidate();
    server.receive(3, vote(9, false));
    expect(server.raft).toMatchObject({ role: 'follower', currentTerm: 9 });
  });

  it("a request from an earlier term is rejected, and the response carries the server's term", () => {
    const server = new LoneServer({ term: 5, log: '5' });
    expect(server.receive(2, appendEntries({ term: 4, entries: 's4' }))).toEqual([
      '2: rejected, term 5 prev (0,0)^0 hint (0,0)^0',
    ]);
    expect(server.receive(2, installSnapshot(4, '(3,0)^4', voters(1, 2, 3)))).toEqual([
      '2: rejected, term 5 prev (3,0)^4 hint (0,0)^0',
    ]);
    expect(server.receive(2, requestVote(4, '(9,0)^4'))).toEqual([
      '2: RequestVote refused, term 5',
    ]);
    expect(server.log).toBe('(0,0)^0 | 0..0 (1,0)^5');
  });

  it('a stale response is dropped (TLA+: DropStaleResponse)', () => {
    const server = leader();
    server.receive(2, success(1, '(0,1)'));
    expect(server.raft.followers()[0]!.ticksSinceContact).toBe(Infinity);
    expect(server.raft.commitIndex).toEqual({ nextOffset: 0, ordinal: 0 });
  });

  it('Figure 2: a server syncs its term and its vote to disk before it responds', () => {
    const server = new LoneServer();
    server.world.server(1).isHardStateHeld = true;
    expect(server.receive(2, requestVote(1, '(0,0)^0'))).toEqual([]);
    expect(server.receive(2, appendEntries({ term: 1, entries: 's1' }))).toEqual([]);
    server.world.releaseHardState(1);
    expect(server.world.take(1).map(({ kind }) => kind)).toEqual([
      'request-vote-response',
      'append-entries-response',
    ]);
  });

  it("a server's term never exceeds the int32 maximum, even after an election timeout or a message with a higher term", () => {
    const server = new LoneServer({ term: 0x7fff_ffff });
    server.tick(100);
    expect(server.raft).toMatchObject({ role: 'follower', currentTerm: 0x7fff_ffff });
    const fresh = new LoneServer();
    const overflowing = { ...appendEntries({ term: 1 }), term: 0x8000_0000 as never };
    expect(fresh.receive(2, overflowing)).toEqual([]);
    expect(fresh.raft.currentTerm).toBe(0);
  });
});
