/**
 * A log on disk. Every change takes effect in memory immediately and is then queued for the disk.
 * Only one synced write is in flight at a time (log.ts).
 *
 * The newest entries are read from memory, and older ones from the files. In this diagram, `base`
 * is the start of the log:
 *
 *   [ base ........ cold: on the disk, synced ........ recent.start ... in memory ... lastPosition ]
 *
 * The broker can have a journal, which is a write-ahead log that its partitions share. Small writes
 * then go to the journal first, so that one sync covers several partitions. Those entries stay in
 * memory until `settle` has written them to this log's own files.
 */
import { invariant } from '../base/invariant.ts';
import { messageOf } from '../base/error-message.ts';
import { offset, type Offset, type Term } from '../model/ids.ts';
import type {
  DeletedRecords,
  Configuration,
  LogBase,
  LogEntry,
  RecoveredLog,
} from '../model/log-entry.ts';
import {
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  later,
  position as positionOf,
  showPosition,
  type Position,
} from '../model/log-position.ts';
import { CacheBudget, type CacheMember } from './reading/cache-budget.ts';
import {
  LogWriteQueue,
  entryBytesOf,
  type DirectoryWork,
  type LogChange,
} from './log-write-queue.ts';
import { replaceFile } from './disk/checksummed-binary-file.ts';
import type { JournalMember } from './journal/journal-member.ts';
import { findTimestampIn, type FoundTimestamp } from './reading/find-timestamp.ts';
import { encodeLogStart, RESET, type LogStart } from './log-files.ts';
import { LogReader } from './reading/log-reader.ts';
import { LogView } from './reading/log-view.ts';
import { SlabPool } from './memory/slab-pool.ts';
import { LogWriter } from './log-writer.ts';
import {
  LogDamage,
  type CopyPace,
  type Log,
  type LogListener,
  type LogSettings,
  type Retention,
} from './log.ts';
import { LogRepairer } from './recovery/log-repairer.ts';
import { listOrMakeDirectory } from './recovery/directory-repair.ts';
import { FileHandleCache } from './reading/file-handle-cache.ts';
import { LogTailCache } from './reading/log-tail-cache.ts';
import { isUntimed } from './recovery/scan-segment.ts';
import { recoverDirectory, type RecoveredDirectory } from './recovery/recover-partition-log.ts';
import {
  expiredBefore,
  floorOf,
  isWorthRewriting,
  newestMsOf,
  segmentBytesMax,
  segmentsBelow,
  segmentsToDrop,
  YOUNG_SEGMENT_MS,
} from './retention.ts';
import { spaceForCopy } from './segments/segment-copy.ts';
import type { KnownBoundary, Segment } from './segments/segment.ts';
import { baseOffsetAt } from '../record/batch-header.ts';
import { encodePartitionIdentity } from './segments/segment-block-header.ts';
import { isDiskFault, isOutOfSpace, SpaceWaiter } from './disk/space-waiter.ts';
import { SegmentFiles } from './segments/segment-files.ts';
import { SegmentRewriter } from './segments/segment-rewriter.ts';
import { unless } from './disk/optional-step.ts';
import { priorityDiskOf, type SegmentedLogOptions } from './segmented-log-options.ts';
import { addDeleted, unknownBefore } from './deleted-records.ts';
import { LogOutline } from './log-outline.ts';

export type { SegmentedLogOptions } from './segmented-log-options.ts';

const TAIL_CACHE_BYTES = 4 * 1024 * 1024;
export const INDEX_INTERVAL_BYTES = 4096;
const OWN_READ_HANDLES = 4;
const OWN_INDEX_CACHE_BYTES = 1024 * 1024;
const IN_ORDER = { mayOvertake: false };
/**
 * Lets a task run ahead of a write that is waiting for disk space. Retention uses this because it
 * can free space, and repairs use it because readers are waiting for them.
 */
const BEFORE_OTHERS = { mayOvertake: true };

export class SegmentedLog implements Log {
  readonly recovered: RecoveredLog;
  readonly checkpoint: Uint8Array | undefined;
  readonly repairer: LogRepairer;
  readonly rewriter: SegmentRewriter;
  newestExpiredMs: number | undefined;
  deleted: DeletedRecords;

