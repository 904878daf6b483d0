/**
 * Lets the host stop ticking an idle replica, which is called quiescing it. While a Raft group has
 * nothing to replicate, ticks and heartbeats only advance and reset timers, so they can be skipped.
 *
 * Before the replica handles any other event, the host tells it how many ticks it missed. The
 * replica then sets its timers as if it had been ticked all along.
 */
import type { NodeId } from '../model/ids.ts';
import { isBefore, isSamePosition } from '../model/log-position.ts';
import { isQuiet } from './idle-heartbeat.ts';
import { isHardStateDurable, isResetting, type Leader, type RaftState } from './state.ts';

/**
 * True if the replica has no pending work, so that a tick or a heartbeat would only update its
 * timers.
 */
export function isIdle(raft: RaftState): boolean {
  const { role, log } = raft;
  // A server with a full disk is never idle, because it needs ticks to notice when space is
  // available again.
  if (!raft.hasRoom) return false;
  if (raft.transfer !== undefined || isBefore(raft.durable, log.lastPosition)) return false;
  if (!isHardStateDurable(raft)) return false;
  if (role.kind === 'leader') return isIdleLeader(raft, role);
  return role.kind === 'follower' && role.ticksSinceContact === 0 && !isResetting(raft);
}

/** True if every follower is caught up and has responded to the latest heartbeats. */
function isIdleLeader(raft: RaftState, leader: Leader): boolean {
  const { reads, peers, isLeaving } = leader;
  if (isLeaving || reads.waiting.length > 0 || reads.rounds.length > 0) return false;
  if (!isSamePosition(raft.commitIndex, raft.log.lastPosition)) return false;
  for (const peer of peers.values()) {
    const hasRecentContact = peer.ticksSinceContact <= 2 * raft.settings.heartbeatTicks;
    if (!hasRecentContact || peer.lacksRoom || !isQuiet(raft, leader, peer)) return false;
  }
  return true;
}

/**
 * Advances the timers by the `ticks` that the replica missed while it was idle.
 *
 * The host keeps exchanging heartbeats on behalf of idle replicas, and those count as contact.
 * `ticksSinceIdleHeartbeat(peer)` returns the ticks since the last successful heartbeat between
 * this replica and `peer`.
 */
export function catchUpTimers(
  raft: RaftState,
  ticks: number,
  ticksSinceIdleHeartbeat: (peer: NodeId) => number,
): void {
  const { role } = raft;
  if (role.kind === 'leader') {
    role.ticksAsLeader += ticks;
    for (const peer of role.peers.values()) {
      peer.ticksSinceContact = Math.min(
        peer.ticksSinceContact + ticks,
        ticksSinceIdleHeartbeat(peer.nodeId),
      );
    }
  } else if (role.kind === 'follower' && role.leader !== undefined) {
    role.ticksSinceContact = Math.min(ticks, ticksSinceIdleHeartbeat(role.leader));
    raft.electionTicksElapsed = role.ticksSinceContact;
  }
}
