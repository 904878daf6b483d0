/**
 * Each shard on another thread has a journal of its own, in `threads/NofM`. With the same number of threads, a start gives each
 * shard its journal again. With another number, the main thread opens the former journals, and a partition leaves them before
 * its log opens anywhere. So at most one journal has entries of a partition.
 *
 * `meta.properties` names these journals before they are used and until they are empty. Older versions refuse it meanwhile.
 */
import type { PartitionId } from '../../model/topic-partition.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { DirectoryFormat } from '../../storage/directory-format.ts';
import { replaceFile } from '../../storage/framed-file.ts';
import { JOURNAL } from '../../storage/journal/journal.ts';
import {
  encodeBounds,
  JOURNAL_FILES,
  NO_WRITES,
  readBounds,
} from '../../storage/journal/journal-bounds.ts';
import { journalFileNames } from '../../storage/journal/journal-reader.ts';
import { StorageRefused } from '../../storage/storage-refused.ts';
import type { HostOptions, PartitionSpec } from '../host-options.ts';
import { namesIn, removeTree } from '../partition-directory.ts';
import {
  ReplicaLogs,
  type JournalHome,
  type LogPlace,
  type ReplicaLogsModules,
} from '../replica-logs.ts';

const THREADS = 'threads';
const NAME = /^\d+of\d+$/;

export function journalName(number: number, shards: number): string {
  return `${number}of${shards}`;
}

export function journalHome(data: string, name: string): JournalHome {
  return { directory: `${data}/${THREADS}/${name}`, hasBounds: true };
}

/** The journals that the shards have open. */
export interface ShardJournals {
  unopened(): Promise<readonly PartitionId[]>;
  forget(id: PartitionId): Promise<void>;
}

export class FurtherJournals {
  /** Set when the shards have started. */
  ofShards: ShardJournals | undefined;
  private readonly data: string;
  private readonly disk: Disk;
  private readonly logger: Logger;
  private readonly format: DirectoryFormat;
  private readonly former: ReplicaLogs[] = [];

  private constructor(data: string, modules: ReplicaLogsModules, format: DirectoryFormat) {
    this.data = data;
    this.disk = modules.reserve.remedies;
    this.logger = modules.logger;
    this.format = format;
  }

  /** Rejects with StorageRefused if a former journal is damaged or missing. Call it before the format can be raised. */
  static async open(
    options: HostOptions,
    modules: ReplicaLogsModules,
    format: DirectoryFormat,
  ): Promise<FurtherJournals> {
    const { data, shards = 0 } = options;
    const journals = new FurtherJournals(data, modules, format);
    const wanted = Array.from({ length: shards }, (_, at) => journalName(at + 1, shards));
    const needed: string[] = [];
    await journals.removeUnnamed();
    for (const name of format.journals.filter((one) => !wanted.includes(one))) {
      const logs = await ReplicaLogs.open(options, modules, journalHome(data, name));
      if (logs.journal.unopened.length > 0) journals.former.push(logs);
      else await logs.journal.close();
      if (await journals.hasFiles(name)) needed.push(name);
    }
    for (const name of wanted) if (!format.journals.includes(name)) await journals.make(name);
    await format.nameJournals([...needed, ...wanted]);
    await journals.removeUnnamed();
    return journals;
  }

  /** See `ReplicaLogs.handOver`. */
  async handOver(spec: PartitionSpec, place: LogPlace, logger: Logger): Promise<void> {
    for (const logs of this.former) await logs.handOver(spec, place, logger);
  }

  /** For a partition whose log is closed and deleted. */
  async forget(id: PartitionId): Promise<void> {
    for (const logs of this.former) await logs.forget(id);
    await this.ofShards?.forget(id);
  }

  /** See `Journal.forgetAllBut`. */
  async forgetAllBut(isNeeded: (id: PartitionId) => boolean): Promise<void> {
    for (const logs of this.former) await logs.journal.forgetAllBut(isNeeded);
    const unneeded = ((await this.ofShards?.unopened()) ?? []).filter((id) => !isNeeded(id));
    await Promise.all(unneeded.map((id) => this.ofShards!.forget(id)));
  }

  /** When the shards have stopped and the format is closed. Journals that are empty go. */
  async close(): Promise<void> {
    for (const logs of this.former) await logs.journal.close();
    try {
      const needed: string[] = [];
      for (const name of this.format.journals) if (await this.isNeeded(name)) needed.push(name);
      await this.format.nameJournals(needed);
      await this.removeUnnamed();
    } catch (error) {
      this.logger.warn('journals-not-removed', { reason: String(error) });
    }
  }

  private async make(name: string): Promise<void> {
    const { disk, data } = this;
    const { directory } = journalHome(data, name);
    await disk.makeDirectory(`${directory}/${JOURNAL}`);
    await replaceFile(disk, directory, JOURNAL_FILES, encodeBounds(NO_WRITES));
    await disk.syncDirectory(`${data}/${THREADS}`);
    await disk.syncDirectory(data);
  }

  /** Also one whose files are lost: the next start must refuse it as this one has. */
  private async isNeeded(name: string): Promise<boolean> {
    const bounds = await readBounds(this.disk, journalHome(this.data, name).directory);
    return typeof bounds === 'string' || bounds.from <= bounds.to || this.hasFiles(name);
  }

  private async hasFiles(name: string): Promise<boolean> {
    const { directory } = journalHome(this.data, name);
    return journalFileNames((await namesIn(this.disk, `${directory}/${JOURNAL}`)) ?? []).length > 0;
  }

  /** Those that are empty and no longer named, or that a crash left half made. */
  private async removeUnnamed(): Promise<void> {
    const { disk, data, format } = this;
    const names = await namesIn(disk, `${data}/${THREADS}`);
    if (names === undefined) return;
    const unnamed = names.filter((name) => NAME.test(name) && !format.journals.includes(name));
    for (const name of unnamed) {
      const { directory } = journalHome(data, name);
      if (await this.hasFiles(name)) {
        throw new StorageRefused(
          `${directory} has a journal that meta.properties does not name, so the two are of different moments; restore the whole data directory.`,
        );
      }
      await removeTree(disk, directory);
    }
    if (unnamed.length === names.length) await disk.removeDirectory(`${data}/${THREADS}`);
  }
}
