/**
 * One replica of one partition: the Raft core, its log, and the requests that are waiting on them.
 * Each event is passed to the Raft core with `step`. The resulting disk writes and messages are
 * issued at the end of the event loop turn, so that requests that arrive together are batched.
 *
 * A replica knows nothing about topics, wire protocols or connections. Fetches are served by
 * reader.ts.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import { InvariantViolation, unreachable } from '../base/invariant.ts';
import type { QueueLength } from '../base/queue-length.ts';
import { BrokerError } from '../model/errors.ts';
import { offset, type NodeId, type Offset, type Term } from '../model/ids.ts';
import type { HardState, LogBase, LogEntry } from '../model/log-entry.ts';
import { isAtOrBefore, isBefore, later, position, type Position } from '../model/log-position.ts';
import { partitionKey, type PartitionKey } from '../model/topic-partition.ts';
import type { Effect, RoleName } from '../raft/effects.ts';
import type { Input } from '../raft/input-events.ts';
import { RaftNode } from '../raft/raft-node.ts';
import { stampBatch } from '../record/batch-header.ts';
import type { Log } from '../storage/log.ts';
import type { Append, Appended } from './append-request-types.ts';
import { AppliedWaiters } from './applied-waiters.ts';
import { BatchTraces } from './produce-latency-tracer.ts';
import { CompactionProgress } from './compaction-progress.ts';
import { EntrySender } from './entry-sender.ts';
import { countInSync, inSyncReplicas } from './in-sync-replicas.ts';
import { ReplicaRepair } from './replica-repair.ts';
import { PendingAcks } from './pending-acks.ts';
import { PendingTransfers } from './pending-transfers.ts';
import { endOffsetOf, type ProducedBatch } from './producer-table.ts';
import type { Producers } from './producers.ts';
import { RaftLogIndex } from './raft-log-index.ts';
import { PendingReads } from './pending-reads.ts';
import {
  refuseUnlessLeader,
  rejectIfOutOfSpace,
  requireEndOffset,
  storageError,
} from './rejection-errors.ts';
import { NEVER_VOTED, type ReplicaModules, type ReplicaOptions } from './replica-options.ts';
import { SetAside } from './set-aside.ts';
import { StateMachineDriver } from './state-machine-driver.ts';
import { successorOf } from './successor.ts';
import { UncommittedBatches } from './uncommitted-batches.ts';
import { canAcceptEntries } from './follower-disk-backpressure.ts';
import { highWatermark, logEndOffset } from './kafka-offsets.ts';
import { DelayedFetches } from './delayed-fetches.ts';
import type { RemoteLog } from './remote-log.ts';

export type { ReplicaObserver, ReplicaOptions } from './replica-options.ts';

/** A segment or an archived object with a timestamp in the future. */
export interface RetentionBlocker {
  readonly timestampMs: number;
  readonly endOffset: number;
}

export class Replica {
  readonly key: PartitionKey;
  readonly options: ReplicaOptions;
  readonly log: Log;
  readonly raft: RaftNode;
  readonly waiters: DelayedFetches;
  private readonly modules: ReplicaModules<Replica>;
  private readonly acks: PendingAcks;
  private readonly reads = new PendingReads();
  readonly repairs: ReplicaRepair;
  private readonly sender: EntrySender;
  private readonly index: RaftLogIndex;
  private readonly setAside: SetAside;
  private readonly applier: StateMachineDriver | undefined;
  private readonly appliedWaiters = new AppliedWaiters();
  private readonly transfers = new PendingTransfers();
  private readonly traces = new BatchTraces();
  readonly uncommitted: UncommittedBatches;
  readonly producers: Producers | undefined;
  readonly compaction = new CompactionProgress();
  private effectsScheduled = false;
  private readonly runEffects = (): void => this.executeEffects();
  private wasServing = false;
  private fault: string | undefined;
  hasDamagedLog = false;
  /** Set while a follower must delete expired records before it copies new ones. */
  isAwaitingRetention = false;
  /** The first segment, if a future timestamp kept the last retention check from deleting it. */
  retentionBlocker: RetentionBlocker | undefined;
  /** The same for the first object of a tiered partition, when this replica last led it. */
  archiveBlocker: RetentionBlocker | undefined;
  private stopped = false;
  private lastInSync: readonly NodeId[] = [];
  /**
   * After a transfer, the former leader's in-sync replicas stay announced while they catch up in the
   * new term, as in Kafka. Otherwise, every transfer would look like the loss of all followers.
   */
  private inherited: readonly NodeId[] = [];
  private inheritedTicksLeft = 0;
  private preVoteReason = '';
  /**
   * The callback that resumes this replica's Raft ticks. It is set only while the replica is idle
   * and the host has stopped ticking it (host/idle-heartbeats.ts).
   */
  onWake: (() => void) | undefined;

