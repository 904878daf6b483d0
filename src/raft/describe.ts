/** Describes a Raft group as plain data, for the console, the API, traces, failing tests and the invariants. */
import type { NodeId, Term } from '../model/ids.ts';
import type { HardState, LogBase, ReplicaId, TermRun } from '../model/log-entry.ts';
import type { Position } from '../model/log-position.ts';
import { committable } from './advance-commit-index.ts';
import type { ConfigurationAt } from './configuration-history.ts';
import type { RoleName } from './effects.ts';
import { nextIndexOf, type Peer, type Progress } from './follower-progress.ts';
import { leaderOf, type RaftState } from './state.ts';

/** How a leader sees one follower. */ import { transferTicks } from './leadership-transfer.ts';

export interface FollowerView {
  readonly nodeId: NodeId;
  readonly directoryId: ReplicaId['directoryId'];
  /**
   * True for a voter, and false for a learner. In a joint configuration, both the old and the new
   * voters count as voters.
   */
  readonly isVoter: boolean;
  readonly progress: Progress['kind'];
  readonly match: Position;
  readonly next: Position;
  readonly inFlightBytes: number;
  /**
   * The bytes that may still be sent to a throttled learner. Undefined if there is no limit
   * (learner-throttle.ts).
   */
  readonly allowance: number | undefined;
  readonly copiedBytes: number;
  /** True if the follower's disk is full (disk-backpressure.ts). */
  readonly lacksRoom: boolean;
  /** True if the follower's last sync took longer than a leadership transfer may. */
  readonly isSlow: boolean;
  /**
   * The number of ticks since the follower last responded. Infinity if it has not responded in this
   * term.
   */
  readonly ticksSinceContact: number;
  /**
   * The number of ticks since the follower was last caught up with the leader's log end. Infinity
   * if it has not caught up in this term.
   */
  readonly ticksSinceCaughtUp: number;
}

export interface RaftDescription {
  readonly self: ReplicaId;
  readonly role: RoleName;
  readonly currentTerm: Term;
  readonly votedFor: NodeId | undefined;
  readonly persistedHardState: HardState;
  readonly leader: NodeId | undefined;
  readonly base: LogBase;
  readonly runs: readonly TermRun[];
  readonly lastPosition: Position;
  readonly lastTerm: Term;
  /**
   * The membership configurations, starting with the latest one that is known to be committed. The
   * last one in the list is in effect.
   */
  readonly configurations: readonly ConfigurationAt[];
  readonly commitIndex: Position;
  readonly durable: Position;
  readonly verified: Position;
  /** The new start of the log, while a log reset is in progress. */
  readonly resettingTo: LogBase | undefined;
  readonly transferTo: NodeId | undefined;
  /** The number of messages that are held back until the hard state (term and vote) is durable. */
  readonly withheldMessages: number;
  /**
   * The state that only a leader has, such as the progress of its followers. Undefined on other
   * servers.
   */
  readonly office:
    | {
        readonly termStart: Position;
        readonly followers: readonly FollowerView[];
        readonly readsWaiting: number;
        /**
         * The position that the leader could commit but has not committed yet. It should always be
         * undefined, because a leader commits as soon as it can. invariants.ts checks that.
         */
        readonly committable: Position | undefined;
      }
    | undefined;
}

/** A server's election timer and votes. */
export interface ElectionView {
  readonly ticksElapsed: number;
  /**
   * The election timeout: the server campaigns after this many ticks. The timer does not run on a
   * leader.
   */
  readonly ticks: number;
  /** The votes received so far, including the server's own. Empty unless it is campaigning. */
  readonly votes: ReadonlyMap<NodeId, boolean>;
}

export function electionOf(raft: RaftState): ElectionView {
  const { role } = raft;
  const isCampaign = role.kind === 'candidate' || role.kind === 'pre-candidate';
  return {
    ticksElapsed: raft.electionTicksElapsed,
    ticks: raft.electionTicks,
    votes: new Map(isCampaign ? role.votes : []),
  };
}

export function describe(raft: RaftState): RaftDescription {
  const { role, log } = raft;
  return {
    self: raft.settings.self,
    role: role.kind,
    currentTerm: raft.currentTerm,
    votedFor: raft.votedFor,
    persistedHardState: raft.persistedHardState,
    leader: leaderOf(raft),
    base: log.base,
    runs: log.terms.toArray(),
    lastPosition: log.lastPosition,
    lastTerm: log.lastTerm,
    configurations: log.configurations.toArray(),
    commitIndex: raft.commitIndex,
    durable: raft.durable,
    verified: raft.verified,
    resettingTo: role.kind === 'follower' ? role.resetting?.base : undefined,
    transferTo: raft.transfer?.to,
    withheldMessages: raft.outbox.withheldCount,
    office: describeLeaderState(raft),
  };
}

export function followersOf(raft: RaftState): readonly FollowerView[] {
  if (raft.role.kind !== 'leader') return [];
  return [...raft.role.peers.values()].map((peer) => viewOf(peer, raft));
}

function viewOf(peer: Peer, raft: RaftState): FollowerView {
  const { progress } = peer;
  return {
    nodeId: peer.nodeId,
    directoryId: peer.directoryId,
    isVoter: peer.isVoter,
    progress: progress.kind,
    match: peer.matchIndex,
    next: nextIndexOf(progress, raft.log.base.position),
    inFlightBytes: inFlightBytesOf(progress),
    allowance: peer.allowance,
    copiedBytes: peer.copiedBytes,
    lacksRoom: peer.lacksRoom,
    isSlow:
      peer.roundTicks > raft.settings.electionTicksMax && peer.roundTicks > transferTicks(raft),
    ticksSinceContact: peer.ticksSinceContact,
    ticksSinceCaughtUp: peer.ticksSinceCaughtUp,
  };
}

function inFlightBytesOf(progress: Progress): number {
  if (progress.kind === 'replicate') return progress.inflightBytes;
  return progress.kind === 'probe' ? (progress.carried?.bytes ?? 0) : 0;
}

function describeLeaderState(raft: RaftState): RaftDescription['office'] {
  const { role } = raft;
  if (role.kind !== 'leader') return undefined;
  const { waiting, rounds } = role.reads;
  return {
    termStart: role.termStart,
    followers: followersOf(raft),
    readsWaiting: waiting.length + rounds.reduce((sum, round) => sum + round.ids.length, 0),
    committable: committable(raft),
  };
}
