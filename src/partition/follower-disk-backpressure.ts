import { isSamePosition } from '../model/log-position.ts';
import type { RaftNode } from '../raft/raft-node.ts';
import type { Log } from '../storage/log.ts';
import type { UncommittedBatches } from './uncommitted-batches.ts';

/**
 * True if the replica can accept entries from its leader. A replica normally rejects entries while
 * its disk is too slow or full.
 *
 * The exception is a replica that has restarted with a full disk. It cannot free any space until it
 * learns the commit index from the leader. So until it knows the commit index, it accepts the
 * entries that fit in the reserved disk space (storage/disk/reserved-space.ts).
 */
export function canAcceptEntries(
  log: Log,
  raft: RaftNode,
  uncommitted: UncommittedBatches,
): boolean {
  if (uncommitted.isDiskBehind(raft.role === 'leader')) return false;
  if (log.obstacle === undefined) return true;
  return !log.isWaiting && isSamePosition(raft.commitIndex, raft.base.position);
}
