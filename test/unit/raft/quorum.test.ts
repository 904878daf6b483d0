// Goal: majorities are computed correctly, both for a single set of voters and during joint
// consensus. Method: check small examples, and every subset of five voters.
import { describe, expect, it } from 'vitest';
import { position, showPosition } from '../../../src/model/log-position.ts';
import { countVotes, isQuorum, membersOf, quorumPosition } from '../../../src/raft/quorum.ts';
import { configurationFrom } from '../../support/raft-logs.ts';
import { voters } from '../../support/raft-world.ts';

describe('majorities', () => {
  it('in a group of five voters need at least three of them', () => {
    for (let subset = 0; subset < 32; subset += 1) {
      const has = (id: number): boolean => (subset & (1 << (id - 1))) !== 0;
      const count = [1, 2, 3, 4, 5].filter(has).length;
      expect(isQuorum(voters(1, 2, 3, 4, 5), ({ nodeId }) => has(nodeId))).toBe(count >= 3);
    }
  });

  it('of a joint configuration require a majority of both the old and the new voters', () => {
    const joint = configurationFrom('1,2,3>3,4,5');
    const quorum = (...ids: number[]): boolean =>
      isQuorum(joint, ({ nodeId }) => ids.includes(nodeId));
    expect([quorum(1, 2, 3), quorum(3, 4, 5), quorum(2, 3, 4), quorum(1, 2, 4, 5)]).toEqual([
      false,
      false,
      true,
      true,
    ]);
  });

  it('cannot be formed in a configuration that has no voters', () => {
    expect(isQuorum(voters(), () => true)).toBe(false);
  });

  it('decide an election: it is won with a majority of votes, and lost once a majority is impossible', () => {
    const ballot = (answers: Record<number, boolean>): string =>
      countVotes(voters(1, 2, 3, 4), ({ nodeId }) => answers[nodeId]);
    expect(ballot({ 1: true, 2: true })).toBe('open');
    expect(ballot({ 1: true, 2: true, 3: true })).toBe('won');
    expect(ballot({ 1: true, 2: false })).toBe('open');
    expect(ballot({ 1: false, 2: false })).toBe('lost');
  });

  it.each([
    { configuration: '1', matches: [7], quorum: 7 },
    { configuration: '1,2', matches: [7, 3], quorum: 3 },
    { configuration: '1,2,3', matches: [7, 3, 5], quorum: 5 },
    { configuration: '1,2,3,4', matches: [7, 3, 5, 4], quorum: 4 },
    { configuration: '1,2,3>3,4,5', matches: [9, 8, 1, 7, 6], quorum: 6 },
    { configuration: '1,2,3+4', matches: [7, 3, 5, 99], quorum: 5 },
  ])(
    'determine the commit offset: voters $configuration with match offsets $matches commit up to $quorum',
    ({ configuration, matches, quorum }) => {
      const reached = quorumPosition(configurationFrom(configuration), ({ nodeId }) =>
        position(matches[nodeId - 1]!, 0),
      );
      expect(showPosition(reached)).toBe(`(${quorum},0)`);
    },
  );

  it('the member list of a joint configuration contains each member once', () => {
    const ids = membersOf(configurationFrom('1,2,3>2,3,4+5')).map(({ nodeId }) => Number(nodeId));
    expect(ids.sort((a, b) => a - b)).toEqual([1, 2, 3, 4, 5]);
  });
});
