/**
 * The transaction coordinator for one leadership term. It updates its in-memory state
 * (features/transactions/state/coordinator-state-transitions.ts) immediately, before the change is committed to its
 * log.
 *
 * A response is held until the changes that it depends on are committed. Likewise, a transaction's
 * markers are sent only after its PrepareCommit or PrepareAbort record is committed.
 *
 * If leadership is lost or an append fails, the coordinator shuts down. The next coordinator starts
 * from the committed state, and completes every prepared transaction.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Term } from '../../model/ids.ts';
import type { StateLimit } from '../../model/state-limit.ts';
import type { ProducerIdentity } from '../../model/transaction-types.ts';
import type { Replica } from '../../partition/replica.ts';
import { steadyWallClock } from '../../partition/steady-wall-clock.ts';
import { Condition } from '../../platform/timers.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import {
  completed,
  expired,
  type Context,
  type Step,
} from './state/coordinator-state-transitions.ts';
import type { TransactionImage } from './state/transaction-image.ts';
import type { TransactionDescription, TransactionListing } from '../../api/transaction/requests.ts';
import {
  isEnding,
  isOpen,
  outcomeOf,
  type TransactionState,
} from './state/transactional-id-state.ts';
import { asCoordinatorError, tooManyWaiting } from '../../cluster/coordinator/errors.ts';
import { WaitingRequests } from '../../cluster/coordinator/waiting-requests.ts';
import { TRANSACTIONS_TOPIC } from '../../model/topic-partition.ts';
import { CommitPause, PAUSE_MS_MAX } from './commit-pause.ts';
import { MarkerDelivery, type MarkerDeliveryModules } from './marker-delivery.ts';
import { TransactionLog } from './transaction-log.ts';
import { withNext } from '../../model/problem.ts';

export interface ActiveTransactionCoordinatorOptions {
  /**
   * How long a request waits for its state change to be committed, and for the markers of the
   * previous transaction to be written.
   */
  readonly waitMsMax: number;
  /** The `transactional.id.expiration.ms` setting. */
  readonly expirationMs: number;
  /**
   * Once the coordinator's state exceeds this size, a new transactional id is accepted only in
   * place of idle ones, because its snapshot must fit into one frame between brokers.
   */
  readonly stateBytesMax: number;
}

export interface ActiveTransactionCoordinatorModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly stateMemory: StateLimit;
  readonly mark: MarkerDeliveryModules['mark'];
  readonly takeProducerId: () => Promise<ProducerIdentity>;
  /**
   * Returns how far the wall clock has jumped forward since `dateMs`. That time is subtracted from
   * the age of a transactional id, so that a clock jump does not expire the id early.
   */
  readonly skippedSince: (dateMs: number) => number;
  readonly clusterTime: { ready(): Promise<void> };
  /** Called when a transaction has ended, to update the metrics. */
  readonly onCompleted: (outcome: 'commit' | 'abort' | 'time-out') => void;
}

export type Decision<Answer> = (
  state: TransactionState | undefined,
  context: Context,
) => Step<Answer>;

/** A transaction that is prepared to commit or abort, and whose markers are not all written. */
interface Completion {
  /** True once every partition has its marker. */
  isComplete: boolean;
  /** Notified when `isComplete` is set, or the coordinator is closed. */
  readonly done: Condition;
  /** Delivers the markers to the partitions. Undefined until the Prepare record is committed. */
  delivery: MarkerDelivery | undefined;
}

const WAITING_MAX = 20_000;
/** The minimum interval between scans of all open transactions. */
const SWEEP_MS_MIN = 100;
const EXPIRY_CHECK_MS_MAX = 600_000;
/**
 * The maximum number of transactional ids that one scan expires. The limit keeps the scan from
 * blocking the broker for too long.
 */
const EXPIRED_PER_SCAN_MAX = 1000;
/** A full coordinator evicts ids that have been idle this long, before they would expire. */
export const EVICTABLE_AFTER_MS = 6 * 3_600_000;
/** Eviction sorts all ids, so it frees room for many new ones at once. */
const EVICTED_SHARE = 0.01;
/** How long a full coordinator that found nothing to evict does not look again. */
const EVICTION_PAUSE_MS = 1000;
/**
 * Existing ids can keep adding partitions to their transactions until the state reaches this
 * multiple of `stateBytesMax`.
 */
const GROWTH_MAX = 2;

