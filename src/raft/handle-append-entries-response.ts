/** How a leader handles a response to AppendEntries (Raft 5.3). */
import type { NodeId } from '../model/ids.ts';
import {
  isBefore,
  isSamePosition,
  later,
  showPosition,
  type Position,
} from '../model/log-position.ts';
import { advanceCommitIndex } from './advance-commit-index.ts';
import { becomeCatchUp } from './send-append-entries.ts';
import { sendTimeoutNowIfCaughtUp } from './leadership-transfer.ts';
import type { AppendEntriesResponse } from './messages.ts';
import {
  goBack,
  noteAcknowledged,
  noteCaughtUp,
  replicateFrom,
  type Peer,
} from './follower-progress.ts';
import { confirmReads } from './read-index.ts';
import type { RaftState } from './state.ts';

type Rejection = Extract<AppendEntriesResponse['result'], { kind: 'rejected' }>;

/**
 * The response must have the current term. Responses from older terms have already been dropped
 * (TLA+: DropStaleResponse).
 */
export function handleAppendEntriesResponse(
  raft: RaftState,
  from: NodeId,
  response: AppendEntriesResponse,
): void {
  const { role } = raft;
  if (role.kind !== 'leader') return;
  const peer = role.peers.get(from);
  if (peer === undefined) return;
  peer.ticksSinceContact = 0;
  peer.refusedBeat = false;
  peer.lacksRoom = response.lacksRoom === true;
  const { result } = response;
  if (result.kind === 'success') handleSuccess(raft, peer, result.matchIndex);
  else handleRejection(raft, peer, result);
  peer.readContextAcked = Math.max(peer.readContextAcked, response.readContext);
  confirmReads(raft);
}

function handleSuccess(raft: RaftState, peer: Peer, matchIndex: Position): void {
  const { log } = raft;
  if (isBefore(log.lastPosition, matchIndex)) {
    raft.settings.trace?.({
      mark: 'append-entries-response/beyond-log',
      text: `${peer.nodeId} acknowledges ${showPosition(matchIndex)}, beyond the log -> ignore`,
    });
    return;
  }
  const hasGrown = isBefore(peer.matchIndex, matchIndex);
  peer.matchIndex = later(peer.matchIndex, matchIndex);
  if (hasGrown && !isBefore(matchIndex, peer.target.position)) peer.roundTicks = peer.target.ticks;
  if (peer.recovery && isBefore(peer.recovery.from, peer.matchIndex)) peer.recovery = undefined;
  noteCaughtUp(peer, log.lastPosition);
  const { progress } = peer;
  if (progress.kind === 'replicate') {
    if (hasGrown) peer.copiedBytes += noteAcknowledged(progress, peer.matchIndex);
  } else {
    const goal = progress.kind === 'probe' ? progress.nextIndex : log.base.position;
    if (!isBefore(peer.matchIndex, later(goal, log.base.position))) {
      const carried = progress.kind === 'probe' ? progress.carried : undefined;
      peer.progress = replicateFrom(peer.matchIndex, carried);
      raft.settings.trace?.({
        mark: 'append-entries-response/replicate',
        text: `${peer.nodeId} agrees up to ${showPosition(peer.matchIndex)} -> replicate`,
      });
    }
  }
  if (!hasGrown) return;
  advanceCommitIndex(raft);
  sendTimeoutNowIfCaughtUp(raft);
}

function handleRejection(raft: RaftState, peer: Peer, refused: Rejection): void {
  const { log } = raft;
  const { progress } = peer;
  if (progress.kind === 'replicate' && isBefore(peer.matchIndex, refused.prevLogIndex)) {
    const isLatest = isSamePosition(refused.prevLogIndex, progress.nextIndex);
    if (peer.recovery && !(peer.recovery.hasCheckedForLoss && isLatest)) {
      raft.settings.trace?.({
        mark: 'append-entries-response/already-resent',
        text: `${peer.nodeId} refuses ${showPosition(refused.prevLogIndex)}, already resent -> ignore`,
      });
      return;
    }
    raft.settings.trace?.({
      mark: 'append-entries-response/lost',
      text: `${peer.nodeId} refuses ${showPosition(refused.prevLogIndex)} -> probe from match ${showPosition(peer.matchIndex)}`,
    });
    goBack(peer, peer.matchIndex, refused.hint.position);
    return;
  }
  const isOutstanding =
    progress.kind === 'probe' &&
    progress.isOutstanding &&
    isSamePosition(progress.nextIndex, refused.prevLogIndex) &&
    log.termAt(progress.nextIndex) === refused.prevLogTerm;
  if (!isOutstanding) return;
  backtrack(raft, peer, refused);
}

/**
 * Moves nextIndex back after a follower has rejected AppendEntries (Raft 5.3).
 *
 * The rejection carries a hint, such as position 40 and term 3. The leader then goes back to its
 * last entry that ends at or before 40 and has a term of 3 or lower. Finding the point where the
 * logs match therefore takes about one round trip per term, not one per entry.
 *
 * If the hint points into the middle of one of the leader's entries, it must be rounded down to the
 * start of that entry. Otherwise, the search might never end.
 */
function backtrack(raft: RaftState, peer: Peer, refused: Rejection): void {
  const { hint } = refused;
  const boundary = raft.log.greatestBoundary(hint);
  if (boundary === undefined) {
    becomeCatchUp(raft, peer);
    return;
  }
  // With a correct peer, the new probe position is always before the rejected one. This check keeps
  // a faulty peer from making the leader send the same request forever.
  if (!isBefore(boundary.position, refused.prevLogIndex)) return;
  raft.settings.trace?.({
    mark: 'append-entries-response/backtrack',
    text: `${peer.nodeId} refuses, hint ${showPosition(hint.position)}^${hint.term} -> probe ${showPosition(boundary.position)}^${boundary.term}`,
  });
  goBack(peer, boundary.position);
}