  constructor(options: ReplicaOptions, modules: ReplicaModules<Replica>) {
    this.options = options;
    this.modules = modules;
    this.log = modules.log;
    this.producers = modules.producers;
    this.key = partitionKey(options.id);
    this.uncommitted = new UncommittedBatches(options.uncommittedBytesMax, modules);
    this.acks = new PendingAcks(options.raft.electionTicksMax);
    this.waiters = new DelayedFetches(modules.clock, options.waitersMax);
    const hardState = modules.hardState.read(this.key) ?? NEVER_VOTED;
    this.index = new RaftLogIndex({
      log: modules.log,
      termAt: (position) => this.raft.termAt(position),
      loaded: (deferred) => this.indexLoaded(deferred),
      failed: (reason) => this.fail(reason),
    });
    this.raft = new RaftNode(
      { ...options.raft, self: options.self },
      { hardState, log: modules.log.recovered },
      this.index,
    );
    this.repairs = new ReplicaRepair({
      ...modules,
      restoring: (from) => this.compaction.setBack(this.log.rewriter, from.nextOffset),
      rewriting: (entries) => this.producers?.restoring(entries, this.commitIndex),
      repaired: () => this.applier?.resume(),
      notRepaired: (fault) => this.notRepaired(fault),
    });
    this.sender = new EntrySender({
      log: modules.log,
      currentTerm: () => this.raft.currentTerm,
      send: modules.send,
      budgetOf: modules.entryBudgetOf,
      damaged: (damage) => void this.repairs.found(damage),
      failed: (reason) => this.fail(reason),
      deletedBefore: () => this.producers?.deletedBefore,
    });
    this.setAside = new SetAside(modules);
    this.applier = this.makeApplier();
    modules.log.listen({
      writing: (end) => {
        this.uncommitted.writing(end);
        this.traces.writing(end);
      },
      persisted: (position, term) => {
        this.uncommitted.synced(position);
        this.step({ kind: 'persisted', position, term });
      },
      reset: (base) => this.logReset(base),
      baseMoved: (base) => {
        this.step({ kind: 'base-moved', base });
        this.waiters.wakeReaders();
      },
      failed: (reason, isDamaged) => {
        this.fail(reason, isDamaged);
        modules.logFailed();
      },
      isOutOfSpace: () => this.wake(),
    });
    this.compaction.cleanEnd = modules.log.rewriter.compacted.cleanEnd;
    this.scheduleEffects();
    modules.watcher?.opened(this);
  }

  private makeApplier(): StateMachineDriver | undefined {
    const { log, stateMachine, applied: before } = this.modules;
    if (stateMachine === undefined) return undefined;
    return new StateMachineDriver(
      {
        log,
        stateMachine,
        before,
        baseAt: (position) => this.baseAt(position),
        applied: (upTo) => this.appliedWaiters.applied(upTo),
        damaged: (damage) => void this.repairs.found(damage),
        failed: (reason) => this.fail(reason),
      },
      this.options.snapshotEveryBytes,
    );
  }

