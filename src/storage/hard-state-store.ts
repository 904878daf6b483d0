/**
 * Stores the term and vote of all partitions in one file. The interface is in hard-state.ts, and
 * the file format is in hard-state-file.ts. Only one write and sync is in flight at a time,
 * and the next write includes all updates that arrived in the meantime.
 *
 * The file is replaced when it is full. It is also replaced at each startup, because a sync may
 * have failed in the previous process. Syncing the same pages again would then report success
 * without writing them.
 */
import { invariant } from '../base/invariant.ts';
import type { HardState } from '../model/log-entry.ts';
import type { PartitionKey } from '../model/topic-partition.ts';
import type { Clock } from '../platform/clock.ts';
import type { Disk, DiskFile } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import { readWholeFile, replaceFile } from './disk/checksummed-binary-file.ts';
import {
  decodeHardStateFile,
  encodeHardStateBlock,
  encodeHardStateFile,
  encodeSyncMark,
  SYNC_MARK_AT,
  type HardStateRow,
} from './hard-state-file.ts';
import type { HardStateStore } from './hard-state.ts';
import { SpaceWaiter } from './disk/space-waiter.ts';
import { StorageDamaged } from './unusable-directory-error.ts';

export interface HardStateOptions {
  readonly disk: Disk;
  readonly path: string;
  readonly logger: Logger;
  /**
   * The clock that is used to wait and retry while the disk is full. If it is omitted, a full disk
   * fails the write like any other error.
   */
  readonly clock?: Clock;
  /**
   * If true, a missing file is created. Set this only if the broker has never voted, as
   * `formatDirectory` does. By default, the store refuses to open without the file, because a
   * missing file means that votes were lost.
   */
  readonly create?: boolean;
  /** Called after each write, when it is durable. */
  readonly written?: () => void;
}

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** Rejects with StorageRefused if the file is missing, damaged or of a newer format. */
export async function openHardStateStore(options: HardStateOptions): Promise<HardStateStore> {
  const { disk, path, logger } = options;
  const bytes = await readWholeFile(disk, path);
  if (bytes === undefined && options.create !== true) {
    throw new StorageDamaged(
      `${path} is missing, so this broker no longer knows its votes and must not take part`,
      path.slice(0, path.lastIndexOf('/')),
    );
  }
  const decoded = bytes && decodeHardStateFile(bytes, path);
  if (decoded !== undefined && decoded.tornBytes > 0) {
    logger.warn('hard-state-tail-cut', { path, bytes: decoded.tornBytes });
  }
  const store = new HardStateFileStore(options, decoded?.states ?? new Map());
  await store.checkpoint();
  return store;
}

class HardStateFileStore implements HardStateStore {
  private file: DiskFile | undefined;
  private fileBytes = 0;
  /** The file position at which the next block of updates is written. */
  private end = 0;
  private pending = new Map<PartitionKey, HardState | undefined>();
  private waiters: Waiter[] = [];
  private flushing: Promise<void> | undefined;
  private failure: Error | undefined;
  private isClosed = false;
  /**
   * True after a write failed on a full disk. The file may then contain part of a block, so the
   * next write replaces the file.
   */
  private hasFailed = false;

  private readonly disk: Disk;
  private readonly path: string;
  private readonly written: (() => void) | undefined;
  private readonly space: SpaceWaiter | undefined;
  private readonly states: Map<PartitionKey, HardState>;

  constructor(options: HardStateOptions, states: Map<PartitionKey, HardState>) {
    const { disk, path, logger, clock, written } = options;
    this.disk = disk;
    this.path = path;
    this.written = written;
    this.space = clock && new SpaceWaiter(path, { clock, logger });
    this.states = states;
  }

  read(id: PartitionKey): HardState | undefined {
    return this.states.get(id);
  }

  keys(): Iterable<PartitionKey> {
    return this.states.keys();
  }

  write(id: PartitionKey, hardState: HardState): Promise<void> {
    const before = this.states.get(id);
    invariant(
      before === undefined || before.currentTerm <= hardState.currentTerm,
      'a term never goes back',
    );
    return this.put(id, hardState);
  }

  forget(id: PartitionKey): Promise<void> {
    return this.states.has(id) ? this.put(id, undefined) : Promise.resolve();
  }

  get fault(): string | undefined {
    return this.failure?.message;
  }

  get obstacle(): string | undefined {
    return this.space?.obstacle;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.space?.giveUp();
    await this.flushing;
    await this.file?.close();
    this.file = undefined;
  }

  /**
   * Replaces the file with a new one that contains the current term and vote of every partition.
   * The new file is durable when this resolves.
   */
  async checkpoint(): Promise<void> {
    const at = this.path.lastIndexOf('/');
    const { bytes, end } = encodeHardStateFile([...this.states]);
    await this.file?.close();
    await replaceFile(this.disk, this.path.slice(0, at), this.path.slice(at + 1), bytes);
    this.file = await this.disk.open(this.path, 'write');
    this.fileBytes = bytes.length;
    this.end = end;
    this.hasFailed = false;
  }

  private put(id: PartitionKey, hardState: HardState | undefined): Promise<void> {
    if (this.failure !== undefined || this.isClosed) {
      return Promise.reject(this.failure ?? new Error('the hard-state store is closed'));
    }
    if (hardState === undefined) this.states.delete(id);
    else this.states.set(id, hardState);
    this.pending.set(id, hardState);
    return new Promise((resolve, reject) => {
      this.waiters.push({ resolve, reject });
      this.flushing ??= this.flush();
    });
  }

  private async flush(): Promise<void> {
    // Yield before the first disk write, so that several updates made in a row share one write and
    // one sync.
    await Promise.resolve();
    while (this.pending.size > 0) {
      const rows = [...this.pending];
      const { waiters } = this;
      this.pending = new Map();
      this.waiters = [];
      try {
        await this.storeWhenSpaceIsFree(rows);
        this.written?.();
        for (const waiter of waiters) waiter.resolve();
      } catch (error) {
        this.failure = error instanceof Error ? error : new Error(String(error));
        for (const waiter of [...waiters, ...this.waiters]) waiter.reject(error);
        this.pending = new Map();
        this.waiters = [];
      }
    }
    this.flushing = undefined;
  }

  private storeWhenSpaceIsFree(rows: readonly HardStateRow[]): Promise<void> {
    const store = (): Promise<void> => this.store(rows);
    if (this.space === undefined) return store();
    const betweenAttempts = async (): Promise<void> => {
      this.hasFailed = true;
    };
    return this.space.find(store, { betweenAttempts });
  }

  private async store(rows: readonly HardStateRow[]): Promise<void> {
    const block = encodeHardStateBlock(rows, this.end);
    const end = this.end + block.length;
    if (end > this.fileBytes || this.hasFailed) {
      await this.checkpoint();
      return;
    }
    const file = this.file!;
    await file.write(this.end, [block]);
    await file.sync();
    // Record how far the file is synced. To avoid a second sync, this mark is not synced itself, so
    // it might reach the disk only later.
    await file.write(SYNC_MARK_AT, [encodeSyncMark(end)]);
    this.end = end;
  }
}
