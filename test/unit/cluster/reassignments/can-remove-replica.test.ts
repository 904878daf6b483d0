// Goal: a broker only gives up a damaged replica while the others have all committed entries.
// Method: handwritten follower states, as a leader reports them.
import { describe, expect, it } from 'vitest';
import type {
  FollowerProgress,
  PartitionDescription,
  ReplicaDescription,
} from '../../../../src/api/broker-api.ts';
import { canSpare } from '../../../../src/cluster/reassignments/can-remove-replica.ts';
import { nodeId, offset, term, uuid } from '../../../../src/model/ids.ts';

const DAMAGED = nodeId(1);

function follower(id: number, changes: Partial<FollowerProgress> = {}): FollowerProgress {
  return {
    nodeId: nodeId(id),
    progress: 'replicate',
    match: [10, 1],
    next: [10, 1],
    inFlightBytes: 0,
    lag: 0,
    lastContactMs: 50,
    isInSync: true,
    ...changes,
  };
}

/**
 * Builds the description of a partition whose leader is broker 3 and whose high watermark is 10.
 */
function described(
  followers: readonly FollowerProgress[],
  role: 'leader' | 'follower' = 'leader',
): PartitionDescription {
  const leading: ReplicaDescription = {
    nodeId: nodeId(3),
    isReachable: true,
    role,
    term: term(1),
    votedFor: undefined,
    leader: nodeId(3),
    logStartOffset: offset(0),
    logEnd: [12, 1],
    syncedEnd: [12, 1],
    commitIndex: [10, 1],
    highWatermark: offset(10),
    followers,
  };
  const away = { nodeId: DAMAGED, isReachable: false, reason: 'away' } as const;
  return {
    topic: 't',
    partition: 0,
    topicId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'),
    leader: nodeId(3),
    leaderEpoch: term(1),
    replicas: [away, leading],
  };
}

describe('a damaged replica', () => {
  const damaged = follower(1, { match: [10, 1] });

  it('can be discarded if the other replicas form a majority that has all committed entries', () => {
    expect(canSpare(DAMAGED, described([damaged, follower(2)]))).toBe(true);
    const five = [damaged, follower(2), follower(4, { lastContactMs: 60_000 }), follower(5)];
    expect(canSpare(DAMAGED, described(five))).toBe(true);
  });

  it.each([
    ['has not been in contact recently', { lastContactMs: 60_000 }],
    ['has never been in contact', { lastContactMs: undefined }],
    ['has not replicated the last record', { match: [9, 1] }],
    ['has not replicated the last Raft control entry', { match: [10, 0] }],
    ['is a learner', { isLearner: true }],
  ] as const)("must be kept if the partition's other follower %s", (_, changes) => {
    const others = [follower(2, changes)];
    if ('isLearner' in changes) others.push(follower(4, { lastContactMs: 60_000 }));
    expect(canSpare(DAMAGED, described([damaged, ...others]))).toBe(false);
  });

  it('cannot be discarded while the partition has no leader', () => {
    expect(canSpare(DAMAGED, described([damaged, follower(2)], 'follower'))).toBe(false);
  });
});
