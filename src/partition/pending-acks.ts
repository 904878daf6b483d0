/**
 * Tracks the produce requests that are waiting for their batches to be committed.
 *
 * A request keeps waiting after this replica loses leadership, and even after its batch is
 * truncated from the local log. Another replica might still have the batch and commit it under a
 * later leader. So only the committed log decides the outcome.
 *
 * Suppose that a batch was appended in term 3 and ends at offset 100. Once the log is committed up
 * to offset 100, the request succeeds if the entry there has term 3. Otherwise it fails (Raft's
 * State Machine Safety property).
 *
 * The request can also fail sooner. If an entry of term 4 is committed at offset 90, the batch can
 * never be committed, because terms never decrease along a log. So if a new leader does not have
 * the batch, the request fails as soon as that leader commits its first entry.
 *
 * The outcome is reported as unknown only if the request times out, or if the batch is idempotent
 * and this replica has lost contact with the others.
 */
import { BrokerError } from '../model/errors.ts';
import type { Term } from '../model/ids.ts';
import type { LogBase } from '../model/log-entry.ts';
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  ORIGIN,
  type Position,
} from '../model/log-position.ts';

interface AwaitedBatch {
  readonly end: Position;
  readonly term: Term;
  /** The batch has a sequence number, so it can be resent without being written twice. */
  readonly mayRepeat: boolean;
}

interface AckConditions {
  readonly deadlineMs: number;
  readonly replicasMin: number;
}

interface PendingAck extends AwaitedBatch, AckConditions {
  readonly committed: () => void;
  readonly refused: (error: BrokerError) => void;
}

export interface CommittedLog {
  readonly base: LogBase;
  readonly commitIndex: Position;
  termAt(position: Position): Term | undefined;
  /**
   * Returns the number of voters that have synced the log up to `end`. This replica counts too, if
   * it is such a voter. Returns undefined if this replica is not the leader.
   */
  replicasSyncedAt(end: Position): number | undefined;
}

/**
 * If this replica is not the leader and sees no new commit for this many election timeouts, it is
 * probably cut off from the others.
 */
const ELECTIONS_WITHOUT_COMMIT_MAX = 2;

export class PendingAcks {
  /**
   * The batches that are waiting to be acknowledged. They are sorted by end position, so that a
   * commit visits only the batches that it completes.
   */
  private waiting: PendingAck[] = [];
  /** A lower bound on the terms of the waiting batches. */
  private termMin = Infinity;
  private settledUpTo: Position = ORIGIN;
  /**
   * Makes the next `settle` call check the waiting batches even if the commit index has not moved.
   * It is set when a waiting batch is already committed, which happens in two cases:
   *
   * - The producer retried a batch that was committed earlier.
   * - A majority has synced the batch, but the request requires more replicas than that.
   */
  private isDue = false;
  private ticksWithoutCommit = 0;
  private commitAtTick: Position = ORIGIN;
  private readonly ticksWithoutCommitMax: number;

  constructor(electionTicksMax: number) {
    this.ticksWithoutCommitMax = ELECTIONS_WITHOUT_COMMIT_MAX * electionTicksMax;
  }

  get size(): number {
    return this.waiting.length;
  }

  /**
   * Resolves when the batch is committed. As long as this replica is the leader, it also waits
   * until at least `wait.replicasMin` replicas have synced the batch. Resolves immediately if
   * `wait` is undefined. Rejects with a BrokerError.
   */
  wait(batch: AwaitedBatch, wait: AckConditions | undefined): Promise<void> {
    if (wait === undefined) return Promise.resolve();
    const { end, term, mayRepeat } = batch;
    const { deadlineMs, replicasMin } = wait;
    return new Promise<void>((committed, refused) => {
      // Copy the fields one by one, because object spread costs microseconds and this runs for
      // every batch.
      this.add({ end, term, mayRepeat, deadlineMs, replicasMin, committed, refused });
    });
  }

  /**
   * Adds a batch to the waiting list. If the produce request is a retry, its batch might already be
   * committed. The next `settle` call then acknowledges the batch, even if the commit index has not
   * moved.
   */
  add(ack: PendingAck): void {
    insertByEnd(this.waiting, ack);
    if (ack.term < this.termMin) this.termMin = ack.term;
    this.ticksWithoutCommit = 0;
    if (isAtOrBefore(ack.end, this.settledUpTo)) this.isDue = true;
  }

  /**
   * Completes the waiting produce requests whose outcome is known. Call it whenever the commit
   * index or a follower's match position might have advanced.
   */
  settle(log: CommittedLog): void {
    if (this.waiting.length === 0) return;
    const hasChanged = !isSamePosition(log.commitIndex, this.settledUpTo) || this.isDue;
    this.settledUpTo = log.commitIndex;
    if (!hasChanged) return;
    this.isDue = false;
    this.settleCommitted(log);
    this.rejectSuperseded(log);
  }

