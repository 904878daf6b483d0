import { isSamePosition } from '../model/position.ts';
import type { Raft } from '../raft/raft.ts';
import type { Log } from '../storage/log.ts';
import type { Uncommitted } from './uncommitted.ts';

/**
 * Whether a replica takes entries from its leader: its disk is neither too slow nor full. After a start it does not know what is
 * committed, and without that nothing can be deleted. So until then it takes entries on a full disk too, as far as the log
 * finds room (storage/disk/reserve.ts).
 */
export function hasRoomForEntries(log: Log, raft: Raft, uncommitted: Uncommitted): boolean {
  if (uncommitted.isDiskBehind(raft.role === 'leader')) return false;
  if (log.obstacle === undefined) return true;
  return !log.isWaiting && isSamePosition(raft.commitIndex, raft.base.position);
}
