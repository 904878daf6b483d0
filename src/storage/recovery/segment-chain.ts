/**
 * Reads the segments of a log from oldest to newest, and distinguishes a torn tail from damage
 * (docs/internals/formats/segment.md). Each segment must start where the previous one ends.
 */
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  later,
  showPosition,
  type Position,
} from '../../model/log-position.ts';
import { finishRewrite, INDEX_SUFFIX, logPath, TIME_INDEX_SUFFIX } from './directory-repair.ts';
import { replaceFile } from '../disk/checksummed-binary-file.ts';
import { readIndexFiles, readIndexSummary, type SegmentSummary } from '../segments/index-files.ts';
import { encodeTailRewrite, REWRITE, type CleanStop, type LogStart } from '../log-files.ts';
import { LogDamage } from '../log.ts';
import { LogOutline } from '../log-outline.ts';
import type { FilesEnd, JournalMember } from '../journal/journal-member.ts';
import type { Configuration } from '../../model/log-entry.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { highestMarkAfter, scanSegment, type SegmentScan } from './scan-segment.ts';
import { SEAL_BYTES } from '../segments/segment-block-header.ts';
import type { RunSource } from '../segments/read-segment-blocks.ts';
import type { Segment } from '../segments/segment.ts';

/**
 * The size of the largest possible write: one batch at the upper limit of `max.message.bytes`, plus
 * the write header. A damaged range that is longer than this cannot be a torn write.
 */
const TORN_BYTES_MAX = 64 * 1024 * 1024 + SEAL_BYTES;

export interface RecoveryOptions {
  readonly disk: Disk;
  readonly logger: Logger;
  readonly directory: string;
  readonly identity: Uint8Array;
  readonly bootstrap: Configuration;
  readonly indexIntervalBytes: number;
  /** The log's entries in the journal. They are discarded when the log is reset. */
  readonly journaled?: JournalMember | undefined;
}

interface FoundDirectory {
  readonly options: RecoveryOptions;
  readonly names: ReadonlySet<string>;
  readonly start: LogStart;
  readonly cleanStop: CleanStop | undefined;
  /**
   * The segment that the `newest-*` marker file names. The marker is updated only after the first
   * write to a new segment is durable, so there might be an even newer segment on disk.
   */
  readonly newest: string | undefined;
  /**
   * Compaction has processed everything before this position, which proves that the log was durable
   * up to this position.
   */
  readonly compactedTo: Position;
}

export interface Leftover {
  readonly name: string;
  /** Why the segment could not be read, or undefined if it is readable. */
  readonly reason: string | undefined;
}

export class SegmentChain {
  readonly segments: Segment[] = [];
  /**
   * The segments that recovery must delete. A crash can leave such segments behind in two cases:
   * while retention is deleting old segments, or during the first write to a new log.
   *
   * In the first case, there can be gaps between the segments that remain before the log start.
   * Such gaps do not count as damage.
   */
  readonly leftovers: Leftover[] = [];
  outline: LogOutline;

  private readonly options: RecoveryOptions;
  private readonly names: ReadonlySet<string>;
  private readonly start: LogStart;
  private readonly cleanStop: CleanStop | undefined;
  private readonly newest: string | undefined;
  private readonly compactedTo: Position;

  constructor(found: FoundDirectory) {
    this.options = found.options;
    this.names = found.names;
    this.start = found.start;
    this.cleanStop = found.cleanStop;
    this.newest = found.newest;
    this.compactedTo = found.compactedTo;
    this.outline = new LogOutline(found.start.base);
  }

  async add(name: string, isLast: boolean): Promise<void> {
    const path = logPath(this.options.directory, name);
    const file = await this.options.disk.open(path, 'read');
    try {
      const fileBytes = await file.size();
      const source = { file, fileBytes, identity: this.options.identity };
      const isTrusted = !isLast || this.cleanStop?.lastSegment?.name === name;
      const loaded = isTrusted ? await this.load(name, fileBytes, isLast) : undefined;
      if (loaded !== undefined) this.link(loaded);
      else await this.scan(source, name, isLast);
    } catch (error) {
      throw located(error, path);
    } finally {
      await file.close();
    }
  }

