/**
 * Reads entries from segment files and verifies every checksum, so a read never returns wrong
 * entries.
 *
 * A segment consists of runs. A run is a header (called a seal) followed by a group of entries. A
 * read begins at the run that the sparse index points to, and skips forward to the requested
 * entries.
 *
 * If the files change during a read, the read is retried. If they keep changing for several
 * attempts, the read rejects with LogDamage of kind `gone`.
 */
import type { Offset } from '../../model/ids.ts';
import { partOf } from '../../model/compaction-gap-entry.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  position,
  showPosition,
  type Position,
} from '../../model/log-position.ts';
import { DiskFault } from '../../platform/disk.ts';
import {
  entryIsIntact,
  openRun,
  READ_BYTES,
  walkRuns,
  type RunSource,
  type SealedRun,
} from '../segments/read-segment-blocks.ts';
import { LogDamage } from '../log.ts';
import type { BatchRange } from './log-tail-cache.ts';
import type { SegmentFiles } from '../segments/segment-files.ts';
import type { Segment } from '../segments/segment.ts';

/**
 * Extra bytes to read, because the sparse index may point to a file position before the requested
 * entries. More would read a batch that does not fit in the response, and read it again next time.
 */
const SLACK_BYTES = 8 * 1024;
/**
 * Once a fetch has collected at least one batch, it stops reading when its response has less than
 * this much room left. This avoids reading bytes from disk that would not fit in the response.
 */
const REMAINING_BYTES_MIN = READ_BYTES;
const ATTEMPTS = 3;

export class LogReader {
  private readonly files: SegmentFiles;
  private readonly identity: Uint8Array;

  constructor(files: SegmentFiles, identity: Uint8Array) {
    this.files = files;
    this.identity = identity;
  }

  /**
   * Reads the entries in `(from, upTo]`, which must all be on disk. Each of the two positions must
   * lie between entries or inside a gap entry (a range removed by compaction).
   */
  entries(from: Position, upTo: Position): Promise<LogEntry[]> {
    let at = from;
    return this.retryIfFilesChanged(
      async () => {
        const found: LogEntry[] = [];
        at = from;
        while (isBefore(at, upTo)) {
          const segment = this.segmentAfter(at);
          const index = await this.files.indexes.of(segment);
          const start = at;
          // Limit the read to the requested range. Reading ahead would waste I/O, and could fail on
          // a bad sector that the caller does not need.
          const reading = { fileBytes: segment.ceiling(index, upTo) };
          await this.walk(segment, segment.floor(index, at).filePosition, reading, (run) => {
            for (const entry of this.open(run)) {
              if (isAtOrBefore(entry.end, at)) continue;
              const part = partOf(entry, at, upTo);
              if (part === undefined || !isSamePosition(part.prev, at)) {
                throw new LogDamage(noBoundary(isSamePosition(entry.prev, at) ? upTo : at));
              }
              found.push(verified(part));
              at = part.end;
              if (isSamePosition(at, upTo)) return false;
            }
            return true;
          });
          if (isSamePosition(at, start)) throw new LogDamage(this.endsBefore(segment, at));
        }
        return found;
      },
      () => at,
    );
  }

  /**
   * Reads the batches that contain the offsets in `range`. The whole range must already be on disk.
   * See Log.readBatches.
   */
  batches(range: BatchRange): Promise<Uint8Array[]> {
    let next = range.from;
    return this.retryIfFilesChanged(
      async () => {
        const found: Uint8Array[] = [];
        let room = range.bytesMax;
        let isFull = false as boolean;
        next = range.from;
        const isEnough = (): boolean => found.length > 0 && room < REMAINING_BYTES_MIN;
        while (next < range.before) {
          const segment = this.segmentHolding(next);
          const index = await this.files.indexes.of(segment);
          const start = next;
          const at = { nextOffset: next, ordinal: 0 };
          const from = segment.floor(index, at).filePosition;
          const wantedBytes = Math.min(Math.max(room, 0) + SLACK_BYTES, READ_BYTES);
          // Entries are checksummed in groups, so a partly read group cannot be verified. End the
          // read at a position from the index, which is always a group boundary.
          const firstReadBytes = segment.reach(index, at, from, wantedBytes).filePosition - from;
          await this.walk(segment, from, { firstReadBytes, isEnough }, (run) => {
            for (const entry of this.open(run)) {
              // Skip entries before the wanted offset, and Raft's own entries, which do not consume
              // an offset.
              if (entry.end.nextOffset <= next) continue;
              if (entry.prev.nextOffset > next) throw new LogDamage(noBoundary(entry.prev));
              if (entry.kind === 'batch') {
                isFull = found.length > 0 && entry.bytes.length > room;
                if (isFull) return false;
                verified(entry);
                found.push(entry.bytes);
                room -= entry.bytes.length;
              }
              next = entry.end.nextOffset;
              if (next >= range.before) return false;
            }
            return true;
          });
          if (isFull) break;
          if (next === start) {
            throw new LogDamage(this.endsBefore(segment, at));
          }
          if (next < segment.end.nextOffset && isEnough()) break;
        }
        return found;
      },
      () => position(next, 0),
    );
  }

