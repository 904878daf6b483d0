/**
 * One server of one Raft group. It does no I/O and uses no clock or randomness. `step(input)`
 * updates the state and collects the resulting effects, and `drain()` returns those effects.
 *
 * This class only dispatches each input to the Raft rule that handles it. Each rule has its own
 * file:
 *
 * tick.ts, request-vote.ts, send-append-entries.ts (leader), handle-append-entries-request.ts
 * (follower), handle-append-entries-response.ts, advance-commit-index.ts, install-snapshot.ts,
 * read-index.ts, leadership-transfer.ts, membership.ts, learner-throttle.ts, quiescence.ts,
 * disk-backpressure.ts, forced-election.ts
 *
 * docs/internals/raft.md describes where and why Flotilla differs from the paper.
 */
import { invariant, unreachable } from '../base/invariant.ts';
import { TERM_MAX, type NodeId, type Term } from '../model/ids.ts';
import type {
  Configuration,
  HardState,
  LogBase,
  Membership,
  RecoveredLog,
  ReplicaId,
} from '../model/log-entry.ts';
import {
  afterBatch,
  isAtOrBefore,
  ORIGIN,
  type Position,
  position,
} from '../model/log-position.ts';
import { persisted } from './advance-commit-index.ts';
import {
  handleAppendEntriesRequest,
  rejectAppendEntries,
} from './handle-append-entries-request.ts';
import { handleAppendEntriesResponse } from './handle-append-entries-response.ts';
import { entriesLost, replicate } from './send-append-entries.ts';
import { idleHeartbeatAcked, handleIdleHeartbeat } from './idle-heartbeat.ts';
import { copyAllowed } from './learner-throttle.ts';
import {
  describe,
  electionOf,
  followersOf,
  type ElectionView,
  type FollowerView,
  type RaftDescription,
} from './describe.ts';
import type { Effect, RoleName } from './effects.ts';
import { canForceElection, forceElection } from './forced-election.ts';
import type { Input } from './input-events.ts';
import { baseMoved, handleInstallSnapshotRequest, logReset } from './install-snapshot.ts';
import { handleTimeoutNowRequest, transferRequested } from './leadership-transfer.ts';
import type { LogIndex } from './log-index-interface.ts';
import {
  concludeChange,
  membershipProposed,
  membershipBlocker,
  type MembershipBlocker,
} from './membership.ts';
import type { Message } from './messages.ts';
import { raftSettings, type RaftOptions } from './options.ts';
import { covers, Outbox } from './outbox.ts';
import type { Peer } from './follower-progress.ts';
import { RaftLog } from './raft-log.ts';
import { isVoter, membersOf } from './quorum.ts';
import { readRequested, startReadRound } from './read-index.ts';
import { isIdle, catchUpTimers } from './quiescence.ts';
import { diskSpaceChanged, whatFits } from './disk-backpressure.ts';
import {
  countOwnVote,
  handleRequestVoteRequest,
  handleRequestVoteResponse,
  timeout,
} from './request-vote.ts';
import { appendEntry, updateTerm } from './role-transitions.ts';
import { isServing, leaderOf, persistHardState, type RaftState } from './state.ts';
import { peerDelayed, peerDisconnected, tick } from './tick.ts';
import { spansGap } from '../model/compaction-gap-entry.ts';

export type { FollowerView, RaftDescription } from './describe.ts';
export type { MembershipBlocker } from './membership.ts';
export type { RaftOptions, TraceEvent } from './options.ts';

export class RaftNode {
  private readonly state: RaftState;

  /**
   * The server starts as a follower (section 5.2 of the Raft paper). It treats the whole recovered
   * log as synced to disk. Its commit index begins at the log's start position.
   */
  constructor(
    options: RaftOptions,
    recovered: { readonly hardState: HardState; readonly log: RecoveredLog },
    index: LogIndex,
  ) {
    const settings = raftSettings(options);
    const log = new RaftLog(recovered.log, index);
    this.state = {
      settings,
      log,
      outbox: new Outbox(),
      ...recovered.hardState,
      persistedHardState: recovered.hardState,
      role: {
        kind: 'follower',
        leader: undefined,
        resetting: undefined,
        ticksSinceContact: Infinity,
        acknowledged: ORIGIN,
        reportedHasSpace: undefined,
      },
      commitIndex: log.base.position,
      durable: log.lastPosition,
      verified: ORIGIN,
      electionTicksElapsed: 0,
      electionTicks: settings.drawElectionTicks(),
      hardStateWriteTicks: 0,
      electionsTimedOut: 0,
      ticksSinceDiskProgress: 0,
      hasRoom: true,
      ticksWithoutSpace: 0,
      transfer: undefined,
    };
    this.adoptTermOfLog();
  }

  get self(): ReplicaId {
    return this.state.settings.self;
  }

  get role(): RoleName {
    return this.state.role.kind;
  }

  get currentTerm(): Term {
    return this.state.currentTerm;
  }

  get votedFor(): NodeId | undefined {
    return this.state.votedFor;
  }

  get persistedHardState(): HardState {
    return this.state.persistedHardState;
  }

