/** Leadership transfer (dissertation 3.10): the leader stops taking proposals, brings the target up to date, and asks it to campaign. */
import type { NodeId } from '../model/ids.ts';
import { isAtOrBefore, isSamePosition, type Position } from '../model/log-position.ts';
import { appendConfiguration } from './membership.ts';
import { isQuorum, isSameReplica, isVoter, membersOf } from './quorum.ts';
import { endTransfer } from './role-transitions.ts';
import { followerSyncTicks, hasRecentContact, send, type Leader, type RaftState } from './state.ts';
import { timeoutForTransfer } from './request-vote.ts';

/**
 * A transfer waits for this many syncs in a row: two until the target has the whole log, one for its
 * own vote, and two for another vote.
 */
const TRANSFER_SYNCS = 5;

/** How long a transfer may take. */
export function transferTicks(raft: RaftState): number {
  const syncTicks = raft.role.kind === 'leader' ? followerSyncTicks(raft, raft.role) : 0;
  return Math.max(raft.settings.electionTicksMax, TRANSFER_SYNCS * syncTicks);
}

export function transferRequested(raft: RaftState, to: NodeId): void {
  const outcome = immediateOutcome(raft, to);
  if (outcome !== undefined) {
    raft.outbox.emit({ kind: 'transfer-ended', to, outcome });
    return;
  }
  raft.transfer = { to, ticksLeft: transferTicks(raft) };
  raft.settings.trace?.({ mark: 'transfer/begun', text: `transfer to ${to} -> no proposals` });
  sendTimeoutNowIfCaughtUp(raft);
}

/**
 * Transfers leadership away from a leader whose disk is full. Until another server can accept
 * writes, the leader stays in place and keeps serving reads.
 *
 * A follower might not know that its own disk is full until it tries to write. So the leader first
 * appends one more entry, and waits for a majority to sync it. It then picks the new leader
 * round-robin from the voters that have free space.
 */
export function offerLeadership(raft: RaftState, leader: Leader): void {
  if (raft.hasRoom || raft.transfer !== undefined || leader.isLeaving) return;
  const { log, settings, ticksWithoutSpace } = raft;
  const roundTicks = 2 * settings.electionTicksMax;
  const { spaceProbePosition } = leader;
  if (spaceProbePosition === undefined) {
    const isDue = ticksWithoutSpace % roundTicks === settings.electionTicksMax;
    if (!isDue || !majorityHasSpace(raft, leader) || !log.configurations.isLatestCommitted) return;
    appendConfiguration(raft, leader, log.configuration);
    leader.spaceProbePosition = log.lastPosition;
  } else if (haveSynced(raft, leader, spaceProbePosition)) {
    leader.spaceProbePosition = undefined;
    const able = [...leader.peers.values()].filter((peer) => peer.isVoter && !peer.lacksRoom);
    const next = able[Math.floor(ticksWithoutSpace / roundTicks) % able.length];
    if (next !== undefined) transferRequested(raft, next.nodeId);
  }
}

/**
 * True if enough followers have synced everything up to `position` to form a majority without this
 * leader.
 */
function haveSynced(raft: RaftState, leader: Leader, position: Position): boolean {
  return isQuorum(raft.log.configuration, ({ nodeId }) => {
    const peer = leader.peers.get(nodeId);
    return peer !== undefined && isAtOrBefore(position, peer.matchIndex);
  });
}

/**
 * Whether a majority of the voters has free disk space. Without that, a new leader could not commit
 * its term-start entry and would serve no requests at all.
 */
function majorityHasSpace(raft: RaftState, leader: Leader): boolean {
  return isQuorum(raft.log.configuration, (replica) => {
    if (isSameReplica(replica, raft.settings.self)) return raft.hasRoom;
    const peer = leader.peers.get(replica.nodeId);
    return peer?.lacksRoom === false && hasRecentContact(raft, leader, peer);
  });
}

/**
 * Sends TimeoutNow to the transfer target once it has the whole log. This is repeated with each
 * heartbeat, because the message may be lost.
 */
export function sendTimeoutNowIfCaughtUp(raft: RaftState): void {
  const { role, transfer, log } = raft;
  if (role.kind !== 'leader' || transfer === undefined) return;
  const peer = role.peers.get(transfer.to);
  if (peer === undefined || !isSamePosition(peer.matchIndex, log.lastPosition)) return;
  send(raft, transfer.to, { kind: 'timeout-now', term: raft.currentTerm });
}

export function handleTimeoutNowRequest(raft: RaftState, from: NodeId): void {
  if (raft.role.kind !== 'follower' || !raft.hasRoom) return;
  raft.settings.trace?.({ mark: 'timeout-now', text: `TimeoutNow from ${from} -> campaign` });
  timeoutForTransfer(raft);
}

/**
 * Abandons a leadership transfer at its deadline, so that the leader accepts proposals again. The
 * transfer target may still win an election afterwards, which is safe.
 */
export function tickTransfer(raft: RaftState): void {
  const { transfer } = raft;
  if (transfer === undefined) return;
  transfer.ticksLeft -= 1;
  if (transfer.ticksLeft <= 0) endTransfer(raft, 'timed-out');
}

function immediateOutcome(raft: RaftState, to: NodeId): 'done' | 'refused' | undefined {
  const { role, log, settings } = raft;
  if (role.kind !== 'leader' || raft.transfer !== undefined) return 'refused';
  if (to === settings.self.nodeId) return 'done';
  const target = membersOf(log.configuration).find(({ nodeId }) => nodeId === to);
  const isEligible = target !== undefined && isVoter(log.configuration, target);
  const isOfUse = role.peers.get(to)?.lacksRoom === false && majorityHasSpace(raft, role);
  return isEligible && isOfUse ? undefined : 'refused';
}
