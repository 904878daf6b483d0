/**
 * Cluster membership changes (Raft 6, dissertation 4). Adding or removing learners takes one log
 * entry.
 *
 * Changing the voters takes two entries. The first is the joint configuration, in which elections
 * and commits need a majority of both the old and the new voters. Once that entry is committed, the
 * leader appends the new configuration. It does so even if an earlier leader started the change.
 */
import { invariant } from '../base/invariant.ts';
import type { Configuration, Membership, ReplicaId } from '../model/log-entry.ts';
import { afterMarker, isBefore, isSamePosition } from '../model/log-position.ts';
import { advanceCommitIndex } from './advance-commit-index.ts';
import { isQuorum, isSameList, isSameReplica, isVoter } from './quorum.ts';
import { confirmReads } from './read-index.ts';
import { appendEntry, becomeFollower, peersOf } from './role-transitions.ts';
import { followerSyncTicks, isServing, send, type Leader, type RaftState } from './state.ts';

export type MembershipBlocker =
  | 'not-leader'
  /** The leader is transferring leadership. */
  | 'transferring'
  /**
   * The leader has not committed an entry of its own term yet, so it does not know what is
   * committed.
   */
  | 'term-not-committed'
  | 'change-in-progress'
  | 'no-voters'
  /**
   * The new membership lists a node twice, or it replaces a node's replica with another replica on
   * the same node. Such a replacement is allowed only if both replicas are learners.
   */
  | 'repeated-node'
  | 'unchanged'
  /**
   * Some replicas are too far behind. Every replica that becomes a voter must be caught up, and so
   * must a majority of the new voter set.
   */
  | 'not-caught-up';

export function membershipBlocker(
  raft: RaftState,
  membership: Membership,
): MembershipBlocker | undefined {
  const { role, log } = raft;
  const now = log.configuration;
  if (role.kind !== 'leader') return 'not-leader';
  if (raft.transfer !== undefined || role.isLeaving) return 'transferring';
  if (!isServing(raft)) return 'term-not-committed';
  if (now.oldVoters !== undefined || !log.configurations.isLatestCommitted) {
    return 'change-in-progress';
  }
  if (membership.voters.length === 0) return 'no-voters';
  if (isNodeRepeated(now, membership)) return 'repeated-node';
  const { voters, learners } = membership;
  if (isSameList(now.voters, voters) && isSameList(now.learners, learners)) return 'unchanged';
  if (hasSameVoters(now, membership)) return undefined;
  return canTakeOver(raft, role, voters) ? undefined : 'not-caught-up';
}

export function membershipProposed(raft: RaftState, membership: Membership): void {
  const { role, log } = raft;
  invariant(
    role.kind === 'leader' && membershipBlocker(raft, membership) === undefined,
    'a membership change is proposed only if nothing blocks it',
  );
  const { voters, learners } = membership;
  const simple = { voters, learners };
  // If only the learners change, no joint configuration is needed, because the old and the new
  // configuration have the same majorities.
  if (hasSameVoters(log.configuration, membership)) appendConfiguration(raft, role, simple);
  else appendConfiguration(raft, role, { ...simple, oldVoters: log.configuration.voters });
}

/**
 * Completes a membership change by appending the new configuration once the joint configuration is
 * committed (Raft paper, section 6).
 *
 * This runs on every `RaftNode.drain`, not only after a commit, because a leadership transfer in
 * progress postpones the step.
 */
export function concludeChange(raft: RaftState): void {
  const { role, log, settings } = raft;
  if (role.kind !== 'leader' || raft.transfer !== undefined) return;
  if (!log.configurations.isLatestCommitted || !isServing(raft)) return;
  const { voters, learners, oldVoters } = log.configuration;
  if (oldVoters !== undefined) {
    settings.trace?.({
      mark: 'membership/joint-committed',
      text: 'the joint configuration is committed -> append the new one alone',
    });
    appendConfiguration(raft, role, { voters, learners });
  } else if (!isVoter(log.configuration, settings.self)) leave(raft, role);
}

/**
 * Raft 6: a leader that C_new removes gives up leadership after C_new is committed. The leader
 * first waits until all entries that it has accepted are committed, because it cannot learn their
 * outcome after it leaves. It then asks a voter to campaign, so that the group does not have to
 * wait for an election timeout.
 */
function leave(raft: RaftState, leader: Leader): void {
  const { log } = raft;
  leader.isLeaving = true;
  if (isBefore(raft.commitIndex, log.lastPosition)) return;
  const successor = log.configuration.voters.find(({ nodeId }) => {
    const match = leader.peers.get(nodeId)?.matchIndex;
    return (
      match !== undefined &&
      isSamePosition(match, log.lastPosition) &&
      keepsUp(raft, leader, nodeId)
    );
  });
  if (successor !== undefined) {
    send(raft, successor.nodeId, { kind: 'timeout-now', term: raft.currentTerm });
  }
  becomeFollower(raft, undefined, 'removed');
}

export function appendConfiguration(
  raft: RaftState,
  leader: Leader,
  configuration: Configuration,
): void {
  const prev = raft.log.lastPosition;
  const end = afterMarker(prev);
  appendEntry(raft, { kind: 'configuration', prev, end, term: raft.currentTerm, configuration });
  leader.peers = peersOf(raft, prev, leader.peers);
  // Check now whether pending entries and reads have a majority, because the new configuration
  // might need fewer responses than the old one. The check normally runs when a response arrives,
  // but there might be no more responses.
  advanceCommitIndex(raft);
  confirmReads(raft);
}

/**
 * True if the new voters are ready for the membership change (dissertation 4.2.1 and 4.2.2). There
 * are two conditions.
 *
 * Every voter that is being added must have caught up as a learner, or it would delay commits. A
 * majority of all the new voters must also be caught up, or the joint configuration could not be
 * committed and the Raft group would stall.
 */
function canTakeOver(raft: RaftState, leader: Leader, voters: readonly ReplicaId[]): boolean {
  const { log, settings } = raft;
  const isReady = (replica: ReplicaId): boolean =>
    isSameReplica(replica, settings.self) || keepsUp(raft, leader, replica.nodeId);
  const joining = voters.filter((voter) => !isVoter(log.configuration, voter));
  return joining.every(isReady) && isQuorum({ voters, learners: [] }, isReady);
}

/**
 * True if the peer is alive, has disk space, and finished its last round of replication within an
 * election timeout, or about as fast as the voters do.
 */
function keepsUp(raft: RaftState, leader: Leader, nodeId: ReplicaId['nodeId']): boolean {
  const peer = leader.peers.get(nodeId);
  const { electionTicksMax } = raft.settings;
  return (
    peer !== undefined &&
    !peer.lacksRoom &&
    peer.ticksSinceContact < electionTicksMax &&
    peer.ticksSinceCaughtUp < Math.max(electionTicksMax, 2 * followerSyncTicks(raft, leader))
  );
}

function hasSameVoters(now: Configuration, { voters }: Membership): boolean {
  return now.voters.length === voters.length && voters.every((voter) => isVoter(now, voter));
}

function isNodeRepeated(now: Configuration, { voters, learners }: Membership): boolean {
  const named = [...voters, ...learners];
  const isRepeated = new Set(named.map(({ nodeId }) => nodeId)).size < named.length;
  const isExchanged = (some: readonly ReplicaId[], others: readonly ReplicaId[]): boolean =>
    some.some((one) =>
      others.some((other) => other.nodeId === one.nodeId && !isSameReplica(one, other)),
    );
  return isRepeated || isExchanged(now.voters, named) || isExchanged(now.learners, voters);
}