  /** The leader as far as this server knows. It is this server itself if it leads. */
  get leader(): NodeId | undefined {
    return leaderOf(this.state);
  }

  /** Unlike `leader`, this also turns false on a learner, which never campaigns. */
  get hasLeaderContact(): boolean {
    const { role, settings } = this.state;
    if (role.kind !== 'follower') return role.kind === 'leader';
    return role.leader !== undefined && role.ticksSinceContact <= settings.electionTicksMax;
  }

  get commitIndex(): Position {
    return this.state.commitIndex;
  }

  get lastPosition(): Position {
    return this.state.log.lastPosition;
  }

  get durable(): Position {
    return this.state.durable;
  }

  /** False while the disk is full, as last reported by the host. */
  get hasRoom(): boolean {
    return this.state.hasRoom;
  }

  get base(): LogBase {
    return this.state.log.base;
  }

  /** The latest configuration in the log, committed or not. */
  get configuration(): Configuration {
    return this.state.log.configuration;
  }

  /**
   * The members of every configuration that may still be in effect: the latest one known to be
   * committed, and all later ones.
   */
  get possibleMembers(): readonly ReplicaId[] {
    return this.state.log.configurations.toArray().flatMap((at) => membersOf(at.configuration));
  }

  /** Whether this server votes in the latest configuration, or in either half of a joint one. */
  get isVoter(): boolean {
    return isVoter(this.state.log.configuration, this.self);
  }

  canPropose(): 'yes' | 'not-leader' | 'transferring' {
    const { role, transfer } = this.state;
    if (role.kind !== 'leader') return 'not-leader';
    return transfer === undefined && !role.isLeaving ? 'yes' : 'transferring';
  }

  /** Why this server cannot begin to change the configuration to `membership` now; undefined if it can. */
  membershipBlocker(membership: Membership): MembershipBlocker | undefined {
    return membershipBlocker(this.state, membership);
  }

  canForceElection(term: Term): boolean {
    return canForceElection(this.state, term);
  }

  /**
   * True if this server is the leader and the no-op entry that starts its term is committed. Only
   * then does it know what is committed (Raft 5.4.2).
   */
  isServing(): boolean {
    return isServing(this.state);
  }

  termAt(position: Position): Term | undefined {
    return this.state.log.termAt(position);
  }

  /** The replication state of each follower. Empty unless this server is the leader. */
  followers(): readonly FollowerView[] {
    return followersOf(this.state);
  }

  /**
   * The number of voters that have synced everything up to `end`, as far as this leader knows. The
   * count includes the leader itself.
   */
  votersSyncedAt(end: Position): number {
    const { role, durable } = this.state;
    let synced = this.isVoter && isAtOrBefore(end, durable) ? 1 : 0;
    if (role.kind !== 'leader') return synced;
    for (const peer of role.peers.values()) {
      if (peer.isVoter && isAtOrBefore(end, peer.matchIndex)) synced += 1;
    }
    return synced;
  }

  /**
   * Counts the followers for which the predicate returns true. Unlike `followers()`, it does not
   * allocate an object for each follower.
   */
  countFollowers(counts: (follower: Readonly<Peer>) => boolean): number {
    const { role } = this.state;
    let count = 0;
    if (role.kind === 'leader')
      for (const peer of role.peers.values()) if (counts(peer)) count += 1;
    return count;
  }

  election(): ElectionView {
    return electionOf(this.state);
  }

  describe(): RaftDescription {
    return describe(this.state);
  }

  /**
   * Handles the lightweight heartbeat that a leader sends while the Raft group is idle
   * (idle-heartbeat.ts). Returns false if this server rejects the heartbeat, in which case the
   * leader must send a regular AppendEntries.
   */
  handleIdleHeartbeat(from: NodeId, term: Term, commitIndex: Position): boolean {
    return handleIdleHeartbeat(this.state, from, term, commitIndex);
  }

  idleHeartbeatAcked(from: NodeId, term: Term, hasAgreed: boolean): void {
    idleHeartbeatAcked(this.state, from, term, hasAgreed);
  }

  /** True if this server is idle, so that the host may stop ticking it (see quiescence.ts). */
  get isIdle(): boolean {
    return isIdle(this.state);
  }

  /**
   * Advances the timers by the ticks that this server skipped while it was idle (see
   * quiescence.ts).
   */
  catchUpTimers(ticks: number, ticksSinceIdleHeartbeat: (peer: NodeId) => number): void {
    catchUpTimers(this.state, ticks, ticksSinceIdleHeartbeat);
  }

