/**
 * The state of one server in one Raft group, using the names from Figure 2 of the Raft paper, and
 * the helper functions that all of Raft's rules share. Each rule is a function over this state, in
 * its own file.
 */
import type { NodeId, Term } from '../model/ids.ts';
import type { HardState, LogBase, ReplicaId } from '../model/log-entry.ts';
import { isBefore, type Position } from '../model/log-position.ts';
import type { FormerLeader } from './effects.ts';
import type { Message } from './messages.ts';
import type { RaftSettings } from './options.ts';
import { covers, type Outbox } from './outbox.ts';
import type { Peer } from './follower-progress.ts';
import type { RaftLog } from './raft-log.ts';

export interface RaftState {
  readonly settings: RaftSettings;
  readonly log: RaftLog;
  readonly outbox: Outbox;
  currentTerm: Term;
  votedFor: NodeId | undefined;
  /** The values of `currentTerm` and `votedFor` that are durable on disk. */
  persistedHardState: HardState;
  role: Role;
  /** Never decreases, and never exceeds the end of the log. */
  commitIndex: Position;
  /**
   * The position up to which this server's log is synced to disk. It advances when the storage
   * layer reports a completed sync (the 'persisted' input), and moves back when the log is
   * truncated. Installing a snapshot resets it to the snapshot's position.
   */
  durable: Position;
  /**
   * The position up to which this log is known to match the current leader's. It is not persisted,
   * and is reset to the very first log position (`ORIGIN`) in a new term.
   */
  verified: Position;
  /** Ticks since this server heard from the leader, granted a vote or started an election. */
  electionTicksElapsed: number;
  /**
   * The current election timeout in ticks, chosen at random. When the connection to the leader
   * closes, the timeout can be cut to less than `electionTicksMin`, so that the election starts
   * sooner.
   */
  electionTicks: number;
  /**
   * How long the current write of the term and vote has taken so far, or the previous one if they
   * are durable.
   */
  hardStateWriteTicks: number;
  /** How many of this server's candidacies have timed out since it last knew a leader. */
  electionsTimedOut: number;
  /**
   * The ticks since the disk last completed a write. Counted only while a log write is outstanding.
   */
  ticksSinceDiskProgress: number;
  /** False while the disk is full (disk-backpressure.ts). */
  hasRoom: boolean;
  ticksWithoutSpace: number;
  /**
   * The leadership transfer in progress. It is kept after this server steps down, until it hears
   * from a new leader.
   */
  transfer: Transfer | undefined;
}

/**
 * A server's Raft role, and the events that change it. The bottom arrow lists the reasons for
 * returning to the follower role.
 *
 *             timeout                 majority of pre-votes              majority of votes
 *   follower ─────────> pre-candidate ─────────────────────> candidate ─────────────────> leader
 *      ^  └──────── TimeoutNow (dissertation 3.10) ────────────^                             |
 *      └──── higher term, leader heard, election lost, quorum lost, disk stalled ────────────┘
 */
export type Role =
  | Follower
  | { readonly kind: 'pre-candidate'; readonly votes: Map<NodeId, boolean> }
  | {
      readonly kind: 'candidate';
      readonly votes: Map<NodeId, boolean>;
      readonly isLeadershipTransfer: boolean;
      /** Set if this server needs no votes (forced-election.ts). */
      readonly forced?: ForcedElection;
    }
  | Leader;

export interface ForcedElection {
  readonly voters: readonly ReplicaId[];
  /** If the log ends before this offset, the new leader skips to it. */
  readonly endOffsetMin: number;
}

export interface Follower {
  readonly kind: 'follower';
  readonly leader: NodeId | undefined;
  /**
   * Set while the log is being reset to start at `base`. Until that is done, the server does not
   * vote, campaign or acknowledge entries.
   */
  resetting: { readonly base: LogBase; readonly term: Term } | undefined;
  /**
   * The ticks since the last message from the leader. Infinity once the connection to the leader
   * has closed.
   */
  ticksSinceContact: number;
  /**
   * The highest match position (Raft's matchIndex) that this follower has reported to its current
   * leader.
   */
  acknowledged: Position;
  /**
   * Whether this server reported free disk space (`hasRoom`) in its latest success response.
   * Undefined until it has sent one to this leader.
   */
  reportedHasSpace: boolean | undefined;
}

export interface Leader {
  readonly kind: 'leader';
  /** The other members of the latest configuration. */
  peers: ReadonlyMap<NodeId, Peer>;
  /**
   * The end position of the first entry of this leader's term. The leader serves no requests until
   * that entry is committed.
   */
  readonly termStart: Position;
  ticksAsLeader: number;
  /** How long this leader waited for its votes, which is at least a round trip to a majority. */
  readonly voteTicks: number;
  /**
   * True if the committed configuration excludes this leader. It then accepts no proposals and
   * steps down (membership.ts).
   */
  isLeaving: boolean;
  /**
   * Set while a leader with a full disk prepares to transfer leadership. The leader appends a test
   * entry that ends at this position. Once a majority has synced that entry, those servers are
   * known to have disk space, and the transfer starts.
   */
  spaceProbePosition: Position | undefined;
  readonly reads: Reads;
}

