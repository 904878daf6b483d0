/** The synced logs of all partitions on all disks of a run; what is parsed on the way also serves Log Matching. */
import { invariant } from '../../base/invariant.ts';
import { partitionDirectory } from '../../host/partition-directory.ts';
import { journalHome, journalName } from '../../host/shards/further-journals.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { JOURNAL } from '../../storage/journal/journal.ts';
import type { SimDisk } from '../disk.ts';
import type { LogMatching } from './log-matching.ts';
import type { SyncedEntry } from './synced-entry.ts';
import { SyncedJournal } from './synced-journal.ts';
import { SyncedLog } from './synced-log.ts';

export interface WatchedPartition {
  readonly key: string;
  readonly id: PartitionId;
  /** The name of its topic, or of the metadata. */
  readonly topic: string;
}

export interface SyncedDisksOptions {
  readonly diskOf: (broker: number) => SimDisk;
  readonly data: string;
  /** The most threads that a broker may have. Default: 1. */
  readonly threadsMax?: number;
  readonly matching: LogMatching;
  /** Its disk has spoiled files of this replica: what it had synced cannot be read off them. */
  readonly isSpoiled?: (broker: number, partition: WatchedPartition) => boolean;
}

export class SyncedDisks {
  private readonly logs = new Map<string, SyncedLog>();
  private readonly journals = new Map<SimDisk, readonly SyncedJournal[]>();
  private readonly options: SyncedDisksOptions;

  constructor(options: SyncedDisksOptions) {
    this.options = options;
  }

  isSpoiled(broker: number, partition: WatchedPartition): boolean {
    return this.options.isSpoiled?.(broker, partition) ?? false;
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

  /** A partition has entries in one of the journals at most. */
  private journalOf(disk: SimDisk): Pick<SyncedJournal, 'entriesOf'> {
    const journals = this.journals.get(disk) ?? this.journalsOn(disk);
    this.journals.set(disk, journals);
    if (journals.length === 1) return journals[0]!;
    return {
      entriesOf: (identity) => {
        const found = journals.map((one) => one.entriesOf(identity)).filter(({ length }) => length);
        invariant(found.length <= 1, 'one journal has the entries of a partition');
        return found[0] ?? [];
      },
    };
  }

  private journalsOn(disk: SimDisk): SyncedJournal[] {
    const { data, threadsMax = 1, matching } = this.options;
    const homes = [data];
    for (let threads = 2; threads <= threadsMax; threads += 1) {
      for (let number = 1; number <= threads; number += 1) {
        homes.push(journalHome(data, journalName(number, threads)).directory);
      }
    }
    const parsed = (key: string, entry: SyncedEntry): void => matching.appended(key, entry);
    return homes.map(
      (home) => new SyncedJournal({ disk, directory: `${home}/${JOURNAL}`, parsed }),
    );
  }
}