  private start: LogStart;
  private trimmedTo: Offset | undefined;
  private last: Position;
  private synced: Position;
  /**
   * The number of bytes that are not synced yet. It is cached in a field because the replica reads
   * it for every Raft event.
   */
  private unsynced = 0;
  private outline: LogOutline;
  private settings: LogSettings;
  private listener: LogListener | undefined;
  private failure: string | undefined;
  /** True while a change is being written. The next one starts when it has finished. */
  private isBusy = false;
  private isSettleDue = false;
  private onIdle: (() => void) | undefined;
  private closing: Promise<void> | undefined;
  private readonly tailCache: LogTailCache;
  private readonly queue = new LogWriteQueue();
  private readonly cached: CacheMember = { release: () => this.releaseRecent() };

  private readonly options: SegmentedLogOptions;
  private readonly files: SegmentFiles;
  private readonly space: SpaceWaiter;
  private readonly view: LogView;
  private readonly writer: LogWriter;
  private readonly journal: JournalMember | undefined;

  private constructor(
    options: SegmentedLogOptions,
    recovered: RecoveredDirectory,
    journal: JournalMember | undefined,
  ) {
    const { disk, directory, id } = options;
    const identity = encodePartitionIdentity(id);
    const indexIntervalBytes = options.indexIntervalBytes ?? INDEX_INTERVAL_BYTES;
    this.journal = journal;
    this.space = new SpaceWaiter(directory, {
      ...options,
      lacking: () => this.listener?.isOutOfSpace?.(),
    });
    const handles = options.readHandles ?? new FileHandleCache(disk, OWN_READ_HANDLES);
    this.options = options;
    this.settings = options.settings;
    this.outline = recovered.outline.clone();
    this.files = new SegmentFiles(
      recovered,
      { directory, identity, indexIntervalBytes },
      {
        ...options,
        priorityDisk: priorityDiskOf(options),
        handles,
        indexCache: options.indexCache ?? new CacheBudget(OWN_INDEX_CACHE_BYTES),
        space: this.space,
        journaled: journal,
      },
    );
    this.start = recovered.start;
    this.trimmedTo = recovered.trimmedTo;
    this.deleted = recovered.deleted ?? unknownBefore(0);
    this.checkpoint = recovered.checkpoint;
    this.outline.moveBase(this.start.base);
    this.last = later(this.files.end, this.start.base.position);
    const pool = options.pool ?? new SlabPool({ slabBytes: 0, bytesMax: 0 });
    this.tailCache = new LogTailCache(this.last, pool);
    this.loadJournaledEntries();
    const reader = new LogReader(this.files, identity);
    this.view = new LogView(this.tailCache, this.files, { ...options, reader, pool });
    this.synced = this.last;
    const runExclusive = (step: () => Promise<void>): Promise<void> =>
      this.changeLayout(() => this.space.unlessLacking(step), BEFORE_OTHERS);
    const modules = { ...options, files: this.files, identity, runExclusive, reader };
    this.rewriter = new SegmentRewriter({
      ...modules,
      indexIntervalBytes,
      settings: () => ({
        ...this.settings,
        segmentBytes: segmentBytesMax(this.settings, this.files.bytes),
      }),
      synced: () => this.synced,
      swapped: (end) => this.tailCache.dropThrough(end),
      runOutsideQueue: (step) => this.runOutsideQueue(step),
      inOrder: (step) => this.work(() => this.space.unlessLacking(step)),
      compacted: recovered.compacted,
    });
    this.repairer = new LogRepairer({ ...modules, rewriter: this.rewriter });
    this.writer = this.makeWriter();
    this.recovered = {
      base: this.start.base,
      lastPosition: this.last,
      runs: this.outline.runs,
      configurations: this.outline.configurations,
    };
  }

