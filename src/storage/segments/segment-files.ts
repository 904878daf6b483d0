/**
 * Makes all changes to the segment files of one log. These files lag behind the log in memory.
 *
 * The caller (segmented-log.ts) makes one call at a time, in the order in which the log changed.
 * The only exception is compaction, which holds `lock` and can run during an append.
 *
 * If a call fails, this object's state might no longer match the files on disk.
 */
import { invariant } from '../../base/invariant.ts';
import type { Offset, Term } from '../../model/ids.ts';
import type { DeletedRecords, LogEntry } from '../../model/log-entry.ts';
import { isAtOrBefore, isBefore, isSamePosition, type Position } from '../../model/log-position.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Disk, DiskFile } from '../../platform/disk.ts';
import {
  finishReset,
  finishRewrite,
  INDEX_SUFFIX,
  logPath,
  removeIndexFiles,
  TIME_INDEX_SUFFIX,
} from '../recovery/directory-repair.ts';
import { removeIfThere, replaceFile, writeWholeFile } from '../disk/checksummed-binary-file.ts';
import { splitRun } from './split-run.ts';
import { Lease } from '../memory/slab-pool.ts';
import { encodeRuns, type EncodedRuns } from './encode-segment-write.ts';
import type { FlushScheduler } from '../disk/flush-scheduler.ts';
import { encodeIndex, encodeTimeIndex } from './index-files.ts';
import {
  DELETED,
  encodeDeleted,
  CLEAN_STOP,
  COMPACTED,
  encodeCleanStop,
  encodeCompacted,
  encodeTrimmed,
  encodeLogStart,
  encodeProducerState,
  encodeTailRewrite,
  LOG_START,
  PRODUCER_STATE,
  RESET,
  REWRITE,
  SWAP,
  TRIMMED,
  type LogStart,
} from '../log-files.ts';
import type { JournalMember } from '../journal/journal-member.ts';
import { agesFromMs, SEGMENT_BYTES_FLOOR, segmentBytesMax } from '../retention.ts';
import { SegmentDeletionLock } from '../segment-deletion-lock.ts';
import type { Compacted, LogSettings, LogRange } from '../log.ts';
import type { NewestSegment } from './newest-segment.ts';
import { findWrittenBefore } from '../reading/find-write-time.ts';
import { ReadWriteLock } from '../reading/read-write-lock.ts';
import type { FileHandleCache } from '../reading/file-handle-cache.ts';
import { isOutOfSpace, type SpaceWaiter } from '../disk/space-waiter.ts';
import { SEAL_BYTES } from './segment-block-header.ts';
import {
  dropSwap,
  encodeSwap,
  installNewSegment,
  removeReplacedSegments,
  pauseBetweenDeletions,
  type NewSegment,
  type SwapSource,
} from './segment-swap.ts';
import { Segment } from './segment.ts';
import { SegmentIndexes, type SegmentIndexesModules } from './segment-indexes.ts';
import type { SparseIndex } from './sparse-index.ts';
import { LogOutline } from '../log-outline.ts';

/** The dependencies of a log's segment files. */
export interface SegmentFilesModules extends SegmentIndexesModules {
  /**
   * The Disk for operations that free space, which may use the reserved space when the disk is full
   * (reserved-space.ts).
   */
  readonly priorityDisk: Disk;
  readonly clock: Clock;
  readonly handles: FileHandleCache;
  readonly flush: Pick<FlushScheduler, 'hasClientWrites'>;
  readonly space: SpaceWaiter;
  readonly hasStateMachine?: boolean | undefined;
  /**
   * This log's entries in the broker's shared journal. They are discarded when the log is reset.
   */
  readonly journaled?: JournalMember | undefined;
}

export interface SegmentFilesOptions {
  readonly directory: string;
  readonly identity: Uint8Array;
  readonly indexIntervalBytes: number;
}

export interface LocatedRange extends LogRange {
  readonly segment: Segment;
  readonly filePosition: number;
  readonly bytes: number;
}

export class SegmentFiles {
  /**
   * The log's segments, oldest first. The last one is the active segment, unless it has been
   * rolled.
   */
  segments: Segment[];
  readonly gate = new ReadWriteLock();
  readonly indexes: SegmentIndexes;
  /**
   * Serializes all changes to the segment files except appends. The caller must hold this lock,
   * unless it calls `cut` or `startOver`, which acquire the lock themselves.
   */
  readonly lock = new SegmentDeletionLock();