  /**
   * Checks the whole log against the `log-start` checkpoint and, if there is one, the `clean-stop`
   * file.
   */
  check(): void {
    const { directory } = this.options;
    const end = this.segments.at(-1)?.end ?? this.start.base.position;
    const termAtBase = this.outline.termAt(this.start.base.position);
    if (termAtBase !== this.start.base.term) {
      throw new LogDamage(
        `${directory} has term ${termAtBase} at its log start, but the checkpoint says term ${this.start.base.term}`,
      );
    }
    if (this.cleanStop !== undefined && !isSamePosition(this.cleanStop.end, end)) {
      throw new LogDamage(
        `${directory} ends at ${showPosition(end)}, but stopped cleanly at ${showPosition(this.cleanStop.end)}`,
      );
    }
  }

  private get end(): Position | undefined {
    return this.segments.at(-1)?.end;
  }

  /** Only the last segment needs its index entries now, because appends add to them. */
  private async load(
    name: string,
    fileBytes: number,
    isLast: boolean,
  ): Promise<SegmentSummary | undefined> {
    const { disk, directory, logger } = this.options;
    const isIndexed =
      this.names.has(`${name}${INDEX_SUFFIX}`) && this.names.has(`${name}${TIME_INDEX_SUFFIX}`);
    if (!isIndexed) return undefined;
    try {
      const summary =
        (isLast ? undefined : await readIndexSummary(disk, this.options, name)) ??
        (await readIndexFiles(disk, this.options, name));
      if (summary.segment.name !== name) throw new LogDamage('it belongs to another segment');
      if (summary.segment.bytes !== fileBytes)
        throw new LogDamage('the segment has a different length');
      return summary;
    } catch (error) {
      if (!(error instanceof LogDamage)) throw error;
      logger.warn('log-index-rebuilt', { directory, segment: name, reason: error.message });
      return undefined;
    }
  }

  private async scan(source: RunSource, name: string, isLast: boolean): Promise<void> {
    const { base } = this.start;
    const scan = await scanSegment(source, {
      name,
      start: this.end,
      startIfEmpty: this.end ?? base.position,
      synced: later(this.end ?? base.position, base.position),
      prevTerm: this.segments.length > 0 ? this.outline.lastTerm : undefined,
      prevTermIfEmpty: this.outline.lastTerm,
      indexIntervalBytes: this.options.indexIntervalBytes,
    });
    if (scan.fault !== undefined) await this.requireTorn(source, scan, isLast);
    if (scan.summary.segment.name !== name) return this.skipSegment(name, isLast);
    if (isLast) this.requireWhole(name, scan);
    if (!this.link(scan.summary, scan.fault?.reason)) return;
    const isSettled = scan.fault === undefined && this.cleanStop?.lastSegment?.name === name;
    if (isLast && !isSettled) await this.settleTail(source, scan);
  }

  /**
   * Handles a segment file that has no valid data and an unexpected base offset in its name. If the
   * file precedes the start of the log, it is a harmless leftover and is skipped. Otherwise the log
   * is damaged.
   */
  private skipSegment(name: string, isLast: boolean): void {
    const isBelowBase = Number(name) < this.start.base.position.nextOffset;
    if (this.end !== undefined || !isBelowBase || isLast) {
      throw new LogDamage('is empty, and its name does not match the end of the log before it');
    }
    this.leftovers.push({ name, reason: undefined });
  }

  /**
   * Decides whether invalid data in a segment is recoverable. It is recoverable if it comes from a
   * write torn by a crash, or if the journal has the missing entries. Throws LogDamage otherwise.
   */
  private async requireTorn(source: RunSource, scan: SegmentScan, isLast: boolean): Promise<void> {
    const { filePosition, reason } = scan.fault!;
    const validEnd = scan.summary.segment.end;
    const behind = await highestMarkAfter(source, filePosition + 1);
    let mark = behind === undefined ? scan.mark : later(scan.mark, behind);
    if (this.cleanStop !== undefined) mark = later(mark, this.cleanStop.end);
    mark = later(mark, this.compactedTo);
    const tornBytes = source.fileBytes - filePosition;
    if (isLast && tornBytes <= TORN_BYTES_MAX) {
      const isJournaled = this.options.journaled?.continues(endOf(scan.summary), mark) === true;
      if (isAtOrBefore(mark, validEnd) || isJournaled) return;
    }
    throw new LogDamage(
      `${reason}, at byte ${filePosition}, position ${showPosition(validEnd)}; the log was synced up to ` +
        `${showPosition(mark)}, so this is damage and not a torn write`,
    );
  }

