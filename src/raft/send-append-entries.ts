/**
 * The leader's side of replication: decides what to send to each peer (Raft 5.3). It runs once each
 * time the host drains the Raft core's output, so that all entries proposed in one turn of the
 * event loop are sent together.
 */
import { isBefore, isSamePosition, later, earlier, type Position } from '../model/log-position.ts';
import type { NodeId } from '../model/ids.ts';
import { withEntries, type AppendEntriesRequest } from './messages.ts';
import { copyBytesAllowed, noteCopied } from './learner-throttle.ts';
import { goBack, nextIndexOf, noteSent, type Peer } from './follower-progress.ts';
import type { LogRange } from './raft-log.ts';
import { send, type Leader, type RaftState } from './state.ts';

/** Sends each peer as many entries as its replication state and its in-flight limit allow. */
export function replicate(raft: RaftState): void {
  if (raft.role.kind !== 'leader') return;
  for (const peer of raft.role.peers.values()) appendEntries(raft, peer);
}

function appendEntries(raft: RaftState, peer: Peer): void {
  const { log, settings } = raft;
  const { progress } = peer;
  if (progress.kind === 'probe' && !progress.isOutstanding) {
    if (!log.isReady(progress.nextIndex)) return;
    progress.isOutstanding = true;
    const bytesMax = Math.min(settings.appendBytesMax, copyBytesAllowed(peer));
    progress.carried = sendRange(raft, peer, progress.nextIndex, bytesMax);
    return;
  }
  if (progress.kind !== 'replicate') return;
  while (
    isBefore(progress.nextIndex, log.lastPosition) &&
    progress.inflight.length < (peer.recovery ? 1 : settings.inflightMessagesMax) &&
    progress.inflightBytes < settings.inflightBytesMax &&
    copyBytesAllowed(peer) > 0 &&
    log.isReady(progress.nextIndex)
  ) {
    const window = settings.inflightBytesMax - progress.inflightBytes;
    const bytesMax = Math.min(settings.appendBytesMax, window, copyBytesAllowed(peer));
    noteSent(progress, sendRange(raft, peer, progress.nextIndex, bytesMax)!);
    peer.sentSinceHeartbeat += 1;
  }
}

/**
 * Sends an empty AppendEntries to each peer. The message shows that the leader is alive, and
 * carries the commit index and the current ReadIndex round.
 *
 * If the leader is still probing for the point where a peer's log matches its own, the heartbeat
 * replaces the previous probe. In a recovery the peer is connected, so the probe's entries still count
 * as in flight: the heartbeat may only have overtaken them.
 */
export function sendHeartbeats(raft: RaftState, leader: Leader): void {
  for (const peer of leader.peers.values()) sendHeartbeat(raft, leader, peer);
}

export function sendHeartbeat(raft: RaftState, leader: Leader, peer: Peer): void {
  const { progress } = peer;
  if (progress.kind === 'probe') {
    progress.isOutstanding = true;
    if (!peer.recovery) progress.carried = undefined;
  }
  const prev =
    progress.kind === 'replicate' ? peer.matchIndex : nextIndexOf(progress, raft.log.base.position);
  sendEmpty(raft, peer, prev, leader.reads.rounds.length > 0 ? leader.reads.lastContext : 0);
}

/**
 * Sends the new commit index to a follower in an empty AppendEntries. If `sendsCommitsEagerly` is
 * set, this runs on each tick between heartbeats. Without it, the follower would learn the commit
 * index only with the next entries or the next heartbeat.
 */
export function sendCommit(raft: RaftState, peer: Peer): void {
  if (peer.progress.kind !== 'replicate') return;
  const learnable = earlier(raft.commitIndex, peer.matchIndex);
  if (isBefore(peer.commitSent, learnable)) sendEmpty(raft, peer, peer.matchIndex, 0);
}

