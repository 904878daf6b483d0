// Goal: section 5.4 of the Raft paper, one test per rule. Method: one server with scripted
// peers.
import { describe, expect, it } from 'vitest';
import { showPosition } from '../../src/model/log-position.ts';
import { LoneServer, requestVote, success } from '../support/raft-messages.ts';

describe('election restriction (Raft paper, section 5.4.1)', () => {
  it("a vote request carries the position and term at which the candidate's log ends", () => {
    const server = new LoneServer({ term: 4, log: '1 1 3*5 s4' });
    expect(server.tick(35)).toEqual([
      '2: PreVote term 5 log (7,1)^4',
      '3: PreVote term 5 log (7,1)^4',
    ]);
  });

  it.each([
    { candidate: '(2,0)^2', answer: 'granted', why: 'equal' },
    { candidate: '(3,0)^2', answer: 'granted', why: 'longer' },
    { candidate: '(1,0)^3', answer: 'granted', why: 'from a later term, and shorter' },
    { candidate: '(1,0)^2', answer: 'refused', why: 'shorter' },
    { candidate: '(9,0)^1', answer: 'refused', why: 'from an earlier term, and longer' },
    { candidate: '(0,0)^0', answer: 'refused', why: 'empty' },
  ])(
    "a candidate gets no vote from a server whose log is ahead of its own (the candidate's is $why)",
    ({ candidate, answer }) => {
      const real = new LoneServer({ term: 2, log: '1 2' });
      expect(real.receive(2, requestVote(3, candidate))).toEqual([
        `2: RequestVote ${answer}, term 3`,
      ]);
      const pre = new LoneServer({ term: 2, log: '1 2' });
      const term = answer === 'granted' ? 3 : 2;
      expect(pre.receive(2, requestVote(3, candidate, { isPreVote: true }))).toEqual([
        `2: PreVote ${answer}, term ${term}`,
      ]);
    },
  );

  it('a voter rejects a candidate whose log lacks a final control entry, even though their end offsets and last terms match', () => {
    const server = new LoneServer({ term: 2, log: '1 s2 c2:1,2,3' });
    expect(server.receive(2, requestVote(3, '(1,1)^2'))).toEqual([
      '2: RequestVote refused, term 3',
    ]);
    expect(server.receive(3, requestVote(4, '(1,2)^2'))).toEqual([
      '3: RequestVote granted, term 4',
    ]);
  });

  it("a server with an empty log compares a candidate's log against the position and term of its own snapshot", () => {
    const server = new LoneServer({ term: 2, base: '(7,1)^2' });
    expect(server.receive(2, requestVote(3, '(7,0)^2'))).toEqual([
      '2: RequestVote refused, term 3',
    ]);
    expect(server.receive(2, requestVote(4, '(7,1)^2'))).toEqual([
      '2: RequestVote granted, term 4',
    ]);
  });
});

describe('committing entries from previous terms (Raft paper, section 5.4.2)', () => {
  it('an entry of an earlier term stays uncommitted even though a majority has it', () => {
    const server = new LoneServer({ term: 2, log: '1 2' });
    server.elect(2);
    server.receive(2, success(3, '(2,0)'));
    server.receive(3, success(3, '(2,0)'));
    expect(showPosition(server.raft.commitIndex)).toBe('(0,0)');
  });

  it("the first commit in the leader's own term also commits the entries of earlier terms", () => {
    const server = new LoneServer({ term: 2, log: '1 2' });
    server.elect(2);
    server.receive(2, success(3, '(2,1)'));
    expect(showPosition(server.raft.commitIndex)).toBe('(2,1)');
  });

  it('a leader does not serve requests until an entry of its term is committed, because it does not know what is committed', () => {
    const server = new LoneServer({ term: 2, log: '1 2' });
    server.elect(2);
    expect(server.raft.isServing()).toBe(false);
    expect(server.raft.canPropose()).toBe('yes');
    server.receive(2, success(3, '(2,1)'));
    expect(server.raft.isServing()).toBe(true);
  });

  it('the no-op entry that starts a term takes no offset, so the first record of a log has offset 0', () => {
    const server = new LoneServer();
    server.elect(2);
    server.propose(1);
    expect(server.log).toBe('(0,0)^0 | start (0,1)^1 | 0..0 (1,0)^1');
  });
});