export class ActiveTransactionCoordinator {
  readonly term: Term;
  private readonly replica: Replica;
  private readonly image: TransactionImage;
  private readonly options: ActiveTransactionCoordinatorOptions;
  private readonly modules: ActiveTransactionCoordinatorModules;
  private readonly log: TransactionLog;
  private readonly held: WaitingRequests;
  /**
   * A clock that starts at the wall-clock time and never jumps, so that changing the system time
   * cannot make a transaction time out.
   */
  private readonly dates: { now(): number };
  /** The state of each transactional id, including the decisions that are not committed yet. */
  private readonly states: Map<string, TransactionState>;
  /** When each ongoing transaction times out. */
  private readonly deadlines = new Map<string, number>();
  private readonly completions = new Map<string, Completion>();
  private readonly commitPause: CommitPause;
  private sweep: { readonly dueMs: number; readonly timer: Timer } | undefined;
  private expiryCheckMs: number;
  /** The id that was evicted last, until its removal is committed. */
  private evicting: string | undefined;
  private evictionDueMs = 0;
  /** New ids that may replace evicted ones, even if other state keeps the broker above its limit. */
  private vacancies = 0;
  private waiting = 0;
  private isClosed = false;

  /**
   * Before this is called, `image` (the state of all transactions) must have been replayed up to
   * the end of this leader's log.
   */
  constructor(
    replica: Replica,
    image: TransactionImage,
    options: ActiveTransactionCoordinatorOptions,
    modules: ActiveTransactionCoordinatorModules & { readonly onFailure: () => void },
  ) {
    const { clock, logger, onFailure } = modules;
    this.term = replica.raft.currentTerm;
    this.replica = replica;
    this.image = image;
    this.options = options;
    this.modules = modules;
    this.commitPause = new CommitPause(clock);
    this.dates = steadyWallClock(clock);
    this.log = new TransactionLog({
      clock,
      replica,
      onCommitted: (transactionalId, state) => this.committed(transactionalId, state),
      onFailure: (reason) => {
        if (this.isClosed) return;
        logger.warn('transaction-coordinator-ended', { partition: replica.options.name, reason });
        this.close();
        onFailure();
      },
    });
    const blockedReason = () => this.log.blockedReason;
    this.held = new WaitingRequests(TRANSACTIONS_TOPIC, { clock, replica, blockedReason });
    this.states = new Map(image.states());
    for (const [transactionalId, state] of this.states) {
      this.track(transactionalId, state);
      this.committed(transactionalId, state);
    }
    this.expiryCheckMs = this.dates.now() + this.expiryIntervalMs;
    this.sweepAt(this.expiryCheckMs);
  }

  /**
   * Handles one request for a transactional id. `decision` gets the id's current state and computes
   * the response and any state change.
   *
   * If the state does not change, nothing is written, so a deposed coordinator could respond from
   * stale state. In that case, the coordinator first confirms that it is still the leader. A caller
   * that can detect a stale response itself can set `skipConfirmation`. A decision that may
   * commit a transaction must set `isCommit`, so that it waits while commits are paused.
   */
  async decide<Answer>(
    transactionalId: string,
    decision: Decision<Answer>,
    { skipConfirmation = false, isCommit = false } = {},
  ): Promise<Answer> {
    if (this.waiting >= WAITING_MAX) throw tooManyWaiting(this.waiting);
    const deadlineMs = this.modules.clock.monotonic() + this.options.waitMsMax;
    this.waiting += 1;
    try {
      for (let freshProducerId: number | undefined; ;) {
        const needsRoom = !this.states.has(transactionalId) && (this.isFull || this.lacksMemory);
        // Check again afterward, because other requests may have taken the room.
        if (needsRoom && (await this.makeRoom(deadlineMs))) continue;
        if (isCommit && this.commitPause.isPaused) {
          await this.commitPause.untilResumed();
          continue;
        }
        const step = this.step(transactionalId, decision, freshProducerId);
        if (step === 'no-room') {
          await this.held.run(deadlineMs, () => Promise.resolve());
          continue;
        }
        if (step instanceof BrokerError || step.kind === 'answer') {
          await this.log.waitForCommit(transactionalId, deadlineMs);
          const isRejected = step instanceof BrokerError;
          // Confirm leadership before responding. A deposed coordinator has stale state, so it
          // could reject a valid request, and the producer would treat that error as fatal.
          if (isRejected || (step.state === undefined && !skipConfirmation))
            await this.confirmLeadership();
          if (isRejected) throw step;
          return step.answer;
        }
        if (step.kind === 'needs-id') freshProducerId = await this.freshProducerId();
        else if (!(await this.waitForMarkers(transactionalId, deadlineMs)))
          throw concurrentTransactions();
      }
    } finally {
      this.waiting -= 1;
    }
  }