  private makeWriter(): LogWriter {
    const { space, files, queue, journal, options } = this;
    return new LogWriter(this.last, {
      flush: options.flush,
      space,
      files,
      queue,
      journal,
      settings: () => this.settings,
      termAt: (position) => this.outline.termAt(position)!,
      writing: (end) => {
        // Do not report entries that are only being moved from the shared journal to the segment
        // files. They were already reported when they were first written.
        if (isBefore(this.synced, end)) this.listener?.writing?.(end);
      },
      persisted: (end) => this.reportPersisted(end),
      onWrittenToFiles: () => this.onWrittenToFiles(),
      journaled: (rest) => (rest === undefined ? this.resumeWrites() : void this.drain(rest)),
      execute: (work) => this.executeWork(work),
    });
  }

  /** Opens and recovers the log. If the files cannot be trusted, rejects with LogDamage and changes nothing. */
  static async open(options: SegmentedLogOptions): Promise<SegmentedLog> {
    const identity = encodePartitionIdentity(options.id);
    const journal = options.journal?.member(identity, options.generation);
    const indexIntervalBytes = options.indexIntervalBytes ?? INDEX_INTERVAL_BYTES;
    const disk = priorityDiskOf(options);
    const found = { ...options, disk, identity, indexIntervalBytes, journaled: journal };
    const recovered = await recoverDirectory(found);
    const log = new SegmentedLog(options, recovered, journal);
    await log.files.lock.run(() => log.files.storeIndexes());
    if (log.deleted.logStartOffset < log.logStartOffset) await log.recoverDeleted();
    return log;
  }

  /** An older version has moved the log start. The first segment may still have some of the records. */
  private async recoverDeleted(): Promise<void> {
    const { maxTimestampMs } = this.deleted;
    const base = { ...unknownBefore(this.base.position.nextOffset), maxTimestampMs };
    const found = await this.deletedUpTo(Math.min(this.logStartOffset, this.last.nextOffset), base);
    this.deleted =
      found.logStartOffset === this.logStartOffset
        ? found
        : { ...unknownBefore(this.logStartOffset), maxTimestampMs: found.maxTimestampMs };
  }

  private deletedUpTo(to: number, known = this.deleted): Promise<DeletedRecords> {
    return addDeleted({ log: this, files: this.files }, known, to, this.options.clock.now());
  }

  /** Loads the entries that an earlier process had written only to the journal. */
  private loadJournaledEntries(): void {
    if (this.journal === undefined) return;
    const files = { end: this.last, term: this.outline.lastTerm };
    const entries = this.journal.attach(files, () => this.settleSoon());
    for (const entry of entries) this.trackEntry(entry, writtenMsOf(entry));
  }

  /**
   * Makes this log copy its entries from the shared journal to its own segment files, as soon as it
   * is between two changes. Appends do not wait for the copy, which can take several syncs.
   *
   * This does nothing while the disk is full, because the task could not run. The journal calls
   * this method again later.
   */
  private settleSoon(): void {
    this.isSettleDue = true;
    if (!this.isBusy) this.startSettling();
  }

  private startSettling(): void {
    // A copy that is in progress does not include the entries that arrived after it began.
    if (this.writer.isSettling) return;
    this.isSettleDue = false;
    if (this.isClosedOrFailed || this.space.isPriorityOnly) return;
    // Every queued task first waits for the copy, so an empty one fails the log with the copy's error.
    const report = (): Promise<void> => this.work(() => Promise.resolve()).catch(() => undefined);
    void this.writer.settleInBackground().catch(report);
  }

  private trackEntry(entry: LogEntry, writtenMs: number | undefined): LogEntry {
    this.outline.add(entry);
    this.last = entry.end;
    return this.tailCache.add(entry, writtenMs);
  }

  /**
   * Replaces a damaged log with an empty one. Use it when `open` reports damage. The new log begins
   * at `start`, a position that the leader has sent. If a crash interrupts the replacement, the
   * next `open` completes it.
   *
   * The replica loses entries that it has acknowledged. It must therefore not vote until it has
   * caught up with everything that was committed at the time of the replacement.
   */
  static async startOver(options: SegmentedLogOptions, start: LogStart): Promise<SegmentedLog> {
    const { directory, id } = options;
    const disk = priorityDiskOf(options);
    await listOrMakeDirectory(disk, directory);
    await replaceFile(disk, directory, RESET, encodeLogStart(encodePartitionIdentity(id), start));
    return SegmentedLog.open(options);
  }

