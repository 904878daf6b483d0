/** The compaction state of a replica. */
import type { NodeId, Offset } from './ids.ts';

/**
 * The offset up to which all replicas of a partition have been compacted, as far as the leader
 * knows.
 */
export interface CleanEverywhere {
  readonly offset: Offset;
  /**
   * The replica that keeps `offset` from advancing because it has stopped responding, if there is
   * one.
   */
  readonly waitsFor?: { readonly replica: NodeId; readonly sinceMs: number };
}

/**
 * The compaction status that operators see in `flotilla topic describe`, the metrics and the
 * console. Times are in milliseconds since 1970.
 */
export interface CompactionStatus {
  readonly closedBytes: number;
  /** The bytes in closed segments that have not been compacted yet. */
  readonly dirtyBytes: number;
  /**
   * The creation time of the oldest closed segment that has not been compacted yet. Undefined if
   * there is no such segment.
   */
  readonly oldestDirtyMs?: number;
  readonly lastPassMs?: number;
  /** Set if the logs grow faster than this broker compacts them. */
  readonly isBehind?: true;
  /** A message that says why the last compaction pass failed, or why no pass can start. */
  readonly obstacle?: string;
}
