// Goal: InstallSnapshot works as section 7 of the Raft paper describes, on both the leader and the
// follower.
// Method: one server with scripted peers.
import { describe, expect, it } from 'vitest';
import { showPosition } from '../../src/model/log-position.ts';
import {
  appendEntries,
  installSnapshot,
  LoneServer,
  rejected,
  requestVote,
  success,
  timeoutNow,
} from '../support/raft-messages.ts';
import { pointFrom, positionFrom } from '../support/raft-logs.ts';
import { voters } from '../support/raft-world.ts';

const EVERYBODY = voters(1, 2, 3);

/**
 * Returns a leader in term 3 whose snapshot covers offsets 0 to 4. The last entry in the snapshot
 * has term 2.
 */
function leaderWithBase(): LoneServer {
  const server = new LoneServer({ term: 2, base: '(5,0)^2', log: '2*5' });
  server.elect(2);
  return server;
}

function progress(server: LoneServer, id: number): string {
  const view = server.raft.followers().find(({ nodeId }) => nodeId === id)!;
  return `${view.progress} ${showPosition(view.match)}`;
}

/**
 * Returns a server that has received a snapshot at position (9,0), term 4. Its disk writes are held
 * back, so its log reset is still in progress.
 */
function resettingServer(): LoneServer {
  const server = new LoneServer({ term: 4, log: '1 2' });
  server.world.hold(1);
  server.receive(2, installSnapshot(4, '(9,0)^4', EVERYBODY));
  return server;
}

describe('log compaction (Raft paper, section 7): the leader', () => {
  it('sends a snapshot to a follower that needs entries from before the log start', () => {
    const server = leaderWithBase();
    server.receive(3, rejected(3, '(10,0)^2', '(4,0)^1'));
    expect(progress(server, 3)).toBe('catch-up (0,0)');
    expect(server.effects('send-snapshot')).toEqual([{ kind: 'send-snapshot', to: 3, term: 3 }]);
  });

  it('sends a snapshot to a follower whose log ends exactly at the snapshot position, but in a different term', () => {
    const server = leaderWithBase();
    server.receive(3, rejected(3, '(10,0)^2', '(5,0)^1'));
    expect(progress(server, 3)).toBe('catch-up (0,0)');
  });

  it("sends entries instead of a snapshot if the follower's log already reaches the end of the snapshot", () => {
    const server = leaderWithBase();
    expect(server.receive(3, rejected(3, '(10,0)^2', '(5,0)^2'))).toEqual([
      '3: AppendEntries term 3 prev (5,0)^2 [5..9 (10,0)^2, start (10,1)^3] commit (5,0)',
    ]);
  });

  it('resends the snapshot after an election timeout, and switches to AppendEntries once the follower has the snapshot', () => {
    const server = leaderWithBase();
    server.receive(3, rejected(3, '(10,0)^2', '(0,0)^0'));
    const sent = (): number => server.effects('send-snapshot').length;
    for (let ticks = 0; ticks < 59; ticks += 1) {
      server.receive(2, success(3, '(10,1)'));
      server.tick();
    }
    expect(sent()).toBe(1);
    server.tick();
    expect(sent()).toBe(2);
    expect(server.receive(3, success(3, '(5,0)'))).toEqual([
      '3: AppendEntries term 3 prev (5,0)^2 [5..9 (10,0)^2, start (10,1)^3] commit (10,1)',
    ]);
    expect(progress(server, 3)).toBe('replicate (5,0)');
  });

  it('keeps sending heartbeats to a peer that is catching up', () => {
    const server = leaderWithBase();
    server.receive(3, rejected(3, '(10,0)^2', '(0,0)^0'));
    expect(server.heartbeat()).toContain('3: AppendEntries term 3 prev (5,0)^2 [] commit (5,0)');
  });

  it('takes snapshots regardless of its followers, and sends one only to a follower that is missing discarded entries', () => {
    const server = new LoneServer({ term: 2 });
    server.elect(2, 3);
    server.receive(2, success(3, '(0,1)'));
    server.receive(3, success(3, '(0,1)'));
    server.propose(3);
    server.receive(2, success(3, '(3,0)'));
    server.world.moveBase(1, positionFrom('(3,0)'));
    expect(progress(server, 2)).toBe('replicate (3,0)');
    expect(progress(server, 3)).toBe('catch-up (0,1)');
  });

  it('throws an error when it is asked to discard log entries that are not committed', () => {
    const server = new LoneServer({ term: 2 });
    server.elect(2, 3);
    server.propose(3);
    expect(() => server.world.moveBase(1, positionFrom('(3,0)'))).toThrow('only what is committed');
  });
});

