/**
 * Finds the unreadable parts of a log's files and rewrites them with entries from another replica.
 * The unit of repair is the range between two consecutive entries of the sparse index.
 *
 * If the fetched entries have the same length as the damaged range, the range is overwritten in
 * place. The lengths can differ, because the two replicas compact their logs independently. In that
 * case the whole segment is replaced.
 */
import type { LogEntry } from '../../model/log-entry.ts';
import {
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  ORIGIN,
  showPosition,
  type Position,
} from '../../model/log-position.ts';
import { DiskFault, type DiskFile } from '../../platform/disk.ts';
import { plainBytes } from '../disk/checksummed-binary-file.ts';
import type { LogReader } from '../reading/log-reader.ts';
import { LogDamage, type FetchEntries, type Repairer, type LogRange } from '../log.ts';
import { encodeRuns, entryBytes, RUN_BYTES_MAX } from '../segments/encode-segment-write.ts';
import { sealAt } from './scan-segment.ts';
import { SEAL_BYTES } from '../segments/segment-block-header.ts';
import { entryIsIntact, openRun, READ_BYTES, walkRuns } from '../segments/read-segment-blocks.ts';
import type { SegmentFiles, LocatedRange } from '../segments/segment-files.ts';
import { COPY_BYTES, type SegmentRewriter } from '../segments/segment-rewriter.ts';
import type { Segment } from '../segments/segment.ts';

export interface RepairModules {
  readonly files: SegmentFiles;
  readonly identity: Uint8Array;
  /** Runs `step` with exclusive access to the log's files. */
  readonly runExclusive: (step: () => Promise<void>) => Promise<void>;
  readonly reader: LogReader;
  readonly rewriter: Pick<SegmentRewriter, 'replace'>;
}

/**
 * Signals that a damaged range cannot be overwritten in place, because the entries fetched from the
 * other replica have a different size. This happens when the two replicas have compacted that range
 * differently.
 */
const OTHER_LENGTH = Symbol('other length');
/** The smallest unit of data that a disk loses. */
const BLOCK_BYTES = 512;

export class LogRepairer implements Repairer {
  private readonly modules: RepairModules;

  constructor(modules: RepairModules) {
    this.modules = modules;
  }

  /**
   * Finds the damaged range that caused a read at `from` to fail. It checks the range that contains
   * `from` and the READ_BYTES after that range, which is as far as one read can reach.
   */
  async firstUnreadable(from: Position): Promise<LogRange | undefined> {
    let left = READ_BYTES;
    for (let at = from, isFirst = true; ; isFirst = false) {
      const place = await this.rangeAt(at);
      if (place === undefined || left <= 0) return undefined;
      if (!(await this.isReadable(place))) return { from: place.from, to: place.to };
      if (!isFirst) left -= place.bytes;
      at = place.to;
    }
  }

  async readableOf({ from, to }: LogRange): Promise<readonly LogEntry[]> {
    const found: LogEntry[] = [];
    let place = await this.rangeAt(from);
    while (place !== undefined && isBefore(place.from, to)) {
      const bytes = await this.readWithZeroFill(place);
      found.push(...intactEntries(bytes, this.modules.identity));
      place = await this.rangeAt(place.to);
    }
    // Filter out stale entries. If the disk lost a write, the file can still hold the older entries
    // that the write should have replaced. They look valid, so they would hide the fact that data
    // is missing.
    return found.filter(
      (entry) =>
        isAtOrBefore(from, entry.prev) && isAtOrBefore(entry.end, to) && this.isOurs(entry),
    );
  }

  async repair(entries: readonly LogEntry[], fetch: FetchEntries): Promise<void> {
    // A failed repair must not put the whole log into the failed state. The log keeps working, and
    // the damaged range stays unreadable.
    let fault: unknown;
    const { files, runExclusive, rewriter } = this.modules;
    await runExclusive(async () => {
      fault = await this.write(entries);
      // The new entries have a different length, so the segment must be replaced. Roll the log
      // first, because only closed segments can be replaced and this may be the active one.
      if (fault === OTHER_LENGTH) await files.roll();
    });
    if (fault === undefined) return;
    if (fault !== OTHER_LENGTH) throw fault;
    const { prev: start } = entries[0]!;
    await rewriter.replace(start, async (from) => {
      if (isSamePosition(from, start)) return entries;
      const reached = await files.reach(from, COPY_BYTES);
      const to = isBefore(from, start) ? earlier(reached, start) : reached;
      return this.readOrFetch({ from, to }, fetch);
    });
  }

