/**
 * Keeps a log's Raft terms and Raft configurations in memory. They are also stored in the index
 * files.
 */
import type { Offset, Term } from '../model/ids.ts';
import type { Configuration, LogBase, LogEntry, TermRun } from '../model/log-entry.ts';
import { earlier, isAtOrBefore, isBefore, later, type Position } from '../model/log-position.ts';
import { TermRuns } from '../model/term-runs.ts';

export interface PlacedConfiguration {
  /** The end position of the configuration entry in the log. */
  readonly position: Position;
  readonly configuration: Configuration;
}

export class LogOutline {
  private base: LogBase;
  private terms: TermRuns;
  private placed: PlacedConfiguration[];

  constructor(
    base: LogBase,
    runs: readonly TermRun[] = [],
    placed: readonly PlacedConfiguration[] = [],
  ) {
    this.base = base;
    this.terms = new TermRuns(base, runs);
    this.placed = [...placed];
  }

  clone(): LogOutline {
    return new LogOutline(this.base, this.runs, this.placed);
  }

  get lastTerm(): Term {
    return this.terms.lastTerm;
  }

  /**
   * The stretches of the log that have the same term. Each covers `(from, to]`, and there are no
   * gaps between them.
   */
  get runs(): readonly TermRun[] {
    return this.terms.toArray();
  }

  get configurations(): readonly PlacedConfiguration[] {
    return [...this.placed];
  }

  add(entry: LogEntry): void {
    this.terms.append(entry.end, entry.term);
    if (entry.kind === 'configuration') {
      this.placed.push({ position: entry.end, configuration: entry.configuration });
    }
  }

  /** Appends the term ranges and Raft configurations from a segment's summary. */
  extend(runs: readonly TermRun[], configurations: readonly PlacedConfiguration[]): void {
    for (const { term, to } of runs) this.terms.append(to, term);
    this.placed.push(...configurations);
  }

  truncate(to: Position): void {
    this.terms.truncate(earlier(to, this.terms.lastPosition));
    while (this.placed.length > 0 && isBefore(to, this.placed.at(-1)!.position)) this.placed.pop();
  }

  /** Drops the terms and configurations at or below the new start of the log. */
  moveBase(base: LogBase): void {
    this.base = base;
    this.terms.moveBase(base);
    this.placed = this.placed.filter((one) => isBefore(base.position, one.position));
  }

  /** The term at `position`. Undefined outside of `[base, end]`. */
  termAt(position: Position): Term | undefined {
    return this.terms.termAt(position);
  }

  /**
   * The offset up to which `position` is followed only by batches and gaps of its own term, and by
   * none of Raft's entries.
   */
  batchesEnd(position: Position): Offset {
    const run = this.runs.find(
      ({ from, to }) => isBefore(from, position) && isBefore(position, to),
    );
    const placed = this.placed.find((one) => isBefore(position, one.position));
    return earlier(run?.to ?? position, placed?.position ?? run?.to ?? position).nextOffset;
  }

  /** The latest configuration at or before `position`. */
  configurationAt(position: Position): Configuration {
    const placed = this.placed.findLast((one) => isAtOrBefore(one.position, position));
    return (placed ?? this.base).configuration;
  }

  /**
   * Finds the latest leader epoch that has records and is no greater than `epoch`. Returns that
   * epoch and its end offset. See `Log.endOfEpoch`.
   */
  endOfEpoch(epoch: Term, startOffset: Offset): { epoch: Term; endOffset: Offset } {
    const run = this.runs.findLast(
      ({ term, from, to }) =>
        term <= epoch && from.nextOffset < to.nextOffset && startOffset < to.nextOffset,
    );
    return run === undefined
      ? { epoch, endOffset: startOffset }
      : { epoch: run.term, endOffset: run.to.nextOffset };
  }

  /**
   * Returns the term runs (stretches of entries with the same term) and the Raft configurations
   * within `(from, to]`.
   */
  within(from: Position, to: Position): { runs: TermRun[]; configurations: PlacedConfiguration[] } {
    const runs = this.runs
      .filter((run) => isBefore(from, run.to) && isBefore(run.from, to))
      .map((run) => ({ ...run, from: later(run.from, from), to: earlier(run.to, to) }));
    const configurations = this.placed.filter(
      (one) => isBefore(from, one.position) && isAtOrBefore(one.position, to),
    );
    return { runs, configurations };
  }
}
