/**
 * The log of a simulated server. Every write is synced immediately, so it survives when the server
 * stops.
 */
import { invariant } from '../../base/invariant.ts';
import { term } from '../../model/ids.ts';
import type {
  Configuration,
  LogBase,
  LogEntry,
  RecoveredLog,
  TermRun,
} from '../../model/log-entry.ts';
import { isAtOrBefore, isSamePosition, ORIGIN, type Position } from '../../model/log-position.ts';
import type { LogIndex } from '../../raft/log-index-interface.ts';

/**
 * All entries have the same size, so that a byte limit on a message is a limit on its entry count.
 */
export const ENTRY_BYTES = 64;

export class SimulatedLog implements LogIndex {
  entries: readonly LogEntry[];
  private readonly base: LogBase;

  constructor(configuration: Configuration, entries: readonly LogEntry[]) {
    this.base = { position: ORIGIN, term: term(0), configuration };
    this.entries = entries;
  }

  get end(): Position {
    return this.entries.at(-1)?.end ?? ORIGIN;
  }

  get configuration(): Configuration {
    const latest = this.entries.findLast((entry) => entry.kind === 'configuration');
    return latest?.kind === 'configuration' ? latest.configuration : this.base.configuration;
  }

  append(entries: readonly LogEntry[]): void {
    this.entries = [...this.entries, ...entries];
  }

  /** Returns the number of entries removed. */
  truncate(to: Position): number {
    const before = this.entries.length;
    this.entries = this.entries.filter(({ end }) => isAtOrBefore(end, to));
    return before - this.entries.length;
  }

  /**
   * Returns the log index, as in the Raft paper, of the entry that ends at `position`. The first
   * entry has index 1. Returns undefined if no entry ends there.
   */
  indexOf(position: Position): number | undefined {
    if (isSamePosition(position, ORIGIN)) return 0;
    const index = this.entries.findIndex(({ end }) => isSamePosition(end, position));
    return index < 0 ? undefined : index + 1;
  }

  between(from: Position, to: Position): readonly LogEntry[] {
    return this.entries.slice(this.indexOf(from), this.indexOf(to));
  }

  recovered(): RecoveredLog {
    return {
      base: this.base,
      lastPosition: this.end,
      runs: runsOf(this.entries),
      configurations: this.entries.flatMap((entry) =>
        entry.kind === 'configuration'
          ? [{ position: entry.end, configuration: entry.configuration }]
          : [],
      ),
    };
  }

  boundaryAtOrBefore(position: Position): Position {
    return this.entries.findLast(({ end }) => isAtOrBefore(end, position))?.end ?? ORIGIN;
  }

  boundaryAfter(from: Position, bytesMax: number): { end: Position; bytes: number } {
    const start = this.indexOf(from);
    invariant(start !== undefined, 'only a boundary below the end is asked for');
    const count = Math.max(1, Math.floor(bytesMax / ENTRY_BYTES));
    const found = this.entries.slice(start, start + count);
    return { end: found.at(-1)!.end, bytes: found.length * ENTRY_BYTES };
  }
}

function runsOf(entries: readonly LogEntry[]): readonly TermRun[] {
  const runs: TermRun[] = [];
  for (const { prev, end, term: ofEntry } of entries) {
    const last = runs.at(-1);
    if (last?.term === ofEntry) runs[runs.length - 1] = { ...last, to: end };
    else runs.push({ term: ofEntry, from: prev, to: end });
  }
  return runs;
}