  /**
   * Returns the first entries of the range `wanted`, for copying into a replacement segment.
   *
   * The segment might have other damaged ranges, because one bad disk block can affect several.
   * Those ranges are fetched from other replicas. Intact ranges are always read from the local
   * disk, because the other replicas might no longer have them.
   */
  private async readOrFetch(wanted: LogRange, fetch: FetchEntries): Promise<readonly LogEntry[]> {
    const { reader } = this.modules;
    const { from } = wanted;
    if (isAtOrBefore(wanted.to, from))
      throw new LogDamage('the log was reset during a repair', 'gone');
    try {
      return await reader.entries(from, wanted.to);
    } catch (error) {
      if (!(error instanceof LogDamage) || error.kind === 'gone') throw error;
    }
    let to = from;
    while (isBefore(to, wanted.to)) {
      const place = await this.rangeAt(to);
      if (place === undefined) throw new LogDamage('the log was reset during a repair', 'gone');
      if (await this.isReadable(place)) {
        if (isBefore(from, to)) break;
        return reader.entries(from, earlier(place.to, wanted.to));
      }
      to = earlier(place.to, wanted.to);
    }
    const fetched = await fetch({ from, to });
    if (!this.coversExactly(fetched, { from, to })) throw otherEntries({ from, to });
    return fetched;
  }

  private async write(entries: readonly LogEntry[]): Promise<unknown> {
    const { files } = this.modules;
    const start = entries[0]?.prev ?? ORIGIN;
    const place = await this.rangeAt(start);
    // A truncation or retention may have removed the range in the meantime.
    if (place === undefined || !isSamePosition(place.from, start)) return undefined;
    if (this.coversExactly(entries, place)) {
      const bytes = this.encode(entries, place);
      return bytes === undefined ? OTHER_LENGTH : files.writeAgain(place, bytes);
    }
    return otherEntries(place);
  }

  /**
   * True if the entry belongs to the local log. Comparing the term is enough, because a term and a
   * position identify the same entry on every replica.
   */
  private isOurs({ end, term }: LogEntry): boolean {
    return this.modules.files.termAt(end) === term;
  }

  private coversExactly(entries: readonly LogEntry[], { from, to }: LogRange): boolean {
    let at = from;
    for (const entry of entries) {
      const isNext = isSamePosition(entry.prev, at);
      if (!isNext || !this.isOurs(entry) || !entryIsIntact(entry)) return false;
      at = entry.end;
    }
    return isSamePosition(at, to);
  }

  private async rangeAt(position: Position): Promise<LocatedRange | undefined> {
    const { files } = this.modules;
    const found = await files.findIndexed((all) => all.find(({ end }) => isBefore(position, end)));
    if (found === undefined) return undefined;
    const { segment, index } = found;
    const start = isBefore(position, segment.start) ? segment.start : position;
    const floor = segment.floor(index, start);
    const next = segment.reach(index, start, floor.filePosition, 0);
    return {
      segment,
      from: floor.position,
      to: next.position,
      filePosition: floor.filePosition,
      bytes: next.filePosition - floor.filePosition,
    };
  }

  /** Reads a range, filling unreadable blocks with zeros. */
  private async readWithZeroFill({
    segment,
    filePosition,
    bytes,
  }: LocatedRange): Promise<Uint8Array> {
    const read = (at: number, length: number): Promise<Uint8Array | undefined> =>
      this.withFile(segment, (file) => file.read(filePosition + at, length)).catch(unreadable);
    const whole = await read(0, bytes);
    if (whole !== undefined) return plainBytes(whole);
    const left = new Uint8Array(bytes);
    for (let at = 0; at < bytes; at += BLOCK_BYTES) {
      const block = await read(at, Math.min(BLOCK_BYTES, bytes - at));
      if (block !== undefined) left.set(block, at);
    }
    return left;
  }