describe('log compaction (Raft paper, section 7): the follower', () => {
  it('discards its entire log when it installs a snapshot, and responds once the snapshot is durable', () => {
    const server = resettingServer();
    expect(server.raft.describe().resettingTo?.position).toEqual(positionFrom('(9,0)'));
    server.world.release(1);
    expect(server.world.take(1)).toMatchObject([
      { result: { kind: 'success', matchIndex: positionFrom('(9,0)') } },
    ]);
    expect(server.log).toBe('(9,0)^4');
    expect(showPosition(server.raft.commitIndex)).toBe('(9,0)');
    expect(server.raft.configuration).toEqual(EVERYBODY);
  });

  it('does not vote, campaign or accept entries while it is replacing its log with a snapshot', () => {
    const server = resettingServer();
    expect(server.receive(2, appendEntries({ term: 4, prev: '(9,0)^4', entries: '4' }))).toEqual(
      [],
    );
    expect(server.receive(2, installSnapshot(4, '(9,0)^4', EVERYBODY))).toEqual([]);
    server.receive(2, timeoutNow(4));
    expect(server.tick(100)).toEqual([]);
    expect(server.raft).toMatchObject({ role: 'follower', currentTerm: 4 });
    expect(server.receive(3, requestVote(5, '(99,0)^4'))).toEqual([
      '3: RequestVote refused, term 5',
    ]);
    expect(server.receive(3, requestVote(6, '(99,0)^4', { isPreVote: true }))).toEqual([
      '3: PreVote refused, term 5',
    ]);
  });

  it('ignores a late disk sync notification for its old log while it is installing a snapshot', () => {
    const server = new LoneServer({ term: 4, log: '1 2' });
    server.world.hold(1);
    server.receive(2, appendEntries({ term: 4, prev: '(2,0)^2', entries: '4' }));
    server.receive(2, installSnapshot(4, '(9,0)^4', EVERYBODY));
    server.world.step(1, { kind: 'persisted', ...pointFrom('(3,0)^4') });
    expect(server.world.take(1)).toEqual([]);
    expect(showPosition(server.raft.durable)).toBe('(2,0)');
  });

  it('finishes installing a snapshot if a new term begins in the meantime, but sends no response', () => {
    const server = resettingServer();
    server.receive(3, appendEntries({ term: 5 }));
    expect(server.raft.describe().resettingTo).toBeDefined();
    server.world.release(1);
    expect(server.world.take(1)).toEqual([]);
    expect(server.log).toBe('(9,0)^4');
  });

  it('still has its old log if it crashes before the installed snapshot is durable', () => {
    const server = resettingServer();
    server.world.crash(1);
    server.world.restart(1);
    expect(server.log).toBe('(0,0)^0 | 0..0 (1,0)^1 | 1..1 (2,0)^2');
    expect(server.receive(3, requestVote(5, '(99,0)^4'))).toEqual([
      '3: RequestVote granted, term 5',
    ]);
  });

  it("keeps the later entries of its log if a snapshot's last included entry matches an existing entry (Figure 13)", () => {
    const server = new LoneServer({ term: 4, log: '1 2 2' });
    expect(server.receive(2, installSnapshot(4, '(2,0)^2', EVERYBODY))).toEqual([
      '2: success, term 4 match (2,0)',
    ]);
    expect(server.log).toBe('(0,0)^0 | 0..0 (1,0)^1 | 1..1 (2,0)^2 | 2..2 (3,0)^2');
    expect(showPosition(server.raft.commitIndex)).toBe('(2,0)');
  });

  it('does not discard committed entries when it receives an outdated snapshot', () => {
    const server = new LoneServer({ term: 4, base: '(9,0)^4' });
    expect(server.receive(2, installSnapshot(4, '(5,0)^3', EVERYBODY))).toEqual([
      '2: success, term 4 match (5,0)',
    ]);
    expect(server.log).toBe('(9,0)^4');
  });

  it('responds to InstallSnapshot with a match position that covers only entries that are synced to disk', () => {
    const server = new LoneServer({ term: 4 });
    server.world.hold(1);
    server.receive(2, appendEntries({ term: 4, entries: '1 2 2' }));
    expect(server.receive(2, installSnapshot(4, '(2,0)^2', EVERYBODY))).toEqual([
      '2: success, term 4 match (0,0)',
    ]);
  });

  it('accepts AppendEntries whose prevLogIndex lies before its snapshot, without checking prevLogTerm', () => {
    const server = new LoneServer({ term: 4, base: '(9,0)^4' });
    expect(
      server.receive(2, appendEntries({ term: 4, prev: '(0,0)^0', entries: '1*5 4*4 4' })),
    ).toEqual(['2: success, term 4 match (10,0)']);
    expect(server.log).toBe('(9,0)^4 | 9..9 (10,0)^4');
  });
});
