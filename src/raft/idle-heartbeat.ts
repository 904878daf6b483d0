/**
 * Heartbeats of idle Raft groups. If a follower has all entries and knows that they are committed,
 * the leader sends it an idle heartbeat (a "beat" on the wire) instead of an empty AppendEntries.
 * The host combines the idle heartbeats of all Raft groups into one message per broker, so an idle
 * group costs almost nothing.
 *
 * An idle heartbeat only confirms that the leader is still alive in the same term. It resets
 * timers, and affects neither the log nor the commit index. The follower rejects it if the leader,
 * term or commit index is not what the follower expects. The leader's next heartbeat is then a
 * regular AppendEntries.
 */
import type { NodeId, Term } from '../model/ids.ts';
import { isBefore, isSamePosition, type Position } from '../model/log-position.ts';
import { noteCaughtUp, type Peer } from './follower-progress.ts';
import { isHardStateDurable, isResetting, type Leader, type RaftState } from './state.ts';

/**
 * True if the leader may send this follower an idle heartbeat. The follower must have all entries
 * and know that they are committed, and must have accepted the last idle heartbeat. No read may be
 * waiting for a leadership confirmation.
 */
export function isQuiet(raft: RaftState, leader: Leader, peer: Peer): boolean {
  const { log, commitIndex } = raft;
  return (
    raft.settings.usesIdleHeartbeats &&
    !peer.refusedBeat &&
    !isSpaceProbeDue(raft, leader, peer) &&
    peer.progress.kind === 'replicate' &&
    isSamePosition(commitIndex, log.lastPosition) &&
    isSamePosition(peer.matchIndex, commitIndex) &&
    isSamePosition(peer.commitSent, commitIndex) &&
    leader.reads.waiting.length === 0 &&
    leader.reads.rounds.length === 0 &&
    raft.transfer === undefined
  );
}

/**
 * True if the leader should ask this follower whether its disk is still full. A follower reports
 * when it has space again, but that message might be lost. So the leader asks once per election
 * timeout, with a regular heartbeat.
 */
function isSpaceProbeDue({ settings }: RaftState, leader: Leader, peer: Peer): boolean {
  return (
    peer.lacksRoom && leader.ticksAsLeader % settings.electionTicksMax < settings.heartbeatTicks
  );
}

export function sendIdleHeartbeat(raft: RaftState, peer: Peer): void {
  const { currentTerm: term, commitIndex } = raft;
  raft.outbox.emit({ kind: 'send-beat', to: peer.nodeId, term, commitIndex });
}

/**
 * Runs on the follower. Returns whether it accepts the idle heartbeat, which then counts as contact
 * with the leader.
 */
export function handleIdleHeartbeat(
  raft: RaftState,
  from: NodeId,
  term: Term,
  commitIndex: Position,
): boolean {
  const { role } = raft;
  if (role.kind !== 'follower' || role.leader !== from || raft.currentTerm !== term) return false;
  if (isResetting(raft) || isBefore(raft.commitIndex, commitIndex)) return false;
  // Reject the idle heartbeat if the disk has filled up or recovered since the last report, because
  // only an AppendEntries response can report that to the leader.
  if (role.reportedHasSpace !== raft.hasRoom) return false;
  // Reject the idle heartbeat until the current term and vote are durable, because a follower must
  // not respond in a term that it has not persisted.
  if (!isHardStateDurable(raft)) return false;
  role.ticksSinceContact = 0;
  raft.electionTicksElapsed = 0;
  return true;
}

/**
 * Runs on the leader, with the follower's response to an idle heartbeat. A response for another
 * term is ignored.
 */
export function idleHeartbeatAcked(
  raft: RaftState,
  from: NodeId,
  term: Term,
  hasAgreed: boolean,
): void {
  const { role } = raft;
  if (role.kind !== 'leader' || raft.currentTerm !== term) return;
  const peer = role.peers.get(from);
  if (peer === undefined) return;
  peer.refusedBeat = !hasAgreed;
  if (!hasAgreed) return;
  peer.ticksSinceContact = 0;
  noteCaughtUp(peer, raft.log.lastPosition);
}