  get base(): LogBase {
    return this.start.base;
  }

  get lastPosition(): Position {
    return this.last;
  }

  get syncedPosition(): Position {
    return this.synced;
  }

  get logStartOffset(): Offset {
    return this.start.logStartOffset;
  }

  get isTrimmed(): boolean {
    // Retention moves the base and the log start offset together.
    const { logStartOffset } = this;
    return logStartOffset > this.base.position.nextOffset || logStartOffset === this.trimmedTo;
  }

  get baseState(): Uint8Array {
    return this.start.state;
  }

  get obstacle(): string | undefined {
    return this.space.obstacle;
  }

  get isWaiting(): boolean {
    return this.space.isLacking;
  }

  get sizeBytes(): number {
    return this.files.bytes + (this.journal?.bytes ?? 0);
  }

  get unsyncedBytes(): number {
    return this.unsynced;
  }

  listen(listener: LogListener): void {
    invariant(this.listener === undefined, 'a log has one listener');
    this.listener = listener;
  }

  append(entries: readonly LogEntry[]): void {
    if (this.isClosedOrFailed || entries.length === 0) return;
    const nowMs = Math.floor(this.options.clock.now());
    const pooled = entries.map((entry) => {
      invariant(isSamePosition(entry.prev, this.last), 'new entries start where the log ends');
      this.unsynced += entryBytesOf(entry);
      // An older version may have lost the write time of a batch, which is all that one without a
      // timestamp has. Its copy therefore ages from now.
      return this.trackEntry(entry, isUntimed(entry) ? nowMs : (writtenMsOf(entry) ?? nowMs));
    });
    this.queue.append(pooled);
    this.execute();
  }

  truncate(to: Position): void {
    if (this.isClosedOrFailed || isSamePosition(to, this.last)) return;
    invariant(isAtOrBefore(this.base.position, to), 'a log is not cut below its base');
    invariant(isBefore(to, this.last), 'a log is cut before its end');
    this.outline.truncate(to);
    this.tailCache.truncate(to);
    this.last = to;
    this.syncedTo(earlier(this.synced, to));
    this.queue.cut(to, this.writer.end);
    this.execute();
  }

  reset(
    base: LogBase,
    logStartOffset: Offset,
    state: Uint8Array,
    deleted = unknownBefore(logStartOffset),
  ): void {
    if (this.isClosedOrFailed) return;
    invariant(base.position.nextOffset <= logStartOffset, 'records below the base are gone');
    this.writer.resets += 1;
    this.rewriter.reset();
    this.trimmedTo = undefined;
    this.deleted = deleted;
    this.start = { base, logStartOffset, state };
    this.outline = new LogOutline(base);
    this.tailCache.restart(base.position);
    this.last = base.position;
    this.syncedTo(base.position);
    this.queue.reset(this.start);
    this.execute();
  }

  isIndexLoaded(position: Position): boolean {
    return this.view.isIndexLoaded(position);
  }

  loadIndex(position: Position): Promise<void> {
    return this.view.loadIndex(position);
  }

  boundaryAtOrBefore(position: Position): Position {
    const { position: base } = this.base;
    return later(base, this.view.boundaryAtOrBefore(position) ?? base);
  }

  boundaryAfter(
    from: Position,
    bytesMax: number,
  ): { readonly end: Position; readonly bytes: number } {
    return this.view.boundaryAfter(from, bytesMax);
  }

  readEntries(from: Position, upTo: Position): readonly LogEntry[] | Promise<readonly LogEntry[]> {
    if (isAtOrBefore(upTo, from)) return [];
    if (isBefore(from, this.base.position) || isBefore(this.last, upTo)) {
      const range = `${showPosition(from)} to ${showPosition(upTo)}`;
      return Promise.reject(new LogDamage(`${range} is no longer in the log`, 'gone'));
    }
    return this.view.entries(from, upTo);
  }

