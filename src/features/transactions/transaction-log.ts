/**
 * Writes a transaction coordinator's state changes to its partition of `__transaction_state`.
 * Changes in the same event loop turn are combined into one record per transactional id.
 *
 * Suppose that a producer sends to 100 partitions, which causes 100 requests to add a partition to
 * its transaction. Without combining, the coordinator would write 100 records, and each would list
 * all partitions added so far.
 */
import { BrokerError } from '../../model/errors.ts';
import { refusalOfAppend } from '../../partition/rejection-errors.ts';
import type { Replica } from '../../partition/replica.ts';
import { Condition } from '../../platform/timers.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import { encodeTransactionKey, encodeTransactionValue } from './state/records.ts';
import type { TransactionState } from './state/transactional-id-state.ts';
import { commitTimedOut } from '../../cluster/coordinator/errors.ts';
import { PendingWrites } from '../../cluster/coordinator/pending-writes.ts';

export interface TransactionLogModules {
  readonly clock: Clock;
  readonly replica: Replica;
  /**
   * Called when a transaction's new state is committed to the log, before the requests that are
   * waiting for that write get their responses.
   */
  readonly onCommitted: (transactionalId: string, state: TransactionState) => void;
  /**
   * Called when a write to the transaction log fails, or when another leader takes over before the
   * write is committed. The coordinator's in-memory state then contains changes that may never be
   * committed.
   */
  readonly onFailure: (reason: string) => void;
}

/**
 * The transaction states that changed in one turn of the event loop, by transactional id. They are
 * written together. An undefined state means that the transactional id has expired.
 */
interface Write {
  readonly states: Map<string, TransactionState | undefined>;
  isCommitted: boolean;
  /** Notified when the write is committed, or the log is closed. */
  readonly done: Condition;
}

const BATCH_BYTES = 1024 * 1024;
/**
 * The delay before writing a state change when no request is waiting for it. The delay allows
 * batching, and the producer's next transaction usually supersedes the change before it is written.
 */
const LINGER_MS = 100;

export class TransactionLog {
  private readonly modules: TransactionLogModules;
  private readonly pending: PendingWrites<Write>;
  private next: Write | undefined;
  private readonly lastWriteOf = new Map<string, Write>();
  private readonly lingering = new Map<string, TransactionState>();
  private lingerTimer: Timer | undefined;
  private isClosed = false;

  constructor(modules: TransactionLogModules) {
    this.modules = modules;
    const { replica, onFailure } = modules;
    this.pending = new PendingWrites(replica.raft.currentTerm, {
      replica,
      onCommitted: (write) => this.committed(write),
      onFailure,
    });
  }

  /**
   * The error with which the transaction log would reject a state change right now, or undefined if
   * it is writable.
   */
  get blockedReason(): BrokerError | undefined {
    const { replica } = this.modules;
    return refusalOfAppend(replica, replica.options.uncommittedBytesMax / 2);
  }

  write(transactionalId: string, state: TransactionState | undefined): void {
    if (this.next === undefined) {
      this.next = {
        states: new Map(),
        isCommitted: false,
        done: new Condition(this.modules.clock),
      };
      void Promise.resolve().then(() => this.flush());
    }
    this.lingering.delete(transactionalId);
    this.next.states.set(transactionalId, state);
    this.lastWriteOf.set(transactionalId, this.next);
  }

  /**
   * Writes the state after a short delay. Use this only for a state that a new coordinator could
   * derive from the log if the write were lost.
   */
  writeLater(transactionalId: string, state: TransactionState): void {
    this.lingering.set(transactionalId, state);
    this.lingerTimer ??= this.modules.clock.setTimer(LINGER_MS, () => {
      this.lingerTimer = undefined;
      const mayWrite = this.blockedReason === undefined;
      for (const [id, late] of [...this.lingering]) {
        if (mayWrite) this.write(id, late);
        else this.writeLater(id, late);
      }
    });
  }

  /**
   * Resolves when the writes for this id are committed. Rejects with a BrokerError if their outcome
   * is unknown.
   */
  async waitForCommit(transactionalId: string, deadlineMs: number): Promise<void> {
    const write = this.lastWriteOf.get(transactionalId);
    const isDone =
      write === undefined ||
      (await write.done.wait({
        until: () => write.isCommitted || this.isClosed,
        timeoutMs: deadlineMs - this.modules.clock.monotonic(),
      }));
    if (this.isClosed) throw new BrokerError('NOT_COORDINATOR');
    if (isDone) return;
    throw commitTimedOut();
  }

  /** Call this after the batch has been applied to the committed transaction state (the image). */
  applied(batch: Uint8Array): void {
    this.pending.applied(batch);
  }

  close(): void {
    this.isClosed = true;
    this.lingerTimer?.cancel();
    this.next?.done.notifyAll();
    for (const { done } of this.pending.close()) done.notifyAll();
  }

  private flush(): void {
    const write = this.next;
    if (write === undefined) return;
    this.pending.append(batchesOf(write, Math.floor(this.modules.clock.now())), write);
    // Clear `next` only after the append. If the append fails, `close` must still find this write
    // in order to wake the requests that are waiting for it.
    this.next = undefined;
  }

  private committed(write: Write): void {
    for (const [transactionalId, state] of write.states) {
      if (this.lastWriteOf.get(transactionalId) === write) this.lastWriteOf.delete(transactionalId);
      if (state !== undefined) this.modules.onCommitted(transactionalId, state);
    }
    write.isCommitted = true;
    write.done.notifyAll();
  }
}

function* batchesOf({ states }: Write, timestampMs: number): Generator<Uint8Array> {
  const builder = new BatchBuilder();
  let remaining = states.size;
  for (const [transactionalId, state] of states) {
    const value = state === undefined ? null : encodeTransactionValue(state);
    builder.append({ key: encodeTransactionKey(transactionalId), value, timestampMs });
    remaining -= 1;
    if (remaining === 0 || builder.sizeBytes >= BATCH_BYTES) yield builder.finish();
  }
}
