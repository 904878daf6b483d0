/**
 * An in-memory log for fast tests and simulations of the layers above storage. It meets the
 * contract of log.ts (test/contract/log.cases.ts). By default it reports appended entries as synced
 * in the next microtask. With `isSyncedByHand` it waits for `sync`, so the test decides what is
 * durable.
 */
import { invariant } from '../../src/base/invariant.ts';
import { offset, type Offset, type Term } from '../../src/model/ids.ts';
import type { Configuration, LogBase, LogEntry, RecoveredLog } from '../../src/model/log-entry.ts';
import {
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  type Position,
} from '../../src/model/log-position.ts';
import { findTimestampIn, type FoundTimestamp } from '../../src/storage/reading/find-timestamp.ts';
import { newLogStart, type LogStart } from '../../src/storage/log-files.ts';
import {
  LogDamage,
  NOT_COMPACTED,
  type Log,
  type LogListener,
  type LogSettings,
} from '../../src/storage/log.ts';
import { LogTailCache } from '../../src/storage/reading/log-tail-cache.ts';
import { LogOutline } from '../../src/storage/log-outline.ts';
import { testPool } from './slabs.ts';

export interface MemoryLogOptions {
  readonly bootstrap: Configuration;
  readonly isSyncedByHand?: boolean;
}

export class MemoryLog implements Log {
  readonly recovered: RecoveredLog;
  readonly checkpoint = undefined;
  /** An in-memory log never needs repair. */
  readonly repairer = {
    firstUnreadable: () => Promise.resolve(undefined),
    readableOf: () => Promise.resolve([]),
    repair: () => Promise.resolve(),
  };

  /** An in-memory log has no segments to rewrite. */
  readonly rewriter = {
    next: () => undefined,
    scan: () => Promise.reject(new Error('it has no closed segments')),
    rewrite: () => Promise.resolve(undefined),
    closed: [],
    open: undefined,
    closeOpen: () => Promise.resolve(),
    hasClientWrites: false,
    compacted: NOT_COMPACTED,
    setCompacted: () => Promise.resolve(),
  };

  private start: LogStart;
  private synced: Position;
  private outline: LogOutline;
  private listener: LogListener | undefined;
  private isClosed = false;
  private isSyncDue = false;
  private isResetting = false;
  private readonly entries: LogTailCache;
  private readonly isSyncedByHand: boolean;

  constructor(options: MemoryLogOptions) {
    this.start = newLogStart(options.bootstrap);
    this.synced = this.start.base.position;
    this.outline = new LogOutline(this.start.base);
    this.entries = new LogTailCache(this.start.base.position, testPool());
    this.isSyncedByHand = options.isSyncedByHand ?? false;
    this.recovered = {
      base: this.start.base,
      lastPosition: this.lastPosition,
      runs: [],
      configurations: [],
    };
  }

  get base(): LogBase {
    return this.start.base;
  }

  get lastPosition(): Position {
    return this.entries.end;
  }

  get syncedPosition(): Position {
    return this.synced;
  }

  get logStartOffset(): Offset {
    return this.start.logStartOffset;
  }

  get baseState(): Uint8Array {
    return this.start.state;
  }

  get isWaiting(): boolean {
    return false;
  }

  get obstacle(): undefined {
    return undefined;
  }

  get sizeBytes(): number {
    return this.entries.bytes;
  }

  get unsyncedBytes(): number {
    return this.entries.bytesAfter(this.synced);
  }

  listen(listener: LogListener): void {
    invariant(this.listener === undefined, 'a log has one listener');
    this.listener = listener;
  }

  append(entries: readonly LogEntry[]): void {
    if (this.isClosed || entries.length === 0) return;
    for (const entry of entries) {
      invariant(
        isSamePosition(entry.prev, this.lastPosition),
        'new entries start where the log ends',
      );
      this.outline.add(entry);
      this.entries.add(entry, entry.kind === 'batch' ? entry.writtenMs : undefined);
    }
    this.syncSoon();
  }

  truncate(to: Position): void {
    if (this.isClosed || isSamePosition(to, this.lastPosition)) return;
    invariant(isAtOrBefore(this.base.position, to), 'a log is not cut below its base');
    invariant(isBefore(to, this.lastPosition), 'a log is cut before its end');
    this.outline.truncate(to);
    this.entries.truncate(to);
    this.synced = earlier(this.synced, to);
  }