  readBatches(
    from: Offset,
    before: Offset,
    bytesMax: number,
  ): readonly Uint8Array[] | Promise<readonly Uint8Array[]> {
    if (from >= before) return [];
    return this.view.batches({ from, before, bytesMax }, () => this.writer.resets);
  }

  async findTimestamp(timestampMs: number, before: Offset): Promise<FoundTimestamp | undefined> {
    for (let next: number = this.logStartOffset; next < before;) {
      const range = await this.files.rangeToSearch(timestampMs, next);
      next = Math.min(range.before, before);
      const from = offset(Math.max(range.from, this.logStartOffset));
      const found = await findTimestampIn(this, { timestampMs, from, before: offset(next) });
      if (found !== undefined) return found;
    }
    return undefined;
  }

  endOfEpoch(epoch: Term): { readonly epoch: Term; readonly endOffset: Offset } {
    return this.outline.endOfEpoch(epoch, this.logStartOffset);
  }

  async enforceRetention(
    nowMs: number,
    committed: Position,
    stateAtBase: () => Uint8Array,
    skippedSince?: (dateMs: number) => number,
    retention?: Retention,
  ): Promise<void> {
    if (this.options.hasStateMachine === true) return;
    await this.changeLayout(async () => {
      const { segments } = this.files;
      const settings = { ...this.settings, ...retention };
      const limit = earlier(committed, this.synced);
      const count = segmentsToDrop(segments, { nowMs, skippedSince, limit, settings });
      if (count === 0) return;
      this.newestExpiredMs = segments
        .slice(0, count)
        .reduce((max, one, at) => Math.max(max, newestMsOf(one, segments[at + 1])), 0);
      await this.moveBase(this.baseAfterDropping(count), stateAtBase());
    }, BEFORE_OTHERS);
  }

  async deleteBefore(
    before: Offset,
    committed: Position,
    stateAtBase: () => Uint8Array,
  ): Promise<void> {
    if (this.options.hasStateMachine === true) return;
    await this.changeLayout(async () => {
      const limit = earlier(committed, this.synced);
      const startOffset = before < limit.nextOffset ? before : limit.nextOffset;
      if (startOffset <= this.logStartOffset) return;
      const count = segmentsBelow(this.files.segments, startOffset, limit);
      const [base, state] =
        count === 0
          ? [this.base, this.start.state]
          : [this.baseAfterDropping(count), stateAtBase()];
      if (startOffset === base.position.nextOffset) {
        const { resets } = this.writer;
        await this.files.storeTrimmed(startOffset);
        if (resets !== this.writer.resets) return;
        this.trimmedTo = startOffset;
      }
      await this.moveBase(base, state, startOffset);
    }, BEFORE_OTHERS);
  }

