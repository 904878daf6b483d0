/**
 * Records the term of every log position that is known to be committed in one partition. It
 * collects them from all replicas, and keeps them across broker restarts.
 *
 * The entries themselves are not needed. By Raft's Log Matching Property, two logs that have the
 * same term at a position are identical up to that position.
 */
import type { LogBase, TermRun } from '../../model/log-entry.ts';
import { isAtOrBefore, isBefore, later, ORIGIN, type Position } from '../../model/log-position.ts';

/** A replica's log as its Raft core reports it. */
export interface LogView {
  readonly base: LogBase;
  readonly commitIndex: Position;
  readonly currentTerm: number;
  termAt(position: Position): number | undefined;
  describe(): { readonly runs: readonly TermRun[] };
}

interface CommittedRun {
  readonly term: number;
  to: Position;
}

/**
 * How far the log was committed in a given term. `end` is a server's commit index, and `term` is
 * that server's current term at the time. The entries themselves can be from earlier terms.
 */
interface Stage {
  readonly term: number;
  end: Position;
}

export class CommittedRuns {
  end: Position = ORIGIN;
  readonly runs: CommittedRun[] = [];
  private readonly stages: Stage[] = [];

  termAt(position: Position): number {
    if (position.nextOffset === 0 && position.ordinal === 0) return 0;
    return this.runs.find(({ to }) => isAtOrBefore(position, to))?.term ?? 0;
  }

  /**
   * Advances `this.end`, the highest position known to be committed, to the commit index of `log`.
   * The caller must have checked that this commit index is beyond `this.end`, and that `log` agrees
   * with the terms recorded so far.
   */
  extend(log: LogView): void {
    const { commitIndex } = log;
    const last = this.runs.at(-1);
    const term = log.termAt(commitIndex)!;
    if (last?.term === term) last.to = commitIndex;
    else {
      for (const run of log.describe().runs) {
        if (isAtOrBefore(run.to, this.end) || !isBefore(run.from, commitIndex)) continue;
        this.add(run.term, isBefore(run.to, commitIndex) ? run.to : commitIndex);
      }
    }
    this.end = commitIndex;
    this.stage(log.currentTerm);
  }

  /**
   * The highest position that any server had committed while its current term was lower than
   * `term`.
   */
  endBeforeTerm(term: number): Position {
    let end = ORIGIN;
    for (const stage of this.stages) if (stage.term < term) end = later(end, stage.end);
    return end;
  }

  private add(term: number, to: Position): void {
    const last = this.runs.at(-1);
    if (last?.term === term) last.to = to;
    else this.runs.push({ term, to });
  }

  private stage(term: number): void {
    const last = this.stages.at(-1);
    if (last?.term === term) last.end = this.end;
    else this.stages.push({ term, end: this.end });
  }
}