  /**
   * An index of the Raft terms and configurations in the segment files. It begins at the first
   * segment, which may begin before the log start.
   */
  private outline: LogOutline;
  private base: Position;
  /** The file of the last segment, open for writing. */
  private file: DiskFile | undefined;
  /** True while the directory entry of `file` has not been synced. */
  private isNameNew = false;
  /** True if the last segment is closed, so that the next write begins a new segment. */
  private isRolled = false;
  private isClosed = false;
  /** How long it took to create the newest segment's file and make its name durable. */
  private rollMs = 0;
  private freeBytes: number | undefined;

  private readonly newest: NewestSegment;
  private readonly options: SegmentFilesOptions;
  private readonly modules: SegmentFilesModules;

  constructor(
    recovered: {
      readonly segments: Segment[];
      readonly outline: LogOutline;
      readonly start: LogStart;
      readonly newest: NewestSegment;
    },
    options: SegmentFilesOptions,
    modules: SegmentFilesModules,
  ) {
    this.segments = recovered.segments;
    this.outline = recovered.outline;
    this.base = recovered.start.base.position;
    this.newest = recovered.newest;
    this.options = options;
    this.modules = modules;
    this.indexes = new SegmentIndexes(this, options, modules);
    // An older version did not note when it wrote batches without a timestamp.
    const last = this.segments.at(-1);
    if (last?.spansAnOffset === true && agesFromMs(last) < 0)
      last.writtenMs = last.untimedMs = Math.max(last.createdMs, Math.floor(modules.clock.now()));
  }

  has(segment: Segment): boolean {
    return !this.isClosed && this.segments.includes(segment);
  }

  /**
   * Finds a segment and returns it with its index. If the segment leaves the log while the index is
   * loaded, `find` is called again. Do not call this while holding the read gate.
   */
  async findIndexed(
    find: (segments: readonly Segment[]) => Segment | undefined,
  ): Promise<{ readonly segment: Segment; readonly index: SparseIndex } | undefined> {
    for (;;) {
      const segment = find(this.segments);
      if (segment === undefined) return undefined;
      try {
        const index =
          this.indexes.peek(segment) ?? (await this.gate.read(() => this.indexes.of(segment)));
        if (this.segments.includes(segment)) return { segment, index };
      } catch (error) {
        if (this.isClosed || this.segments.includes(segment)) throw error;
      }
    }
  }

  /** The segments that are no longer written to. */
  get closed(): readonly Segment[] {
    return this.isRolled ? this.segments : this.segments.slice(0, -1);
  }

  /**
   * Returns where a read of about `bytesMax` bytes from `position` should end. The read ends at the
   * furthest known entry boundary within `bytesMax`. If no boundary is that close, the read exceeds
   * `bytesMax` and ends at the next one.
   */
  async reach(position: Position, bytesMax: number): Promise<Position> {
    const found = await this.findIndexed((all) => all.find(({ end }) => isBefore(position, end)));
    if (found === undefined) return this.end;
    const { segment, index } = found;
    const { filePosition } = segment.floor(index, position);
    return segment.reach(index, position, filePosition, bytesMax).position;
  }

  /** The active segment. */
  get open(): Segment | undefined {
    return this.isRolled ? undefined : this.segments.at(-1);
  }

  get bytes(): number {
    let bytes = 0;
    for (const segment of this.segments) bytes += segment.bytes;
    return bytes;
  }

  get end(): Position {
    return this.segments.at(-1)?.end ?? this.base;
  }

  /**
   * Returns the next range in which to search for `timestampMs`. The records between `from` and its
   * start have earlier timestamps. A range ends with its segment, whose `maxTimestampMs` may be the
   * time of an import of much older records.
   */
  async rangeToSearch(
    timestampMs: number,
    from: number,
  ): Promise<{ from: number; before: number }> {
    // Take the end now. Records that are written during the wait have not been checked.
    const { end } = this;
    const found = await this.findIndexed((all) =>
      all.find((one) => one.end.nextOffset > from && one.maxTimestampMs >= timestampMs),
    );
    if (found === undefined) return { from: Math.max(from, end.nextOffset), before: Infinity };
    const { segment, index } = found;
    return {
      from: Math.max(from, index.offsetBefore(timestampMs) ?? segment.start.nextOffset),
      before: segment.end.nextOffset,
    };
  }

