/**
 * A gap is a placeholder log entry for consecutive batches that compaction removed
 * (docs/internals/raft.md). The batches are all from the same term.
 *
 * Compaction never removes Raft's own entries (term starts and configurations). So a gap always
 * covers at least one offset, and ends exactly where a batch ended (a log position with `ordinal`
 * 0).
 *
 * Each replica compacts independently, so a boundary between two entries in one log can be in the
 * middle of a gap in another log.
 */
import type { LogEntry } from './log-entry.ts';
import {
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  later,
  type Position,
} from './log-position.ts';

export type GapEntry = Extract<LogEntry, { kind: 'gap' }>;

/** Raft's own entries (term starts and configuration changes), which do not consume an offset. */
export type MarkerEntry = Extract<LogEntry, { kind: 'term-start' | 'configuration' }>;

export function isMarker(entry: LogEntry): entry is MarkerEntry {
  return entry.kind === 'term-start' || entry.kind === 'configuration';
}

export function spansGap(prev: Position, end: Position): boolean {
  return prev.nextOffset < end.nextOffset && end.ordinal === 0;
}

/**
 * Returns the part of an entry that lies in `(from, to]`. Only a gap entry (a range removed by
 * compaction) can be split. Returns undefined if none of the entry is in the range, or if `from` or
 * `to` would split a batch.
 */
export function partOf(entry: LogEntry, from: Position, to: Position): LogEntry | undefined {
  if (isAtOrBefore(from, entry.prev) && isAtOrBefore(entry.end, to)) return entry;
  if (entry.kind !== 'gap') return undefined;
  const part = { ...entry, prev: later(from, entry.prev), end: earlier(entry.end, to) };
  return isBefore(part.prev, part.end) ? part : undefined;
}

/**
 * Removes everything after position `to` from `entries`, which must be consecutive log entries.
 * Returns the number of entries removed.
 */
export function cutEntries(entries: LogEntry[], to: Position): number {
  const before = entries.length;
  let last = entries.at(-1);
  while (last !== undefined && isBefore(to, last.end)) {
    entries.pop();
    const part = partOf(last, last.prev, to);
    if (part !== undefined) entries.push(part);
    last = entries.at(-1);
  }
  return before - entries.length;
}

/**
 * Appends an entry. If it and the previous entry are gaps (ranges removed by compaction) of the
 * same term, they are merged.
 */
export function joinGaps(entries: LogEntry[], entry: LogEntry): void {
  const last = entries.at(-1);
  const shouldContinue =
    entry.kind === 'gap' &&
    last?.kind === 'gap' &&
    last.term === entry.term &&
    isSamePosition(last.end, entry.prev);
  if (shouldContinue) entries[entries.length - 1] = { ...last, end: entry.end };
  else entries.push(entry);
}
