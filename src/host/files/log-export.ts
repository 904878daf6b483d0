/**
 * Reads a topic's records from the data directory of a stopped broker (`flotilla log export`). The
 * logs are recovered as at a broker's start, but on an overlay, so the directory never changes.
 *
 * This is a last resort, so damage is reported and the export continues with what can be read. A
 * replica does not store its commit index, so the end of a log may never have been acknowledged.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { countOf } from '../../base/format-units.ts';
import { offset } from '../../model/ids.ts';
import { position } from '../../model/log-position.ts';
import {
  showTopicPartition,
  type PartitionId,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import { SILENT_LOGGER } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import { baseOffsetAt, producerIdAt } from '../../record/batch-header.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';
import {
  decodeTransactionMarker,
  isInTransaction,
  isTransactionMarker,
} from '../../record/transaction-marker.ts';
import { DirectoryFormat } from '../../storage/directory-format.ts';
import { FlushScheduler } from '../../storage/disk/flush-scheduler.ts';
import { OverlayDisk } from '../../storage/disk/overlay-disk.ts';
import { JOURNAL, Journal } from '../../storage/journal/journal.ts';
import { LogDamage, type Log, type LogSettings } from '../../storage/log.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { SegmentedLog } from '../../storage/segmented-log.ts';
import { encodePartitionIdentity } from '../../storage/segments/segment-block-header.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import { journalDirectory } from './thread-journals.ts';
import { readOwner, requireLog } from './partition-directories.ts';
import { SET_ASIDE } from './set-aside-logs.ts';

export interface LogExportModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  /** Receives the records of one batch. The export waits for it. */
  readonly write: (from: TopicPartition, records: readonly RecordView[]) => Promise<void>;
  readonly notice: (text: string) => void;
  /** Reports records that are, or may be, missing because of damage. */
  readonly fault: (text: string) => void;
}

interface StoredReplica {
  readonly directory: string;
  readonly id: PartitionId;
  readonly generation: number;
}

/** The offsets from `first` up to `end`. */
interface Range {
  readonly first: number;
  readonly end: number;
}

const READ_BYTES = 1024 * 1024;
const JOURNAL_FILE_BYTES = 64 * 1024 * 1024;
const SETTINGS: LogSettings = {
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: Number.MAX_SAFE_INTEGER,
  retentionMs: -1,
  retentionBytes: -1,
};

export class LogExport {
  private readonly data: string;
  private readonly topic: string;
  private readonly modules: LogExportModules;
  private readonly flush = new FlushScheduler(1);
  private readonly journals: Journal[] = [];

  constructor(data: string, topic: string, modules: LogExportModules) {
    this.data = data;
    this.topic = topic;
    this.modules = modules;
  }

  /** Rejects with StorageRefused if the directory has no replica of the topic. */
  async run(): Promise<void> {
    const replicas = await this.findReplicas();
    try {
      const isExact = await this.openJournals();
      for (const replica of replicas) await this.exportReplica(replica, isExact);
    } finally {
      for (const journal of this.journals) await journal.close();
    }
  }

  private async findReplicas(): Promise<StoredReplica[]> {
    const { data, topic } = this;
    const { disk, fault, notice } = this.modules;
    const replicas: StoredReplica[] = [];
    for (const { name, kind } of await disk.list(data)) {
      const [, stem, partition] = /^(.+)-(\d+)$/.exec(name) ?? [];
      // A name with `~` belongs to a topic whose name differs from another only in case.
      if (kind === 'file' || (stem !== topic && stem?.startsWith('~') !== true)) continue;
      const directory = `${data}/${name}`;
      const owner = await readOwner(disk, directory);
      if ((owner?.topic ?? stem) !== topic) continue;
      if (owner === undefined)
        fault(`${directory} is left out: it has no valid partition.metadata.`);
      else {
        const id = { topicId: owner.topicId, partition: Number(partition) };
        replicas.push({ directory, id, generation: owner.generation });
      }
    }
    if (replicas.length === 0) {
      throw new StorageRefused(
        `${data} has no replica of topic ${topic}; check the name, or try another broker's directory.`,
      );
    }
    if (new Set(replicas.map(({ id }) => id.topicId)).size > 1) {
      notice(`Some partitions belong to an earlier topic named ${topic}, which was deleted.`);
    }
    return replicas.sort((a, b) => a.id.partition - b.id.partition);
  }

  /** Returns whether the directory's format lets recovery detect missing files. */
  private async openJournals(): Promise<boolean> {
    const { data, flush } = this;
    // The copies that a recovery has set aside have no journal.
    if (data.split(/[/\\]/).at(-2) === SET_ASIDE) return false;
    const disk = new OverlayDisk(this.modules.disk);
    const modules = { ...this.modules, disk, flush, logger: SILENT_LOGGER };
    const { isExact, journals } = await DirectoryFormat.open(data, modules);
    const homes = journals.map((name) => journalDirectory(data, name));
    for (const home of [{ directory: data, hasBounds: isExact }, ...homes]) {
      const directory = `${home.directory}/${JOURNAL}`;
      try {
        const options = { ...modules, ...home, directory, fileBytes: JOURNAL_FILE_BYTES };
        this.journals.push(await Journal.open(options));
      } catch (error) {
        this.report(`The newest records may be missing, because ${directory} is unreadable`, error);
      }
    }
    return isExact;
  }