  /** See `findWrittenBefore`. Returns 0 if the files change during the search. */
  async writtenBefore(segment: Segment, offsetMax: number, dateMs: number): Promise<number> {
    if (segment.writtenMs < dateMs) return offsetMax;
    const { generation } = this.gate;
    const hasChanged = (): boolean => generation !== this.gate.generation || !this.has(segment);
    const search = async (): Promise<number> => {
      const index = await this.indexes.of(segment);
      return this.read(segment, (file) => {
        const source = { file, fileBytes: segment.bytes, identity: this.options.identity };
        return findWrittenBefore(source, { index, offsetMax }, dateMs);
      });
    };
    try {
      const found = await this.gate.read(search);
      return hasChanged() ? 0 : found;
    } catch (error) {
      if (hasChanged()) return 0;
      throw error;
    }
  }

  /**
   * Returns the term at a position. It also works for positions before the log start that are still
   * in a segment file.
   */
  termAt(position: Position): Term | undefined {
    return this.outline.termAt(position);
  }

  batchesEnd(position: Position): Offset {
    return this.outline.batchesEnd(position);
  }

  pathOf(segment: Segment): string {
    return logPath(this.options.directory, segment.name);
  }

  /**
   * Runs `task` with the segment's file. The file normally stays open for the next read. But if it
   * might be deleted soon, it is closed, because Windows cannot delete an open file or rename its
   * directory.
   */
  async read<T>(segment: Segment, task: (file: DiskFile) => Promise<T>): Promise<T> {
    const { handles } = this.modules;
    const path = this.pathOf(segment);
    try {
      return await handles.use(path, task);
    } finally {
      const mayBeDeleted =
        this.isClosed || this.gate.isChanging || !this.segments.includes(segment);
      if (mayBeDeleted) await handles.forgetFile(path);
    }
  }

  /**
   * Returns how many bytes the next write may add to its segment. Rolls to a new segment first if
   * that is due.
   */
  async prepareWrite(firstEntryBytes: number, settings: LogSettings): Promise<number> {
    const { clock } = this.modules;
    const { rollMs, freeBytes } = this;
    const last = this.segments.at(-1);
    if (last !== undefined && !this.isRolled) {
      const ageMs = clock.now() - last.createdMs;
      const openMs = clock.monotonic() - last.openedMs;
      const spanMs = last.maxTimestampMs - (last.index?.timestamps[0] ?? last.maxTimestampMs);
      const bytesMax = segmentBytesMax(settings, this.bytes, {
        ageMs,
        openMs,
        rollMs,
        spanMs,
        freeBytes,
      });
      const isFull = last.bytes + SEAL_BYTES + firstEntryBytes > bytesMax;
      // Only a snapshot deletes the segments of a state machine, and it takes megabytes to cause one.
      const isKept = this.modules.hasStateMachine === true && last.bytes < SEGMENT_BYTES_FLOOR;
      const isOld = ageMs >= settings.segmentMs && !isKept;
      if (!last.spansAnOffset || !(isFull || isOld)) return bytesMax - last.bytes;
      await this.roll();
    }
    return segmentBytesMax(settings, this.bytes, { ageMs: 0, openMs: 0, rollMs, freeBytes });
  }

  /**
   * Closes the active segment permanently. The segment is already synced and its index files are
   * only caches, so appends do not wait for those files to be written.
   */
  async roll(): Promise<void> {
    const last = this.segments.at(-1);
    if (last === undefined || !last.spansAnOffset || this.isRolled) return;
    await this.closeFile();
    this.isRolled = true;
    last.isIndexed = false;
    this.storeIndexSoon(last);
  }

  storeIndexSoon(segment: Segment): void {
    const index = async (): Promise<void> => {
      // Check that this is still one of the closed segments. It might have been replaced, deleted
      // or reopened while this task waited for the lock.
      if (!this.isClosed && this.closed.includes(segment)) await this.storeIndex(segment);
    };
    // Write the index files in the background. A rejection is safe to ignore: it happens only if
    // another change to the files has failed, and the log has then already been marked as failed.
    this.lock.run(index).catch(() => undefined);
  }

