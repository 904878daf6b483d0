// Goal: the status of a partition reassignment shows whether it is progressing or stuck, and gives
// the correct reason.
// Method: handwritten replica states.
import { expect, test } from 'vitest';
import type { FollowerProgress, ReplicaDescription } from '../../../../src/api/broker-api.ts';
import { progressOfMove } from '../../../../src/cluster/reassignments/reassignment-progress.ts';
import { nodeId, offset, term } from '../../../../src/model/ids.ts';

const PLACES = { before: [1, 2].map(nodeId), target: [1, 3].map(nodeId) };

function follower(id: number, changes: Partial<FollowerProgress> = {}): FollowerProgress {
  return {
    nodeId: nodeId(id),
    progress: 'replicate',
    match: [100, 0],
    next: [100, 0],
    inFlightBytes: 0,
    lag: 0,
    lastContactMs: 20,
    isInSync: true,
    ...changes,
  };
}

function leaderWith(...followers: FollowerProgress[]): ReplicaDescription {
  return {
    nodeId: nodeId(1),
    isReachable: true,
    role: 'leader',
    term: term(1),
    votedFor: undefined,
    leader: nodeId(1),
    logStartOffset: offset(0),
    logEnd: [100, 0],
    syncedEnd: [100, 0],
    commitIndex: [100, 0],
    highWatermark: offset(100),
    followers,
  };
}

const learner = (changes: Partial<FollowerProgress> = {}): FollowerProgress =>
  follower(3, { isLearner: true, ...changes });
const failed = (id: number): ReplicaDescription => {
  return { nodeId: nodeId(id), isReachable: false, reason: 'the disk is full.' };
};

test.each<[string, readonly ReplicaDescription[], readonly number[], number | undefined, boolean]>([
  ['copies', [leaderWith(follower(2), learner({ lag: 40 }))], [], 60, false],
  ['changes members', [leaderWith(follower(2), learner())], [], 100, false],
  ['waits for its turn', [leaderWith(follower(2))], [], undefined, false],
  ['waits for broker 3, which is away', [leaderWith(follower(2))], [3], undefined, true],
  ['waits for broker 3: the disk is full', [leaderWith(learner()), failed(3)], [], undefined, true],
  [
    'broker 1 cannot reach broker 3',
    [leaderWith(follower(2), learner({ lastContactMs: 11_000 }))],
    [],
    undefined,
    true,
  ],
  ['waits for a leader', [failed(1), failed(2)], [], undefined, true],
  [
    'waits for a majority: 1 of 2 brokers can be reached',
    [failed(1), failed(2)],
    [2],
    undefined,
    true,
  ],
])(
  'the progress of a partition move is derived from the state of its replicas (expected status: "%s")',
  (state, replicas, away, percent, isBlocked) => {
    const isConnected = (id: number): boolean => !away.includes(id);
    expect(progressOfMove(PLACES, replicas, isConnected)).toEqual({ state, percent, isBlocked });
  },
);
