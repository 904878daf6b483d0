/**
 * Checks Leader Append-Only (Raft, Figure 3): during its term, a leader's log only grows. The rule
 * matters because entries must not change once the leader has counted them as synced on some
 * replica. The check runs for every Raft input that a replica handles while it remains the leader
 * of the same term.
 */
import { isBefore, showPosition, type Position } from '../../model/log-position.ts';
import type { Effect } from '../../raft/effects.ts';
import { Checker } from './checker-base-class.ts';

export class LeaderAppendOnly extends Checker {
  /**
   * Checks that a leader removed no entries while it handled one Raft input. `before` is the end of
   * its log before that input, and `now` is its state afterward.
   */
  led(
    partition: string,
    before: Position,
    now: {
      readonly last: Position;
      readonly term: number;
      readonly effects: readonly Effect[];
    },
  ): void {
    this.countCheck();
    for (const effect of now.effects) {
      if (effect.kind === 'truncate' || effect.kind === 'reset-log') {
        this.broken(`the leader of term ${now.term} of ${partition} takes entries away`);
      }
      if (effect.kind !== 'append') continue;
      const foreign = effect.entries.find((entry) => entry.term !== now.term);
      if (foreign !== undefined) {
        this.broken(
          `the leader of term ${now.term} of ${partition} appends one of ${foreign.term}`,
        );
      }
    }
    if (isBefore(now.last, before)) {
      this.broken(
        `the log of the leader of ${partition} went from ${showPosition(before)} to ${showPosition(now.last)}`,
      );
    }
  }
}
