import type { Position } from '../model/log-position.ts';

/**
 * Lets the Raft core find the positions at which log entries start and end. The core needs nothing
 * else from the log.
 *
 * Lookups are synchronous and served from memory. They reflect every append and truncation that the
 * core has emitted so far. The index may be sparse, so a lookup can skip some boundaries, but it
 * always returns a real one.
 */
export interface LogIndex {
  /**
   * False while the boundaries after `position` are being loaded from disk. The leader sends no
   * entries from there until then. The host drains the core again when they are loaded.
   */
  isReady?(position: Position): boolean;
  /**
   * Returns the greatest known entry boundary at or before `position`. It is never before the start
   * of the log.
   */
  boundaryAtOrBefore(position: Position): Position;
  /**
   * Returns the end of the longest known range of whole entries that starts at `from` and fits in
   * `bytesMax`. The range always includes the first entry, even if that entry exceeds the limit.
   *
   * `from` must be an entry boundary before the end of the log, or a position inside a gap left by
   * compaction. In a gap, the rest of the gap counts as the first entry.
   */
  boundaryAfter(
    from: Position,
    bytesMax: number,
  ): { readonly end: Position; readonly bytes: number };
}
