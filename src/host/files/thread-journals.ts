/**
 * Recovers records from the journals (write-ahead logs) of an earlier, multithreaded Flotilla
 * version. That version kept one journal per thread in `threads/NofM`, and left them behind if it
 * crashed. They can hold acknowledged records, so each partition copies its entries to its own
 * files before its log opens.
 *
 * `meta.properties` lists these journals until they are empty. While any are listed, a version that
 * cannot read them rejects the data directory.
 */
import type { PartitionId } from '../../model/topic-partition.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { DirectoryFormat } from '../../storage/directory-format.ts';
import { JOURNAL } from '../../storage/journal/journal.ts';
import { readBounds } from '../../storage/journal/bounds-file.ts';
import { journalFileNames } from '../../storage/journal/journal-reader.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import type { HostOptions, PartitionSpec } from '../multi-raft-options.ts';
import { namesIn, removeTree } from './partition-directories.ts';
import {
  ReplicaLogFactory,
  type JournalLocation,
  type LogLocation,
  type ReplicaLogFactoryModules,
} from '../replica-log-factory.ts';

export const THREADS = 'threads';
const NAME = /^\d+of\d+$/;

export function journalDirectory(data: string, name: string): JournalLocation {
  return { directory: `${data}/${THREADS}/${name}`, hasBounds: true };
}

export class ThreadJournals {
  private readonly data: string;
  private readonly disk: Disk;
  private readonly logger: Logger;
  private readonly format: DirectoryFormat;
  private readonly opened: ReplicaLogFactory[] = [];

  private constructor(data: string, modules: ReplicaLogFactoryModules, format: DirectoryFormat) {
    this.data = data;
    this.disk = modules.reserve.priorityDisk;
    this.logger = modules.logger;
    this.format = format;
  }

  /**
   * Opens the old per-thread journals. Rejects with StorageRefused if one is damaged or missing.
   * The data directory's format must not be upgraded until this has been called.
   */
  static async open(
    options: HostOptions,
    modules: ReplicaLogFactoryModules,
    format: DirectoryFormat,
  ): Promise<ThreadJournals> {
    const { data } = options;
    const journals = new ThreadJournals(data, modules, format);
    const needed: string[] = [];
    await journals.removeUnnamed();
    for (const name of format.journals) {
      const logs = await ReplicaLogFactory.open(options, modules, journalDirectory(data, name));
      if (logs.journal.unopened.length > 0) journals.opened.push(logs);
      else await logs.journal.close();
      if (await journals.hasFiles(name)) needed.push(name);
    }
    await format.nameJournals(needed);
    await journals.removeUnnamed();
    return journals;
  }

  /**
   * Moves the partition's entries from the old per-thread journals into the partition's own files
   * (see `ReplicaLogFactory.handOver`).
   */
  async handOver(spec: PartitionSpec, place: LogLocation, logger: Logger): Promise<void> {
    for (const logs of this.opened) await logs.handOver(spec, place, logger);
  }

  /**
   * Discards the partition's entries in the old per-thread journals. Call this after the
   * partition's log has been closed and deleted.
   */
  async forget(id: PartitionId): Promise<void> {
    for (const logs of this.opened) await logs.forget(id);
  }

  /**
   * Keeps the journal entries of the partitions for which `isNeeded` returns true, and discards all
   * others. See `Journal.forgetAllBut`.
   */
  async forgetAllBut(isNeeded: (id: PartitionId) => boolean): Promise<void> {
    for (const logs of this.opened) await logs.journal.forgetAllBut(isNeeded);
  }

  /** Closes the journals and removes the empty ones. Close `format` before calling this. */
  async close(): Promise<void> {
    for (const logs of this.opened) await logs.journal.close();
    try {
      const needed: string[] = [];
      for (const name of this.format.journals) if (await this.isNeeded(name)) needed.push(name);
      await this.format.nameJournals(needed);
      await this.removeUnnamed();
    } catch (error) {
      this.logger.warn('journals-not-removed', { reason: String(error) });
    }
  }

  /**
   * True if the journal must stay listed in `meta.properties`. There are two cases:
   *
   * - The journal might still be needed for recovery.
   * - Its files have been lost. Keeping it listed makes every later startup detect the loss and
   * fail.
   */
  private async isNeeded(name: string): Promise<boolean> {
    const bounds = await readBounds(this.disk, journalDirectory(this.data, name).directory);
    return typeof bounds === 'string' || bounds.from <= bounds.to || this.hasFiles(name);
  }

  private async hasFiles(name: string): Promise<boolean> {
    const { directory } = journalDirectory(this.data, name);
    return journalFileNames((await namesIn(this.disk, `${directory}/${JOURNAL}`)) ?? []).length > 0;
  }

  /**
   * Removes the journal directories that `meta.properties` does not list. Such a directory should
   * contain no journal files. If one does, the data directory is inconsistent and this method
   * throws.
   */
  private async removeUnnamed(): Promise<void> {
    const { disk, data, format } = this;
    const names = await namesIn(disk, `${data}/${THREADS}`);
    if (names === undefined) return;
    const unnamed = names.filter((name) => NAME.test(name) && !format.journals.includes(name));
    for (const name of unnamed) {
      const { directory } = journalDirectory(data, name);
      if (await this.hasFiles(name)) {
        throw new StorageRefused(
          `${directory} has a journal that meta.properties does not name, so the two are from different points in time; restore the whole data directory.`,
        );
      }
      await removeTree(disk, directory);
    }
    if (unnamed.length === names.length) await disk.removeDirectory(`${data}/${THREADS}`);
  }
}
