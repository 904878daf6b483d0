/**
 * The in-memory state of one segment file. This state describes the whole file, except for the
 * bytes of a write that is still in flight.
 */
import { invariant } from '../../base/invariant.ts';
import type { Offset } from '../../model/ids.ts';
import { isAtOrBefore, type Position } from '../../model/log-position.ts';
import type { RunLocation } from './encode-segment-write.ts';
import { SparseIndex } from './sparse-index.ts';

const NAME_DIGITS = 20;

/** Names a segment as Kafka does: its first offset, padded to 20 digits. */
export function segmentName(firstOffset: Offset): string {
  return String(firstOffset).padStart(NAME_DIGITS, '0');
}

export class Segment {
  /**
   * The log position at which the segment's first entry begins. Equals `end` while the segment is
   * empty.
   */
  readonly start: Position;
  end: Position;
  bytes = 0;
  /** The wall-clock time of the first write to the segment. */
  createdMs = 0;
  /** The same on the monotonic clock, if this process made that write. */
  openedMs = -Infinity;
  /**
   * The highest record timestamp in the segment, or -1 if no batch has one. After a truncation, or
   * if it comes from an index file, it is only an upper bound.
   */
  maxTimestampMs = -1;
  /**
   * When the leader wrote the newest batch, or -1 if none is known. An index file has only the later
   * of this and `maxTimestampMs`.
   */
  writtenMs = -1;
  /** The same for the batches without a timestamp, for which the time index has this time. */
  untimedMs = -1;
  /**
   * Undefined while the index is only on disk, which is normal for a closed segment. Use
   * `SegmentIndexes.of` to get the index of a segment that may be closed.
   */
  index: SparseIndex | undefined;
  /**
   * True if the index files of this closed segment have been written to disk. If they have not, the
   * index stays in memory, and a clean shutdown writes them.
   */
  isIndexed = false;

  constructor(start: Position, indexIntervalBytes: number) {
    this.start = start;
    this.end = start;
    this.index = new SparseIndex(indexIntervalBytes);
  }

  get name(): string {
    return segmentName(this.start.nextOffset);
  }

  /**
   * True if the segment contains at least one offset. The log cannot roll until then: segments are
   * named after their first offset, so the next segment would get the same name.
   */
  get spansAnOffset(): boolean {
    return this.start.nextOffset < this.end.nextOffset;
  }

  /** The write time for a batch of this segment whose own is lost. */
  get latestWriteMs(): number {
    return this.writtenMs < 0 ? this.createdMs : this.writtenMs;
  }

  addRun(run: RunLocation): void {
    invariant(this.index !== undefined, 'the index of a growing segment is in memory');
    this.index.add(run.prev, run.filePosition, Math.max(this.maxTimestampMs, this.untimedMs));
    this.writtenMs = Math.max(this.writtenMs, run.writtenMs);
    if (run.hasUntimed) this.untimedMs = Math.max(this.untimedMs, run.writtenMs);
    this.maxTimestampMs = Math.max(this.maxTimestampMs, run.maxTimestampMs);
  }

  cut(end: Position, bytes: number): void {
    invariant(this.index !== undefined, 'the index of a truncated segment is in memory');
    this.index.truncate(bytes);
    this.end = end;
    this.bytes = bytes;
  }

  /**
   * Returns the nearest indexed log position at or before `position`, together with its byte offset
   * in the file.
   */
  floor(index: SparseIndex, position: Position): KnownBoundary {
    const found = index.floor(position.nextOffset);
    if (found < 0) return { position: this.start, filePosition: 0 };
    return boundaryAt(index, found);
  }

  /**
   * Returns where a read should end. The read starts at the log position `position`, which is at
   * byte `filePosition` of the file. It ends at the furthest index entry within `bytesMax` bytes,
   * or at the next index entry if none is that close.
   */
  reach(
    index: SparseIndex,
    position: Position,
    filePosition: number,
    bytesMax: number,
  ): KnownBoundary {
    if (this.bytes - filePosition <= bytesMax)
      return { position: this.end, filePosition: this.bytes };
    const next = index.floor(position.nextOffset) + 1;
    const furthest = index.floorOfFilePosition(filePosition + bytesMax);
    const chosen = Math.max(next, furthest);
    if (
      chosen < index.offsets.length &&
      !isAtOrBefore(boundaryAt(index, chosen).position, position)
    ) {
      return boundaryAt(index, chosen);
    }
    return { position: this.end, filePosition: this.bytes };
  }

  /**
   * Returns how many bytes of the file must be read to get all entries up to the log position
   * `position`. The result is rounded up to the next index entry, or to the end of the file.
   */
  ceiling(index: SparseIndex, position: Position): number {
    const found = index.floor(position.nextOffset);
    const isExact = found >= 0 && isAtOrBefore(position, boundaryAt(index, found).position);
    return index.filePositions[isExact ? found : found + 1] ?? this.bytes;
  }
}

function boundaryAt(index: SparseIndex, i: number): KnownBoundary {
  return {
    position: { nextOffset: index.offsets[i] as Offset, ordinal: 0 },
    filePosition: index.filePositions[i]!,
  };
}

export interface KnownBoundary {
  readonly position: Position;
  readonly filePosition: number;
}
