/**
 * Reads a topic's records from the data directory of a stopped broker (`flotilla log export`).
 *
 * This is a last resort, so damage is reported and the export continues with what can be read. A
 * replica does not store its commit index, so the end of a log may never have been acknowledged.
 */
import { countOf } from '../../base/format-units.ts';
import { offset } from '../../model/ids.ts';
import { position } from '../../model/log-position.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { baseOffsetAt, producerIdAt } from '../../record/batch-header.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';
import {
  decodeTransactionMarker,
  isInTransaction,
  isTransactionMarker,
} from '../../record/transaction-marker.ts';
import type { Log } from '../../storage/log.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import { readOwner } from './partition-directories.ts';
import { isDamage, StoredLogs, type StoredLogsModules, type StoredReplica } from './stored-logs.ts';

export interface LogExportModules extends StoredLogsModules {
  /** Receives the records of one batch. The export waits for it. */
  readonly write: (from: TopicPartition, records: readonly RecordView[]) => Promise<void>;
  readonly notice: (text: string) => void;
}

/** The offsets from `first` up to `end`. */
interface Range {
  readonly first: number;
  readonly end: number;
}

const READ_BYTES = 1024 * 1024;

export class LogExport {
  private readonly data: string;
  private readonly topic: string;
  private readonly modules: LogExportModules;
  private readonly logs: StoredLogs;

  constructor(data: string, topic: string, modules: LogExportModules) {
    this.data = data;
    this.topic = topic;
    this.modules = modules;
    this.logs = new StoredLogs(data, modules);
  }

  /** Rejects with StorageRefused if the directory has no replica of the topic. */
  async run(): Promise<void> {
    const replicas = await this.findReplicas();
    try {
      await this.logs.openJournals();
      for (const replica of replicas) {
        const tp = { topic: this.topic, partition: replica.id.partition };
        await this.logs.read(replica, showTopicPartition(tp), (log) => this.exportLog(log, tp));
      }
    } finally {
      await this.logs.close();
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
        this.logs.report(`${name}: the batch at offset ${baseOffsetAt(batch)} is left out`, error);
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