  private async exportReplica(replica: StoredReplica, isExact: boolean): Promise<void> {
    const tp = { topic: this.topic, partition: replica.id.partition };
    const name = showTopicPartition(tp);
    const identity = encodePartitionIdentity(replica.id);
    const journal = this.journals.find((one) => one.has(identity));
    let log: Log;
    try {
      log = await this.openLog(replica, isExact, journal).catch(async (error: unknown) => {
        if (journal === undefined || !isDamage(error)) throw error;
        const withoutJournal = await this.openLog(replica, isExact, undefined);
        this.report(`The newest records of ${name} are left out`, error);
        return withoutJournal;
      });
    } catch (error) {
      return this.report(`${name} is left out`, error);
    }
    try {
      await this.exportLog(log, tp);
    } finally {
      await log.close({ willBeDeleted: true });
    }
  }

  private async openLog(
    replica: StoredReplica,
    isClosedToOlder: boolean,
    journal: Journal | undefined,
  ): Promise<Log> {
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
      isClosedToOlder,
    });
  }

  private async exportLog(log: Log, tp: TopicPartition): Promise<void> {
    const { write, notice, fault } = this.modules;
    const name = showTopicPartition(tp);
    const { hidden, undecided } = await findUncommitted(log);
    let count = 0;
    for await (const batch of batchesOf(log)) {
      if ('first' in batch) {
        fault(`${name}: offsets ${batch.first} to ${batch.end - 1} are damaged and left out.`);
        continue;
      }
      if (isTransactionMarker(batch) || isHidden(batch, hidden)) continue;
      let records: RecordView[];
      try {
        records = [...iterateRecords(batch)].filter((one) => one.offset >= log.logStartOffset);
      } catch (error) {
        this.report(`${name}: the batch at offset ${baseOffsetAt(batch)} is left out`, error);
        continue;
      }
      count += records.length;
      await write(tp, records);
    }
    const { logStartOffset: first, lastPosition } = log;
    const end = lastPosition.nextOffset;
    const range = first < end ? ` from offsets ${first} to ${end - 1}` : '';
    const open =
      undecided === 0 ? '' : `, without ${countOf(undecided, 'transaction')} of unknown outcome`;
    notice(`${name}: ${countOf(count, 'record')}${range}${open}.`);
  }

  /** Rethrows anything that is not caused by the stored data. */
  private report(consequence: string, error: unknown): void {
    if (!isDamage(error)) throw error;
    this.modules.fault(`${consequence}: ${error.message.replace(/\.$/, '')}.`);
  }
}

function isDamage(error: unknown): error is Error {
  return [LogDamage, DiskFault, StorageRefused, MalformedBytes].some((one) => error instanceof one);
}

/** Yields the batches in order, and a range in place of those that cannot be read. */
async function* batchesOf(log: Log): AsyncGenerator<Uint8Array | Range> {
  const end = log.lastPosition.nextOffset;
  for (let at: number = log.logStartOffset; at < end;) {
    try {
      const batches = await log.readBatches(offset(at), end, READ_BYTES);
      yield* batches;
      at = batches.length === 0 ? end : endOffsetOf(batches.at(-1)!);
    } catch (error) {
      if (!isDamage(error)) throw error;
      const from = position(at, 0);
      const damaged = await log.repairer.firstUnreadable(from);
      const to =
        damaged !== undefined && damaged.to.nextOffset > at ? damaged.to : log.lastPosition;
      for (const entry of await log.repairer.readableOf({ from, to })) {
        if (entry.prev.nextOffset > at) yield { first: at, end: entry.prev.nextOffset };
        if (entry.kind === 'batch') yield entry.bytes;
        at = entry.end.nextOffset;
      }
      if (to.nextOffset > at) yield { first: at, end: to.nextOffset };
      at = to.nextOffset;
    }
  }
}

/**
 * Finds each producer's transactions that have no commit marker, newest first. `undecided` counts
 * those that have no abort marker either. Compaction turns committed batches into plain ones, so a
 * transactional batch is always decided by its producer's next marker.
 */
async function findUncommitted(
  log: Log,
): Promise<{ readonly hidden: Map<number, Range[]>; readonly undecided: number }> {
  const hidden = new Map<number, Range[]>();
  const open = new Map<number, Range>();
  let undecided = 0;
  const hide = (producerId: number, range: Range): void => {
    if (!hidden.has(producerId)) hidden.set(producerId, []);
    hidden.get(producerId)!.push(range);
  };
  const hideOpen = (): void => {
    for (const [producerId, range] of open) hide(producerId, range);
    undecided += open.size;
    open.clear();
  };
  for await (const batch of batchesOf(log)) {
    // The damaged range may have held an abort marker, so a later commit proves nothing.
    if ('first' in batch) {
      hideOpen();
      continue;
    }
    const producerId = producerIdAt(batch);
    const range = open.get(producerId);
    if (isInTransaction(batch)) {
      open.set(producerId, { first: range?.first ?? baseOffsetAt(batch), end: endOffsetOf(batch) });
    } else if (range !== undefined && isTransactionMarker(batch)) {
      if (decodeTransactionMarker(batch).outcome === 'abort') hide(producerId, range);
      open.delete(producerId);
    }
  }
  hideOpen();
  for (const ranges of hidden.values()) ranges.reverse();
  return { hidden, undecided };
}

/** Must be called in log order, because it drops the ranges that it has passed. */
function isHidden(batch: Uint8Array, hidden: ReadonlyMap<number, Range[]>): boolean {
  const ranges = isInTransaction(batch) ? hidden.get(producerIdAt(batch)) : undefined;
  if (ranges === undefined) return false;
  const at = baseOffsetAt(batch);
  while (ranges.length > 0 && ranges.at(-1)!.end <= at) ranges.pop();
  return ranges.length > 0 && ranges.at(-1)!.first <= at;
}