  reset(base: LogBase, logStartOffset: Offset, state: Uint8Array): void {
    if (this.isClosed) return;
    invariant(base.position.nextOffset <= logStartOffset, 'records below the base are gone');
    this.start = { base, logStartOffset, state };
    this.outline = new LogOutline(base);
    this.entries.restart(base.position);
    this.synced = base.position;
    this.isResetting = true;
    this.syncSoon();
  }

  /** Makes everything so far durable. */
  sync(): void {
    if (this.isClosed) return;
    if (this.isResetting) {
      this.isResetting = false;
      this.listener?.reset(this.base);
    }
    const end = this.lastPosition;
    if (isAtOrBefore(end, this.synced)) return;
    this.synced = end;
    const term = this.outline.termAt(end);
    invariant(term !== undefined, 'what is persisted is in the log');
    this.listener?.persisted(end, term);
  }

  isIndexLoaded(): boolean {
    return true;
  }

  loadIndex(): Promise<void> {
    return Promise.resolve();
  }

  boundaryAtOrBefore(position: Position): Position {
    return isBefore(position, this.base.position)
      ? this.base.position
      : this.entries.boundaryAtOrBefore(position);
  }

  boundaryAfter(
    from: Position,
    bytesMax: number,
  ): { readonly end: Position; readonly bytes: number } {
    return this.entries.boundaryAfter(from, bytesMax);
  }

  readEntries(from: Position, upTo: Position): readonly LogEntry[] | Promise<readonly LogEntry[]> {
    if (isAtOrBefore(upTo, from)) return [];
    if (isBefore(from, this.base.position) || isBefore(this.lastPosition, upTo)) {
      return Promise.reject(new LogDamage('the range is no longer in the log', 'gone'));
    }
    return this.entries.between(from, upTo);
  }

  readBatches(from: Offset, before: Offset, bytesMax: number): readonly Uint8Array[] {
    const batches: Uint8Array[] = [];
    if (from < before) this.entries.collectBatches(batches, { from, before, bytesMax });
    return batches;
  }

  findTimestamp(timestampMs: number, before: Offset): Promise<FoundTimestamp | undefined> {
    return findTimestampIn(this, { timestampMs, from: this.logStartOffset, before });
  }

  endOfEpoch(epoch: Term): { readonly epoch: Term; readonly endOffset: Offset } {
    return this.outline.endOfEpoch(epoch, this.logStartOffset);
  }

  /** There are no segments to delete. */
  async enforceRetention(): Promise<void> {}

  async shrinkFirstSegment(): Promise<boolean> {
    return false;
  }

  async bytesFreedBy(): Promise<number> {
    return 0;
  }

  get isTrimmed(): boolean {
    return this.logStartOffset > this.base.position.nextOffset;
  }

  async deleteBefore(before: Offset, committed: Position): Promise<void> {
    const end = earlier(committed, this.synced).nextOffset;
    const startOffset = before < end ? before : end;
    if (startOffset > this.logStartOffset) {
      this.start = { ...this.start, logStartOffset: startOffset };
    }
  }

  /**
   * Discards the checkpoint and reports success, because an in-memory log has nowhere to store it.
   */
  async storeCheckpoint(): Promise<boolean> {
    return true;
  }

  async compactTo(base: LogBase, state: Uint8Array): Promise<void> {
    if (isBefore(base.position, this.base.position)) return;
    invariant(isAtOrBefore(base.position, this.synced), 'only what is durable is compacted');
    const logStartOffset = offset(Math.max(this.logStartOffset, base.position.nextOffset));
    this.start = { base, logStartOffset, state };
    this.outline.moveBase(base);
    this.entries.dropThrough(base.position);
    this.listener?.baseMoved(base, logStartOffset);
  }

  configurationAt(position: Position): Configuration {
    return this.outline.configurationAt(position);
  }

  configure(_settings: LogSettings): void {}

  async close(): Promise<void> {
    this.sync();
    this.isClosed = true;
  }

  private syncSoon(): void {
    if (this.isSyncedByHand || this.isSyncDue) return;
    this.isSyncDue = true;
    void Promise.resolve().then(() => {
      this.isSyncDue = false;
      this.sync();
    });
  }
}
