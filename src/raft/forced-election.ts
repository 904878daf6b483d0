/**
 * Makes a server the leader without a majority, after the other voters were lost for good. This
 * breaks Raft's guarantees: entries that only the lost voters had are gone, committed or not. The
 * caller must have fenced those voters, and must choose a term that no server has used.
 */
import { invariant } from '../base/invariant.ts';
import { offset, type Term } from '../model/ids.ts';
import type { ReplicaId } from '../model/log-entry.ts';
import { ORIGIN, position } from '../model/log-position.ts';
import { appendConfiguration } from './membership.ts';
import { isVoter } from './quorum.ts';
import { appendEntry, becomeLeader, restartElectionTimer } from './role-transitions.ts';
import {
  announceRole,
  isResetting,
  persistHardState,
  type ForcedElection,
  type RaftState,
} from './state.ts';

/** A forced election that is under way must finish: another would wait for the disk all over again. */
export function canForceElection(raft: RaftState, term: Term): boolean {
  const { role } = raft;
  if (role.kind === 'candidate' && role.forced !== undefined) return false;
  return role.kind !== 'leader' && !isResetting(raft) && term > raft.currentTerm;
}

/** The server asks for no votes. It leads as soon as its own vote is durable. */
export function forceElection(raft: RaftState, term: Term, forced: ForcedElection): void {
  const { self } = raft.settings;
  invariant(canForceElection(raft, term), 'an election is forced only if nothing blocks it');
  invariant(isAmong(forced.voters, self), 'a forced leader is one of the new voters');
  raft.currentTerm = term;
  raft.votedFor = self.nodeId;
  raft.verified = ORIGIN;
  persistHardState(raft);
  restartElectionTimer(raft);
  raft.role = { kind: 'candidate', votes: new Map(), isLeadershipTransfer: false, forced };
  announceRole(raft, 'forced');
}

/** Nothing commits under the old configuration, so the new one needs no joint step. */
export function becomeForcedLeader(raft: RaftState, forced: ForcedElection): void {
  becomeLeader(raft, 'forced');
  const { role, log, currentTerm: term } = raft;
  invariant(role.kind === 'leader', 'a forced election is won');
  const prev = log.lastPosition;
  if (forced.endOffsetMin > prev.nextOffset) {
    appendEntry(raft, { kind: 'gap', prev, end: position(offset(forced.endOffsetMin), 0), term });
  }
  appendConfiguration(raft, role, { voters: forced.voters, learners: [] });
}

function isAmong(voters: readonly ReplicaId[], replica: ReplicaId): boolean {
  return isVoter({ voters, learners: [] }, replica);
}