  async shrinkFirstSegment(
    nowMs: number,
    committed: Position,
    stateAtBase: () => Uint8Array,
    skippedSince?: (dateMs: number) => number,
    pace?: CopyPace,
  ): Promise<boolean> {
    const { files, settings, rewriter, space } = this;
    if (this.options.hasStateMachine === true || this.isClosedOrFailed) return false;
    const isDiskFull = this.obstacle !== undefined;
    // This check saves loading the index.
    if ((files.segments[0]?.bytes ?? 0) <= (isDiskFull ? 0 : floorOf(settings))) return false;
    const { resets } = this.writer;
    const found = await files.findIndexed((all) => all[0]);
    if (found === undefined) return false;
    const { segment, index } = found;
    const limit = earlier(committed, this.synced);
    const writtenBefore = async (dateMs: number, end: number): Promise<number> =>
      // The search reads the segment, so skip it if even the furthest cut frees too little.
      (await this.mayRewrite(segment, segment.floor(index, positionOf(end, 0)), 0))
        ? files.writtenBefore(segment, end, dateMs)
        : 0;
    const query = { nowMs, skippedSince, limit, settings };
    const expired =
      settings.followsRetention === true || isDiskFull
        ? await expiredBefore(found, files.bytes, query, writtenBefore)
        : 0;
    let cut = segment.floor(index, earlier(positionOf(expired, 0), limit));
    // Keep the base below the log start offset, or `isTrimmed` would become false.
    const isTrim = cut.position.nextOffset <= this.logStartOffset;
    if (isTrim) cut = segment.floor(index, positionOf(Math.max(this.logStartOffset - 1, 0), 0));
    if (!(await this.mayRewrite(segment, cut, 0))) return false;
    // A copy would slow the load that is filling the log, and that soon pushes the segment out.
    const isYoung = this.options.clock.monotonic() - segment.openedMs < YOUNG_SEGMENT_MS;
    if (isYoung && !isTrim && !isDiskFull) return true;
    this.newestExpiredMs = newestMsOf(segment, files.segments[1]);
    const isCurrent = (): boolean => resets === this.writer.resets && files.segments[0] === segment;
    const prepare = async (): Promise<void> => {
      if (isCurrent() && segment === files.open) await files.roll();
      // The base moves first, so that no follower or consumer ever reads the gap.
      if (isCurrent() && isBefore(this.base.position, cut.position))
        await this.moveBase(this.baseAt(cut.position), stateAtBase());
    };
    await this.changeLayout(() => space.unlessLacking(prepare), BEFORE_OTHERS);
    if (!isCurrent() || isBefore(this.base.position, cut.position)) return false;
    const range = rewriter.next(segment.start, earlier(segment.end, committed));
    // The segment that was just rolled may end with uncommitted records.
    if (range === undefined) return true;
    const { nextOffset } = cut.position;
    await rewriter.rewrite(
      range,
      (batch) => (baseOffsetAt(batch) < nextOffset ? undefined : batch),
      isDiskFull ? undefined : pace,
      nextOffset,
    );
    return false;
  }

  async bytesFreedBy(before: Offset): Promise<number> {
    const { files } = this;
    if (before >= this.last.nextOffset) return this.sizeBytes;
    const found = await files.findIndexed((all) => all.find(({ end }) => end.nextOffset > before));
    const below = files.segments.slice(0, segmentsBelow(files.segments, before, this.last));
    const bytes = below.reduce((sum, segment) => sum + segment.bytes, 0);
    if (found === undefined) return bytes;
    const cut = found.segment.floor(found.index, positionOf(Math.max(before - 1, 0), 0));
    return bytes + ((await this.mayRewrite(found.segment, cut, bytes)) ? cut.filePosition : 0);
  }

  /** `droppedBytes` is the size of the earlier segments, which are deleted first. */
  private async mayRewrite(
    segment: Segment,
    cut: KnownBoundary,
    droppedBytes: number,
  ): Promise<boolean> {
    const { disk, directory } = this.options;
    const logBytes = this.files.bytes - droppedBytes;
    const isDiskFull = this.obstacle !== undefined && droppedBytes === 0;
    if (this.isWaiting && droppedBytes === 0) return false;
    const floorBytes = floorOf(this.settings);
    if (!isWorthRewriting(segment, cut, { logBytes, isDiskFull, floorBytes })) return false;
    const free = (await disk.freeBytes(directory)) ?? Infinity;
    return free + droppedBytes >= spaceForCopy(segment.bytes - cut.filePosition);
  }

  async storeCheckpoint(state: Uint8Array): Promise<boolean> {
    let isStored = false;
    await this.work(async () => {
      isStored = await this.files.storeCheckpoint(state);
    });
    return isStored;
  }

  async compactTo(base: LogBase, state: Uint8Array): Promise<void> {
    const compact = async (): Promise<void> => {
      if (isBefore(base.position, this.base.position)) return;
      invariant(isAtOrBefore(base.position, this.synced), 'only what is durable is compacted');
      await this.moveBase(base, state);
    };
    await unless(isOutOfSpace, () => this.changeLayout(compact), this.options, 'log-not-compacted');
  }

  configurationAt(position: Position): Configuration {
    return this.outline.configurationAt(position);
  }

  configure(settings: LogSettings): void {
    this.settings = settings;
  }

  close({ willBeDeleted = false } = {}): Promise<void> {
    this.closing ??= this.stop(willBeDeleted);
    return this.closing;
  }

  private get isClosedOrFailed(): boolean {
    return this.failure !== undefined || this.closing !== undefined;
  }

