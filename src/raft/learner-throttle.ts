/**
 * Throttles replication to a learner. The Raft core has no clock, so the host periodically grants
 * an allowance: a number of bytes that the leader can send to the learner.
 *
 * Each newly appended entry raises the allowance by its own size, so only the copying of old
 * entries is throttled. Otherwise the learner could never catch up if producers wrote faster than
 * the throttle rate. Throttling new entries would gain little, because the learner receives them
 * unthrottled once it becomes a voter.
 */
import type { NodeId } from '../model/ids.ts';
import type { Peer } from './follower-progress.ts';
import type { RaftState } from './state.ts';

/**
 * The bytes that may be sent now: Infinity if there is no limit, zero or less if nothing may be
 * sent.
 */
export function copyBytesAllowed({ isVoter, allowance }: Peer): number {
  return isVoter || allowance === undefined ? Infinity : allowance;
}

/**
 * Deducts the sent bytes from the learner's allowance. An entry larger than the allowance is still
 * sent whole, and the learner then waits longer for the next one.
 */
export function noteCopied(peer: Peer, bytes: number): void {
  if (peer.allowance !== undefined) peer.allowance -= bytes;
}

export function copyAllowed(raft: RaftState, to: NodeId, bytes: number | undefined): void {
  if (raft.role.kind !== 'leader') return;
  const peer = raft.role.peers.get(to);
  if (peer === undefined || peer.isVoter) return;
  peer.allowance = bytes === undefined ? undefined : (peer.allowance ?? 0);
  if (bytes !== undefined) add(raft, peer, bytes);
}

export function entryAppended(raft: RaftState, bytes: number): void {
  if (raft.role.kind !== 'leader') return;
  for (const peer of raft.role.peers.values()) {
    if (!peer.isVoter && peer.allowance !== undefined) add(raft, peer, bytes);
  }
}

/**
 * Adds to the number of bytes that may be sent to a throttled learner. Unused allowance accumulates
 * only up to the limit on bytes in flight to one follower.
 */
function add({ settings }: RaftState, peer: Peer, bytes: number): void {
  peer.allowance = Math.min((peer.allowance ?? 0) + bytes, settings.inflightBytesMax);
}