  /**
   * Writes the index files of the closed segments that lack them, or that have them in an older
   * version's form. Their indexes can then leave memory.
   */
  async storeIndexes(): Promise<void> {
    for (const segment of this.closed) if (!segment.isIndexed) await this.storeIndex(segment);
  }

  /**
   * Appends the entries in a single write. When the promise resolves, the entries and the file's
   * directory entry are durable. `journaledTo` is the position up to which the entries are already
   * in the broker's shared journal.
   */
  async write(entries: readonly LogEntry[], journaledTo?: Position): Promise<void> {
    const { clock } = this.modules;
    const segment = this.segmentToWrite();
    const startMs = clock.monotonic();
    const file = await this.fileToWrite(segment);
    const openingMs = clock.monotonic() - startMs;
    const writtenMs = clock.now();
    const context = {
      identity: this.options.identity,
      filePosition: segment.bytes,
      prevTerm: this.outline.lastTerm,
      synced: segment.end,
      journaledTo: this.newest && journaledTo,
      writtenMs,
    };
    invariant(
      isSamePosition(entries[0]!.prev, segment.end),
      'a write starts where the stored log ends',
    );
    const lease = new Lease();
    let encoded: EncodedRuns;
    try {
      encoded = encodeRuns(entries, context, lease);
      await file.write(segment.bytes, encoded.chunks);
    } finally {
      lease.release();
    }
    const syncedMs = clock.monotonic();
    if (this.isNameNew) await this.modules.disk.syncDirectory(this.options.directory);
    this.isNameNew = false;
    if (!this.newest.isNamed(segment.name)) {
      await this.newest.nameIfPossible(segment.name, this.modules.logger);
    }
    if (segment.bytes === 0) {
      segment.createdMs = Math.floor(writtenMs);
      segment.openedMs = clock.monotonic();
      this.rollMs = openingMs + (segment.openedMs - syncedMs);
      // The write does not wait for it, because it matters only once the segment has megabytes.
      this.modules.disk.freeBytes(this.options.directory).then(
        (bytes) => (this.freeBytes = bytes),
        () => undefined,
      );
    }
    for (const run of encoded.runs) segment.addRun(run);
    for (const entry of entries) this.outline.add(entry);
    segment.bytes += encoded.bytes;
    segment.end = entries.at(-1)!.end;
  }

  /**
   * Rolls back a write that ran out of disk space, by truncating the file to its previous size.
   * This frees the space. It also drops the failed write's pages from the page cache, which is
   * necessary because the kernel does not retry writing them.
   */
  async takeBack(): Promise<void> {
    await this.file?.truncate(this.segments.at(-1)?.bytes ?? 0);
  }

  /**
   * Truncates the log. Durable when it resolves. Whole segments are deleted first, newest first,
   * and each deletion is durable before the next. So a crash leaves a prefix of the log that
   * includes everything up to `to`.
   */
  cut(to: Position): Promise<void> {
    return this.lock.run(() => this.gate.interrupt(() => this.cutNow(to)));
  }

  private async cutNow(to: Position): Promise<void> {
    for (;;) {
      const last = this.segments.at(-1);
      if (last === undefined || isBefore(last.start, to)) break;
      this.segments.pop();
      if (this.newest.mayName(last.name)) {
        await this.newest.replace(this.segments.at(-1)?.name);
      }
      await this.removeSegment(last);
      await this.modules.disk.syncDirectory(this.options.directory);
      // The previous segment is the last one again. Keep it closed, because its index files are
      // already written. It accepts appends again only if it is truncated too.
      this.isRolled = this.segments.length > 0;
    }
    this.outline.truncate(to);
    const last = this.segments.at(-1);
    if (last !== undefined && isBefore(to, last.end)) await this.cutSegment(last, to);
  }

  /**
   * Stores the log's new start position (its base). This must be durable before anything below it
   * is deleted.
   */
  async storeBase(start: LogStart): Promise<void> {
    const { directory, identity } = this.options;
    await replaceFile(
      this.modules.priorityDisk,
      directory,
      LOG_START,
      encodeLogStart(identity, start),
    );
    this.base = start.base.position;
  }

  async storeTrimmed(before: Offset): Promise<void> {
    const { directory, identity } = this.options;
    const bytes = encodeTrimmed(identity, before);
    await replaceFile(this.modules.priorityDisk, directory, TRIMMED, bytes);
  }