  get role(): RoleName | 'failed' {
    return this.fault === undefined ? this.raft.role : 'failed';
  }

  get faultReason(): string | undefined {
    return this.fault;
  }

  /** Why this replica accepts no records: it has failed, or its disk is full. */
  get obstacle(): string | undefined {
    return this.fault ?? this.log.obstacle;
  }

  get isLeader(): boolean {
    return this.fault === undefined && this.raft.role === 'leader';
  }

  /**
   * True for a leader that has committed the first entry of its term. Only then may it serve reads.
   */
  get isServing(): boolean {
    return this.isLeader && !this.stopped && this.raft.isServing();
  }

  get highWatermark(): Offset {
    return highWatermark(this.raft.commitIndex);
  }

  /**
   * Every transaction with records below this offset has ended. The offset is never below the log
   * start, even if retention has removed the first records of an open transaction.
   */
  get lastStableOffset(): Offset {
    const firstOpen = this.producers?.firstUndecidedOffset ?? Infinity;
    if (firstOpen >= this.highWatermark) return this.highWatermark;
    return offset(Math.min(Math.max(firstOpen, this.log.logStartOffset), this.highWatermark));
  }

  /**
   * The part of the log that is in tiered storage. Undefined if the topic cannot use tiered
   * storage.
   */
  get remoteLog(): RemoteLog | undefined {
    return this.modules.remoteLogOf?.(this);
  }

  get logEndOffset(): Offset {
    return logEndOffset(this.raft.lastPosition);
  }

  /** The position up to which the state machine has applied the log. */
  get applied(): Position | undefined {
    return this.applier?.applied;
  }

  queueLengths(): readonly QueueLength[] {
    return [this.waiters.queueLength, this.uncommitted.queueLength];
  }

  step(input: Input): void {
    if (input.kind !== 'received' || !this.index.defer(input)) this.stepNow(input);
  }

  private indexLoaded(deferred: Input | undefined): void {
    if (deferred !== undefined) this.stepNow(deferred);
    else if (!this.stopped) this.scheduleEffects();
  }

  private stepNow(input: Input, mayWait = false): void {
    if (this.fault !== undefined || this.stopped) return;
    if (input.kind === 'received' && this.setAside.blocks(this.raft, input.message)) return;
    if (input.kind === 'peer-disconnected') this.sender.discard(input.peer);
    this.wake();
    try {
      this.watchDiskSpace();
      this.raft.step(input);
      // Update the producer state with the new commit index right away. The last stable offset
      // depends on it, and a fetch could arrive before the effects of this Raft step are processed.
      //
      // This is safe only on the leader. A follower's producer state might not include the latest
      // Raft entries yet.
      if (this.isLeader) this.producers?.settle(this.commitIndex);
    } catch (error) {
      return this.handleError(error);
    }
    // Skip scheduling for a periodic input without effects. Most have none, and a broker can have
    // many partitions.
    const isPeriodic = input.kind === 'tick' || input.kind === 'disk-responded';
    if (mayWait) this.modules.turn.defer(this.hurry);
    else if (!isPeriodic || this.raft.hasEffects) this.scheduleEffects();
  }

  /** Ends the wait of the batches that were appended with `mayWait`. */
  readonly hurry = (): void => {
    if (!this.stopped) this.scheduleEffects();
  };

  /**
   * Notifies the Raft core if the disk has become full or too slow, or has recovered. Runs before
   * the core gets any other input.
   */
  private watchDiskSpace(): void {
    const hasRoom = canAcceptEntries(this);
    if (hasRoom !== this.raft.hasRoom) this.raft.step({ kind: 'room-changed', hasRoom });
  }

  tick(isHeartbeatDue: boolean): void {
    this.step({ kind: 'tick', isHeartbeatDue });
    this.acks.ticked(this.isLeader, this.commitIndex);
    if (!isHeartbeatDue) return;
    this.acks.expire(this.modules.clock.monotonic());
    if (this.isLeader) this.watchInSync();
  }

