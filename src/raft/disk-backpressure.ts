/**
 * A server whose disk is full or far behind accepts no new entries, because they would pile up in
 * memory. It still takes part in everything that needs no log space: it receives heartbeats,
 * confirms reads, learns the commit position and votes. So a leader keeps its leadership and serves
 * reads even while all disks are full.
 */
import { isMarker } from '../model/compaction-gap-entry.ts';
import type { AppendEntriesRequest } from './messages.ts';
import type { RaftState } from './state.ts';

export function diskSpaceChanged(raft: RaftState, hasRoom: boolean): void {
  raft.hasRoom = hasRoom;
  raft.ticksWithoutSpace = 0;
  if (raft.role.kind === 'leader') raft.role.spaceProbePosition = undefined;
  // A change in disk space shows that the disk is responding, so reset the stall timer.
  raft.ticksSinceDiskProgress = 0;
  raft.settings.trace?.({
    mark: hasRoom ? 'room/found' : 'room/lacking',
    text: hasRoom ? 'the disk has room again' : 'the disk is full -> take no entries',
  });
}

/**
 * Removes the entries that this server has no disk space for from an AppendEntries request.
 *
 * If the disk is full, the request is cut off before its first entry that is not a Raft control
 * entry (a term start or a configuration). Control entries are still accepted because they are
 * small, and a new leader must be able to commit the first entry of its term.
 *
 * If no entries remain, the request acts as a heartbeat: it truncates nothing, and only its
 * prevLogIndex is checked.
 */
export function whatFits(raft: RaftState, request: AppendEntriesRequest): AppendEntriesRequest {
  if (raft.hasRoom) return request;
  const firstOther = request.entries.findIndex((entry) => !isMarker(entry));
  if (firstOther === -1) return request;
  return { ...request, entries: request.entries.slice(0, firstOther) };
}

/**
 * True if this follower has skipped entries because its disk is full, and has reported the full
 * disk and its log end to the leader.
 *
 * Because those entries are missing, later AppendEntries requests fail the log consistency check.
 * Rejecting the requests would only make the leader resend entries that the follower cannot store.
 * So the follower waits until it has space again before it tells the leader about the missing
 * entries.
 */
export function hasLeftOutEntries({ role, hasRoom }: RaftState): boolean {
  return !hasRoom && role.kind === 'follower' && role.reportedHasSpace === false;
}