  /** Returns false if the disk is full, which must not keep a deletion from freeing space. */
  async storeDeleted(rows: readonly DeletedRecords[]): Promise<boolean> {
    const { priorityDisk: disk } = this.modules;
    const { directory, identity } = this.options;
    try {
      await replaceFile(disk, directory, DELETED, encodeDeleted(identity, rows));
      return true;
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
      return false;
    }
  }

  /**
   * Stores the producer state checkpoint. A failure is only logged, because the next start can
   * derive the producer state from the log.
   */
  async storeCheckpoint(state: Uint8Array): Promise<boolean> {
    const { disk, logger } = this.modules;
    const { directory, identity } = this.options;
    try {
      await replaceFile(disk, directory, PRODUCER_STATE, encodeProducerState(identity, state));
      return true;
    } catch (error) {
      logger.warn('log-checkpoint-not-written', { directory, reason: String(error) });
      return false;
    }
  }

  /**
   * Deletes the segments that lie entirely before the log's base (its new start position), oldest
   * first. After a crash, recovery finishes the deletion.
   */
  async dropBelowBase(): Promise<void> {
    while (this.segments.length > 0) {
      const first = this.segments[0]!;
      if (!first.spansAnOffset || !isAtOrBefore(first.end, this.base)) break;
      this.segments.shift();
      if (this.newest.mayName(first.name)) await this.newest.replace(undefined);
      await this.removeSegment(first);
    }
    const from = this.segments[0]?.start ?? this.base;
    this.outline.moveBase({
      position: from,
      term: this.outline.termAt(from)!,
      configuration: this.outline.configurationAt(from),
    });
    if (this.segments.length === 0) this.isRolled = false;
  }

  /**
   * Deletes all segments and restarts the log at `start`. An intent file is written first, so that
   * recovery can finish the reset after a crash.
   */
  startOver(start: LogStart): Promise<void> {
    return this.lock.run(() => this.gate.interrupt(() => this.startOverNow(start)));
  }

  private async startOverNow(start: LogStart): Promise<void> {
    const { priorityDisk: disk, handles, space, journaled } = this.modules;
    const { directory, identity } = this.options;
    await this.closeFile();
    const intent = encodeLogStart(identity, start);
    await space.find(() => replaceFile(disk, directory, RESET, intent), { isPriority: true });
    if (journaled !== undefined) await space.find(() => journaled.forget(), { isPriority: true });
    await handles.forgetDirectory(directory);
    await finishReset(disk, directory, { isLogOpen: true });
    // Clear the cached file handles a second time. A concurrent read might have reopened an old
    // file during the reset. A new file with the same name would then be read through that stale
    // handle.
    await handles.forgetDirectory(directory);
    this.newest.forget();
    this.segments = [];
    this.indexes.forgetAll();
    this.outline = new LogOutline(start.base);
    this.base = start.base.position;
    this.isRolled = false;
  }

  async storeCompacted(compacted: Compacted): Promise<void> {
    const { directory, identity } = this.options;
    await replaceFile(
      this.modules.disk,
      directory,
      COMPACTED,
      encodeCompacted(identity, compacted),
    );
  }

  /**
   * Writes the `clean-stop` file and any missing index files, so that the next start does not have
   * to read any segments. Call this only after everything is synced.
   */
  async stopCleanly(): Promise<void> {
    const { disk } = this.modules;
    const { directory, identity } = this.options;
    const last = this.segments.at(-1);
    await this.storeIndexes();
    if (this.open !== undefined) await this.writeIndexFiles(this.open);
    const lastSegment = last && { name: last.name, bytes: last.bytes };
    const stop = encodeCleanStop(identity, { end: this.end, lastSegment });
    await replaceFile(disk, directory, CLEAN_STOP, stop);
  }

  /**
   * Overwrites a range in the middle of the log. Returns the error if the write fails.
   *
   * A crash could leave the range partly written. Recovery could mistake that for a torn write at
   * the end of the log, and discard everything after it. To prevent this, the log's real end is
   * first recorded in a `clean-stop` file. That file is removed after the write.
   */
  async writeAgain({ segment, filePosition }: LocatedRange, bytes: Uint8Array): Promise<unknown> {
    const { disk, handles, space } = this.modules;
    let fault: unknown;
    await this.gate.interrupt(async () => {
      try {
        await this.stopCleanly();
        fault = await overwrite(disk, this.pathOf(segment), filePosition, bytes);
      } catch (error) {
        if (!isOutOfSpace(error)) throw error;
        fault = error;
      }
      await handles.forgetFile(this.pathOf(segment));
      // Remove the `clean-stop` file that `stopCleanly` wrote above, before appends resume. That
      // file records where the log ends, so after a restart any entries beyond that point would
      // look like corruption.
      await space.find(() => this.withdrawCleanStop(), { isPriority: true });
    });
    return fault;
  }

