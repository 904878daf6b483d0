/**
 * A leader's replication progress for one peer, which is in one of three states.
 *
 * `probe` sends one AppendEntries at a time to find where the logs agree. A success at or above
 * nextIndex leads to `replicate`. If the leader's log has no position that can serve as
 * prevLogIndex, the next state is `catch-up`.
 *
 * `replicate` pipelines entries within a window of bytes. A rejection above matchIndex, or a
 * disconnect, leads back to `probe`.
 *
 * `catch-up` sends InstallSnapshot once per election timeout. When matchIndex reaches the start of
 * the leader's log, the next state is `replicate`.
 */
import { invariant } from '../base/invariant.ts';
import type { NodeId } from '../model/ids.ts';
import type { ReplicaId } from '../model/log-entry.ts';
import { isAtOrBefore, isBefore, later, ORIGIN, type Position } from '../model/log-position.ts';
import type { LogRange } from './raft-log.ts';

export type Progress = Probe | Replicate | { readonly kind: 'catch-up'; ticksSinceSent: number };

export interface Probe {
  readonly kind: 'probe';
  readonly nextIndex: Position;
  /**
   * True while a probe is waiting for its response. At most one probe is in flight. Until the
   * response arrives, each heartbeat resends the probe without its entries.
   */
  isOutstanding: boolean;
  /** The range of log entries that was sent in the probe that is awaiting a response. */
  carried: LogRange | undefined;
}

export interface Replicate {
  readonly kind: 'replicate';
  nextIndex: Position;
  /**
   * The ranges of entries that were sent but not acknowledged yet, oldest first. All of them end
   * above matchIndex, and the last one ends at nextIndex.
   */
  readonly inflight: LogRange[];
  inflightBytes: number;
  ticksWithoutProgress: number;
}

/**
 * Lasts from when the leader goes back until the peer acknowledges an entry that it lacked. Requests
 * from before may still be on their way, and the peer will reject each. Resending a window for each
 * would multiply the traffic, so one message is in flight, and only a loss check can show it lost.
 */
export interface Recovery {
  /** Where the peer's log is thought to end. */
  readonly from: Position;
  hasCheckedForLoss: boolean;
}

export interface Peer {
  readonly nodeId: NodeId;
  /**
   * The directory id of the peer's replica. A replica that was re-created on the same broker has a
   * different id, and counts as a different peer.
   */
  readonly directoryId: ReplicaId['directoryId'];
  /** True for a voter, and false for a learner. */
  isVoter: boolean;
  /**
   * The highest position up to which the peer's log is durable and matches the leader's log. It
   * never decreases.
   */
  matchIndex: Position;
  progress: Progress;
  recovery: Recovery | undefined;
  /**
   * The highest commit index that this peer can have learned from the leader's messages. For
   * example, if a message carries commit index 10 but its entries end at 7, the peer can only
   * commit up to 7, so the message counts as 7.
   */
  commitSent: Position;
  /**
   * The number of non-empty AppendEntries messages sent to this peer in the current heartbeat
   * interval.
   */
  sentSinceHeartbeat: number;
  /**
   * The number of ticks since the peer last responded. Infinity if it has not responded in this
   * term.
   */
  ticksSinceContact: number;
  /**
   * The number of ticks since the follower last had every entry in the leader's log. Infinity if it
   * has never caught up.
   */
  ticksSinceCaughtUp: number;
  /**
   * An earlier end position of the leader's log, and how many ticks ago it was recorded. This is
   * used to compute `ticksSinceCaughtUp`. For example, suppose that the log ended at offset 100
   * three ticks ago. If the peer reaches offset 100 now, it is at most three ticks behind.
   */
  readonly target: { position: Position; ticks: number };
  /** How long the peer took to reach the previous `target`, which shows how fast its disk is. */
  roundTicks: number;
  /** The latest ReadIndex round that the peer confirmed. */
  readContextAcked: number;
  /**
   * How many more bytes of entries may be sent to this peer. It can be negative after a large
   * entry. Only learners are limited, and undefined means no limit.
   */
  allowance: number | undefined;
  /** The total size of the entries that the peer has acknowledged in the `replicate` state. */
  copiedBytes: number;
  /**
   * True if the peer rejected the last idle heartbeat, which is the lightweight heartbeat of an
   * idle Raft group (idle-heartbeat.ts). The next heartbeat is then a regular AppendEntries, and
   * its response clears this flag.
   */
  refusedBeat: boolean;
  /** True if the peer's disk is full (disk-backpressure.ts). */
  lacksRoom: boolean;
}

