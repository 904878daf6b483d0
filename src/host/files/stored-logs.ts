/**
 * Opens the logs of a stopped broker. They are recovered as at a broker's start, but on an overlay,
 * so the directory never changes. Damage is reported, and whatever can be read is still opened.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import { SILENT_LOGGER } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import { DirectoryFormat } from '../../storage/directory-format.ts';
import { FlushScheduler } from '../../storage/disk/flush-scheduler.ts';
import { OverlayDisk } from '../../storage/disk/overlay-disk.ts';
import { JOURNAL, Journal } from '../../storage/journal/journal.ts';
import { LogDamage, type Log, type LogSettings } from '../../storage/log.ts';
import { SegmentedLog } from '../../storage/segmented-log.ts';
import { encodePartitionIdentity } from '../../storage/segments/segment-block-header.ts';
import { StorageDamaged, StorageRefused } from '../../storage/unusable-directory-error.ts';
import { namesIn, requireLog } from './partition-directories.ts';
import { SET_ASIDE } from './set-aside-logs.ts';
import { journalDirectory, THREADS } from './thread-journals.ts';

export interface StoredLogsModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  /** Reports records that are, or may be, missing because of damage. */
  readonly fault: (text: string) => void;
}

export interface StoredReplica {
  readonly directory: string;
  readonly id: PartitionId;
  readonly generation: number;
}

const JOURNAL_FILE_BYTES = 64 * 1024 * 1024;
const SETTINGS: LogSettings = {
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: Number.MAX_SAFE_INTEGER,
  retentionMs: -1,
  retentionBytes: -1,
};

export class StoredLogs {
  private readonly data: string;
  private readonly modules: StoredLogsModules;
  private readonly flush = new FlushScheduler(1);
  private readonly journals: Journal[] = [];

  constructor(data: string, modules: StoredLogsModules) {
    this.data = data;
    this.modules = modules;
  }

  /** Call this before `read`. Returns the error of a journal that cannot be opened, if any. */
  async openJournals(): Promise<Error | undefined> {
    const { data, flush } = this;
    // The copies that a recovery has set aside have no journal.
    if (data.split(/[/\\]/).at(-2) === SET_ASIDE) return undefined;
    const disk = new OverlayDisk(this.modules.disk);
    const modules = { ...this.modules, disk, flush, logger: SILENT_LOGGER };
    const { isExact, journals } = await DirectoryFormat.open(data, modules).catch(
      async (error: unknown) => {
        // The records do not depend on `meta.properties`.
        if (!(error instanceof StorageDamaged)) throw error;
        return { isExact: false, journals: (await namesIn(disk, `${data}/${THREADS}`)) ?? [] };
      },
    );
    const homes = journals.map((name) => journalDirectory(data, name));
    let failure: Error | undefined;
    for (const home of [{ directory: data, hasBounds: isExact }, ...homes]) {
      const directory = `${home.directory}/${JOURNAL}`;
      try {
        const options = { ...modules, ...home, directory, fileBytes: JOURNAL_FILE_BYTES };
        this.journals.push(await Journal.open(options));
      } catch (error) {
        this.report(`The newest records may be missing, because ${directory} is unreadable`, error);
        failure = error as Error;
      }
    }
    return failure;
  }

  /** Returns undefined if the log cannot be opened. `name` is for the reports. */
  async read<T>(
    replica: StoredReplica,
    name: string,
    use: (log: Log) => Promise<T>,
  ): Promise<T | undefined> {
    const identity = encodePartitionIdentity(replica.id);
    const journal = this.journals.find((one) => one.has(identity));
    let log: Log;
    try {
      log = await this.openLog(replica, journal).catch(async (error: unknown) => {
        if (journal === undefined || !isDamage(error)) throw error;
        const withoutJournal = await this.openLog(replica, undefined);
        this.report(`The newest records of ${name} are left out`, error);
        return withoutJournal;
      });
    } catch (error) {
      this.report(`${name} is left out`, error);
      return undefined;
    }
    try {
      return await use(log);
    } finally {
      await log.close({ willBeDeleted: true });
    }
  }

  async close(): Promise<void> {
    for (const journal of this.journals) await journal.close();
  }

  /** Rethrows anything that is not caused by the stored data. */
  report(consequence: string, error: unknown): void {
    if (!isDamage(error)) throw error;
    this.modules.fault(`${consequence}: ${problemOf(error)}.`);
  }

  private async openLog(replica: StoredReplica, journal: Journal | undefined): Promise<Log> {
    const disk = new OverlayDisk(this.modules.disk);
    await requireLog(disk, replica.directory);
    return SegmentedLog.open({
      ...replica,
      ...(journal && { journal }),
      disk,
      clock: this.modules.clock,
      flush: this.flush,
      logger: SILENT_LOGGER,
      bootstrap: { voters: [], learners: [] },
      settings: SETTINGS,
    });
  }
}

export function isDamage(error: unknown): error is Error {
  return [LogDamage, DiskFault, StorageRefused, MalformedBytes].some((one) => error instanceof one);
}

function problemOf(error: Error): string {
  return error instanceof StorageDamaged ? error.problem : error.message.replace(/\.$/, '');
}
