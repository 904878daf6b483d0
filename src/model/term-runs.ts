/**
 * Stores the term of every entry in a log. Consecutive entries with the same term are stored as one
 * range `(from, to]` of log positions, called a run. So memory use grows only with the number of
 * terms.
 *
 * A position is the pair (next offset, ordinal). Raft's own entries take up no offset, so they
 * increase the ordinal (log-position.ts). For example:
 *
 *   log start:                  position (0,0), term 0
 *   a batch of three records:   position (3,0), term 1
 *   a new leader's empty entry: position (3,1), term 4
 *
 * Entry boundaries are not stored, so `termAt` returns term 1 even for (2,0), which is inside the
 * batch. Raft's log matching is still safe. All entries of a term come from one leader, so every
 * log has the same entry boundaries within that term.
 */
import { invariant } from '../base/invariant.ts';
import type { Term } from './ids.ts';
import type { TermRun } from './log-entry.ts';
import { earlier, isAtOrBefore, isBefore, isSamePosition, type Position } from './log-position.ts';

export interface PositionAndTerm {
  readonly position: Position;
  readonly term: Term;
}

/** A mutable TermRun. The last run is extended in place, so callers are only ever given copies. */
type OwnRun = { -readonly [Key in keyof TermRun]: TermRun[Key] };

export class TermRuns {
  /**
   * The position at which the log ends, and the term of its last entry. Both are cached, because
   * Raft reads them for every message and tick.
   */
  private end: Position;
  private endTerm: Term;
  /** The offset at which the entries of the log's latest term begin, or -1 if the log is empty. */
  private lastRunFrom = -1;
  private start: PositionAndTerm;
  /**
   * The runs, each a range of consecutive entries with the same term. An append updates only
   * `this.end`, not the last run's `to`. Use `this.end` as the end of the last run.
   */
  private stored: OwnRun[] = [];

  constructor(base: PositionAndTerm, runs: readonly TermRun[]) {
    this.start = base;
    this.end = base.position;
    this.endTerm = base.term;
    for (const run of runs) {
      invariant(isSamePosition(run.from, this.lastPosition), 'runs are contiguous');
      this.append(run.to, run.term);
    }
  }

  get base(): PositionAndTerm {
    return this.start;
  }

  get lastPosition(): Position {
    return this.end;
  }

  get lastTerm(): Term {
    return this.endTerm;
  }

  private get runs(): OwnRun[] {
    const { stored } = this;
    if (stored.length > 0) stored[stored.length - 1]!.to = this.end;
    return stored;
  }

  toArray(): readonly TermRun[] {
    return this.runs.map(copyOf);
  }

  append(end: Position, term: Term): void {
    invariant(isBefore(this.lastPosition, end), 'positions strictly increase');
    invariant(term >= this.lastTerm, 'the terms of a log never decrease');
    if (this.lastRunFrom === -1 || term !== this.endTerm) {
      this.runs.push({ term, from: this.end, to: end });
      this.lastRunFrom = this.end.nextOffset;
    }
    this.end = end;
    this.endTerm = term;
  }

  truncate(to: Position): void {
    invariant(isAtOrBefore(this.start.position, to), 'entries below the base cannot be truncated');
    invariant(isAtOrBefore(to, this.lastPosition), 'a log cannot be truncated upwards');
    const { runs } = this;
    runs.length = this.countOfRunsBefore(to);
    const last = runs.at(-1);
    if (last !== undefined) last.to = earlier(last.to, to);
    this.end = last?.to ?? this.start.position;
    this.endTerm = last?.term ?? this.start.term;
    this.lastRunFrom = last?.from.nextOffset ?? -1;
  }

  moveBase(base: PositionAndTerm): void {
    invariant(this.termAt(base.position) === base.term, 'a base is a position of this log');
    const runs = this.runs.filter((run) => isBefore(base.position, run.to));
    if (runs.length > 0) runs[0]!.from = base.position;
    this.stored = runs;
    this.lastRunFrom = runs.at(-1)?.from.nextOffset ?? -1;
    this.start = base;
  }

  /**
   * Returns the term of the entry that ends at `position`, or undefined if the position is before
   * the start of the log or beyond its end.
   */
  termAt(position: Position): Term | undefined {
    if (this.lastRunFrom !== -1 && position.nextOffset > this.lastRunFrom) {
      return isAtOrBefore(position, this.end) ? this.endTerm : undefined;
    }
    if (isSamePosition(position, this.end)) return this.endTerm;
    if (isSamePosition(position, this.start.position)) return this.start.term;
    if (isBefore(position, this.start.position)) return undefined;
    return this.runs[this.indexOfRunAt(position)]?.term;
  }

  /**
   * Finds the entry that follows `position`, and returns the whole range of entries that have the
   * same term. Returns undefined if the log has no such entry.
   */
  runAfter(position: Position): TermRun | undefined {
    if (!isBefore(position, this.end) || isBefore(position, this.start.position)) return undefined;
    const index = this.indexOfRunAt(position);
    const run = this.runs[index]!;
    return copyOf(isSamePosition(run.to, position) ? this.runs[index + 1]! : run);
  }

  /**
   * Finds the last range of same-term entries that begins before `position` and has a term no
   * higher than `term`. Returns undefined if the log has no such range. The leader and the follower
   * use this to find where their logs diverge.
   */
  lastRunAtOrBelow(position: Position, term: Term): TermRun | undefined {
    const { runs } = this;
    let low = 0;
    let high = runs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const run = runs[middle]!;
      if (run.term <= term && isBefore(run.from, position)) low = middle + 1;
      else high = middle;
    }
    return low === 0 ? undefined : copyOf(runs[low - 1]!);
  }

  /**
   * Returns the index of the run (a range of consecutive entries with the same term) for which
   * `from < position <= to`.
   */
  private indexOfRunAt(position: Position): number {
    const { runs } = this;
    let low = 0;
    let high = runs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(runs[middle]!.to, position)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * Counts the runs (ranges of consecutive entries with the same term) that begin before
   * `position`. These runs remain when the log is truncated to that position, although the last one
   * may be shortened.
   */
  private countOfRunsBefore(position: Position): number {
    let count = this.runs.length;
    while (count > 0 && !isBefore(this.runs[count - 1]!.from, position)) count -= 1;
    return count;
  }
}

function copyOf({ term, from, to }: TermRun): TermRun {
  return { term, from, to };
}