export function newPeer({ nodeId, directoryId }: ReplicaId, logEnd: Position): Peer {
  return {
    nodeId,
    directoryId,
    isVoter: false,
    matchIndex: ORIGIN,
    progress: probeFrom(logEnd),
    recovery: undefined,
    commitSent: ORIGIN,
    sentSinceHeartbeat: 0,
    ticksSinceContact: Infinity,
    ticksSinceCaughtUp: Infinity,
    target: { position: logEnd, ticks: 0 },
    roundTicks: 0,
    readContextAcked: 0,
    allowance: undefined,
    copiedBytes: 0,
    refusedBeat: false,
    lacksRoom: false,
  };
}

export function probeFrom(nextIndex: Position): Probe {
  return { kind: 'probe', nextIndex, isOutstanding: false, carried: undefined };
}

export function goBack(peer: Peer, nextIndex: Position, peerLogEnd = nextIndex): void {
  peer.progress = probeFrom(nextIndex);
  peer.recovery = { from: later(nextIndex, peerLogEnd), hasCheckedForLoss: false };
}

/**
 * Creates the `replicate` state for a follower whose log matches up to `matchIndex`. `sent` is the
 * range of entries that the last probe carried. If the follower has not acknowledged that whole
 * range yet, the range counts as in flight and is not sent again.
 */
export function replicateFrom(matchIndex: Position, sent: LogRange | undefined): Replicate {
  const isInFlight = sent !== undefined && isBefore(matchIndex, sent.end);
  return {
    kind: 'replicate',
    nextIndex: isInFlight ? sent.end : matchIndex,
    inflight: isInFlight ? [sent] : [],
    inflightBytes: isInFlight ? sent.bytes : 0,
    ticksWithoutProgress: 0,
  };
}

export function noteSent(progress: Replicate, sent: LogRange): void {
  invariant(isBefore(progress.nextIndex, sent.end), 'what is sent ends above nextIndex');
  progress.inflight.push(sent);
  progress.inflightBytes += sent.bytes;
  progress.nextIndex = sent.end;
}

/**
 * Removes the entries up to `matchIndex` from the in-flight list, and returns their total size in
 * bytes.
 */
export function noteAcknowledged(progress: Replicate, matchIndex: Position): number {
  const before = progress.inflightBytes;
  while (progress.inflight.length > 0 && isAtOrBefore(progress.inflight[0]!.end, matchIndex)) {
    progress.inflightBytes -= progress.inflight.shift()!.bytes;
  }
  progress.nextIndex = later(progress.nextIndex, matchIndex);
  progress.ticksWithoutProgress = 0;
  return before - progress.inflightBytes;
}

/**
 * Returns nextIndex for display. A peer that is being sent a snapshot (`catch-up`) has none, so the
 * start of the leader's log (`base`) is returned.
 */
export function nextIndexOf(progress: Progress, base: Position): Position {
  return progress.kind === 'catch-up' ? base : progress.nextIndex;
}

/**
 * Updates `ticksSinceCaughtUp`, which is how long ago the peer was last caught up with the leader's
 * log. Called once per tick, and whenever the peer's matchIndex or the leader's log end might have
 * changed.
 */
export function noteCaughtUp(peer: Peer, logEnd: Position): void {
  if (!isAtOrBefore(peer.target.position, peer.matchIndex)) return;
  const isAtEnd = isAtOrBefore(logEnd, peer.matchIndex);
  peer.ticksSinceCaughtUp = isAtEnd ? 0 : Math.min(peer.ticksSinceCaughtUp, peer.target.ticks);
  peer.target.position = logEnd;
  peer.target.ticks = 0;
}
