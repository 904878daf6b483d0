/**
 * Tracks the synced contents of every partition log on every disk in a simulation run. Every entry
 * that is parsed is also passed to the checker for Raft's Log Matching property.
 */
import { partitionDirectory } from '../../host/files/partition-directories.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { JOURNAL } from '../../storage/journal/journal.ts';
import type { SimDisk } from '../sim-disk.ts';
import type { LogMatching } from './log-matching.ts';
import { SyncedJournal } from './synced-journal.ts';
import { SyncedLog } from './synced-log.ts';

export interface WatchedPartition {
  readonly key: string;
  readonly id: PartitionId;
  /** The name of the partition's topic, or of the metadata topic. */
  readonly topic: string;
}

export interface SyncedDisksOptions {
  readonly diskOf: (broker: number) => SimDisk;
  readonly data: string;
  readonly matching: LogMatching;
  /**
   * True if the simulation has corrupted this replica's files. The files then no longer show what
   * the replica had synced.
   */
  readonly isCorrupted?: (broker: number, partition: WatchedPartition) => boolean;
}

export class SyncedDisks {
  private readonly logs = new Map<string, SyncedLog>();
  private readonly journals = new Map<SimDisk, SyncedJournal>();
  private readonly options: SyncedDisksOptions;

  constructor(options: SyncedDisksOptions) {
    this.options = options;
  }

  isCorrupted(broker: number, partition: WatchedPartition): boolean {
    return this.options.isCorrupted?.(broker, partition) ?? false;
  }

  logOf(broker: number, { key, id, topic }: WatchedPartition): SyncedLog {
    const name = `${broker} ${key}`;
    let log = this.logs.get(name);
    if (log === undefined) {
      const disk = this.options.diskOf(broker);
      log = new SyncedLog({
        disk,
        journal: this.journalOf(disk),
        directory: partitionDirectory(this.options.data, topic, id.partition),
        id,
        parsed: (entry) => this.options.matching.appended(key, entry),
      });
      this.logs.set(name, log);
    }
    return log;
  }

  private journalOf(disk: SimDisk): SyncedJournal {
    const journal = this.journals.getOrInsertComputed(
      disk,
      () =>
        new SyncedJournal({
          disk,
          directory: `${this.options.data}/${JOURNAL}`,
          parsed: (key, entry) => this.options.matching.appended(key, entry),
        }),
    );
    return journal;
  }
}
