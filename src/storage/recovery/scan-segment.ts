/**
 * Reads and verifies a whole segment file, and returns a summary of it. If the file has invalid
 * data, segment-chain.ts decides whether that is a torn write or corruption.
 */
import type { Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  later,
  showPosition,
  type Position,
} from '../../model/log-position.ts';
import { maxTimestampAt } from '../../record/batch-header.ts';
import {
  entryIsIntact,
  openRun,
  READ_BYTES,
  walkRuns,
  type SealedRun,
  type RunSource,
} from '../segments/read-segment-blocks.ts';
import type { SegmentSummary } from '../segments/index-files.ts';
import { LogDamage } from '../log.ts';
import { decodeSeal, SEAL_BYTES, SEAL_MAGIC, type Seal } from '../segments/segment-block-header.ts';
import { Segment, segmentName } from '../segments/segment.ts';
import { LogOutline, type PlacedConfiguration } from '../log-outline.ts';

export interface SegmentScan {
  /**
   * A summary of the valid part of the file. If the scan found invalid data (`fault`), the valid
   * part ends there.
   */
  readonly summary: SegmentSummary;
  /**
   * How far the log is known to be synced. The header of each write records the log position that
   * was synced at that time, and this is the highest such position in the segment.
   */
  readonly mark: Position;
  /**
   * The file position up to which the data is known to be synced. Valid data after this position
   * might not be durable, so recovery rewrites it. If all valid data is known to be synced, this
   * position is the end of the valid data.
   */
  readonly unmarkedFrom: number;
  readonly fault: { readonly filePosition: number; readonly reason: string } | undefined;
}

export interface ScanOptions {
  readonly name: string;
  /**
   * Where the previous segment ends. Undefined for the first segment, whose start position is read
   * from the header of the first write in its file.
   */
  readonly start: Position | undefined;
  /** The position at which the segment is assumed to start if its file has no valid data. */
  readonly startIfEmpty: Position;
  /**
   * The position up to which the log is already known to be synced before this file is scanned. It
   * is the end of the previous segment or the start of the log, whichever is later.
   */
  readonly synced: Position;
  readonly prevTermIfEmpty: Term;
  readonly prevTerm: Term | undefined;
  readonly indexIntervalBytes: number;
}

export async function scanSegment(source: RunSource, options: ScanOptions): Promise<SegmentScan> {
  const scan = new Scanner(options);
  const walk = await walkRuns(source, 0, (run) => scan.visit(run));
  const { filePosition, fault } = walk;
  return scan.finish(
    fault === undefined ? undefined : { filePosition, reason: fault },
    filePosition,
  );
}

class Scanner {
  private segment: Segment | undefined;
  private prevTerm: Term;
  private outline: LogOutline | undefined;
  private mark: Position;
  /**
   * How far this segment file is known to be synced, according to its write headers. `mark` can be
   * higher, because it also counts entries that were synced only in the journal (the broker's
   * shared write-ahead log).
   */
  private fileMark: Position;
  private unmarked: { filePosition: number; end: Position }[] = [];

  private readonly options: ScanOptions;

  constructor(options: ScanOptions) {
    this.options = options;
    this.mark = options.synced;
    this.fileMark = options.synced;
    this.prevTerm = options.prevTermIfEmpty;
  }

  visit(run: SealedRun): boolean {
    const { seal } = run;
    this.expect(run);
    const entries = openRun(run);
    for (const entry of entries) {
      if (!entryIsIntact(entry)) {
        throw new LogDamage(
          `has a batch at offset ${entry.prev.nextOffset} that fails its checksum`,
        );
      }
    }
    const segment = (this.segment ??= this.begin(run));
    for (const entry of entries) this.outline!.add(entry);
    segment.addRun({
      prev: seal.prev,
      filePosition: run.filePosition,
      maxTimestampMs: maxTimestampOf(entries),
      writtenMs: entries.some(({ kind }) => kind === 'batch') ? seal.writtenMs : -1,
      hasUntimed: entries.some(isUntimed),
    });
    segment.end = entries.at(-1)?.end ?? segment.end;
    segment.bytes = run.filePosition + SEAL_BYTES + run.bytes.length;
    this.prevTerm = this.outline!.lastTerm;
    this.mark = later(this.mark, seal.synced);
    if (seal.isMarkOfJournal !== true) this.fileMark = later(this.fileMark, seal.synced);
    this.unmarked.push({ filePosition: run.filePosition, end: segment.end });
    while (this.unmarked.length > 0 && isAtOrBefore(this.unmarked[0]!.end, this.fileMark)) {
      this.unmarked.shift();
    }
    return true;
  }