  /**
   * Waits until the commit or abort markers of this id's transaction are written. Resolves with
   * false if the deadline passes first.
   */
  async waitForMarkers(transactionalId: string, deadlineMs: number): Promise<boolean> {
    const completion = this.completions.get(transactionalId);
    if (completion === undefined) return true;
    return completion.done.wait({
      until: () => completion.isComplete || this.isClosed,
      timeoutMs: deadlineMs - this.modules.clock.monotonic(),
    });
  }

  /** Starts to note the partitions in which transactions commit, including those in progress. */
  trackCommits(id: string): void {
    this.commitPause.track(id);
    for (const transactionalId of this.committingIds())
      this.commitPause.committing(this.states.get(transactionalId)!.partitions);
  }

  /**
   * Holds back new commits, and waits for the markers of the earlier ones. Returns the keys of the
   * partitions noted since `trackCommits`, or undefined if it fails.
   */
  async pauseCommits(id: string): Promise<readonly string[] | undefined> {
    const partitions = this.commitPause.pause(id);
    if (partitions === undefined) return undefined;
    const deadlineMs = this.modules.clock.monotonic() + PAUSE_MS_MAX;
    const waits = this.committingIds().map((one) => this.waitForMarkers(one, deadlineMs));
    return (await Promise.all(waits)).every(Boolean) && !this.isClosed ? partitions : undefined;
  }

  /** Returns true if the pause has lasted until now. */
  resumeCommits(id: string): boolean {
    return this.commitPause.resume(id);
  }

  private committingIds(): string[] {
    return [...this.completions.keys()].filter(
      (id) => this.states.get(id)!.phase === 'PrepareCommit',
    );
  }

  describe(transactionalId: string): TransactionDescription | undefined {
    const state = this.states.get(transactionalId);
    if (state === undefined) return undefined;
    const { producerEpoch, timeoutMs, startedMs } = state;
    const partitions = this.completions.get(transactionalId)?.delivery?.missing ?? state.partitions;
    return {
      ...this.listingOf(transactionalId, state),
      producerEpoch,
      timeoutMs,
      ...(startedMs === undefined ? {} : { startedMs }),
      partitions: Array.from(partitions, ({ topic, partition }) => ({ topic, partition })),
    };
  }

  get idCount(): number {
    return this.states.size;
  }

  list(): TransactionListing[] {
    return Array.from(this.states, ([transactionalId, state]) =>
      this.listingOf(transactionalId, state),
    );
  }

  /** Lists the transactions that are ongoing or ending. */
  listOpen(): TransactionListing[] {
    const ids = [...this.deadlines.keys(), ...this.completions.keys()];
    return ids.map((id) => this.listingOf(id, this.states.get(id)!));
  }

  /**
   * Tells the coordinator that one of its batches has been committed. Call this only after the
   * batch has been applied to `image`, the committed transaction state.
   */
  applied(batch: Uint8Array): void {
    this.log.applied(batch);
  }

  /**
   * Fails all pending requests so that their clients retry. The requests may or may not take
   * effect.
   */
  close(): void {
    this.isClosed = true;
    this.sweep?.timer.cancel();
    this.commitPause.end();
    this.log.close();
    for (const { delivery, done } of this.completions.values()) {
      delivery?.stop();
      done.notifyAll();
    }
  }

  private step<Answer>(
    transactionalId: string,
    decision: Decision<Answer>,
    freshProducerId: number | undefined,
  ): Step<Answer> | BrokerError | 'no-room' {
    if (this.isClosed) throw new BrokerError('NOT_COORDINATOR');
    const nowMs = this.dates.now();
    // Check the transaction's timeout here, because the timer might fire late. A transaction that
    // has timed out must never commit.
    this.abortIfTimedOut(transactionalId, nowMs);
    const before = this.states.get(transactionalId);
    let step: Step<Answer>;
    try {
      step = decision(before, { nowMs, freshProducerId });
    } catch (error) {
      if (error instanceof BrokerError) return error;
      throw error;
    }
    if (step.state === undefined) return step;
    if (this.held.mustWait) return 'no-room';
    this.checkCapacity(before, step.state);
    this.change(transactionalId, step.state);
    return step;
  }

