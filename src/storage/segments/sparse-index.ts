/**
 * The in-memory sparse index of one segment. index-files.ts writes it to disk.
 *
 * A segment consists of runs, which are groups of entries that share a header. For some runs, the
 * index holds the first offset, the file position, and the highest timestamp before the run.
 *
 * Raft control entries take up no offset, so several runs can start at the same offset. A
 * position's `ordinal` tells them apart by counting the control entries since the last batch. Only
 * runs that start at ordinal 0 are indexed, so each offset appears in the index at most once.
 */
import type { Position } from '../../model/log-position.ts';

export class SparseIndex {
  /**
   * The indexed offsets, in increasing order. `offsets[i]` is stored at byte `filePositions[i]` of
   * the segment file.
   */
  readonly offsets: number[] = [];
  readonly filePositions: number[] = [];
  /**
   * The time index, stored as two parallel arrays in increasing order. No record before offset
   * `timeOffsets[i]` has a timestamp later than `timestamps[i]`.
   */
  readonly timestamps: number[] = [];
  readonly timeOffsets: number[] = [];

  private readonly intervalBytes: number;

  constructor(intervalBytes: number) {
    this.intervalBytes = intervalBytes;
  }

  /**
   * Adds an index entry for the log entries that start at position `prev`. Does nothing if `prev`
   * directly follows a Raft control entry, or if the previous index entry is less than
   * `intervalBytes` away.
   *
   * `maxTimestampMs` is the highest timestamp in the segment before `prev`.
   */
  add(prev: Position, filePosition: number, maxTimestampMs: number): void {
    if (prev.ordinal !== 0) return;
    const last = this.filePositions.at(-1);
    if (last !== undefined && filePosition - last < this.intervalBytes) return;
    this.offsets.push(prev.nextOffset);
    this.filePositions.push(filePosition);
    if (maxTimestampMs > (this.timestamps.at(-1) ?? -1)) {
      this.timestamps.push(maxTimestampMs);
      this.timeOffsets.push(prev.nextOffset);
    }
  }

  /** The index of the last entry whose offset is at or below `offset`, or -1. */
  floor(offset: number): number {
    return floorOf(this.offsets, offset);
  }

  /** The index of the last entry whose file position is at or below `filePosition`, or -1. */
  floorOfFilePosition(filePosition: number): number {
    return floorOf(this.filePositions, filePosition);
  }

  /**
   * Returns the offset at which to start searching for `timestampMs`. All records before that
   * offset have earlier timestamps. Returns undefined if the index has no such offset.
   */
  offsetBefore(timestampMs: number): number | undefined {
    return this.timeOffsets[floorOf(this.timestamps, timestampMs - 1)];
  }

  /** Removes the index entries that point at or after `filePosition`. */
  truncate(filePosition: number): void {
    const kept = floorOf(this.filePositions, filePosition - 1) + 1;
    this.offsets.length = kept;
    this.filePositions.length = kept;
    const keptTimes = floorOf(this.timeOffsets, this.offsets[kept - 1] ?? -1) + 1;
    this.timeOffsets.length = keptTimes;
    this.timestamps.length = keptTimes;
  }
}

/** The index of the last number at or below `wanted` in a sorted list, or -1. */
function floorOf(rising: readonly number[], wanted: number): number {
  let low = 0;
  let high = rising.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (rising[middle]! <= wanted) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
