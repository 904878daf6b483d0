import { isSamePosition } from '../model/log-position.ts';
import type { Raft } from '../raft/raft-node.ts';
import type { Log } from '../storage/log.ts';
import type { Uncommitted } from './track-uncommitted-batches.ts';

/**
 * True if the replica can accept entries from its leader. It normally refuses them if its disk is
 * too slow or full.
 *
 * There is one exception for a full disk. After a restart, a replica cannot free space until it
 * learns the commit index from the leader. Until then, it accepts entries as long as they fit in
 * the reserved disk space (storage/disk/reserved-space.ts).
 */
export function canAcceptEntries(log: Log, raft: Raft, uncommitted: Uncommitted): boolean {
  if (uncommitted.isDiskBehind(raft.role === 'leader')) return false;
  if (log.obstacle === undefined) return true;
  return !log.isWaiting && isSamePosition(raft.commitIndex, raft.base.position);
}