  finish(fault: SegmentScan['fault'], validBytes: number): SegmentScan {
    const segment = this.segment ?? this.emptySegment();
    const configurations: readonly PlacedConfiguration[] = this.outline?.configurations ?? [];
    return {
      summary: {
        segment,
        prevTerm: this.firstPrevTerm ?? this.options.prevTermIfEmpty,
        runs: this.outline?.runs ?? [],
        configurations,
      },
      mark: this.mark,
      unmarkedFrom: this.unmarked[0]?.filePosition ?? validBytes,
      fault,
    };
  }

  private firstPrevTerm: Term | undefined;

  private begin(run: SealedRun): Segment {
    const { seal } = run;
    this.firstPrevTerm = seal.prevTerm;
    this.outline = new LogOutline({
      position: seal.prev,
      term: seal.prevTerm,
      configuration: { voters: [], learners: [] },
    });
    const segment = new Segment(seal.prev, this.options.indexIntervalBytes);
    segment.createdMs = seal.writtenMs;
    return segment;
  }

  private emptySegment(): Segment {
    return new Segment(
      this.options.start ?? this.options.startIfEmpty,
      this.options.indexIntervalBytes,
    );
  }

  /**
   * Throws unless this group of entries starts exactly where the previous group ended. `seal` is
   * the group's header.
   */
  private expect({ seal }: SealedRun): void {
    const expected = this.segment?.end ?? this.options.start;
    if (expected !== undefined && !isSamePosition(seal.prev, expected)) {
      throw new LogDamage(
        `continues at ${showPosition(seal.prev)} instead of ${showPosition(expected)}`,
      );
    }
    if (this.segment === undefined && segmentName(seal.prev.nextOffset) !== this.options.name) {
      throw new LogDamage(`begins at ${showPosition(seal.prev)}, which does not match its name`);
    }
    const hasTerm = this.segment !== undefined || this.options.prevTerm !== undefined;
    if (hasTerm && seal.prevTerm !== this.prevTerm) {
      throw new LogDamage(
        `has a seal that names term ${seal.prevTerm} for an entry of term ${this.prevTerm}`,
      );
    }
    if (isBefore(seal.prev, seal.synced))
      throw new LogDamage('has a seal with a durable mark after its own position');
  }
}

export function maxTimestampOf(entries: readonly LogEntry[]): number {
  let max = -1;
  for (const entry of entries) {
    if (entry.kind === 'batch') max = Math.max(max, maxTimestampAt(entry.bytes));
  }
  return max;
}

export function isUntimed(entry: LogEntry): boolean {
  return entry.kind === 'batch' && maxTimestampAt(entry.bytes) < 0;
}

/**
 * Finds the headers (seals) that begin each write to the segment, searching from file position
 * `from`. Calls `visit` for each valid header of this partition, until `visit` returns false.
 *
 * Every byte is checked, because after damaged data the position of the next header is unknown.
 */
export async function findSeals(
  source: RunSource,
  from: number,
  visit: (seal: Seal, filePosition: number) => boolean,
): Promise<void> {
  const first = SEAL_MAGIC >>> 24;
  for (let at = from; at + SEAL_BYTES <= source.fileBytes;) {
    const window = await source.file.read(at, Math.min(READ_BYTES, source.fileBytes - at));
    if (window.length < SEAL_BYTES) return;
    for (let i = window.indexOf(first); i >= 0; i = window.indexOf(first, i + 1)) {
      const seal = sealAt(window, i, source.identity);
      if (seal !== undefined && !visit(seal, at + i)) return;
    }
    // Overlap the windows, because a write header (seal) may begin in one and end in the next.
    at += window.length - (SEAL_BYTES - 1);
  }
}

/**
 * Each write to a segment starts with a header that records how far the log was synced at that
 * time. Returns the highest such position in the valid headers from file position `from` onward.
 * Recovery must not truncate the log below that position.
 */
export async function highestMarkAfter(
  source: RunSource,
  from: number,
): Promise<Position | undefined> {
  let highest: Position | undefined;
  await findSeals(source, from, ({ synced }) => {
    highest = highest === undefined ? synced : later(highest, synced);
    return true;
  });
  return highest;
}

export function sealAt(window: Uint8Array, at: number, identity: Uint8Array): Seal | undefined {
  try {
    const seal = decodeSeal(window, at, identity);
    return typeof seal === 'string' ? undefined : seal;
  } catch (error) {
    if (error instanceof LogDamage) return undefined;
    throw error;
  }
}
