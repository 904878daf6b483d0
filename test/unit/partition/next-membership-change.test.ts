// Goal: a partition can get from any Raft membership to any other, through a series of valid
// membership changes.
// Method: apply the result of `nextMembership` repeatedly until the target is reached.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import type { Configuration, ReplicaId } from '../../../src/model/log-entry.ts';
import { replicaOfGeneration } from '../../../src/model/replica-generation.ts';
import { nextMembership } from '../../../src/partition/next-membership-change.ts';
import { isSameReplica } from '../../../src/raft/quorum.ts';
import { replicaIdOf } from '../../support/host-rig.ts';

/**
 * Returns the sequence of Raft configurations that leads from `from` to `to`. Replicas on the
 * brokers in `dead` never catch up, so the sequence can end early.
 */
function steps(
  from: readonly ReplicaId[],
  to: readonly ReplicaId[],
  dead: readonly number[] = [],
): Configuration[] {
  const taken: Configuration[] = [{ voters: from, learners: [] }];
  const keepsUp = (learner: ReplicaId): boolean => !dead.includes(learner.nodeId);
  for (;;) {
    const now = taken.at(-1)!;
    const next = nextMembership(now, to, keepsUp);
    const isBlocked = next?.voters.some((one) => now.learners.includes(one) && !keepsUp(one));
    if (next === undefined || isBlocked === true) return taken;
    taken.push(next);
    expect(taken.length).toBeLessThan(20);
  }
}

function shown(configurations: readonly Configuration[]): string[] {
  const nodes = (replicas: readonly ReplicaId[]): string =>
    replicas.map(({ nodeId: id }) => id).join(' ');
  return configurations.map(({ voters, learners }) => `${nodes(voters)} + ${nodes(learners)}`);
}

describe('a membership change', () => {
  test('adds learners before it changes voters', () => {
    expect(shown(steps([1, 2, 3].map(replicaIdOf), [2, 4].map(replicaIdOf)))).toEqual([
      '1 2 3 + ',
      '1 2 3 + 4',
      '2 4 + ',
    ]);
  });

  test("removes a broker's old replica before it adds a new, empty replica on the same broker", () => {
    const fresh = { nodeId: nodeId(3), directoryId: replicaOfGeneration(1) };
    const target = [replicaIdOf(1), replicaIdOf(2), fresh];
    expect(shown(steps([1, 2, 3].map(replicaIdOf), target))).toEqual([
      '1 2 3 + ',
      '1 2 + ',
      '1 2 + 3',
      '1 2 3 + ',
    ]);
  });

  test('replaces a lost replica even if a second replica is being added on a broker that is down', () => {
    const fresh = { nodeId: nodeId(2), directoryId: replicaOfGeneration(1) };
    const target = [replicaIdOf(1), fresh, replicaIdOf(4)];
    expect(shown(steps([1, 2, 3].map(replicaIdOf), target, [4]))).toEqual([
      '1 2 3 + ',
      '1 2 3 + 4',
      '1 3 + 4',
      '1 3 + 2 4',
      '1 3 2 + 4',
    ]);
  });

  test('waits for a target broker that is down if promoting the other learners would add no fault tolerance', () => {
    const from = [replicaIdOf(1)];
    expect(shown(steps(from, [1, 2, 3].map(replicaIdOf), [3]))).toEqual(['1 + ', '1 + 2 3']);
    expect(shown(steps([1, 2, 3].map(replicaIdOf), [4, 5, 6].map(replicaIdOf), [6]))).toEqual([
      '1 2 3 + ',
      '1 2 3 + 4 5 6',
    ]);
  });

  test('waits while another change is in progress', () => {
    const joint = { voters: [replicaIdOf(1)], learners: [], oldVoters: [replicaIdOf(2)] };
    expect(nextMembership(joint, [replicaIdOf(3)], () => true)).toBeUndefined();
  });

  test('always reaches its target, promotes only learners, and never lists a broker twice', async () => {
    const members = fc.uniqueArray(
      fc.record({
        node: fc.integer({ min: 1, max: 6 }),
        generation: fc.integer({ min: 0, max: 2 }),
      }),
      { minLength: 1, maxLength: 5, selector: ({ node }) => node },
    );
    const replicas = members.map((list) =>
      list.map(({ node, generation }): ReplicaId =>
        generation === 0
          ? replicaIdOf(node)
          : { nodeId: nodeId(node), directoryId: replicaOfGeneration(generation) },
      ),
    );
    await fc.assert(
      fc.property(replicas, replicas, (from, to) => {
        // Skip the case where the only replica would be replaced by a new one on the same broker.
        // The old replica must be removed first, which would leave no replica to copy the log from.
        fc.pre(from.length > 1 || to.length > 1 || from[0]!.nodeId !== to[0]!.nodeId);
        const taken = steps(from, to);
        expect(taken.at(-1)).toEqual({ voters: to, learners: [] });
        for (const [at, { voters, learners }] of taken.entries()) {
          const nodes = [...voters, ...learners].map((replica) => replica.nodeId);
          expect(new Set(nodes).size).toBe(nodes.length);
          if (at === 0) continue;
          const before = taken[at - 1]!;
          const known = [...before.voters, ...before.learners];
          const isKnown = (voter: ReplicaId): boolean =>
            known.some((one) => isSameReplica(one, voter));
          expect(voters.every(isKnown)).toBe(true);
        }
      }),
    );
  });
});
