/**
 * Stores the records that a recovery removes from this broker's logs (partition/set-aside.ts). The
 * copies are partition directories in `set-aside/`, which `flotilla log export` reads. Only the
 * operator deletes them.
 */
import { offset, type Term } from '../../model/ids.ts';
import { isBefore, type Position } from '../../model/log-position.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { FlushScheduler } from '../../storage/disk/flush-scheduler.ts';
import type { Log } from '../../storage/log.ts';
import { SegmentedLog } from '../../storage/segmented-log.ts';
import type { PartitionSpec } from '../multi-raft-options.ts';
import {
  METADATA,
  namesIn,
  partitionDirectory,
  preparePartitionDirectory,
  removeTree,
} from './partition-directories.ts';

export const SET_ASIDE = 'set-aside';
const COPY_BYTES = 1024 * 1024;

export interface SetAsideLogsModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class SetAsideLogs {
  private readonly root: string;
  private readonly modules: SetAsideLogsModules;
  private readonly flush = new FlushScheduler(1);
  private hasCopies = false;
  /** Copies are made one at a time, to bound memory and open files. */
  private queue: Promise<unknown> = Promise.resolve();

  constructor(data: string, modules: SetAsideLogsModules) {
    this.root = `${data}/${SET_ASIDE}`;
    this.modules = modules;
  }

  /** The directory of the copies, if there are any. */
  get directory(): string | undefined {
    return this.hasCopies ? this.root : undefined;
  }

  /** Looks whether there are copies. The operator may have deleted them. */
  async refresh(): Promise<void> {
    this.hasCopies = ((await namesIn(this.modules.disk, this.root)) ?? []).length > 0;
  }

  add(spec: PartitionSpec, log: Log, from: Position, term: Term): Promise<void> {
    const copied = this.queue.then(() => this.copy(spec, log, from, term));
    this.queue = copied.catch(() => undefined);
    return copied;
  }

  private async copy(spec: PartitionSpec, log: Log, from: Position, term: Term): Promise<void> {
    const { disk, logger } = this.modules;
    const { topic, id } = spec;
    await disk.makeDirectory(this.root);
    await disk.syncDirectory(this.root.slice(0, -SET_ASIDE.length - 1));
    const home = await this.unusedHome(spec);
    await disk.makeDirectory(home);
    await disk.syncDirectory(this.root);
    const path = partitionDirectory(home, topic, id.partition);
    if ((await namesIn(disk, path)) !== undefined) await removeTree(disk, path);
    await disk.makeDirectory(path);
    const start = log.boundaryAtOrBefore(from);
    const end = log.lastPosition;
    try {
      await this.write(path, spec, log, start);
      // This writes `partition.metadata`, which marks the copy as complete.
      await preparePartitionDirectory(disk, path, id);
    } catch (error) {
      // The log still has the records, and the next attempt needs the space.
      await removeTree(disk, path);
      throw error;
    }
    this.hasCopies = true;
    logger.warn('records-set-aside', {
      partition: `${topic}/${id.partition}`,
      offsets: `${start.nextOffset} to ${end.nextOffset - 1}`,
      term,
      directory: home,
    });
  }

  /** Returns the first numbered directory without a complete copy of this partition. */
  private async unusedHome({ topic, id }: PartitionSpec): Promise<string> {
    for (let number = 1; ; number += 1) {
      const home = `${this.root}/${number}`;
      const names = await namesIn(this.modules.disk, partitionDirectory(home, topic, id.partition));
      if (names?.includes(METADATA) !== true) return home;
    }
  }

  private async write(
    directory: string,
    { id, settings }: PartitionSpec,
    log: Log,
    start: Position,
  ): Promise<void> {
    const configuration = log.configurationAt(start);
    // The copy has no earlier entry, so any term up to that of its first entry will do.
    const base = { position: start, term: log.base.term, configuration };
    const logStartOffset = offset(Math.max(start.nextOffset, log.logStartOffset));
    const copy = await SegmentedLog.startOver(
      { ...this.modules, directory, id, settings, bootstrap: configuration, flush: this.flush },
      { base, logStartOffset, state: new Uint8Array(0) },
    );
    let synced: { resolve(): void; reject(error: Error): void } | undefined;
    copy.listen({
      persisted: (at) => void (isBefore(at, copy.lastPosition) || synced?.resolve()),
      failed: (reason) => synced?.reject(new Error(reason)),
      isOutOfSpace: () => synced?.reject(new Error(`${directory} has no space`)),
      reset: () => undefined,
      baseMoved: () => undefined,
    });
    try {
      for (let at = start; isBefore(at, log.lastPosition);) {
        await log.loadIndex(at);
        const { end } = log.boundaryAfter(at, COPY_BYTES);
        const entries = await log.readEntries(at, end);
        await new Promise<void>((resolve, reject) => {
          synced = { resolve, reject };
          copy.append(entries);
        });
        at = end;
      }
    } finally {
      await copy.close();
    }
  }
}
