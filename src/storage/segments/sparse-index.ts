/**
 * The in-memory sparse index of one segment. index-files.ts writes it to disk.
 *
 * A segment consists of runs, which are groups of entries that share a header. For some runs, the
 * index holds the first offset, the file position, and the highest timestamp before the run.
 *
 * Raft control entries take up no offset, so several runs can start at the same offset. A
 * position's `ordinal` tells them apart by counting the control entries since the last batch. Only
 * runs that start at ordinal 0 are indexed, so each offset appears in the index at most once.
 *
 * A slow partition writes many small runs, so the index of a growing segment drops entries from
 * time to time (`thin`). Its size then depends on the segment's size and not on the size of the
 * writes.
 */
import type { Position } from '../../model/log-position.ts';

/** The index is thinned each time it has gained this many entries. */
const THIN_EVERY_ENTRIES = 512;
/** Thinning leaves gaps of at most this fraction of the segment, and at most `GAP_BYTES_MAX`. */
const GAPS_MIN = 512;
/**
 * A read starts at an index entry, so it may have to skip this many bytes. A busy partition has
 * such gaps anyway, because this is the size of a full run.
 */
const GAP_BYTES_MAX = 256 * 1024;
/** An estimate of the heap that an empty index takes, with its place in the cache. */
const EMPTY_BYTES = 512;

export class SparseIndex {
  /**
   * The indexed offsets, in increasing order. `offsets[i]` is stored at byte `filePositions[i]` of
   * the segment file.
   */
  readonly offsets: number[] = [];
  readonly filePositions: number[] = [];
  /**
   * The time index, stored as two parallel arrays in increasing order. No record before offset
   * `timeOffsets[i]` has a timestamp later than `timestamps[i]`. For a record without a timestamp,
   * the time of its write counts, because retention deletes by this index.
   */
  readonly timestamps: number[] = [];
  readonly timeOffsets: number[] = [];

  private readonly intervalBytes: number;
  private addedSinceThinning = 0;

  constructor(intervalBytes: number) {
    this.intervalBytes = intervalBytes;
  }

  /** An estimate of the heap that the index takes. */
  get heapBytes(): number {
    return EMPTY_BYTES + 16 * (this.offsets.length + this.timestamps.length);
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
    if (this.addedSinceThinning >= THIN_EVERY_ENTRIES) this.thin();
    this.addedSinceThinning += 1;
    this.offsets.push(prev.nextOffset);
    this.filePositions.push(filePosition);
    const lastMs = this.timestamps.at(-1);
    if (maxTimestampMs > (lastMs ?? -1)) {
      this.timestamps.push(maxTimestampMs);
      this.timeOffsets.push(prev.nextOffset);
    } else if (maxTimestampMs === lastMs) {
      // A search for a later time can skip these records too.
      this.timeOffsets[this.timeOffsets.length - 1] = prev.nextOffset;
    }
  }

  /** Drops each entry whose neighbors are close enough to each other. */
  thin(): void {
    const { offsets, filePositions, timestamps, timeOffsets } = this;
    this.addedSinceThinning = 0;
    const gapBytes = Math.min((filePositions.at(-1) ?? 0) / GAPS_MIN, GAP_BYTES_MAX);
    let kept = 0;
    for (let i = 0; i < offsets.length; i += 1) {
      const isInner = i > 0 && i < offsets.length - 1;
      if (isInner && filePositions[i + 1]! - filePositions[kept - 1]! <= gapBytes) continue;
      offsets[kept] = offsets[i]!;
      filePositions[kept] = filePositions[i]!;
      kept += 1;
    }
    offsets.length = filePositions.length = kept;
    // Keep the last time entry of each gap.
    let keptTimes = 0;
    for (let i = 0; i < timeOffsets.length; i += 1) {
      const next = timeOffsets[i + 1];
      if (next !== undefined && this.floor(next - 1) === this.floor(timeOffsets[i]! - 1)) continue;
      timestamps[keptTimes] = timestamps[i]!;
      timeOffsets[keptTimes] = timeOffsets[i]!;
      keptTimes += 1;
    }
    timestamps.length = timeOffsets.length = keptTimes;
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

  /** The last entry of the time index that covers no record at or after `offset`. */
  timeAtOrBefore(offset: number): { offset: number; timestampMs: number } | undefined {
    const at = floorOf(this.timeOffsets, offset);
    return at < 0
      ? undefined
      : { offset: this.timeOffsets[at]!, timestampMs: this.timestamps[at]! };
  }

  dropTimesBefore(timestampMs: number): void {
    const count = floorOf(this.timestamps, timestampMs - 1) + 1;
    this.timestamps.splice(0, count);
    this.timeOffsets.splice(0, count);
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