  /**
   * Throws if the last segment has lost data that was already synced. There are two checks.
   *
   * First, the `newest-*` marker file names a segment that is known to have had a synced write. If
   * that segment is empty or ends before the log start, data was lost. This is an error unless the
   * journal (the broker's shared write-ahead log) can restore the data.
   *
   * Second, if the journal has later entries, they must begin exactly where the segment ends.
   */
  private requireWhole(name: string, { summary, fault }: SegmentScan): void {
    const { base } = this.start;
    const { segment } = summary;
    const { journaled } = this.options;
    const isBelowBase = isBefore(segment.end, base.position);
    const hasLostAll = segment.bytes === 0 || isBelowBase;
    if (
      name === this.newest &&
      hasLostAll &&
      journaled?.continues(endOf(summary), segment.end) !== true
    ) {
      throw new LogDamage(`${fault?.reason ?? 'is cut short'}, but what it had was synced`);
    }
    journaled?.requireNext(isBelowBase ? { end: base.position, term: base.term } : endOf(summary));
  }

  /**
   * Truncates a torn write at the end of the log, and makes sure that the last complete write is
   * durable.
   */
  private async settleTail(source: RunSource, scan: SegmentScan): Promise<void> {
    const { disk, directory, identity, logger } = this.options;
    const { segment } = scan.summary;
    const path = logPath(directory, segment.name);
    const tornBytes = source.fileBytes - segment.bytes;
    if (scan.fault !== undefined) {
      logger.warn('log-tail-cut', {
        path,
        bytes: tornBytes,
        reason: scan.fault.reason,
        end: showPosition(segment.end),
      });
    }
    const tail = await source.file.read(scan.unmarkedFrom, segment.bytes - scan.unmarkedFrom);
    if (tail.length > 0) {
      const rewrite = {
        segmentName: segment.name,
        filePosition: scan.unmarkedFrom,
        bytes: tail,
      };
      await replaceFile(disk, directory, REWRITE, encodeTailRewrite(identity, rewrite));
      await finishRewrite(disk, directory, rewrite);
      logger.info('log-tail-settled', {
        path,
        bytes: tail.length,
        end: showPosition(segment.end),
      });
      return;
    }
    const file = await disk.open(path, 'write');
    try {
      await file.truncate(segment.bytes);
      await file.sync();
    } finally {
      await file.close();
    }
  }

  /**
   * Checks that the segment starts where the previous one ends, and adds it to the recovered log.
   * Returns false, and marks the segment for removal, if all of it lies before the start of the
   * log.
   */
  private link(summary: SegmentSummary, reason?: string): boolean {
    const { segment, prevTerm, runs, configurations } = summary;
    const { base } = this.start;
    const expected = this.end;
    if (expected === undefined && isAtOrBefore(segment.end, base.position)) {
      this.leftovers.push({
        name: segment.name,
        reason: segment.bytes === 0 ? reason : undefined,
      });
      return false;
    }
    if (expected !== undefined && !isSamePosition(segment.start, expected)) {
      throw new LogDamage(
        `begins at ${showPosition(segment.start)}, but the segment before it ends at ${showPosition(expected)}`,
      );
    }
    if (expected === undefined) {
      if (isBefore(base.position, segment.start)) {
        throw new LogDamage(
          `begins at ${showPosition(segment.start)}, after the log start ${showPosition(base.position)}`,
        );
      }
      this.outline = new LogOutline({
        ...base,
        position: segment.start,
        term: prevTerm,
      });
    } else if (prevTerm !== this.outline.lastTerm) {
      throw new LogDamage('does not continue from the last term of the segment before it');
    }
    this.outline.extend(runs, configurations);
    this.segments.push(segment);
    return true;
  }
}

function endOf({ segment, prevTerm, runs }: SegmentSummary): FilesEnd {
  return { end: segment.end, term: runs.at(-1)?.term ?? prevTerm };
}

/** Adds the path to the message, because the code that finds damage does not know it. */
export function located(error: unknown, path: string): unknown {
  return error instanceof LogDamage ? new LogDamage(`${path} ${error.message}`) : error;
}
