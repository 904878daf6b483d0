/**
 * Applies a partition's committed batches to a state machine, once each and in order. To keep the
 * log short, the applied batches are periodically replaced by a snapshot. The snapshot and its log
 * position are stored in the same synced file, so they always match.
 */
import { invariant } from '../base/invariant.ts';
import type { LogBase } from '../model/log-entry.ts';
import { afterBatch, isBefore, ORIGIN, position, type Position } from '../model/log-position.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../record/batch-header.ts';
import { LogDamage, type Log } from '../storage/log.ts';

export interface StateMachine {
  /**
   * Applies one committed batch. Throwing halts the partition, so throw only for a record that this
   * state machine cannot understand.
   */
  apply(batch: Uint8Array): void;
  /** Called when a batch enters the log, which may still truncate it. Must not throw. */
  appended?(batch: Uint8Array): void;
  snapshot(): Uint8Array;
  restore(state: Uint8Array): void;
  /**
   * Called synchronously when the replica becomes ready to serve as leader, changes its Raft role,
   * fails or stops.
   */
  activeChanged?(): void;
  /**
   * True if clients read this log. Each snapshot is then stored only when the next one is taken, so
   * that a reader that is slightly behind stays in range.
   */
  readonly hasLogReaders?: boolean;
}

export interface StateMachineDriverModules {
  readonly log: Log;
  readonly stateMachine: StateMachine;
  /**
   * The position up to which the state machine has already applied entries. Set only if the
   * replica's log was replaced but its state machine was kept. The applied entries are committed,
   * so the new log cannot contradict them.
   *
   * Applying resumes from this position, unless the new log has a snapshot that is at least as
   * recent.
   */
  readonly before?: Position | undefined;
  readonly baseAt: (position: Position) => LogBase;
  readonly applied: (upTo: Position) => void;
  /** Reports unreadable entries. The applier then waits for `resume`. */
  readonly damaged: (damage: LogDamage) => void;
  readonly failed: (reason: string) => void;
}

const APPLY_BYTES = 1 << 20;

export class StateMachineDriver {
  private readonly modules: StateMachineDriverModules;
  private readonly snapshotEveryBytes: number;
  private appliedPosition: Position;
  private target: Position;
  private running = false;
  private isStopped = false;
  private bytesSinceSnapshot = 0;
  private snapshotBytes: number;
  private isCompacting = false;
  private previous: { readonly base: LogBase; readonly state: Uint8Array } | undefined;

  constructor(modules: StateMachineDriverModules, snapshotEveryBytes: number) {
    this.modules = modules;
    this.snapshotEveryBytes = snapshotEveryBytes;
    const { base, baseState } = modules.log;
    const { before = ORIGIN } = modules;
    const isKept = isBefore(base.position, before);
    this.appliedPosition = isKept ? before : base.position;
    this.target = this.appliedPosition;
    this.snapshotBytes = baseState.length;
    if (!isKept && baseState.length > 0) modules.stateMachine.restore(baseState);
  }

  get applied(): Position {
    return this.appliedPosition;
  }

  /** Called when the log was replaced by a snapshot from the leader. */
  reset(base: LogBase): void {
    const { baseState } = this.modules.log;
    this.modules.stateMachine.restore(baseState);
    this.snapshotBytes = baseState.length;
    this.bytesSinceSnapshot = 0;
    this.previous = undefined;
    this.appliedPosition = base.position;
    if (isBefore(this.target, base.position)) this.target = base.position;
    this.modules.applied(this.appliedPosition);
  }

  committed(commitIndex: Position): void {
    if (!isBefore(this.target, commitIndex)) return;
    this.target = commitIndex;
    this.resume();
  }

  /**
   * True if the state machine has stopped advancing because committed entries cannot be read from
   * the log.
   */
  get isStuck(): boolean {
    return !this.running && isBefore(this.appliedPosition, this.target);
  }

  /**
   * Stops applying entries. Reads that are still in flight are ignored when they finish, because
   * the state machine might be in use with a different log by then.
   */
  stop(): void {
    this.isStopped = true;
  }

  resume(): void {
    if (this.running || this.isStopped) return;
    this.running = true;
    this.run().catch((error: unknown) => {
      if (error instanceof LogDamage) this.modules.damaged(error);
      else this.modules.failed(String(error));
    });
  }

  private async run(): Promise<void> {
    try {
      while (!this.isStopped && isBefore(this.appliedPosition, this.target))
        await this.applySome(this.target);
    } finally {
      this.running = false;
    }
  }

  private async applySome(target: Position): Promise<void> {
    const from = this.appliedPosition;
    const batches = await this.readUpTo(from, target);
    // Discard the batches if the log was reset or the replica was stopped during the read.
    if (batches === undefined || this.appliedPosition !== from || this.isStopped) return;
    this.applyAll(batches, target);
    this.modules.applied(this.appliedPosition);
    this.compactIfDue();
  }

  /**
   * Reads the next batches to apply. Returns undefined if they were removed from the log in the
   * meantime.
   */
  private async readUpTo(
    from: Position,
    target: Position,
  ): Promise<readonly Uint8Array[] | undefined> {
    const { log } = this.modules;
    if (from.nextOffset === target.nextOffset) return [];
    try {
      return await log.readBatches(from.nextOffset, target.nextOffset, APPLY_BYTES);
    } catch (error) {
      if (!(error instanceof LogDamage) || error.kind !== 'gone') throw error;
      // The read failed because a snapshot is replacing the log. Stop applying entries, because the
      // snapshot already includes them. `reset` is called once the snapshot is durable.
      if (isBefore(from, log.base.position)) this.target = this.appliedPosition;
      return undefined;
    }
  }

  private applyAll(batches: readonly Uint8Array[], target: Position): void {
    if (batches.length === 0) {
      invariant(
        this.appliedPosition.nextOffset === target.nextOffset,
        'below the commit index there is no gap in the offsets',
      );
      this.appliedPosition = target;
      return;
    }
    for (const batch of batches) {
      this.modules.stateMachine.apply(batch);
      this.bytesSinceSnapshot += batch.length;
      this.appliedPosition = endOfBatch(batch);
    }
    if (this.appliedPosition.nextOffset === target.nextOffset) this.appliedPosition = target;
  }

  /**
   * Takes a snapshot once the log has grown by at least the size of the previous snapshot. This
   * avoids rewriting a large state after every few changes, so all snapshots together cost no more
   * than the log itself. Entries continue to be applied while the snapshot is being written.
   */
  private compactIfDue(): void {
    const due = Math.max(this.snapshotEveryBytes, this.snapshotBytes);
    if (this.isCompacting || this.bytesSinceSnapshot < due) return;
    const { log, stateMachine, baseAt, failed } = this.modules;
    const state = stateMachine.snapshot();
    this.snapshotBytes = state.length;
    this.bytesSinceSnapshot = 0;
    const taken = { base: baseAt(this.appliedPosition), state };
    const stored = stateMachine.hasLogReaders ? this.previous : taken;
    if (stateMachine.hasLogReaders) this.previous = taken;
    if (stored === undefined) return;
    this.isCompacting = true;
    log
      .compactTo(stored.base, stored.state)
      .catch((error: unknown) => failed(String(error)))
      .finally(() => {
        this.isCompacting = false;
      });
  }
}

function endOfBatch(batch: Uint8Array): Position {
  const start = position(baseOffsetAt(batch, 0), 0);
  return afterBatch(start, lastOffsetDeltaAt(batch, 0) + 1);
}