/**
 * Detects lost AppendEntries requests. If entries have been in flight for a long time without an
 * acknowledgment, either they were lost or the follower's disk is slow.
 *
 * To find out which, the leader sends an empty AppendEntries at nextIndex. A rejection means that
 * entries were lost, and the leader starts probing for the end of the follower's log. If there is
 * no response, the check is repeated.
 */
export function checkForLoss(raft: RaftState, peer: Peer): void {
  const { progress } = peer;
  if (progress.kind !== 'replicate') return;
  if (progress.inflight.length === 0) progress.ticksWithoutProgress = 0;
  if (progress.ticksWithoutProgress < raft.settings.electionTicksMin) return;
  progress.ticksWithoutProgress = 0;
  if (peer.recovery) peer.recovery.hasCheckedForLoss = true;
  raft.settings.trace?.({
    mark: 'append-entries/loss-check',
    text: `no progress of ${peer.nodeId} -> ask whether it has all that was sent`,
  });
  sendEmpty(raft, peer, progress.nextIndex, 0);
}

export function entriesLost(raft: RaftState, to: NodeId): void {
  const peer = raft.role.kind === 'leader' ? raft.role.peers.get(to) : undefined;
  if (peer === undefined) return;
  const { progress } = peer;
  if (progress.kind === 'probe' && progress.carried) goBack(peer, progress.nextIndex);
  if (progress.kind === 'replicate' && progress.inflight.length > 0) goBack(peer, peer.matchIndex);
}

/** The peer needs entries from before the start of this log, so it must be sent a snapshot. */
export function becomeCatchUp(raft: RaftState, peer: Peer): void {
  peer.progress = { kind: 'catch-up', ticksSinceSent: 0 };
  raft.settings.trace?.({
    mark: 'append-entries/catch-up',
    text: `nothing to send to ${peer.nodeId} from -> catch-up from the base of the log`,
  });
  sendSnapshot(raft, peer.nodeId);
}

/**
 * Sends InstallSnapshot (Raft paper, section 7). There is no dedicated response message. The leader
 * knows that the follower no longer needs the snapshot once the follower's matchIndex reaches the
 * start of the leader's log.
 */
export function sendSnapshot(raft: RaftState, to: NodeId): void {
  raft.outbox.emit({ kind: 'send-snapshot', to, term: raft.currentTerm });
}

/**
 * Sends up to about `bytesMax` bytes of the entries after `from`, and returns the range that was
 * sent. If there are no such entries, or `bytesMax` is not positive, it sends an empty
 * AppendEntries request and returns undefined.
 */
function sendRange(
  raft: RaftState,
  peer: Peer,
  from: Position,
  bytesMax: number,
): LogRange | undefined {
  if (bytesMax <= 0 || isSamePosition(from, raft.log.lastPosition)) {
    sendEmpty(raft, peer, from, 0);
    return undefined;
  }
  const range = raft.log.boundaryAfter(from, bytesMax);
  const request = requestFrom(raft, from, 0);
  raft.outbox.emit({
    kind: 'send-entries',
    to: peer.nodeId,
    request,
    upTo: range.end,
    bytes: range.bytes,
  });
  noteCommitSent(raft, peer, range.end);
  noteCopied(peer, range.bytes);
  return range;
}

function sendEmpty(raft: RaftState, peer: Peer, prev: Position, readContext: number): void {
  send(raft, peer.nodeId, withEntries(requestFrom(raft, prev, readContext), []));
  noteCommitSent(raft, peer, prev);
}

function noteCommitSent(raft: RaftState, peer: Peer, end: Position): void {
  peer.commitSent = later(peer.commitSent, earlier(raft.commitIndex, end));
}

function requestFrom(
  raft: RaftState,
  prevLogIndex: Position,
  readContext: number,
): Omit<AppendEntriesRequest, 'entries'> {
  return {
    kind: 'append-entries',
    term: raft.currentTerm,
    prevLogIndex,
    prevLogTerm: raft.log.termAt(prevLogIndex)!,
    leaderCommit: raft.commitIndex,
    readContext,
  };
}