/** The leader's state for linearizable reads with ReadIndex (Raft dissertation, section 6.4). */
export interface Reads {
  waiting: number[];
  rounds: ReadRound[];
  lastContext: number;
  hasStartedThisTick: boolean;
}

export interface ReadRound {
  readonly context: number;
  readonly ids: readonly number[];
  readonly readIndex: Position;
}

export interface Transfer {
  readonly to: NodeId;
  ticksLeft: number;
}

export function hardStateOf(raft: RaftState): HardState {
  return { currentTerm: raft.currentTerm, votedFor: raft.votedFor };
}

export function isHardStateDurable(raft: RaftState): boolean {
  return covers(raft.persistedHardState, raft);
}

export function persistHardState(raft: RaftState): void {
  raft.hardStateWriteTicks = 0;
  raft.outbox.persistHardState(hardStateOf(raft));
}

/** Sends the message now, or as soon as the current term and vote are durable. */
export function send(raft: RaftState, to: NodeId, message: Message): void {
  const needs = hardStateOf(raft);
  if (covers(raft.persistedHardState, needs)) raft.outbox.emit({ kind: 'send', to, message });
  else raft.outbox.withhold({ to, message, needs });
}

export function moveCommitIndex(raft: RaftState, to: Position): void {
  if (!isBefore(raft.commitIndex, to)) return;
  raft.commitIndex = to;
  raft.log.configurations.commit(to);
  raft.outbox.emit({ kind: 'commit-moved', commitIndex: to });
}

export function announceRole(raft: RaftState, reason: string, former?: FormerLeader): void {
  const role = raft.role.kind;
  raft.outbox.emit({
    kind: 'role-changed',
    role,
    term: raft.currentTerm,
    leader: leaderOf(raft),
    reason,
    ...(former === undefined ? {} : { former }),
  });
  raft.settings.trace?.({
    mark: `role/${role}`,
    text: `${reason} -> ${role}, term ${raft.currentTerm}`,
  });
}

export function leaderOf(raft: RaftState): NodeId | undefined {
  if (raft.role.kind === 'leader') return raft.settings.self.nodeId;
  return raft.role.kind === 'follower' ? raft.role.leader : undefined;
}

/**
 * Returns this follower's leader, and whether the connection to that leader is still open. It is
 * called just before the follower starts an election, so that the election history can show which
 * leader was lost.
 */
export function formerLeader({ role }: RaftState): FormerLeader | undefined {
  if (role.kind !== 'follower' || role.leader === undefined) return undefined;
  const connection = role.ticksSinceContact === Infinity ? 'closed' : 'open';
  return { nodeId: role.leader, connection };
}

export function isServing(raft: RaftState): boolean {
  return raft.role.kind === 'leader' && !isBefore(raft.commitIndex, raft.role.termStart);
}

export function isResetting(raft: RaftState): boolean {
  return raft.role.kind === 'follower' && raft.role.resetting !== undefined;
}

/**
 * How long the fastest voting follower takes to sync new entries, up to two election timeouts.
 * Limits that involve a follower's sync allow for this, because all disks may be slow.
 */
export function followerSyncTicks(raft: RaftState, leader: Leader): number {
  const { electionTicksMax } = raft.settings;
  const rounds = [...leader.peers.values()]
    .filter((peer) => peer.isVoter && peer.ticksSinceContact < electionTicksMax)
    .map((peer) => peer.roundTicks);
  return rounds.length === 0 ? 0 : Math.min(...rounds, 2 * electionTicksMax);
}

/**
 * True if the disk has not responded for a whole election timeout. Such a server does not campaign,
 * and a leader steps down if its followers' disks are much faster (tick.ts).
 */
export function isDiskStalled(raft: RaftState): boolean {
  return raft.ticksSinceDiskProgress >= raft.settings.electionTicksMax;
}

/**
 * True if the leader has heard from the peer within the maximum election timeout. A newly elected
 * leader treats every peer as recently heard from. On a saturated link, the first response takes
 * about as long as the votes did, which can be more than an election timeout.
 */
export function hasRecentContact(raft: RaftState, leader: Leader, peer: Peer | undefined): boolean {
  const ticksSinceContact = peer?.ticksSinceContact ?? Infinity;
  const { ticksAsLeader, voteTicks } = leader;
  if (ticksSinceContact === Infinity && ticksAsLeader < 2 * voteTicks) return true;
  return Math.min(ticksSinceContact, ticksAsLeader) < raft.settings.electionTicksMax;
}

/**
 * Implements leader stickiness: a server ignores campaigns if it is the leader or has recently
 * heard from the leader (dissertation 4.2.3). The exception is a campaign by that same leader. Such
 * a campaign shows that the candidate no longer leads, for example because it restarted within the
 * election timeout.
 */
export function hasLiveLeader(raft: RaftState, candidate: NodeId): boolean {
  const { role, settings } = raft;
  if (role.kind === 'leader') return true;
  return (
    role.kind === 'follower' &&
    role.leader !== undefined &&
    role.leader !== candidate &&
    role.ticksSinceContact < settings.electionTicksMin
  );
}