  private async isReadable(place: LocatedRange): Promise<boolean> {
    try {
      return await this.withFile(place.segment, (file) => this.isIntact(file, place));
    } catch (error) {
      if (error instanceof DiskFault && error.kind !== 'too-many-files') return false;
      throw error;
    }
  }

  private withFile<T>(segment: Segment, use: (file: DiskFile) => Promise<T>): Promise<T> {
    const { files } = this.modules;
    return files.gate.read(() => files.read(segment, use));
  }

  private async isIntact(
    file: DiskFile,
    { filePosition, bytes, from, to }: LocatedRange,
  ): Promise<boolean> {
    const { identity } = this.modules;
    const found: LogEntry[] = [];
    const source = { file, fileBytes: filePosition + bytes, identity, firstReadBytes: bytes };
    const walk = await walkRuns(source, filePosition, (run) => {
      for (const entry of openRun(run)) found.push(entry);
      return true;
    });
    return walk.fault === undefined && this.coversExactly(found, { from, to });
  }

  /**
   * Encodes the entries so that they take up exactly as many bytes as the damaged range. On disk,
   * entries are stored in groups, and each group has a header. So the total size can be adjusted by
   * using more or fewer groups. Returns undefined if an exact fit is impossible.
   */
  private encode(entries: readonly LogEntry[], place: LocatedRange): Uint8Array | undefined {
    const sizes = entries.map((entry) => entryBytes(entry).length);
    const runs = (place.bytes - sizes.reduce((sum, size) => sum + size, 0)) / SEAL_BYTES;
    // The entries and their headers must fill the damaged range exactly. `runs` is the number of
    // headers that this takes, so it must be a whole number. It can be a fraction if the other
    // replica has compacted these entries differently.
    if (!Number.isInteger(runs)) return undefined;
    const bytes = new Uint8Array(place.bytes);
    let at = 0;
    let first = 0;
    for (let runsLeft = runs; runsLeft > 0 && first < entries.length; runsLeft -= 1) {
      let next = first + 1;
      let size = sizes[first]!;
      // The entries must be split into exactly `runs` groups. Fill the current group, but leave at
      // least one entry for each group that follows.
      while (entries.length - next >= runsLeft && size + sizes[next]! <= RUN_BYTES_MAX) {
        size += sizes[next]!;
        next += 1;
      }
      const { prev } = entries[first]!;
      const { chunks } = encodeRuns(entries.slice(first, next), {
        identity: this.modules.identity,
        filePosition: place.filePosition + at,
        prevTerm: this.modules.files.termAt(prev)!,
        // Record in the header that all earlier entries are synced. If the repaired range is at the
        // end of the log, recovery needs this field to distinguish corruption from a torn write.
        synced: prev,
        writtenMs: place.segment.latestWriteMs,
      });
      for (const chunk of chunks) {
        bytes.set(chunk, at);
        at += chunk.length;
      }
      first = next;
    }
    return at === place.bytes && first === entries.length ? bytes : undefined;
  }
}

function otherEntries({ from, to }: LogRange): LogDamage {
  const range = `${showPosition(from)} to ${showPosition(to)}`;
  return new LogDamage(`another replica has different entries from ${range}`);
}

function unreadable(error: unknown): undefined {
  if (!(error instanceof DiskFault)) throw error;
}

/**
 * Returns the entries of all intact runs (groups of entries that share a header). After a damaged
 * part, the start of the next run is unknown and has to be searched for.
 */
function intactEntries(bytes: Uint8Array, identity: Uint8Array): LogEntry[] {
  const found: LogEntry[] = [];
  for (let at = 0; at + SEAL_BYTES <= bytes.length;) {
    const seal = sealAt(bytes, at, identity);
    const end = at + SEAL_BYTES + (seal?.entriesBytes ?? 0);
    if (seal === undefined || end > bytes.length) {
      at += 1;
      continue;
    }
    try {
      const run = { seal, filePosition: at, bytes: bytes.subarray(at + SEAL_BYTES, end) };
      found.push(...openRun(run).filter(entryIsIntact));
      at = end;
    } catch (error) {
      if (!(error instanceof LogDamage)) throw error;
      at += SEAL_BYTES;
    }
  }
  return found;
}