  step(input: Input): void {
    const { state } = this;
    switch (input.kind) {
      case 'tick':
        return tick(state, input.isHeartbeatDue);
      case 'received':
        return this.receive(input.from, input.message);
      case 'proposed':
        return this.propose(input.offsetCount, input.bytes);
      case 'gap-proposed':
        return this.proposeGap(position(input.to, 0));
      case 'hard-state-persisted':
        return this.hardStatePersisted(input.hardState);
      case 'persisted':
        return persisted(state, input.position, input.term);
      case 'disk-responded':
        state.ticksSinceDiskProgress = 0;
        return;
      case 'room-changed':
        return diskSpaceChanged(state, input.hasRoom);
      case 'log-reset':
        return logReset(state, input.base);
      case 'base-moved':
        return baseMoved(state, input.base);
      case 'membership-proposed':
        return membershipProposed(state, input.membership);
      case 'copy-allowed':
        return copyAllowed(state, input.to, input.bytes);
      case 'transfer-requested':
        return transferRequested(state, input.to);
      case 'read-requested':
        return readRequested(state, input.id);
      case 'peer-disconnected':
        return peerDisconnected(state, input.peer);
      case 'entries-lost':
        return entriesLost(state, input.peer);
      case 'peer-delayed':
        return peerDelayed(state, input.peer);
      case 'election-forced':
        return forceElection(state, input.term, input.forced);
      case 'campaign-requested':
        return timeout(state, 'campaign-requested');
      default:
        return unreachable(input);
    }
  }

  /**
   * True if draining the pending effects would return anything. The host checks this only after a
   * tick. After any other input, it always drains them.
   */
  get hasEffects(): boolean {
    const { role, outbox } = this.state;
    return !outbox.isEmpty || (role.kind === 'leader' && role.reads.waiting.length > 0);
  }

  /**
   * Returns the effects of all steps since the last drain. AppendEntries requests and ReadIndex
   * rounds are created here rather than in each step, so that all entries and reads from one turn
   * of the event loop are batched together.
   */
  drain(): readonly Effect[] {
    concludeChange(this.state);
    replicate(this.state);
    startReadRound(this.state);
    this.state.log.handOver();
    return this.state.outbox.drain();
  }

  private receive(from: NodeId, message: Message): void {
    const { state } = this;
    if (!(message.term >= 0 && message.term <= TERM_MAX)) return;
    // Handle vote messages before the general term check below, because a higher term in them must
    // not always be adopted. A PreVote never changes the term, and a vote request is rejected while
    // the current leader is alive (leader stickiness).
    if (message.kind === 'request-vote') return handleRequestVoteRequest(state, from, message);
    if (message.kind === 'request-vote-response') {
      return handleRequestVoteResponse(state, from, message);
    }
    if (message.term > state.currentTerm) {
      const isOfLeader = message.kind !== 'append-entries-response';
      updateTerm(state, message.term, isOfLeader ? from : undefined);
    }
    if (message.term < state.currentTerm) return this.refuseStale(from, message);
    switch (message.kind) {
      case 'append-entries':
        return handleAppendEntriesRequest(state, from, whatFits(state, message));
      case 'append-entries-response':
        return handleAppendEntriesResponse(state, from, message);
      case 'install-snapshot':
        return handleInstallSnapshotRequest(state, from, message);
      case 'timeout-now':
        return handleTimeoutNowRequest(state, from);
      default:
        return unreachable(message);
    }
  }

  /** Raft 5.1: rejects a request from an earlier term. */
  private refuseStale(
    from: NodeId,
    message: Exclude<Message, { kind: 'request-vote' | 'request-vote-response' }>,
  ): void {
    const { state } = this;
    state.settings.trace?.({
      mark: 'stale-term',
      text: `${message.kind} of ${from} from term ${message.term}, own term is ${state.currentTerm} -> refuse`,
    });
    if (message.kind === 'append-entries') rejectAppendEntries(state, from, message);
    if (message.kind === 'install-snapshot') {
      const { position, term } = message.base;
      const asked = { prevLogIndex: position, prevLogTerm: term, readContext: 0 };
      rejectAppendEntries(state, from, asked);
    }
  }

  private propose(offsetCount: number, bytes: Uint8Array): void {
    invariant(this.canPropose() === 'yes', 'only a leader that is not leaving accepts proposals');
    const prev = this.lastPosition;
    const end = afterBatch(prev, offsetCount);
    appendEntry(this.state, { kind: 'batch', prev, end, term: this.currentTerm, bytes });
  }

  private proposeGap(end: Position): void {
    invariant(this.canPropose() === 'yes', 'only a leader that is not leaving takes proposals');
    const prev = this.lastPosition;
    invariant(spansGap(prev, end), 'a gap spans at least one offset');
    appendEntry(this.state, { kind: 'gap', prev, end, term: this.currentTerm });
  }

  private hardStatePersisted(hardState: HardState): void {
    const { state } = this;
    if (covers(state.persistedHardState, hardState)) return;
    state.persistedHardState = hardState;
    state.outbox.release(hardState);
    countOwnVote(state);
  }

  /**
   * Raises `currentTerm` to the term of the last log entry. The log and the hard state are written
   * in parallel, so after a crash the log can have the higher term. Without this step, the server
   * could campaign for a term that its log already contains.
   *
   * It is safe to clear `votedFor`. A message is sent only after the hard state is durable, so this
   * server cannot have sent a vote in that term.
   */
  private adoptTermOfLog(): void {
    const { state } = this;
    const { lastTerm } = state.log;
    if (lastTerm <= state.currentTerm) return;
    state.currentTerm = lastTerm;
    state.votedFor = undefined;
    persistHardState(state);
  }
}