  /**
   * True if the replica is healthy and has nothing to do: no producer is waiting for an
   * acknowledgment, and a Raft tick would only advance timers (raft/quiescence.ts).
   */
  get isIdle(): boolean {
    return this.obstacle === undefined && this.acks.size === 0 && this.raft.isIdle;
  }

  /**
   * Resumes the ticks of an idle replica. Call this before handling any event other than a tick.
   */
  wake(): void {
    this.onWake?.();
  }

  /**
   * Handles the lightweight heartbeat that the leader sends when the partition is idle
   * (raft/idle-heartbeat.ts). Returns false if this replica needs a regular AppendEntries request
   * instead.
   */
  handleIdleHeartbeat(from: NodeId, term: Term, commitIndex: Position): boolean {
    this.wake();
    if (this.fault !== undefined || this.stopped) return false;
    this.watchDiskSpace();
    return this.raft.handleIdleHeartbeat(from, term, commitIndex);
  }

  idleHeartbeatAcked(from: NodeId, term: Term, hasAgreed: boolean): void {
    if (!hasAgreed) this.wake();
    if (this.fault === undefined && !this.stopped)
      this.raft.idleHeartbeatAcked(from, term, hasAgreed);
  }

  /**
   * Appends a batch to the leader's log, or throws a BrokerError without appending anything. If an
   * idempotent producer retries a batch that is already in the log, the batch is not appended
   * again.
   */
  append(request: Append): Appended {
    refuseUnlessLeader(this);
    rejectIfOutOfSpace(this);
    if (request.sequence !== undefined) {
      const written = this.producers?.judgeAppend(request.sequence, request);
      if (written !== undefined) return this.appendedBefore(written, request);
    }
    if (request.ifEndOffset !== undefined) requireEndOffset(this, request.ifEndOffset);
    this.uncommitted.refuseBeyondBound(request.bytes.length, this.options.name);
    const { raft } = this;
    const start = raft.lastPosition;
    const term = raft.currentTerm;
    stampBatch(request.bytes, start.nextOffset, term);
    const mayWait = request.mayWait === true && this.options.defersWrites === true;
    this.stepNow(
      { kind: 'proposed', offsetCount: request.offsetCount, bytes: request.bytes },
      mayWait,
    );
    if (!mayWait) this.modules.turn.runDeferred();
    if (this.fault !== undefined) throw storageError(this);
    const end = raft.lastPosition;
    // Add the batch to the producer table now, before it reaches the log, because the next batch in
    // this event loop turn must be checked against it.
    this.producers?.appended(request.bytes);
    this.uncommitted.add(end, request.bytes.length, mayWait);
    // Count the batch now, because many waiting writes may be appended before the end of the turn.
    this.modules.backlog?.add(request.bytes);
    this.modules.observer.appended(request.bytes, request.offsetCount, this.options.name);
    const mayRepeat = request.sequence !== undefined;
    if (request.trace) this.traces.follow(request.trace, { end, term });
    const committed = this.acks.wait({ end, term, mayRepeat }, request.wait);
    return { baseOffset: start.nextOffset, leaderEpoch: term, committed };
  }

  /**
   * Advances the log end offset to `end` by appending an entry that takes up offsets but has no
   * records. Does nothing if the log has already reached `end`.
   */
  appendGapTo(end: number): void {
    refuseUnlessLeader(this);
    rejectIfOutOfSpace(this);
    if (end > this.logEndOffset) this.step({ kind: 'gap-proposed', to: offset(end) });
    if (this.fault !== undefined) throw storageError(this);
  }

  private appendedBefore(batch: ProducedBatch, { wait, trace }: Append): Appended {
    const { baseOffset, leaderEpoch, logAppendTimeMs } = batch;
    const committed = this.awaitWritten(batch, wait, trace);
    return { baseOffset, leaderEpoch, committed, firstAppendTimeMs: logAppendTimeMs };
  }