  /**
   * True if replacing these segments could race with an append. That is the case if one of them is
   * the active segment. It is also the case if the newest-segment marker file might point to one of
   * them, because an append can update that file.
   */
  concernsAppends(sources: readonly SwapSource[]): boolean {
    return sources.some(
      ({ segment }) => segment === this.segments.at(-1) || this.newest.mayName(segment.name),
    );
  }

  /**
   * Replaces the `sources` segments with the new `segment`. Returns false if the source segments
   * have changed in the meantime. If the disk is full, rejects without changing anything.
   */
  async swap({ segment, crc, sources }: NewSegment): Promise<boolean> {
    const { clock, disk, priorityDisk, handles, space, flush } = this.modules;
    const { directory, identity } = this.options;
    const holdsAppends = this.concernsAppends(sources);
    const at = this.segments.indexOf(sources[0]!.segment);
    const isAsBefore = sources.every(({ segment: source, end, bytes }, i) => {
      return this.segments[at + i] === source && source.end === end && source.bytes === bytes;
    });
    if (at < 0 || !isAsBefore) return false;
    const { name, bytes } = segment;
    const others = sources.slice(1).map((source) => source.segment.name);
    if (others.some((other) => this.newest.mayName(other))) await this.newest.replace(name);
    const swap = { name, bytes, crc, others };
    try {
      await replaceFile(disk, directory, SWAP, encodeSwap(identity, swap));
    } catch (error) {
      // The write might have created the `SWAP` file before it failed. If the disk is full, remove
      // that file, so that crash recovery does not carry out the abandoned swap.
      if (isOutOfSpace(error)) {
        await space.find(() => dropSwap(priorityDisk, directory), { isPriority: true });
      }
      throw error;
    }
    const withPriority = { isPriority: true };
    await this.gate.afterReads(async () => {
      for (const source of sources) await handles.forgetFile(this.pathOf(source.segment));
      await space.find(() => installNewSegment(priorityDisk, directory, swap), withPriority);
      this.segments.splice(at, sources.length, segment);
      for (const source of sources) this.indexes.forget(source.segment);
    });
    const rest = holdsAppends
      ? undefined
      : pauseBetweenDeletions(clock, () => flush.hasClientWrites);
    await space.find(
      () => removeReplacedSegments(priorityDisk, directory, swap, rest),
      withPriority,
    );
    await this.storeIndex(segment);
    return true;
  }

  private async withdrawCleanStop(): Promise<void> {
    const { priorityDisk: disk } = this.modules;
    const { directory } = this.options;
    await removeIfThere(disk, `${directory}/${CLEAN_STOP}`);
    const last = this.segments.at(-1);
    if (last !== undefined && !this.isRolled) await removeIndexFiles(disk, directory, last.name);
    await disk.syncDirectory(directory);
  }