  private checkCapacity(before: TransactionState | undefined, after: TransactionState): void {
    const { blockedReason } = this.log;
    if (blockedReason?.errorName === 'NOT_LEADER_OR_FOLLOWER')
      throw asCoordinatorError(blockedReason);
    if (blockedReason !== undefined)
      throw new BrokerError('COORDINATOR_NOT_AVAILABLE', blockedReason.message);
    if (before !== undefined && after.partitions.length <= before.partitions.length) return;
    if (before === undefined) this.checkMemory();
    const bytesMax = this.options.stateBytesMax * (before === undefined ? 1 : GROWTH_MAX);
    if (this.image.sizeBytes < bytesMax) return;
    throw new BrokerError(
      'POLICY_VIOLATION',
      `The coordinator has ${this.states.size} transactional ids, which is its limit, and none has been idle for ${EVICTABLE_AFTER_MS / 3_600_000} hours; reuse existing ids, or lower transactional.id.expiration.ms.`,
    );
  }

  private checkMemory(): void {
    if (this.vacancies > 0) {
      this.vacancies -= 1;
      return;
    }
    const refusal = this.modules.stateMemory.refusal('transactional-ids');
    if (refusal !== undefined) throw new BrokerError('POLICY_VIOLATION', refusal);
  }

  private change(transactionalId: string, state: TransactionState): void {
    this.states.set(transactionalId, state);
    this.track(transactionalId, state);
    this.log.write(transactionalId, state);
  }

  /** Tracks the work that this state requires: markers to deliver, or a timeout to enforce. */
  private track(transactionalId: string, state: TransactionState): void {
    if (state.phase === 'PrepareCommit') this.commitPause.committing(state.partitions);
    if (isEnding(state)) {
      this.completions.set(transactionalId, {
        isComplete: false,
        done: new Condition(this.modules.clock),
        delivery: undefined,
      });
    }
    if (state.phase !== 'Ongoing') this.deadlines.delete(transactionalId);
    else if (!this.deadlines.has(transactionalId)) {
      // Cap the start time at the current time, because the clock of an earlier coordinator may
      // have been ahead.
      const deadlineMs = Math.min(state.startedMs ?? 0, this.dates.now()) + state.timeoutMs;
      this.deadlines.set(transactionalId, deadlineMs);
      this.sweepAt(deadlineMs);
    }
  }

  private committed(transactionalId: string, state: TransactionState): void {
    const completion = this.completions.get(transactionalId);
    if (!isEnding(state) || completion === undefined) return;
    const { clock, mark, logger, onCompleted } = this.modules;
    const { producerId, producerEpoch, transactionNumber, partitions } = state;
    const outcome = outcomeOf(state)!;
    completion.delivery = new MarkerDelivery(
      { producerId, producerEpoch, transactionNumber, outcome, coordinatorEpoch: this.term },
      partitions,
      { clock, mark, failed: (error) => logger.error('marker-failed', { reason: String(error) }) },
    );
    void completion.delivery.run().then((isDone) => {
      if (!isDone || this.isClosed) return;
      const complete = completed(state, this.dates.now());
      this.states.set(transactionalId, complete);
      this.completions.delete(transactionalId);
      this.log.writeLater(transactionalId, complete);
      onCompleted(state.hasTimedOut ? 'time-out' : outcome);
      completion.isComplete = true;
      completion.done.notifyAll();
    });
  }

  private abortIfTimedOut(transactionalId: string, nowMs: number): void {
    const isDue = (this.deadlines.get(transactionalId) ?? Infinity) <= nowMs;
    if (!isDue || this.log.blockedReason !== undefined) return;
    const state = this.states.get(transactionalId)!;
    const { producerId, timeoutMs } = state;
    this.modules.logger.warn('transaction-timed-out', { transactionalId, producerId, timeoutMs });
    this.change(transactionalId, expired(state, nowMs));
  }

  private sweepAt(dueMs: number): void {
    if (this.isClosed || (this.sweep !== undefined && this.sweep.dueMs <= dueMs)) return;
    this.sweep?.timer.cancel();
    const delayMs = Math.min(Math.max(dueMs - this.dates.now(), SWEEP_MS_MIN), EXPIRY_CHECK_MS_MAX);
    const timer = this.modules.clock.setTimer(delayMs, () => {
      this.sweep = undefined;
      const nowMs = this.dates.now();
      for (const transactionalId of this.deadlines.keys())
        this.abortIfTimedOut(transactionalId, nowMs);
      if (this.expiryCheckMs <= nowMs && this.expireUnusedIds(nowMs)) {
        this.expiryCheckMs = nowMs + this.expiryIntervalMs;
      }
      let nextMs = this.expiryCheckMs;
      for (const deadlineMs of this.deadlines.values()) nextMs = Math.min(nextMs, deadlineMs);
      this.sweepAt(nextMs);
    });
    this.sweep = { dueMs, timer };
  }