  /**
   * Handles a retry of a batch that was already appended. Resolves when the original batch is
   * committed.
   *
   * If retention has already deleted the original batch, this waits until the commit index reaches
   * the start of the log. At that point, all earlier entries are committed, including the original
   * batch.
   */
  awaitWritten(
    batch: Pick<ProducedBatch, 'baseOffset' | 'count' | 'leaderEpoch'>,
    wait: Append['wait'],
    trace?: Append['trace'],
  ): Promise<void> {
    refuseUnlessLeader(this);
    const { baseOffset, leaderEpoch } = batch;
    const { base } = this.raft;
    const end = later(position(endOffsetOf(batch), 0), base.position);
    const term = this.raft.termAt(end);
    if (term === undefined || (isBefore(base.position, end) && term !== leaderEpoch)) {
      this.fail(`its producer state has a batch at ${baseOffset} that is not in its log`);
      throw storageError(this);
    }
    this.wake();
    if (trace) this.traces.follow(trace, { end, term, isRepeated: true });
    const committed = this.acks.wait({ end, term, mayRepeat: true }, wait);
    this.scheduleEffects();
    return committed;
  }

  /**
   * Confirms with a quorum that this replica is still the leader. Resolves with Raft's read index:
   * a read must reflect all entries up to that position.
   */
  async confirmLeadership(): Promise<Position> {
    this.refuseUnlessReadable();
    const { id, confirmed } = this.reads.open();
    this.step({ kind: 'read-requested', id });
    return confirmed;
  }

  /**
   * Resolves when this replica has stepped down in favor of `to`. The new leader may not be elected
   * yet.
   */
  transferLeadership(to: NodeId): Promise<void> {
    refuseUnlessLeader(this);
    const ended = this.transfers.wait();
    this.step({ kind: 'transfer-requested', to });
    return ended;
  }

  /** Resolves when the state machine has applied everything up to `position`. */
  async appliedUpTo(position: Position): Promise<void> {
    if (this.fault !== undefined) throw storageError(this);
    if (this.applier === undefined || isAtOrBefore(position, this.applier.applied)) return;
    if (this.stopped) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
    await this.appliedWaiters.wait(position);
  }

  /**
   * Returns the in-sync replicas: the voters that have fully caught up with the leader, and synced
   * its entries, within the last `replica.lag.time.max.ms`. The list is empty unless this replica
   * is the leader.
   */
  inSyncReplicas(): readonly NodeId[] {
    return this.isLeader ? inSyncReplicas(this.raft, this.options) : [];
  }

  get inSyncCount(): number {
    return this.isLeader ? countInSync(this.raft, this.options) : 0;
  }

  /**
   * Stops the replica and flushes its log. Call it only once. `willBeDeleted` means that its files are
   * about to be deleted.
   */
  async stop({ willBeDeleted = false } = {}): Promise<void> {
    this.stopped = true;
    this.sender.discardAll();
    this.repairs.stop();
    this.applier?.stop();
    this.waiters.wakeAll();
    this.reads.refuseAll();
    this.modules.stateMachine?.activeChanged?.();
    // Store the producer state checkpoint before `close` flushes the log, so that the next start
    // does not have to rebuild the state from the log.
    if (this.fault === undefined && !willBeDeleted)
      void this.producers?.storeCheckpoint(this.commitIndex);
    await this.log.close({ willBeDeleted });
    this.acks.abandon();
    this.rejectWaiting(new BrokerError('NOT_LEADER_OR_FOLLOWER'));
  }

  /**
   * Throws unless this replica is a running leader that has not failed. A leader that is
   * transferring leadership still serves reads.
   */
  refuseUnlessReadable(): void {
    if (this.fault !== undefined) throw storageError(this);
    if (this.stopped || !this.isLeader) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
  }

