/**
 * Collects the entries of a log range from several replicas, because it is possible that no single
 * replica can read the whole range.
 */
import type { LogEntry } from '../model/log-entry.ts';
import { isBefore, showPosition } from '../model/log-position.ts';
import type { LogRange } from '../storage/log.ts';

export class RepairEntries {
  readonly range: LogRange;
  /** The collected entries, keyed by the log position at which each entry begins. */
  private readonly entries = new Map<string, LogEntry>();

  constructor(range: LogRange) {
    this.range = range;
  }

  add(entries: readonly LogEntry[]): void {
    for (const entry of entries) this.entries.set(showPosition(entry.prev), entry);
  }

  /** All entries of the range in log order, or undefined while any are missing. */
  get all(): readonly LogEntry[] | undefined {
    const { from, to } = this.range;
    const all: LogEntry[] = [];
    for (let at = from; isBefore(at, to);) {
      const entry = this.entries.get(showPosition(at));
      if (entry === undefined) return undefined;
      all.push(entry);
      at = entry.end;
    }
    return all;
  }
}