  private settleCommitted(log: CommittedLog): void {
    const { waiting } = this;
    let count = 0;
    while (count < waiting.length && isAtOrBefore(waiting[count]!.end, log.commitIndex)) count += 1;
    if (count === 0) return;
    // A batch is acknowledged only when enough replicas have synced it. A replica that has synced
    // up to the commit index has all of these batches, so one count of those replicas usually works
    // for every batch. If that count is too low for a batch, `settleOne` counts again at the
    // batch's own end position.
    const syncedMin = log.replicasSyncedAt(log.commitIndex);
    const kept = waiting.splice(0, count).filter((ack) => !settleOne(ack, log, syncedMin));
    if (kept.length === 0) return;
    this.isDue = true;
    this.waiting = kept.concat(waiting);
  }

  /**
   * Rejects the batches that can no longer be committed, because an entry of a later term has been
   * committed at an earlier position in the log.
   */
  private rejectSuperseded(log: CommittedLog): void {
    const committedTerm = log.termAt(log.commitIndex);
    if (committedTerm === undefined || committedTerm <= this.termMin) return;
    const isOvertaken = (ack: PendingAck): boolean =>
      ack.term < committedTerm && !isAtOrBefore(ack.end, log.commitIndex);
    const overtaken = this.waiting.filter(isOvertaken);
    if (overtaken.length > 0) this.waiting = this.waiting.filter((ack) => !isOvertaken(ack));
    this.termMin = this.waiting.reduce((min, { term }) => Math.min(min, term), Infinity);
    for (const ack of overtaken) ack.refused(notWritten());
  }

  /**
   * Called on every tick. Fails the waiting idempotent batches if this replica is not the leader
   * and its commit index has not advanced for too long. Their producers can then retry on the
   * current leader. A non-idempotent batch keeps waiting, because a retry could write it twice.
   */
  ticked(isLeader: boolean, commitIndex: Position): void {
    const isProgressing = isLeader || !isSamePosition(commitIndex, this.commitAtTick);
    this.commitAtTick = commitIndex;
    this.ticksWithoutCommit = isProgressing ? 0 : this.ticksWithoutCommit + 1;
    if (this.ticksWithoutCommit >= this.ticksWithoutCommitMax) this.quorumUnreachable();
  }

  /**
   * Fails the waiting idempotent batches, so that their producers can retry on another broker.
   * Called when this replica has lost its majority as leader, or has otherwise lost contact with
   * the other replicas.
   */
  quorumUnreachable(): void {
    if (this.waiting.length === 0) return;
    const released = this.waiting.filter(({ mayRepeat }) => mayRepeat);
    this.waiting = this.waiting.filter(({ mayRepeat }) => !mayRepeat);
    for (const ack of released) ack.refused(noFollowerContact());
  }

  expire(nowMs: number): void {
    if (this.waiting.length === 0) return;
    const late = this.waiting.filter((ack) => ack.deadlineMs <= nowMs);
    if (late.length === 0) return;
    this.waiting = this.waiting.filter((ack) => ack.deadlineMs > nowMs);
    for (const ack of late) ack.refused(outcomeUnknown());
  }

  /** The replica is stopping: every batch that is not committed yet has an unknown outcome. */
  abandon(): void {
    const waiting = this.waiting;
    this.waiting = [];
    for (const ack of waiting) ack.refused(outcomeUnknown());
  }
}

/**
 * Inserts `ack` so that the list stays sorted by end position. A new batch always goes at the end.
 * Only a retried batch can belong earlier in the list.
 */
function insertByEnd(waiting: PendingAck[], ack: PendingAck): void {
  const last = waiting.at(-1);
  if (last === undefined || isAtOrBefore(last.end, ack.end)) {
    waiting.push(ack);
    return;
  }
  let [low, high] = [0, waiting.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isAtOrBefore(waiting[middle]!.end, ack.end)) low = middle + 1;
    else high = middle;
  }
  waiting.splice(low, 0, ack);
}

/**
 * Resolves or rejects the produce request for one batch. The log must already be committed up to
 * the end of that batch. Returns false if the request must keep waiting for more replicas to sync
 * the batch.
 *
 * `syncedMin` is a lower bound on the number of replicas that have synced the batch. The exact
 * number is computed only if that bound is below the required number.
 */
function settleOne(ack: PendingAck, log: CommittedLog, syncedMin: number | undefined): boolean {
  if (isBefore(ack.end, log.base.position)) {
    // A snapshot has replaced this part of the log, so there is no way to tell whether the batch
    // was committed.
    ack.refused(outcomeUnknown());
    return true;
  }
  if (log.termAt(ack.end) !== ack.term) {
    ack.refused(notWritten());
    return true;
  }
  if (syncedMin !== undefined && syncedMin < ack.replicasMin) {
    if (log.replicasSyncedAt(ack.end)! < ack.replicasMin) return false;
  }
  ack.committed();
  return true;
}

function notWritten(): BrokerError {
  return new BrokerError(
    'NOT_LEADER_OR_FOLLOWER',
    'The leader changed before the batch was committed, and it was not written; send it again.',
  );
}

function noFollowerContact(): BrokerError {
  return new BrokerError(
    'REQUEST_TIMED_OUT',
    'This broker is no longer the leader and does not know the new one; the batch may or may not be written later.',
  );
}

function outcomeUnknown(): BrokerError {
  return new BrokerError(
    'REQUEST_TIMED_OUT',
    'The batch was not committed in time; it may or may not be written later.',
  );
}
