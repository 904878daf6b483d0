/** What happens on each tick: timeouts, heartbeats and retransmissions. */
import type { NodeId } from '../model/ids.ts';
import { isBefore } from '../model/log-position.ts';
import { checkForLoss, sendCommit, sendHeartbeat, sendSnapshot } from './send-append-entries.ts';
import { acknowledge } from './handle-append-entries-request.ts';
import { isQuiet, sendIdleHeartbeat } from './idle-heartbeat.ts';
import { offerLeadership, sendTimeoutNowIfCaughtUp, tickTransfer } from './leadership-transfer.ts';
import { noteCaughtUp, probeFrom, type Peer } from './follower-progress.ts';
import { isQuorum, isSameReplica } from './quorum.ts';
import { timeout } from './request-vote.ts';
import { becomeFollower } from './role-transitions.ts';
import {
  hasRecentContact,
  isDiskStalled,
  isHardStateDurable,
  isResetting,
  type Leader,
  type RaftState,
} from './state.ts';

/** A leader steps down if its disk is silent for this many times as long as its followers need to sync. */
const STALL_FACTOR = 4;
/**
 * The factor of a candidate's timeout, by the number of its elections that have timed out. It rises
 * steeply, because each attempt costs a slow voter two more syncs.
 */
const BACKOFF = [1, 4, 8] as const;
/** A sync that took longer than this many election timeouts was a stall, and says little about other disks. */
const SYNC_ELECTIONS_MAX = 4;

export function tick(raft: RaftState, isHeartbeatDue: boolean): void {
  const isWriting = isBefore(raft.durable, raft.log.lastPosition);
  raft.ticksSinceDiskProgress = isWriting ? raft.ticksSinceDiskProgress + 1 : 0;
  if (!raft.hasRoom) raft.ticksWithoutSpace += 1;
  tickTransfer(raft);
  if (raft.role.kind === 'leader') tickLeader(raft, raft.role, isHeartbeatDue);
  else tickElectionTimer(raft);
}

/**
 * Advances the election timer, and handles the election timeout when the timer expires (Raft 5.2).
 */
function tickElectionTimer(raft: RaftState): void {
  if (raft.role.kind === 'follower') raft.role.ticksSinceContact += 1;
  // No message leaves until the term and vote are durable, so nobody can have responded yet.
  if (!isHardStateDurable(raft)) {
    raft.hardStateWriteTicks += 1;
    return;
  }
  raft.electionTicksElapsed += 1;
  if (raft.electionTicksElapsed < timeoutTicks(raft)) return;
  if (raft.role.kind === 'candidate') raft.electionsTimedOut += 1;
  timeout(raft, 'election-timeout');
}

/**
 * Returns the election timeout. While an election is under way, it allows for the voters' disks:
 * each voter must sync its vote, perhaps behind a sync that is in progress. This server assumes
 * that their disks are as slow as its own. If they are slower, the candidate's backoff covers that.
 */
function timeoutTicks(raft: RaftState): number {
  const { role, electionTicks } = raft;
  const syncTicks = Math.min(raft.hardStateWriteTicks, SYNC_ELECTIONS_MAX * electionTicks);
  if (role.kind === 'candidate') {
    const backoff = BACKOFF[Math.min(raft.electionsTimedOut, BACKOFF.length - 1)]!;
    return electionTicks * backoff + 2 * syncTicks;
  }
  const awaitsLeader = role.kind === 'follower' && role.leader === undefined;
  return awaitsLeader ? electionTicks + 2 * syncTicks : electionTicks;
}

function tickLeader(raft: RaftState, leader: Leader, isHeartbeatDue: boolean): void {
  leader.ticksAsLeader += 1;
  leader.reads.hasStartedThisTick = false;
  for (const peer of leader.peers.values()) tickPeer(raft, peer);
  const reason = reasonToStepDown(raft, leader);
  if (reason !== undefined) {
    becomeFollower(raft, undefined, reason);
    return;
  }
  offerLeadership(raft, leader);
  for (const peer of leader.peers.values()) {
    repeatSnapshot(raft, peer);
    checkForLoss(raft, peer);
    if (isHeartbeatDue) heartbeat(raft, leader, peer);
    else if (raft.settings.sendsCommitsEagerly) sendCommit(raft, peer);
  }
  if (isHeartbeatDue) sendTimeoutNowIfCaughtUp(raft);
}

function heartbeat(raft: RaftState, leader: Leader, peer: Peer): void {
  if (isQuiet(raft, leader, peer)) sendIdleHeartbeat(raft, peer);
  else if (!isBusy(raft, leader, peer)) sendHeartbeat(raft, leader, peer);
  peer.sentSinceHeartbeat = 0;
}

/**
 * True if the heartbeat to this peer can be skipped, because the peer is already receiving entries
 * and responding to them.
 *
 * If the entries stop just as a heartbeat is skipped, the peer hears nothing for up to two
 * heartbeat intervals. That gap must not trigger an election. So heartbeats are skipped only if the
 * election timeout is at least four intervals.
 */
function isBusy({ settings }: RaftState, leader: Leader, peer: Peer): boolean {
  return (
    peer.sentSinceHeartbeat > 1 &&
    peer.ticksSinceContact < settings.heartbeatTicks &&
    peer.progress.kind === 'replicate' &&
    !peer.lacksRoom &&
    leader.reads.rounds.length === 0 &&
    !settings.sendsCommitsEagerly &&
    4 * settings.heartbeatTicks <= settings.electionTicksMin
  );
}

