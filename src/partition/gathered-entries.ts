/**
 * Collects the entries of a log range from several replicas, since no single replica may be able to
 * read all of it.
 */
import type { LogEntry } from '../model/log-entry.ts';
import { isBefore, showPosition } from '../model/position.ts';
import type { Stretch } from '../storage/log.ts';

export class GatheredEntries {
  readonly stretch: Stretch;
  /** Entries by the position at which they begin. */
  private readonly entries = new Map<string, LogEntry>();

  constructor(stretch: Stretch) {
    this.stretch = stretch;
  }

  add(entries: readonly LogEntry[]): void {
    for (const entry of entries) this.entries.set(showPosition(entry.prev), entry);
  }

  /** Undefined while any entries are missing. */
  get all(): readonly LogEntry[] | undefined {
    const { from, to } = this.stretch;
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