  private baseAt(position: Position): LogBase {
    const term = this.raft.termAt(position);
    if (term === undefined) throw new InvariantViolation('an applied position is in the log');
    return { position, term, configuration: this.log.configurationAt(position) };
  }

  private logReset(base: LogBase): void {
    this.step({ kind: 'log-reset', base });
    this.applier?.reset(base);
  }

  /**
   * Schedules the Raft core's effects for the end of the event loop turn, so that batches that
   * arrive in one packet go out in one disk write and one frame.
   */
  private scheduleEffects(): void {
    if (this.effectsScheduled) return;
    this.effectsScheduled = true;
    this.modules.turn.atEnd(this.runEffects);
  }

  private executeEffects(): void {
    this.effectsScheduled = false;
    if (this.fault !== undefined) return;
    try {
      const effects = this.raft.drain();
      this.modules.watcher?.drained(this, effects);
      for (const effect of effects) this.execute(effect);
      this.traces.observe(this);
      this.acks.settle(this);
    } catch (error) {
      this.handleError(error);
    }
  }

  private execute(effect: Effect): void {
    switch (effect.kind) {
      case 'persist-hard-state':
        return this.persistHardState(effect.hardState);
      case 'truncate':
        this.producers?.truncated(effect.to);
        return this.log.truncate(effect.to);
      case 'append':
        return this.appendEntries(effect.entries);
      case 'reset-log':
        return this.resetLog(effect);
      case 'send':
        return this.sender.send(effect.to, effect.message);
      case 'send-entries':
        return this.sender.sendEntries(effect);
      case 'send-beat':
        return this.modules.sendIdleHeartbeat(effect.to, effect.term, effect.commitIndex);
      case 'send-snapshot':
        return this.sender.sendSnapshot(effect.to, effect.term);
      case 'commit-moved':
        return this.commitMoved(effect.commitIndex);
      case 'role-changed':
        return this.roleChanged(effect);
      case 'read-confirmed':
        return this.reads.confirm(effect.ids, effect.readIndex);
      case 'read-refused':
        return this.reads.refuse(effect.ids);
      case 'transfer-ended':
        return this.transfers.ended(this.options.name, effect, this.modules.logger);
      default:
        return unreachable(effect);
    }
  }

  private appendEntries(entries: readonly LogEntry[]): void {
    for (const entry of entries) {
      if (entry.kind !== 'batch') continue;
      this.producers?.appended(entry.bytes);
      this.modules.stateMachine?.appended?.(entry.bytes);
      if (!this.isLeader) this.modules.backlog?.add(entry.bytes);
    }
    this.log.append(entries);
  }

  private resetLog(effect: Extract<Effect, { kind: 'reset-log' }>): void {
    try {
      this.producers?.reset(effect.state);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      return this.fail(`the snapshot from the leader is unusable: ${error.message}`);
    }
    this.log.reset(effect.base, offset(effect.logStartOffset), effect.state, effect.deleted);
    this.compaction.startOver();
  }

  private persistHardState(hardState: HardState): void {
    this.modules.hardState.write(this.key, hardState).then(
      () => this.step({ kind: 'hard-state-persisted', hardState }),
      (error: unknown) => this.fail(`its vote could not be stored: ${String(error)}`),
    );
  }

  private commitMoved(commitIndex: Position): void {
    this.uncommitted.committed(commitIndex);
    this.producers?.committed(commitIndex);
    this.applier?.committed(commitIndex);
    // Wake all waiting requests when a new leader commits the no-op entry that starts its term.
    // They are waiting for that commit, but it does not move the high watermark, so `advanced`
    // below would not wake them.
    if (this.isServing && !this.wasServing) {
      this.waiters.wakeAll();
      this.modules.stateMachine?.activeChanged?.();
    }
    this.wasServing = this.isServing;
    this.waiters.advanced(highWatermark(commitIndex));
  }

