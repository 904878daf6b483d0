/** Kafka's in-sync replicas, as the leader of a partition sees them. */
import type { NodeId } from '../model/ids.ts';
import type { FollowerView, RaftNode } from '../raft/raft-node.ts';
import type { ReplicaOptions } from './replica-options.ts';

type FollowerStatus = Pick<
  FollowerView,
  'isVoter' | 'lacksRoom' | 'ticksSinceContact' | 'ticksSinceCaughtUp'
>;

/**
 * A follower is in sync if all of these conditions hold:
 *
 * - It is a voter.
 * - It has disk space for new entries.
 * - It has responded within the last election timeout.
 * - It has caught up with the leader's log end within the last replica.lag.time.max.ms.
 */
export function isInSync(follower: FollowerStatus, options: ReplicaOptions): boolean {
  return (
    follower.isVoter &&
    !follower.lacksRoom &&
    follower.ticksSinceContact <= options.raft.electionTicksMax &&
    follower.ticksSinceCaughtUp <= options.lagTicksMax
  );
}

/**
 * Returns the in-sync replicas, sorted by broker id. The leader is included as long as it is a
 * voter, and so are the voters in `assumed`.
 */
export function inSyncReplicas(
  raft: Pick<RaftNode, 'isVoter' | 'followers'>,
  options: ReplicaOptions,
  assumed: readonly NodeId[] = [],
): readonly NodeId[] {
  const inSync = raft.isVoter ? [options.self.nodeId] : [];
  for (const follower of raft.followers()) {
    const isAssumed = follower.isVoter && assumed.includes(follower.nodeId);
    if (isAssumed || isInSync(follower, options)) inSync.push(follower.nodeId);
  }
  return inSync.toSorted((a, b) => a - b);
}

/**
 * Counts the in-sync replicas without building the list, because a leader checks the count for
 * every batch.
 */
export function countInSync(raft: RaftNode, options: ReplicaOptions): number {
  return (raft.isVoter ? 1 : 0) + raft.countFollowers((follower) => isInSync(follower, options));
}