  private async walk(
    segment: Segment,
    filePosition: number,
    reading: Partial<Pick<RunSource, 'fileBytes' | 'firstReadBytes' | 'isEnough'>>,
    visit: (run: SealedRun) => boolean,
  ): Promise<void> {
    const path = this.files.pathOf(segment);
    const walk = await this.files.read(segment, (file) =>
      walkRuns(
        { file, fileBytes: segment.bytes, identity: this.identity, ...reading },
        filePosition,
        visit,
      ),
    );
    if (walk.fault !== undefined) {
      throw new LogDamage(`${path} ${walk.fault}, in the run at byte ${walk.filePosition}`);
    }
  }

  /**
   * Decodes a group of entries and checks that they are not stale. If the disk lost a write, it
   * might return the old entries that the write should have replaced, and their checksums are still
   * valid.
   *
   * Only the term of the last entry needs checking. By Raft's Log Matching Property, if that term
   * matches, all earlier entries match too.
   */
  private open(run: SealedRun): LogEntry[] {
    const entries = openRun(run);
    const last = entries.at(-1);
    if (last !== undefined && this.files.termAt(last.end) !== last.term) {
      throw new LogDamage('has entries of an earlier log');
    }
    return entries;
  }

  private segmentAfter(position: Position): Segment {
    const found = this.files.segments.findLast((segment) => isAtOrBefore(segment.start, position));
    if (found === undefined || isAtOrBefore(found.end, position)) {
      throw new LogDamage(`${showPosition(position)} is no longer in the log`, 'gone');
    }
    return found;
  }

  private segmentHolding(offset: Offset): Segment {
    const found = this.files.segments.findLast((segment) => segment.start.nextOffset <= offset);
    if (found === undefined || found.end.nextOffset <= offset) {
      throw new LogDamage(`offset ${offset} is no longer in the log`, 'gone');
    }
    return found;
  }

  private endsBefore(segment: Segment, at: Position): string {
    return `${this.files.pathOf(segment)} ends before ${showPosition(at)}`;
  }

  /** Retries a read if the files changed during it. `reached` returns how far the read got. */
  private async retryIfFilesChanged<T>(
    read: () => Promise<T>,
    reached: () => Position,
  ): Promise<T> {
    const { gate } = this.files;
    for (let attempt = 1; ; attempt += 1) {
      const found = await gate.read(async () => {
        const { generation } = gate;
        try {
          const result = await read();
          return gate.generation === generation ? result : undefined;
        } catch (error) {
          const isDisturbed =
            gate.generation !== generation &&
            (error instanceof LogDamage || error instanceof DiskFault);
          if (!isDisturbed) throw damageAt(reached(), error);
          return undefined;
        }
      });
      if (found !== undefined) return found;
      if (attempt === ATTEMPTS) {
        throw new LogDamage('the range was truncated or deleted during the read', 'gone');
      }
    }
  }
}

/**
 * Converts an I/O error or a missing file into a LogDamage error at position `at`. An existing
 * LogDamage error is given that position too. Other errors are returned unchanged.
 */
function damageAt(at: Position, error: unknown): unknown {
  if (error instanceof LogDamage) return new LogDamage(error.message, error.kind, at);
  const isLost = error instanceof DiskFault && (error.kind === 'io' || error.kind === 'not-found');
  return isLost
    ? new LogDamage(`${error.path} cannot be read: ${error.message}`, 'damaged', at)
    : error;
}

function verified(entry: LogEntry): LogEntry {
  if (!entryIsIntact(entry)) {
    throw new LogDamage(`has a batch at offset ${entry.prev.nextOffset} that fails its checksum`);
  }
  return entry;
}

function noBoundary(position: Position): string {
  return `has no boundary at ${showPosition(position)}`;
}
