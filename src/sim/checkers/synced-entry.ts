/** A log entry as parsed from the synced bytes of a disk. */
import { crcAt } from '../../record/batch-header.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { isBefore, type Position } from '../../model/log-position.ts';
import type { NamedEntry } from './log-matching.ts';

export interface SyncedEntry extends NamedEntry {
  /**
   * The entry's record batch. Undefined for Raft's own entries and for the gaps that compaction
   * leaves.
   */
  readonly batch: Uint8Array | undefined;
}

export function nameOf(entry: LogEntry, prevTerm: number): SyncedEntry {
  const { prev, end, term } = entry;
  if (entry.kind === 'batch') {
    return {
      prev,
      prevTerm,
      end,
      term,
      content: crcAt(entry.bytes),
      batch: entry.bytes,
    };
  }
  const content = entry.kind === 'configuration' ? JSON.stringify(entry.configuration) : entry.kind;
  const named = { prev, prevTerm, end, term, content, batch: undefined };
  return entry.kind === 'gap' ? { ...named, isGap: true } : named;
}

/**
 * Removes everything after `to`. If `to` lies inside a gap (a range of offsets that compaction
 * removed), the gap is shortened.
 */
export function cutSynced(entries: SyncedEntry[], to: Position): void {
  let last = entries.at(-1);
  while (last !== undefined && isBefore(to, last.end)) {
    entries.pop();
    if (last.isGap && isBefore(last.prev, to)) entries.push({ ...last, end: to });
    last = entries.at(-1);
  }
}
