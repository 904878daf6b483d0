// Goal: the metadata partition gets the right Raft voters and learners as brokers join and leave.
// Method: call `nextMetadataMembers` repeatedly, and apply each result, until it proposes no more
// changes.
import { describe, expect, test } from 'vitest';
import { nextMetadataMembers } from '../../../../src/cluster/metadata/quorum-reconciler.ts';
import type { Configuration } from '../../../../src/model/log-entry.ts';
import { replicaIdOf } from '../../../support/host-rig.ts';

interface World {
  readonly voters: readonly number[];
  readonly learners?: readonly number[];
  readonly brokers: readonly number[];
  readonly lost?: readonly number[];
  readonly votersMax?: number;
  /**
   * One character per broker, naming its rack. For example, 'aab' puts brokers 1 and 2 in rack a,
   * and broker 3 in rack b.
   */
  readonly racks?: string;
  /**
   * One character per broker, naming its host, in the same format as `racks`. By default, every
   * broker has its own host.
   */
  readonly hosts?: string;
}

/** Returns the membership after each step, formatted as `voters + learners`. */
function steps(world: World): string[] {
  const { voters, learners = [], brokers, lost = [], votersMax = 5, racks = '' } = world;
  let now: Configuration = {
    voters: voters.map(replicaIdOf),
    learners: learners.map(replicaIdOf),
  };
  const members = brokers.map((id) => {
    const host = world.hosts?.[id - 1] ?? `host-${id}`;
    return { ...replicaIdOf(id), isLost: lost.includes(id), rack: racks[id - 1], host };
  });
  const shown: string[] = [];
  for (;;) {
    const next = nextMetadataMembers(now, members, votersMax);
    if (next === undefined) return shown;
    now = next;
    const [some, others] = [next.voters, next.learners].map((list) =>
      list.map((one) => one.nodeId),
    );
    shown.push(`${some!.join(' ')} + ${others!.join(' ')}`);
    expect(shown.length).toBeLessThan(10);
  }
}

describe('the members of the metadata partition', () => {
  test('do not change while no broker joins or leaves', () => {
    for (const voters of [[1], [1, 2], [1, 2, 3], [1, 2, 3, 4], [1, 2, 3, 4, 5, 6, 7]]) {
      expect(steps({ voters, brokers: voters })).toEqual([]);
    }
  });

  test('join as learners first, and are promoted so that the number of voters stays odd', () => {
    expect(steps({ voters: [1, 2, 3], brokers: [1, 2, 3, 4] })).toEqual(['1 2 3 + 4']);
    expect(steps({ voters: [1, 2, 3], learners: [4], brokers: [1, 2, 3, 4, 5] })).toEqual([
      '1 2 3 + 4 5',
      '1 2 3 4 5 + ',
    ]);
    expect(steps({ voters: [1], brokers: [1, 2, 3] })).toEqual(['1 + 2 3', '1 2 3 + ']);
  });

  test('are promoted to voters only until the maximum number of voters is reached', () => {
    const brokers = [1, 2, 3, 4, 5, 6, 7];
    expect(steps({ voters: [1, 2, 3], brokers })).toEqual(['1 2 3 + 4 5 6 7', '1 2 3 4 5 + 6 7']);
    expect(steps({ voters: [1, 2, 3], brokers, votersMax: 3 })).toEqual(['1 2 3 + 4 5 6 7']);
  });

  test('are demoted from voter to learner if their broker is lost and a live learner can replace them', () => {
    const world = { voters: [1, 2, 3], learners: [4], brokers: [1, 2, 3, 4] };
    expect(steps({ ...world, lost: [2] })).toEqual(['1 4 3 + 2']);
    expect(steps({ ...world, lost: [2, 4] })).toEqual([]);
    expect(steps({ voters: [1, 2, 3], brokers: [1, 2, 3], lost: [3] })).toEqual([]);
  });

  test('are chosen as voters so that the voters span as many racks as possible', () => {
    const brokers = [1, 2, 3, 4, 5, 6];
    const world = { voters: [1, 2, 3], learners: [4, 5, 6], brokers, votersMax: 3 };
    expect(steps({ ...world, racks: 'aaabbc' })).toEqual(['4 2 3 + 1 5 6', '4 6 3 + 1 2 5']);
    expect(steps({ ...world, racks: 'aabbcc' })).toEqual(['5 2 3 + 1 4 6']);
    expect(steps({ ...world, racks: 'abcabc' })).toEqual([]);
    expect(steps({ ...world, racks: 'aaabbb' })).toEqual(['4 2 3 + 1 5 6']);
    expect(steps({ ...world, racks: 'aaaaaa' })).toEqual([]);
    // An unreachable broker (`lost`) is never promoted to voter. An unreachable voter is replaced
    // by a broker from a rack that has no other voter.
    expect(steps({ ...world, racks: 'aabbcc', lost: [5, 6] })).toEqual([]);
    expect(steps({ ...world, racks: 'abcabc', lost: [2] })).toEqual(['1 5 3 + 2 4 6']);
  });

  test('are promoted to voters first in the racks that have no voter yet', () => {
    const brokers = [1, 2, 3, 4, 5, 6, 7];
    const learners = [4, 5, 6, 7];
    expect(steps({ voters: [1, 2, 3], learners, brokers, racks: 'abcabcd' })).toEqual([
      '1 2 3 7 4 + 5 6',
    ]);
  });

  test('are demoted from voter to learner if a smaller set of voters can survive the loss of any one rack', () => {
    const four = { voters: [1, 2, 3, 4], brokers: [1, 2, 3, 4] };
    expect(steps({ ...four, racks: 'abca' })).toEqual(['1 2 3 + 4']);
    expect(steps({ ...four, racks: 'abca', lost: [2] })).toEqual([]);
    expect(steps({ ...four, racks: 'abab' })).toEqual([]);
    const brokers = [1, 2, 3, 4, 5];
    expect(steps({ voters: brokers, brokers, racks: 'aaabc' })).toEqual(['1 4 5 + 2 3']);
    const joined = { voters: [1, 2, 3], learners: [4, 5], brokers };
    expect(steps({ ...joined, racks: 'abcaa' })).toEqual([]);
    expect(steps({ ...joined, racks: 'abcab' })).toEqual(['1 2 3 4 5 + ']);
  });

  test('never include two voters that run on the same machine', () => {
    const three = { voters: [1, 2, 3], learners: [4, 5, 6], brokers: [1, 2, 3, 4, 5, 6] };
    const machines = { ...three, racks: 'abcabc', hosts: 'abcabc' };
    expect(steps(machines)).toEqual([]);
    expect(steps({ ...machines, lost: [3] })).toEqual(['1 2 6 + 3 4 5']);
    expect(steps({ ...machines, lost: [3, 6] })).toEqual([]);
    expect(steps({ ...three, racks: 'abcdde', hosts: 'abcdde' })).toEqual(['1 2 3 4 6 + 5']);
  });

  test('are removed when their broker leaves the cluster, and a learner takes the place of a removed voter', () => {
    expect(steps({ voters: [1, 2, 3], learners: [4], brokers: [1, 2, 4] })).toEqual(['1 2 4 + ']);
    expect(steps({ voters: [1, 2, 3], brokers: [1, 2] })).toEqual(['1 2 + ']);
    expect(steps({ voters: [1, 2, 3], learners: [4, 5], brokers: [1, 2, 3, 5] })).toEqual([
      '1 2 3 + 5',
    ]);
  });
});