  /** Closes the segment files. A file that is still being read is closed when that read ends. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.indexes.forgetAll();
    await this.closeFile();
    await this.modules.handles.forgetDirectory(this.options.directory);
  }

  private async closeFile(): Promise<void> {
    const file = this.file;
    this.file = undefined;
    this.isNameNew = false;
    await file?.close();
  }

  private segmentToWrite(): Segment {
    const last = this.segments.at(-1);
    if (last !== undefined && !this.isRolled) return last;
    const segment = new Segment(this.end, this.options.indexIntervalBytes);
    this.segments.push(segment);
    this.isRolled = false;
    this.isNameNew = true;
    return segment;
  }

  private async fileToWrite(segment: Segment): Promise<DiskFile> {
    if (this.file !== undefined) return this.file;
    const file = await this.modules.disk.open(this.pathOf(segment), 'write-through');
    // An empty segment's file may already exist. Recovery has found no valid data in it, so it is
    // safe to truncate.
    if (segment.bytes === 0) await file.truncate(0);
    this.file = file;
    return file;
  }

  private async cutSegment(segment: Segment, to: Position): Promise<void> {
    const { priorityDisk: disk, handles, space } = this.modules;
    const { directory, identity } = this.options;
    const path = this.pathOf(segment);
    // The segment becomes the active one, so its index must stay in memory.
    const index = await this.indexes.of(segment);
    this.indexes.forget(segment);
    segment.index = index;
    segment.isIndexed = false;
    const { filePosition, kept } = await handles.use(path, (file) => {
      const source = { file, fileBytes: segment.bytes, identity };
      return splitRun(path, source, { from: segment.floor(index, to).filePosition, to });
    });
    await this.closeFile();
    await removeIndexFiles(disk, directory, segment.name);
    if (kept.length === 0) {
      const file = await disk.open(path, 'write-through');
      await file.truncate(filePosition);
      await file.sync();
      this.file = file;
      if (this.isRolled) await disk.syncDirectory(directory);
      segment.cut(to, filePosition);
    } else {
      // The truncation point is inside a group of entries that share one header, so the group must
      // be rewritten with only the entries before that point. Those entries might already be
      // acknowledged, so a crash during the rewrite must not lose them.
      const encoded = encodeRuns(kept, {
        identity,
        filePosition,
        prevTerm: this.outline.termAt(kept[0]!.prev)!,
        synced: kept[0]!.prev,
        writtenMs: filePosition === 0 ? segment.createdMs : this.modules.clock.now(),
      });
      const bytes = new Uint8Array(encoded.bytes);
      let at = 0;
      for (const chunk of encoded.chunks) {
        bytes.set(chunk, at);
        at += chunk.length;
      }
      const rewrite = { segmentName: segment.name, filePosition, bytes };
      const intent = encodeTailRewrite(identity, rewrite);
      await space.find(() => replaceFile(disk, directory, REWRITE, intent), { isPriority: true });
      await space.find(() => finishRewrite(disk, directory, rewrite), { isPriority: true });
      segment.cut(to, filePosition + bytes.length);
    }
    this.isRolled = false;
    await handles.forgetFile(path);
  }

  /**
   * Deletes a segment's files. The caller has already removed the segment from `segments`, so no
   * new read finds it.
   */
  private async removeSegment(segment: Segment): Promise<void> {
    const { disk, handles } = this.modules;
    this.gate.generation += 1;
    this.indexes.forget(segment);
    // Only the last segment has an open file. Close that file if the segment being removed was the
    // last one.
    if (this.segments.every((other) => isBefore(other.start, segment.start)))
      await this.closeFile();
    await handles.forgetFile(this.pathOf(segment));
    await removeIndexFiles(disk, this.options.directory, segment.name);
    await disk.remove(this.pathOf(segment));
  }

  private async storeIndex(segment: Segment): Promise<void> {
    if (segment.isIndexed || !(await this.writeIndexFiles(segment)) || segment === this.open)
      return;
    segment.isIndexed = true;
    this.indexes.cache(segment);
  }

  /**
   * Writes a segment's index files. A failure is only logged, because the next start can read the
   * segment instead.
   */
  private async writeIndexFiles(segment: Segment): Promise<boolean> {
    const { index } = segment;
    invariant(index !== undefined, 'an index stays in memory until it is stored');
    const { disk, logger } = this.modules;
    const { directory, identity } = this.options;
    const { runs, configurations } = this.outline.within(segment.start, segment.end);
    const prevTerm = this.outline.termAt(segment.start)!;
    const stem = `${directory}/${segment.name}`;
    try {
      const summary = { segment, prevTerm, runs, configurations };
      await writeWholeFile(disk, `${stem}${INDEX_SUFFIX}`, encodeIndex(identity, summary, index));
      await writeWholeFile(disk, `${stem}${TIME_INDEX_SUFFIX}`, encodeTimeIndex(identity, index));
      return true;
    } catch (error) {
      logger.warn('log-index-not-written', { path: stem, reason: String(error) });
      return false;
    }
  }
}

async function overwrite(
  disk: Disk,
  path: string,
  filePosition: number,
  bytes: Uint8Array,
): Promise<unknown> {
  try {
    const file = await disk.open(path, 'write-through');
    try {
      await file.write(filePosition, [bytes]);
    } finally {
      await file.close();
    }
    return undefined;
  } catch (error) {
    return error;
  }
}
