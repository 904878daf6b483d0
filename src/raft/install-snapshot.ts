/**
 * InstallSnapshot (Raft paper, section 7): resets a follower's log so that it starts where the
 * leader's log starts.
 */
import { invariant } from '../base/invariant.ts';
import type { NodeId } from '../model/ids.ts';
import type { LogBase } from '../model/log-entry.ts';
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  later,
  showPosition,
} from '../model/log-position.ts';
import { acknowledge } from './handle-append-entries-request.ts';
import { becomeCatchUp } from './send-append-entries.ts';
import type { InstallSnapshotRequest } from './messages.ts';
import { follow } from './role-transitions.ts';
import { isResetting, moveCommitIndex, type RaftState } from './state.ts';

export function handleInstallSnapshotRequest(
  raft: RaftState,
  from: NodeId,
  request: InstallSnapshotRequest,
): void {
  follow(raft, from);
  const { role, log } = raft;
  invariant(role.kind === 'follower', 'a server that accepts a snapshot is a follower');
  if (role.resetting !== undefined) return;
  const { base } = request;
  const isCommitted = isAtOrBefore(base.position, raft.commitIndex);
  // Raft, section 7: a log that agrees with the snapshot at its position keeps its later entries.
  // This follower may already have acknowledged those entries.
  if (isCommitted || log.termAt(base.position) === base.term) {
    raft.settings.trace?.({
      mark: 'install-snapshot/kept',
      text: `the log has ${showPosition(base.position)}^${base.term} -> keep it`,
    });
    raft.verified = later(raft.verified, base.position);
    moveCommitIndex(raft, base.position);
    acknowledge(raft, from, 0);
    return;
  }
  raft.settings.trace?.({
    mark: 'install-snapshot/reset',
    text: `the log has no ${showPosition(base.position)}^${base.term} -> begin anew there`,
  });
  role.resetting = { base, term: raft.currentTerm };
  raft.outbox.resetLog(base, request.logStartOffset, request.state, request.deleted);
}

/**
 * Called when a log reset has finished, and the empty log that starts at `base` is durable. The
 * term and vote do not change.
 */
export function logReset(raft: RaftState, base: LogBase): void {
  const { role, log } = raft;
  invariant(role.kind === 'follower', 'only a follower resets its log');
  const { resetting } = role;
  invariant(resetting !== undefined, 'only a reset in progress can finish');
  invariant(isSamePosition(resetting.base.position, base.position), 'one reset at a time');
  log.reset(base);
  raft.durable = base.position;
  raft.verified = base.position;
  raft.ticksSinceDiskProgress = 0;
  role.resetting = undefined;
  moveCommitIndex(raft, base.position);
  const isTermUnchanged = resetting.term === raft.currentTerm;
  if (isTermUnchanged && role.leader !== undefined) acknowledge(raft, role.leader, 0);
}

/**
 * Called when the storage has deleted a committed and durable prefix of the log, so that the log
 * now starts at `base`. Peers that still needed those entries must be sent a snapshot.
 */
export function baseMoved(raft: RaftState, base: LogBase): void {
  // Ignore `base` while a log reset is in progress. The storage layer reported `base` before it
  // received the reset, and the reset will set a different log start.
  if (isResetting(raft)) return;
  invariant(isAtOrBefore(base.position, raft.commitIndex), 'only what is committed is dropped');
  invariant(isAtOrBefore(base.position, raft.durable), 'only what is durable is dropped');
  raft.log.moveBase(base);
  if (raft.role.kind !== 'leader') return;
  for (const peer of raft.role.peers.values()) {
    const { progress } = peer;
    const needsDropped =
      (progress.kind === 'probe' && isBefore(progress.nextIndex, base.position)) ||
      (progress.kind === 'replicate' && isBefore(peer.matchIndex, base.position));
    if (needsDropped) becomeCatchUp(raft, peer);
  }
}
