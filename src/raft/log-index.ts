import type { Position } from '../model/position.ts';

/**
 * What the core needs to know about a log: the boundaries between its entries. The answers are synchronous and come
 * from an index in memory. A sparse index does not know every boundary, but each one that it returns is a real
 * boundary. When the core asks, the log already contains all appends and truncations that the core has emitted.
 */
export interface LogIndex {
  /** The greatest known boundary at or before `position`. It is never below the log's base. */
  boundaryAtOrBefore(position: Position): Position;
  /**
   * Returns the end of the longest known range of whole entries that starts at `from` and has at
   * most `bytesMax` bytes. The range has at least one entry, even if that is larger. `from` is
   * either a boundary before the end of the log, or inside a gap, in which case the range starts
   * with the rest of the gap.
   */
  boundaryAfter(
    from: Position,
    bytesMax: number,
  ): { readonly end: Position; readonly bytes: number };
}