  /**
   * Removes expired transactional ids. Returns false if some expired ids may remain, because the
   * log is not writable or the scan reached its limit.
   */
  private expireUnusedIds(nowMs: number): boolean {
    if (this.log.blockedReason !== undefined) return false;
    const unused = this.idleIds(nowMs, this.options.expirationMs);
    for (const [transactionalId] of unused.slice(0, EXPIRED_PER_SCAN_MAX))
      this.remove(transactionalId);
    return unused.length <= EXPIRED_PER_SCAN_MAX;
  }

  private get isFull(): boolean {
    return this.image.sizeBytes >= this.options.stateBytesMax;
  }

  private get lacksMemory(): boolean {
    return (
      this.vacancies === 0 && this.modules.stateMemory.refusal('transactional-ids') !== undefined
    );
  }

  /** Evicts idle ids until there is room for a new one. Returns false if none is left. */
  private async makeRoom(deadlineMs: number): Promise<boolean> {
    // No id counts as idle until the brokers have compared their clocks.
    await this.modules.clusterTime.ready();
    while (this.isFull || this.lacksMemory) {
      const evicted = (this.evicting ??= this.evictIdleIds());
      if (evicted === undefined) return false;
      await this.log.waitForCommit(evicted, deadlineMs);
      if (this.evicting === evicted) this.evicting = undefined;
    }
    return true;
  }

  /** Removes the longest-idle ids. Returns the last of them, or undefined if there is none. */
  private evictIdleIds(): string | undefined {
    const nowMs = this.dates.now();
    if (this.isClosed || nowMs < this.evictionDueMs || this.log.blockedReason !== undefined)
      return undefined;
    const evicted = this.idleIds(nowMs, EVICTABLE_AFTER_MS)
      .sort(([, a], [, b]) => a.updatedMs - b.updatedMs)
      .slice(0, Math.ceil(this.states.size * EVICTED_SHARE));
    for (const [transactionalId] of evicted) this.remove(transactionalId);
    this.vacancies = evicted.length;
    if (evicted.length === 0) this.evictionDueMs = nowMs + EVICTION_PAUSE_MS;
    return evicted.at(-1)?.[0];
  }

  /** The ids that have had no open transaction for at least `idleMs`. */
  private idleIds(nowMs: number, idleMs: number): [string, TransactionState][] {
    const { clock, skippedSince } = this.modules;
    // `nowMs` is based on the wall clock time at which this coordinator became active, and ignores
    // later clock changes. If the wall clock was ahead then and has since been corrected, `nowMs`
    // is still ahead. Use the earlier of the two times, so that no id expires too early.
    const unusedSinceMs = Math.min(nowMs, clock.now()) - idleMs;
    const idle: [string, TransactionState][] = [];
    for (const [transactionalId, state] of this.states) {
      if (isOpen(state) || state.updatedMs > unusedSinceMs) continue;
      if (state.updatedMs + skippedSince(state.updatedMs) > unusedSinceMs) continue;
      idle.push([transactionalId, state]);
    }
    return idle;
  }

  private remove(transactionalId: string): void {
    this.states.delete(transactionalId);
    this.log.write(transactionalId, undefined);
  }

  private get expiryIntervalMs(): number {
    return Math.min(this.options.expirationMs, EXPIRY_CHECK_MS_MAX);
  }

  private listingOf(transactionalId: string, state: TransactionState): TransactionListing {
    const { producerId, phase, startedMs = 0 } = state;
    const age = isOpen(state) ? { openMs: Math.max(this.dates.now() - startedMs, 0) } : {};
    return { transactionalId, producerId, phase, ...age };
  }

  private async confirmLeadership(): Promise<void> {
    await this.replica.confirmLeadership().catch((error: unknown) => {
      throw asCoordinatorError(error);
    });
    if (this.isClosed) throw new BrokerError('NOT_COORDINATOR');
  }

  /**
   * Allocates a new producer id. It is never 0, because some clients send 0 when they have no
   * producer id.
   */
  private async freshProducerId(): Promise<number> {
    try {
      const { producerId } = await this.modules.takeProducerId();
      return producerId === 0 ? await this.freshProducerId() : producerId;
    } catch (error) {
      if (!(error instanceof BrokerError) || !error.retriable) throw error;
      throw new BrokerError('COORDINATOR_NOT_AVAILABLE', error);
    }
  }
}

function concurrentTransactions(): BrokerError {
  return new BrokerError(
    'CONCURRENT_TRANSACTIONS',
    withNext(
      'A partition of the previous transaction has not written its marker yet',
      'try again, or find it with: npx flotilla txn list',
    ),
  );
}
