// Goal: the leader serves linearizable reads without appending a log entry (section 8 of the Raft
// paper, and section 6.4 of the dissertation).
// Method: one server with scripted peers.
import { describe, expect, it } from 'vitest';
import { LoneServer, appendEntries, rejected, success } from '../support/raft-messages.ts';
import { positionFrom } from '../support/raft-logs.ts';
import { voters } from '../support/raft-world.ts';

function leader(): LoneServer {
  const server = new LoneServer();
  server.elect(2);
  return server;
}

function read(server: LoneServer, id: number): unknown[] {
  server.world.step(1, { kind: 'read-requested', id });
  return answers(server);
}

function answers(server: LoneServer): unknown[] {
  return server.effects('read-confirmed', 'read-refused');
}

describe('read-only requests with ReadIndex (Raft paper section 8, dissertation section 6.4)', () => {
  it('a read waits for the first commit of the term, because until then the commit index may be stale', () => {
    const server = leader();
    expect(read(server, 1)).toEqual([]);
    server.receive(2, success(1, '(0,1)'));
    expect(answers(server)).toEqual([]);
    server.receive(2, success(1, '(0,1)', 1));
    expect(answers(server)).toEqual([
      { kind: 'read-confirmed', ids: [1], readIndex: positionFrom('(0,1)') },
    ]);
  });

  it('a read waits until a majority responds to new heartbeats, because another leader may have been elected', () => {
    const server = leader();
    server.receive(2, success(1, '(0,1)'));
    read(server, 1);
    server.receive(2, success(1, '(0,1)'));
    expect(answers(server)).toEqual([]);
    server.receive(3, rejected(1, '(0,0)^0', '(0,0)^0'));
    expect(answers(server)).toEqual([]);
    server.receive(3, { ...rejected(1, '(0,0)^0', '(0,0)^0'), readContext: 1 });
    expect(answers(server)).toHaveLength(1);
  });

  it('the read index is the commit index at the start of the heartbeat round', () => {
    const server = leader();
    server.receive(2, success(1, '(0,1)'));
    read(server, 1);
    server.propose();
    server.receive(2, success(1, '(1,0)'));
    server.receive(2, success(1, '(1,0)', 1));
    expect(answers(server)).toMatchObject([{ readIndex: positionFrom('(0,1)') }]);
  });

  it("a majority's response to a later heartbeat round confirms all pending reads, including those from an earlier round", () => {
    const server = leader();
    server.receive(2, success(1, '(0,1)'));
    read(server, 1);
    read(server, 2);
    read(server, 3);
    expect(server.tick()).toContain('3: AppendEntries term 1 prev (0,0)^0 [] commit (0,1) read 2');
    server.receive(3, success(1, '(0,0)', 2));
    expect(answers(server)).toMatchObject([{ ids: [1] }, { ids: [2, 3] }]);
  });

  it('a read is not confirmed by the response to a heartbeat that was sent before the read arrived', () => {
    const server = leader();
    server.receive(2, success(1, '(0,1)'));
    read(server, 1);
    server.tick();
    read(server, 2);
    server.receive(2, success(1, '(0,1)', 1));
    expect(answers(server)).toMatchObject([{ ids: [1] }]);
  });

  it('a leader that steps down rejects its pending reads, and a follower rejects reads immediately', () => {
    const server = leader();
    server.receive(2, success(1, '(0,1)'));
    read(server, 1);
    read(server, 2);
    server.receive(3, appendEntries({ term: 2 }));
    expect(answers(server)).toEqual([{ kind: 'read-refused', ids: [1, 2] }]);
    expect(read(server, 3)).toContainEqual({ kind: 'read-refused', ids: [3] });
  });

  it('a leader asks again for confirmation of a pending read in its next heartbeat if the first request was lost', () => {
    const server = leader();
    server.receive(2, success(1, '(0,1)'));
    read(server, 1);
    server.tick();
    expect(server.heartbeat()).toContain(
      '2: AppendEntries term 1 prev (0,1)^1 [] commit (0,1) read 1',
    );
  });

  it('a leader that is the only voter confirms a read without contacting other servers', () => {
    const server = new LoneServer({}, voters(1));
    server.world.step(1, { kind: 'campaign-requested' });
    expect(read(server, 1)).toMatchObject([{ kind: 'read-confirmed', ids: [1] }]);
  });

  it('the number of waiting reads is limited', () => {
    const server = leader();
    for (let id = 1; id <= 10_001; id += 1) server.raft.step({ kind: 'read-requested', id });
    expect(read(server, 10_002)).toMatchObject([
      { kind: 'read-refused', ids: [10_001] },
      { kind: 'read-refused', ids: [10_002] },
    ]);
  });
});