  /**
   * Queues a task behind the pending changes. It runs once everything before it has been synced.
   */
  private work(run: () => Promise<void>, { mayOvertake } = IN_ORDER): Promise<void> {
    if (this.isClosedOrFailed) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.queue.work({ run, mayOvertake, done: resolve, failed: reject });
      this.execute();
    });
  }

  private changeLayout(change: () => Promise<void>, order = IN_ORDER): Promise<void> {
    return this.work(() => this.files.lock.run(change), order);
  }

  /**
   * Runs `change` without putting it in the log's write queue, so that appends do not have to wait
   * for it.
   */
  private async runOutsideQueue(change: () => Promise<void>): Promise<void> {
    try {
      await this.files.lock.run(async () => (this.isClosedOrFailed ? undefined : change()));
    } catch (error) {
      // The log must not enter the failed state in the middle of a write. So queue a task that
      // throws this error, which fails the log between two writes.
      if (!isOutOfSpace(error)) await this.work(() => Promise.reject(error), BEFORE_OTHERS);
      throw error;
    }
  }

  /**
   * Returns the base (the position at which the log starts) that the log would have without its
   * first `count` segments.
   */
  private baseAfterDropping(count: number): LogBase {
    const { segments } = this.files;
    return this.baseAt(segments[count]?.start ?? segments[count - 1]!.end);
  }

  private baseAt(position: Position): LogBase {
    return {
      position,
      term: this.outline.termAt(position)!,
      configuration: this.outline.configurationAt(position),
    };
  }

  private async moveBase(
    base: LogBase,
    state: Uint8Array,
    startOffset: Offset = base.position.nextOffset,
  ): Promise<void> {
    const { resets } = this.writer;
    const logStartOffset = offset(Math.max(this.logStartOffset, startOffset));
    const start = { base, logStartOffset, state };
    const isDeletion =
      logStartOffset > this.logStartOffset && this.options.hasStateMachine !== true;
    const deleted = isDeletion
      ? await this.deletedUpTo(logStartOffset)
      : { ...this.deleted, logStartOffset };
    // A crash may leave either log start, so the file has a row for each. On a full disk, the
    // checkpoint may need the last free block.
    const rows = [this.deleted, deleted];
    const isStored =
      !isDeletion || (this.obstacle === undefined && (await this.files.storeDeleted(rows)));
    await this.files.storeBase(start);
    // The log was reset in the meantime. The reset stores its own start position and deletes all
    // segments, so there is nothing left to do.
    if (resets !== this.writer.resets) return;
    this.start = start;
    this.deleted = deleted;
    this.outline.moveBase(base);
    this.tailCache.dropThrough(base.position);
    this.listener?.baseMoved(base, logStartOffset);
    await this.files.dropBelowBase();
    if (!isStored) await this.files.storeDeleted([deleted]);
  }

  private execute(): void {
    if (!this.isBusy) this.resumeWrites();
  }

  private resumeWrites(): void {
    if (this.isSettleDue) this.startSettling();
    this.isBusy = !this.queue.isEmpty;
    if (!this.isBusy) this.onIdle?.();
    else if (this.writer.isForJournal) this.writer.enlist();
    else void this.drain();
  }

  /**
   * Applies the queued changes to this log's own files, in order. Stops when the queue is empty, or
   * when it reaches a change that can be written to the broker's shared journal.
   */
  private async drain(first?: () => Promise<void>): Promise<void> {
    const { queue, writer } = this;
    try {
      // This `await` yields, so that appends made later in this turn of the event loop are included
      // in the first write.
      await first?.();
      while (!queue.isEmpty && !writer.isForJournal) await this.executeFirst(queue.first!);
    } catch (error) {
      this.fail(error);
    } finally {
      this.resumeWrites();
    }
  }

  private async executeFirst(change: LogChange): Promise<void> {
    if (change.kind === 'append') {
      await this.writer.write(change.entries);
      return;
    }
    if (change.kind === 'work') {
      await this.writer.settleBefore(change.work);
      // Run the task only if it is still first in the queue. During the `await`, a log reset might
      // have dropped the task, or the task might have been run early because the disk is full.
      return this.queue.first === change ? this.executeWork(change.work) : undefined;
    }
    this.queue.shift();
    if (change.kind === 'cut') {
      await this.writer.cut(change.to);
    } else {
      const { resets } = this.writer;
      if (this.deleted.maxTimestampMs >= 0) await this.files.storeDeleted([this.deleted]);
      await this.writer.startOver(change.start);
      if (resets === this.writer.resets) this.listener?.reset(change.start.base);
    }
  }

  /**
   * Runs a queued task on the segment files. A task that fails on a full disk has changed nothing,
   * so in that case only the task fails and the log stays usable.
   */
  private async executeWork(work: DirectoryWork): Promise<void> {
    this.queue.remove(work);
    try {
      await work.run();
      work.done();
    } catch (error) {
      work.failed(error);
      if (!isOutOfSpace(error)) throw error;
    }
  }

  /**
   * Reports how far the log is durable. If a truncation is still waiting to reach the disk, nothing
   * beyond the truncation point is reported.
   */
  private reportPersisted(diskEnd: Position): void {
    const position = this.queue.cutAt(diskEnd);
    if (isAtOrBefore(position, this.synced)) return;
    const term = this.outline.termAt(position);
    invariant(term !== undefined, 'what is persisted is in the log');
    this.syncedTo(position);
    this.keepRecent(this.tailCacheBytes);
    this.listener?.persisted(position, term);
  }

  /**
   * Called when more entries have been written to the log's files. If the log has no readers, the
   * entries are evicted from memory immediately, which leaves the cache to the logs that have some.
   */
  private onWrittenToFiles(): void {
    if (!this.tailCache.hasReader(this.tailCacheBytes)) this.keepRecent(0);
    this.options.cacheBudget?.loosened(this.cached);
  }

  private keepRecent(bytesMax: number): void {
    if (this.tailCache.bytes > bytesMax) this.tailCache.evict(bytesMax, this.readableEnd);
    this.options.cacheBudget?.update(this.cached, this.tailCache.bytes);
  }

  private get tailCacheBytes(): number {
    return this.options.tailCacheBytes ?? TAIL_CACHE_BYTES;
  }

  private syncedTo(position: Position): void {
    this.synced = position;
    this.unsynced = isSamePosition(position, this.last) ? 0 : this.tailCache.bytesAfter(position);
  }

  /**
   * The position up to which this log's files match the log in memory, so entries can safely be
   * read from the files. While a truncation is still queued, the files can contain stale entries
   * beyond this position.
   */
  private get readableEnd(): Position {
    return earlier(this.synced, this.files.end);
  }

  private releaseRecent(): number {
    this.tailCache.evict(0, this.readableEnd);
    return this.tailCache.bytes;
  }

  private fail(error: unknown): void {
    if (this.failure !== undefined) return;
    const reason = messageOf(error);
    this.failure = reason;
    this.queue.drop(error);
    this.journal?.detach();
    this.options.logger.error('log-failed', { directory: this.options.directory, reason });
    this.listener?.failed(reason, error instanceof LogDamage);
  }

  private async stop(willBeDeleted: boolean): Promise<void> {
    this.space.giveUp();
    await this.rewriter.stop();
    if (this.isBusy) await new Promise<void>((idle) => (this.onIdle = idle));
    await this.writer.rest();
    try {
      if (this.failure === undefined && !willBeDeleted) {
        const step = (): Promise<void> =>
          this.writer.settle().then(() => this.files.lock.run(() => this.files.stopCleanly()));
        // All entries are already durable, so a disk error while recording the clean shutdown is
        // only logged.
        await unless(isDiskFault, step, this.options, 'log-clean-stop-not-written');
      }
    } finally {
      await this.files.lock.released();
      this.journal?.detach();
      this.options.cacheBudget?.forget(this.cached);
      this.tailCache.unpool();
      this.view.close();
      await this.files.close();
    }
  }
}

function writtenMsOf(entry: LogEntry): number | undefined {
  return entry.kind === 'batch' ? entry.writtenMs : undefined;
}
