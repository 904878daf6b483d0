import { isSamePosition } from '../model/log-position.ts';
import type { RaftNode } from '../raft/raft-node.ts';
import type { Log } from '../storage/log.ts';
import type { UncommittedBatches } from './uncommitted-batches.ts';

interface Follower {
  readonly log: Log;
  readonly raft: RaftNode;
  readonly uncommitted: UncommittedBatches;
  readonly isAwaitingRetention: boolean;
}

/**
 * True if the replica can accept entries from its leader. A replica normally rejects entries while
 * its disk is too slow or full, or while it has yet to delete what expired during an outage.
 *
 * The exception is a replica that has restarted with a full disk. It cannot free any space until it
 * learns the commit index from the leader. So until it knows the commit index, it accepts the
 * entries that fit in the reserved disk space (storage/disk/reserved-space.ts).
 */
export function canAcceptEntries({
  log,
  raft,
  uncommitted,
  isAwaitingRetention,
}: Follower): boolean {
  if (uncommitted.isDiskBehind(raft.role === 'leader')) return false;
  if (log.obstacle === undefined && !(isAwaitingRetention && raft.role === 'follower')) return true;
  return !log.isWaiting && isSamePosition(raft.commitIndex, raft.base.position);
}