  private roleChanged(change: Extract<Effect, { kind: 'role-changed' }>): void {
    const { logger, observer } = this.modules;
    const { role, term, leader, reason } = change;
    logger.info('role-changed', { role, term, leader, reason });
    // A pre-vote that fails changes nothing, and is repeated for as long as a link is down.
    if (role === 'candidate' && reason === 'majority-of-pre-votes')
      observer.elected(this.preVoteReason);
    if (role === 'pre-candidate') this.preVoteReason = reason;
    this.wasServing = false;
    this.producers?.activeChanged();
    if (role !== 'leader') {
      this.inherited = (reason === 'transfer' && this.modules.inSyncOfTerm?.(term - 1)) || [];
      this.inheritedTicksLeft = this.options.raft.electionTicksMin;
      this.uncommitted.clear();
      this.waiters.wakeAll();
    }
    if (reason === 'quorum-lost') this.acks.quorumUnreachable();
    this.watchInSync();
    this.modules.leadershipChanged(this);
    this.modules.stateMachine?.activeChanged?.();
  }

  /** The in-sync replicas that the other brokers know. A leader updates them at each heartbeat. */
  get announcedInSync(): readonly NodeId[] {
    return this.lastInSync;
  }

  private watchInSync(): void {
    let inSync = this.inSyncReplicas();
    if (this.isLeader && this.inherited.length > 0) {
      const pending = this.inherited.filter((id) => !inSync.includes(id));
      this.inherited = this.inheritedTicksLeft > 0 ? pending : [];
      this.inheritedTicksLeft -= this.options.raft.heartbeatTicks;
      inSync = inSyncReplicas(this.raft, this.options, this.inherited);
    }
    if (inSync.join() === this.lastInSync.join()) return;
    this.lastInSync = inSync;
    this.modules.leadershipChanged(this);
  }

  // These methods expose the committed log to PendingAcks, which tracks the produce requests that
  // are waiting for a commit.
  get base(): LogBase {
    return this.raft.base;
  }

  get commitIndex(): Position {
    return this.raft.commitIndex;
  }

  termAt(position: Position): Term | undefined {
    return this.raft.termAt(position);
  }

  replicasSyncedAt(end: Position): number | undefined {
    return this.isLeader ? this.raft.votersSyncedAt(end) : undefined;
  }

  private handleError(error: unknown): void {
    if (error instanceof InvariantViolation) this.fail(`an invariant is broken: ${error.message}`);
    else throw error;
  }

  /**
   * Called when unreadable log entries could not be repaired. A leader hands over leadership,
   * because another replica may be able to read them.
   */
  private notRepaired(fault: unknown): void {
    const isGone = fault instanceof BrokerError && fault.errorName === 'OFFSET_OUT_OF_RANGE';
    // OFFSET_OUT_OF_RANGE means that the other replicas have replaced these entries with a
    // snapshot, so the entries cannot be copied from them. If the state machine still has to apply
    // the entries, it cannot continue, so mark this replica as failed.
    if (isGone && this.applier?.isStuck === true) return this.fail(fault.message, true);
    const to = this.isLeader ? successorOf(this) : undefined;
    if (to !== undefined) this.step({ kind: 'transfer-requested', to });
  }

  /**
   * Marks the replica as failed. A failed replica does not vote or serve requests. It stays failed
   * until the broker restarts, or until its log is reopened (host/replica-reopener.ts) or
   * replaced.
   */
  fail(reason: string, hasDamagedLog = false): void {
    if (this.fault !== undefined || this.stopped) return;
    this.wake();
    this.fault = reason;
    this.hasDamagedLog = hasDamagedLog;
    this.modules.logger.error('replica-failed', { reason });
    this.waiters.wakeAll();
    this.reads.refuseAll();
    this.acks.abandon();
    this.rejectWaiting(storageError(this));
    this.modules.leadershipChanged(this);
    this.modules.stateMachine?.activeChanged?.();
  }

  private rejectWaiting(error: BrokerError): void {
    this.appliedWaiters.refuseAll(error);
    this.transfers.refuseAll(error);
  }
}
