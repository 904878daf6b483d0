/** Decides what is durable and what is committed (Raft 5.3, 5.4.2). */
import type { Term } from '../model/ids.ts';
import { isBefore, showPosition, type Position } from '../model/log-position.ts';
import { acknowledgeDurable } from './handle-append-entries-request.ts';
import { isSameReplica, quorumPosition } from './quorum.ts';
import { isResetting, moveCommitIndex, type RaftState } from './state.ts';

/**
 * Called when the log is synced up to `position`. `term` is the term of the entry that ended at
 * that position when it was written. If that entry has since been replaced, the notification is
 * ignored.
 */
export function persisted(raft: RaftState, position: Position, term: Term): void {
  const isOfThisLog = raft.log.isHandedOver(position) && raft.log.termAt(position) === term;
  if (!isOfThisLog || isResetting(raft)) {
    raft.settings.trace?.({
      mark: 'persisted/stale',
      text: `persisted ${showPosition(position)}^${term}, which is no longer in the log -> ignore`,
    });
    return;
  }
  raft.ticksSinceDiskProgress = 0;
  if (!isBefore(raft.durable, position)) return;
  raft.durable = position;
  raft.settings.trace?.({ mark: 'persisted', text: `persisted ${showPosition(position)}^${term}` });
  if (raft.role.kind === 'leader') advanceCommitIndex(raft);
  else acknowledgeDurable(raft);
}

/**
 * Raft, Figure 2: the commit index advances to the highest position that a majority has stored,
 * provided that its entry is from the leader's own term.
 *
 * Entries of earlier terms are never committed by counting replicas (Figure 8). The leader counts
 * itself only if it is a voter, and only for entries that it has synced to its own disk. Even a
 * single-member Raft group therefore commits an entry only after `persisted` has reported the sync.
 */
export function advanceCommitIndex(raft: RaftState): void {
  const position = committable(raft);
  if (position === undefined) return;
  raft.settings.trace?.({
    mark: 'commit',
    text: `a quorum is durable at ${showPosition(position)}^${raft.currentTerm} -> commit`,
  });
  moveCommitIndex(raft, position);
}

/**
 * Returns the position to which the commit index can advance, or undefined if it cannot advance.
 * invariants.ts also calls this after each Raft step, to check that no possible commit was missed.
 */
export function committable(raft: RaftState): Position | undefined {
  const { role, log, settings } = raft;
  if (role.kind !== 'leader') return undefined;
  const position = quorumPosition(log.configuration, (replica) =>
    isSameReplica(replica, settings.self)
      ? raft.durable
      : (role.peers.get(replica.nodeId)?.matchIndex ?? log.base.position),
  );
  const isOfOwnTerm = log.termAt(position) === raft.currentTerm;
  return isOfOwnTerm && isBefore(raft.commitIndex, position) ? position : undefined;
}
