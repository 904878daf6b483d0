/**
 * ReadIndex (dissertation 6.4): before a leader serves a read, it confirms with a majority that it
 * is still the leader. The confirmation does not rely on clocks. One confirmation round covers all
 * waiting reads, and at most one round starts per tick.
 *
 * A new leader does not know the commit index until the first entry of its term is committed, so
 * reads wait until then.
 */
import type { RaftState } from './state.ts';
import { isServing } from './state.ts';
import { isQuorum, isSameReplica } from './quorum.ts';
import { sendHeartbeats } from './send-append-entries.ts';

/** Above this number of waiting reads, new ones are rejected; the caller retries. */
const READS_WAITING_MAX = 10_000;

export function readRequested(raft: RaftState, id: number): void {
  const { role } = raft;
  if (role.kind !== 'leader' || role.reads.waiting.length >= READS_WAITING_MAX) {
    raft.outbox.emit({ kind: 'read-refused', ids: [id] });
    return;
  }
  role.reads.waiting.push(id);
}

/**
 * Sends heartbeats to confirm this server's leadership for all waiting reads. At most one such
 * round starts per tick. `drain()` in raft-node.ts calls this function.
 */
export function startReadRound(raft: RaftState): void {
  const { role } = raft;
  if (role.kind !== 'leader' || !isServing(raft)) return;
  const { reads } = role;
  if (reads.waiting.length === 0 || reads.hasStartedThisTick) return;
  reads.lastContext += 1;
  reads.rounds.push({
    context: reads.lastContext,
    ids: reads.waiting,
    readIndex: raft.commitIndex,
  });
  reads.waiting = [];
  reads.hasStartedThisTick = true;
  sendHeartbeats(raft, role);
  confirmReads(raft);
}

/**
 * Completes the ReadIndex rounds that a majority has acknowledged. An acknowledgment of a later
 * round also counts for the earlier ones. A single voter is a majority by itself.
 */
export function confirmReads(raft: RaftState): void {
  const { role, log, settings } = raft;
  if (role.kind !== 'leader') return;
  const { reads, peers } = role;
  for (let round = reads.rounds[0]; round !== undefined; round = reads.rounds[0]) {
    const { context, ids, readIndex } = round;
    const isConfirmed = isQuorum(
      log.configuration,
      (replica) =>
        isSameReplica(replica, settings.self) ||
        (peers.get(replica.nodeId)?.readContextAcked ?? 0) >= context,
    );
    if (!isConfirmed) return;
    reads.rounds.shift();
    raft.outbox.emit({ kind: 'read-confirmed', ids, readIndex });
  }
}
