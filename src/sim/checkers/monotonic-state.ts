/**
 * Checks that a replica's Raft state never goes backward.
 *
 * While the broker is running, the term, commit position and log start must never decrease. After a
 * crash, the replica must still have the term, vote and log entries that were reported as durable.
 * Otherwise, it could vote twice, or lose entries that a leader has already counted toward a
 * majority.
 */
import type { HardState, LogBase } from '../../model/log-entry.ts';
import { isBefore, ORIGIN, showPosition, type Position } from '../../model/log-position.ts';
import { Checker } from './checker-base-class.ts';

/** A replica's state as its Raft core reports it. */
export interface CoreView {
  readonly currentTerm: number;
  readonly votedFor: number | undefined;
  readonly persistedHardState: HardState;
  readonly durable: Position;
  readonly base: LogBase;
  readonly commitIndex: Position;
  readonly lastPosition: Position;
  termAt(position: Position): number | undefined;
}

/** The state of one replica across all its incarnations. */
interface Remembered {
  currentTerm: number;
  base: Position;
  commitIndex: Position;
  durable: Position;
  durableTerm: number;
  hardState: HardState;
  /**
   * The durable log position at the time when the current log reset began. Undefined if no reset is
   * in progress.
   */
  resettingFrom?: Position | undefined;
}

export class MonotonicState extends Checker {
  private readonly replicas = new Map<string, Remembered>();

  /**
   * Called when a replica is opened after its broker has started. `name` identifies the partition
   * and the broker.
   */
  opened(name: string, core: CoreView): void {
    const before = this.replicas.get(name);
    if (before !== undefined) this.survived(name, before, core);
    this.replicas.set(name, remember(core));
  }

  changed(name: string, core: CoreView): void {
    this.countCheck();
    const before = this.replicas.get(name);
    if (before === undefined) return this.broken(`${name} was never opened`);
    if (core.currentTerm < before.currentTerm) {
      this.broken(`${name} went from term ${before.currentTerm} to ${core.currentTerm}`);
    }
    this.checkMonotonic(name, 'commit position', before.commitIndex, core.commitIndex);
    this.checkMonotonic(name, 'base', before.base, core.base.position);
    before.currentTerm = core.currentTerm;
    before.base = core.base.position;
    before.commitIndex = core.commitIndex;
    before.hardState = core.persistedHardState;
    if (before.durable !== core.durable && before.resettingFrom !== core.durable) {
      before.resettingFrom = undefined;
      before.durable = core.durable;
      before.durableTerm = core.termAt(core.durable) ?? 0;
    }
  }

  /**
   * Called when the replica is about to discard its log to install the leader's snapshot. The
   * checker stops requiring the old entries to survive a crash, because a crash can leave either
   * the old log or the new, empty one.
   */
  resetting(name: string): void {
    const before = this.replicas.get(name);
    if (before === undefined) return;
    before.resettingFrom = before.durable;
    before.durable = ORIGIN;
    before.durableTerm = 0;
  }

  /**
   * Forgets a replica whose disk was damaged or replaced by fault injection, so that it is not held
   * to its earlier state.
   */
  excuse(name: string): void {
    this.replicas.delete(name);
  }

  private survived(name: string, before: Remembered, core: CoreView): void {
    this.countCheck();
    const { currentTerm, votedFor } = before.hardState;
    const isVoteThere =
      core.currentTerm > currentTerm ||
      (core.currentTerm === currentTerm && (votedFor === undefined || core.votedFor === votedFor));
    if (!isVoteThere) {
      this.broken(
        `${name} had stored term ${currentTerm}, vote ${votedFor}, and starts with term ` +
          `${core.currentTerm}, vote ${core.votedFor}`,
      );
    }
    const { durable, durableTerm } = before;
    if (isBefore(durable, core.base.position)) return;
    if (core.termAt(durable) === durableTerm) return;
    this.broken(
      `${name} had synced ${showPosition(durable)}^${durableTerm}, and starts with a log up to ` +
        `${showPosition(core.lastPosition)}, term ${core.termAt(durable)} there`,
    );
  }

  private checkMonotonic(name: string, what: string, before: Position, now: Position): void {
    if (!isBefore(now, before)) return;
    this.broken(`${name}: its ${what} went from ${showPosition(before)} to ${showPosition(now)}`);
  }
}

function remember(core: CoreView): Remembered {
  return {
    currentTerm: core.currentTerm,
    base: core.base.position,
    commitIndex: core.commitIndex,
    durable: core.durable,
    durableTerm: core.termAt(core.durable) ?? 0,
    hardState: core.persistedHardState,
  };
}
