/** The role transitions, and their effects on the rest of the Raft state. */
import { invariant } from '../base/invariant.ts';
import { term as termOf, type NodeId, type Term } from '../model/ids.ts';
import type { LogEntry } from '../model/log-entry.ts';
import { afterMarker, ORIGIN, type Position } from '../model/log-position.ts';
import { entryAppended } from './learner-throttle.ts';
import { newPeer, type Peer } from './follower-progress.ts';
import { isVoter, membersOf } from './quorum.ts';
import { announceRole, formerLeader, persistHardState, type RaftState } from './state.ts';

/**
 * Raft 5.1: a server that sees a higher term adopts it and becomes a follower, whatever its role.
 */
export function updateTerm(raft: RaftState, term: Term, leader: NodeId | undefined): void {
  invariant(term > raft.currentTerm, 'terms only rise');
  raft.currentTerm = term;
  raft.votedFor = undefined;
  raft.verified = ORIGIN;
  persistHardState(raft);
  becomeFollower(raft, leader, 'higher-term');
}

/** Makes this server a follower without changing its term. */
export function becomeFollower(raft: RaftState, leader: NodeId | undefined, reason: string): void {
  const before = raft.role;
  if (before.kind === 'leader') refuseReads(raft);
  if (before.kind !== 'follower') restartElectionTimer(raft);
  raft.role = {
    kind: 'follower',
    leader,
    resetting: before.kind === 'follower' ? before.resetting : undefined,
    ticksSinceContact: leader === undefined ? Infinity : 0,
    acknowledged: ORIGIN,
    reportedHasSpace: undefined,
  };
  announceRole(raft, reason);
}

/**
 * Called on a message from the current term's leader. Follows it and restarts the election timer
 * (Raft 5.2).
 */
export function follow(raft: RaftState, leader: NodeId): void {
  const { role, settings } = raft;
  invariant(role.kind !== 'leader', 'a term has one leader');
  if (role.kind !== 'follower' || role.leader === undefined) {
    becomeFollower(raft, leader, 'leader-heard');
  } else {
    invariant(role.leader === leader, 'a term has one leader');
    role.ticksSinceContact = 0;
  }
  raft.electionTicksElapsed = 0;
  raft.electionsTimedOut = 0;
  if (raft.electionTicks < settings.electionTicksMin) restartElectionTimer(raft);
  endTransfer(raft, leader === raft.transfer?.to ? 'done' : 'refused');
}

/**
 * Dissertation 9.6 (PreVote): the server checks whether it could win an election before it
 * increases its term.
 */
export function becomePreCandidate(raft: RaftState, reason: string): void {
  invariant(raft.role.kind !== 'leader', 'a leader does not campaign');
  const former = formerLeader(raft);
  raft.role = {
    kind: 'pre-candidate',
    votes: new Map([[raft.settings.self.nodeId, true]]),
  };
  announceRole(raft, reason, former);
}

/**
 * Raft 5.2: the server increments currentTerm and votes for itself. Its vote counts only once the
 * vote is durable.
 */
export function becomeCandidate(
  raft: RaftState,
  reason: string,
  isLeadershipTransfer: boolean,
): void {
  invariant(raft.role.kind !== 'leader', 'a leader does not campaign');
  const former = formerLeader(raft);
  raft.currentTerm = termOf(raft.currentTerm + 1);
  raft.votedFor = raft.settings.self.nodeId;
  raft.verified = ORIGIN;
  persistHardState(raft);
  raft.role = { kind: 'candidate', votes: new Map(), isLeadershipTransfer };
  announceRole(raft, reason, former);
}

/**
 * Makes a candidate the leader, and appends the first entry of its term. Each follower's nextIndex
 * points to that entry, so the first AppendEntries already carries it. An up-to-date follower can
 * then acknowledge it in one round trip.
 */
export function becomeLeader(raft: RaftState, reason = 'majority'): void {
  invariant(raft.role.kind === 'candidate', 'only a candidate is elected');
  const { log } = raft;
  const termStart = afterMarker(log.lastPosition);
  raft.role = {
    kind: 'leader',
    peers: peersOf(raft, log.lastPosition),
    termStart,
    ticksAsLeader: 0,
    voteTicks: raft.electionTicksElapsed,
    isLeaving: false,
    spaceProbePosition: undefined,
    reads: { waiting: [], rounds: [], lastContext: 0, hasStartedThisTick: false },
  };
  raft.ticksSinceDiskProgress = 0;
  raft.electionsTimedOut = 0;
  announceRole(raft, reason);
  appendEntry(raft, {
    kind: 'term-start',
    prev: log.lastPosition,
    end: termStart,
    term: raft.currentTerm,
  });
  endTransfer(raft, 'refused');
}

/**
 * Returns the replication state of every other member of the latest configuration. For a member
 * that is not in `known`, replication begins at position `from`.
 */
export function peersOf(
  raft: RaftState,
  from: Position,
  known?: ReadonlyMap<NodeId, Peer>,
): ReadonlyMap<NodeId, Peer> {
  const { configuration } = raft.log;
  const peers = new Map<NodeId, Peer>();
  for (const member of membersOf(configuration)) {
    const { nodeId } = member;
    if (nodeId === raft.settings.self.nodeId) continue;
    const before = known?.get(nodeId);
    const isSame = before?.directoryId === member.directoryId;
    const peer = isSame ? before : newPeer(member, from);
    peer.isVoter = isVoter(configuration, member);
    peers.set(nodeId, peer);
  }
  return peers;
}

export function appendEntry(raft: RaftState, entry: LogEntry): void {
  entryAppended(raft, raft.log.append(entry));
  raft.outbox.append(entry);
}

export function restartElectionTimer(raft: RaftState): void {
  raft.electionTicksElapsed = 0;
  raft.electionTicks = raft.settings.drawElectionTicks();
}

export function endTransfer(raft: RaftState, outcome: 'done' | 'timed-out' | 'refused'): void {
  if (raft.transfer === undefined) return;
  raft.outbox.emit({ kind: 'transfer-ended', to: raft.transfer.to, outcome });
  raft.transfer = undefined;
}

function refuseReads(raft: RaftState): void {
  invariant(raft.role.kind === 'leader', 'only a leader has reads');
  const { waiting, rounds } = raft.role.reads;
  const ids = [...rounds.flatMap((round) => round.ids), ...waiting];
  if (ids.length > 0) raft.outbox.emit({ kind: 'read-refused', ids });
}