function tickPeer(raft: RaftState, peer: Peer): void {
  peer.ticksSinceContact += 1;
  peer.ticksSinceCaughtUp += 1;
  peer.target.ticks += 1;
  noteCaughtUp(peer, raft.log.lastPosition);
  if (peer.progress.kind === 'replicate') peer.progress.ticksWithoutProgress += 1;
  if (peer.progress.kind === 'catch-up') peer.progress.ticksSinceSent += 1;
}

/**
 * Returns why the leader must step down, or undefined if it need not.
 *
 * CheckQuorum (dissertation 6.2): a leader steps down if it has not heard from a majority for an
 * election timeout. It cannot commit, and must not keep clients or followers waiting. A leader also
 * steps down if its own disk has stopped responding while others have not. If its disk is merely full, it keeps serving
 * reads and offers to transfer leadership instead (leadership-transfer.ts).
 */
function reasonToStepDown(raft: RaftState, leader: Leader): string | undefined {
  const { log, settings } = raft;
  if (isDiskStalled(raft) && raft.hasRoom && isOutpaced(raft, leader)) return 'disk-stalled';
  const hasQuorumContact = isQuorum(log.configuration, (replica) => {
    if (isSameReplica(replica, settings.self)) return true;
    return hasRecentContact(raft, leader, leader.peers.get(replica.nodeId));
  });
  return hasQuorumContact ? undefined : 'quorum-lost';
}

/**
 * True if a majority without the leader has synced more than the leader, on much faster disks. If
 * all disks are slow, an election would only add several slow syncs.
 */
function isOutpaced(raft: RaftState, leader: Leader): boolean {
  return isQuorum(raft.log.configuration, ({ nodeId }) => {
    const peer = leader.peers.get(nodeId);
    if (peer === undefined || !isBefore(raft.durable, peer.matchIndex)) return false;
    const syncTicks = Math.max(peer.roundTicks, peer.target.ticks);
    return STALL_FACTOR * syncTicks <= raft.ticksSinceDiskProgress;
  });
}

function repeatSnapshot(raft: RaftState, peer: Peer): void {
  const { progress } = peer;
  if (progress.kind !== 'catch-up') return;
  if (progress.ticksSinceSent < raft.settings.electionTicksMax) return;
  progress.ticksSinceSent = 0;
  sendSnapshot(raft, peer.nodeId);
}

/**
 * Counts a peer as heard from while its heartbeats are queued behind records on a saturated link.
 * A follower also responds as if a heartbeat had arrived, or its leader would lose its quorum.
 */
export function peerDelayed(raft: RaftState, nodeId: NodeId): void {
  const { role } = raft;
  if (role.kind === 'leader') {
    const peer = role.peers.get(nodeId);
    if (peer !== undefined && peer.ticksSinceContact !== Infinity) peer.ticksSinceContact = 0;
  }
  if (role.kind !== 'follower' || role.leader !== nodeId) return;
  if (role.ticksSinceContact === Infinity) return;
  role.ticksSinceContact = 0;
  raft.electionTicksElapsed = 0;
  if (!isResetting(raft)) acknowledge(raft, nodeId, 0);
}

/**
 * Handles a closed connection to a peer. If the peer was the leader, it has probably died. This
 * server then stops treating the leader as alive, and shortens its election timer to less than half
 * the minimum election timeout. The timers stay staggered, so that the followers do not campaign
 * together. PreVote makes a wrong guess harmless.
 *
 * If this server is the leader, the messages in flight to the peer are lost, and the next heartbeat
 * probes the peer again.
 */
export function peerDisconnected(raft: RaftState, nodeId: NodeId): void {
  const { role } = raft;
  if (role.kind === 'leader') {
    const peer = role.peers.get(nodeId);
    if (peer) peer.recovery = undefined;
    if (peer?.progress.kind === 'replicate') {
      peer.progress = { ...probeFrom(peer.matchIndex), isOutstanding: true };
    }
  }
  if (role.kind !== 'follower' || role.leader !== nodeId) return;
  role.ticksSinceContact = Infinity;
  const shortened = raft.electionTicksElapsed + shortElectionTicks(raft, nodeId);
  raft.electionTicks = Math.min(raft.electionTicks, shortened);
  raft.settings.trace?.({
    mark: 'peer-disconnected/leader',
    text: `the connection to leader ${nodeId} closed -> campaign soon`,
  });
}

/**
 * Returns the shortened election timeout of a follower that has lost its connection to the leader.
 *
 * All followers see that connection close at the same moment, and would split the vote if they
 * campaigned together. So the time up to half of `electionTicksMin` is divided into one slot per
 * follower, and each follower picks a random time in its own slot. A small gap between the slots
 * gives votes time to arrive.
 *
 * The slots follow the order of the voter list, starting after the leader. Partitions with
 * differently ordered voter lists therefore elect different new leaders.
 */
function shortElectionTicks(raft: RaftState, leader: NodeId): number {
  const { electionTicksMin, electionTicksMax, drawElectionTicks, self } = raft.settings;
  const { voters } = raft.log.configuration;
  const ownIndex = voters.findIndex((voter) => isSameReplica(voter, self));
  const leaderIndex = voters.findIndex((voter) => voter.nodeId === leader);
  const survivors = Math.max(1, voters.length - 1);
  const rank = Math.max(0, (ownIndex - leaderIndex - 1 + voters.length) % voters.length);
  const width = electionTicksMin / 2 / survivors;
  const share =
    (drawElectionTicks() - electionTicksMin) / Math.max(1, electionTicksMax - electionTicksMin);
  return 1 + Math.floor(rank * width + share * Math.max(0, width - SLOT_GAP_TICKS));
}

const SLOT_GAP_TICKS = 3;
