/**
 * Manages the files of all replicas on a broker: prepares their directories and deletes those of
 * permanently removed replicas.
 */
import { generationOf, replicaOfGeneration } from '../../model/replica-generation.ts';
import type { Uuid } from '../../model/ids.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../../model/topic-partition.ts';
import type { Logger } from '../../platform/logger.ts';
import type { SlabUsage } from '../../storage/memory/slab-pool.ts';
import { DirectoryFormat } from '../../storage/directory-format.ts';
import type { HardStateStore } from '../../storage/hard-state.ts';
import { TombstonedPartitions } from './tombstoned-partitions.ts';
import type { HostOptions, PartitionSpec } from '../multi-raft-options.ts';
import { StrayPartitions } from './stray-partitions.ts';
import { PartitionDirectories, requireLog } from './partition-directories.ts';
import {
  ReplicaLogFactory,
  type LogLocation,
  type OpenedLog,
  type ReplicaLogFactoryModules,
} from '../replica-log-factory.ts';
import type { ReplicaMarks } from './replica-marks.ts';
import { ThreadJournals } from './thread-journals.ts';

export interface ReplicaFilesModules extends ReplicaLogFactoryModules {
  readonly hardState: HardStateStore;
  readonly marks: ReplicaMarks;
}

interface SharedFiles {
  /**
   * The per-thread journals that an earlier, multithreaded version left in the data directory, if
   * there are any.
   */
  readonly threadJournals: ThreadJournals | undefined;
  readonly logs: ReplicaLogFactory;
  readonly format: DirectoryFormat;
  /** Finds the files of partitions that are no longer assigned to this broker. */
  readonly leftovers: StrayPartitions;
}

export class ReplicaFiles {
  private readonly options: HostOptions;
  private readonly modules: ReplicaFilesModules;
  private readonly logs: ReplicaLogFactory;
  private readonly threadJournals: ThreadJournals | undefined;
  private readonly format: DirectoryFormat;
  private readonly directories: PartitionDirectories;
  private readonly tombstoned: TombstonedPartitions;
  private readonly leftovers: StrayPartitions;

  private constructor(
    options: HostOptions,
    modules: ReplicaFilesModules,
    { logs, threadJournals, format, leftovers }: SharedFiles,
  ) {
    const { hardState, reserve } = modules;
    this.options = options;
    this.modules = modules;
    this.logs = logs;
    this.threadJournals = threadJournals;
    this.format = format;
    this.leftovers = leftovers;
    this.tombstoned = new TombstonedPartitions(hardState);
    this.directories = new PartitionDirectories(reserve.priorityDisk, options.data);
  }

  static async open(options: HostOptions, modules: ReplicaFilesModules): Promise<ReplicaFiles> {
    const disk = modules.reserve.priorityDisk;
    const format = await DirectoryFormat.open(options.data, { ...modules, disk });
    const home = { directory: options.data, hasBounds: format.isExact };
    const logs = await ReplicaLogFactory.open(options, modules, home);
    const threadJournals =
      format.journals.length > 0 ? await ThreadJournals.open(options, modules, format) : undefined;
    if (!format.isExact) await logs.journal.keepBounds();
    await format.migrate();
    const hasTakenPart = (key: PartitionKey): boolean => modules.hardState.read(key) !== undefined;
    const leftovers = await StrayPartitions.open(options.data, { ...modules, hasTakenPart });
    return new ReplicaFiles(options, modules, { logs, threadJournals, format, leftovers });
  }

  /**
   * Upgrades the data directory format to `version`. Called once no broker in the cluster can be
   * downgraded to a release that cannot read that format.
   */
  raiseFormat(version: number): void {
    this.format.raise(version);
  }

  /** Call this after all logs are closed. */
  async close(): Promise<void> {
    await this.format.close();
    await this.logs.close();
    await this.threadJournals?.close();
  }

  get slabs(): SlabUsage {
    return this.logs.pool;
  }

  releaseIdleCaches(): void {
    this.logs.releaseIdleCaches();
  }

  /**
   * True if the partition was deleted, or this replica was removed or replaced. Such a replica is
   * never opened again.
   */
  isGone(spec: PartitionSpec): boolean {
    const key = partitionKey(spec.id);
    const generation = this.generationOf(spec);
    const mark = this.modules.marks.get(key);
    const hasLeft = generation === mark.generation && !mark.isHere;
    return this.tombstoned.has(key) || generation < mark.generation || hasLeft;
  }

  /**
   * Opens the replica's log. Rejects with LogDamage if the log is damaged or lost. Returns
   * undefined if this replica must not be opened because a newer replica of the partition has
   * replaced it on this broker.
   */
  async open(spec: PartitionSpec, logger: Logger): Promise<OpenedLog | undefined> {
    const place = await this.prepare(spec, logger);
    return place && this.logs.open(spec, place, { logger, mark: () => this.mark(spec) });
  }

  private async prepare(spec: PartitionSpec, logger: Logger): Promise<LogLocation | undefined> {
    const { hardState, marks, reserve } = this.modules;
    const { metadataPartition } = this.options;
    const key = partitionKey(spec.id);
    const isMetadataPartition =
      metadataPartition !== undefined && partitionKey(metadataPartition) === key;
    const disk = isMetadataPartition ? reserve.priorityDisk : this.modules.disk;
    const generation = this.generationOf(spec);
    // Restore the replica's marker file if it was lost (replica-marks.ts).
    //
    // A replica's generation increases each time the replica is recreated on this broker, and the
    // broker writes a marker file before it does that. So a partition directory with a generation
    // above 0 should always have a marker file.
    const mayLackMark = !marks.has(key) && hardState.read(key) !== undefined;
    if (mayLackMark && generation > 0) {
      const lies = await this.directories.generationOf(spec.topic, spec.id);
      await this.markAgain(spec.id, lies, logger);
    }
    const isSuccessor = generation > marks.get(key).generation;
    // This replica replaces an earlier one, so delete any existing files. They belong either to the
    // earlier replica, or to an attempt to create this one that crashed before it joined the Raft
    // group.
    if (isSuccessor) await this.leaveNow(spec, marks.get(key).generation);
    const isNew = isSuccessor || hardState.read(key) === undefined;
    if (isNew && !isMetadataPartition && reserve.isFull)
      throw reserve.refusal(`${spec.topic}-${spec.id.partition}`);
    const prepared = await this.directories.prepare(spec.topic, spec.id, generation);
    const directory = prepared.path;
    if (mayLackMark && generation === 0) await this.markAgain(spec.id, prepared.generation, logger);
    if (this.isGone(spec)) return undefined;
    if (!isSuccessor && hardState.read(key) !== undefined) await requireLog(disk, directory);
    const place = { directory, generation, isMetadataPartition, isSuccessor };
    await this.threadJournals?.handOver(spec, place, logger);
    return place;
  }

  /**
   * Records this replica's generation number in a marker file (replica-marks.ts).
   * The number increases each time that the partition's replica is recreated on this broker.
   */
  private mark(spec: ReplicaName): Promise<void> {
    return this.modules.marks.set(spec.id, { generation: this.generationOf(spec), isHere: true });
  }

  private async markAgain(id: PartitionId, generation = 0, logger: Logger): Promise<void> {
    if (generation === 0) return;
    logger.warn('replica-mark-restored', { generation });
    await this.modules.marks.set(id, { generation, isHere: true });
  }

  /**
   * Writes a tombstone for a partition of a deleted topic, and deletes the replica's files.
   * `metadataEnd` is the end offset of the metadata log at the time when this broker learned of the
   * deletion.
   */
  async addTombstones({ topic, id }: ReplicaName, metadataEnd: number): Promise<void> {
    const key = partitionKey(id);
    await this.tombstoned.addTombstones(key);
    await this.modules.marks.forget(key);
    await this.deleteLog(topic, id);
    this.tombstoned.filesGone(key, metadataEnd);
  }

  /**
   * Removes this replica from a partition that still exists. Its files are deleted, but its term
   * and vote are kept.
   */
  async leave(spec: ReplicaName): Promise<void> {
    const generation = this.generationOf(spec);
    if (generation >= this.modules.marks.get(partitionKey(spec.id)).generation) {
      await this.leaveNow(spec, generation);
    }
  }

  private async leaveNow({ topic, id }: ReplicaName, generation: number): Promise<void> {
    await this.modules.marks.set(id, { generation, isHere: false });
    await this.deleteLog(topic, id);
  }

  /**
   * Removes the partition's entries from the journal before deleting its directory. Otherwise, a
   * later log of the same partition would load those old entries.
   */
  private async deleteLog(topic: string, id: PartitionId): Promise<void> {
    await this.logs.forget(id);
    await this.threadJournals?.forget(id);
    await this.directories.delete(topic, id);
  }

  /**
   * Finds replicas on disk that are neither assigned to this broker nor open. Requires the local
   * metadata to be up to date (stray-partitions.ts). The tombstones of partitions without files can
   * be dropped once the metadata log starts at the `mentionEnd` of their topic.
   */
  async findLeft(
    wanted: ReadonlyMap<PartitionKey, PartitionSpec>,
    here: Readonly<Record<'isKnown' | 'isOpen', (key: PartitionKey) => boolean>>,
    mentionEnd: (topicId: Uuid) => number,
  ): Promise<readonly ReplicaName[]> {
    const { nodeId } = this.options.self;
    const isKnown = (id: PartitionId): boolean =>
      wanted.has(partitionKey(id)) || here.isKnown(partitionKey(id));
    // The search for stray files skips the directories in `names`, so list only open partitions.
    // Suppose that a topic was deleted and recreated, and its new partition is not open yet. Its
    // directory might still hold the old topic's files, which the search must find.
    const opened = [...wanted.values()].filter(({ id }) => here.isOpen(partitionKey(id)));
    const names = opened.map(({ topic, id }) => `${topic}-${id.partition}`);
    const { leftovers } = this;
    const { left, spared } = await leftovers.find(isKnown, new Set(names));
    const kept = new Set(spared.map(({ id }) => partitionKey(id)));
    const isNeeded = (id: PartitionId): boolean =>
      isKnown(id) || kept.has(partitionKey(id)) || leftovers.spares(id);
    await this.logs.journal.forgetAllBut(isNeeded);
    await this.threadJournals?.forgetAllBut(isNeeded);
    const onDisk = new Set([...left, ...spared].map(({ id }) => partitionKey(id)));
    this.tombstoned.storedFilesGone(
      (key) => !onDisk.has(key) && !wanted.has(key) && !here.isKnown(key),
      mentionEnd,
    );
    return left.map(({ id, topic }) => {
      const { generation } = this.modules.marks.get(partitionKey(id));
      if (generation === 0) return { id, topic };
      return { id, topic, self: { nodeId, directoryId: replicaOfGeneration(generation) } };
    });
  }

  private generationOf({ self = this.options.self }: Pick<PartitionSpec, 'self'>): number {
    return generationOf(self.directoryId);
  }

  /**
   * Handles partitions that were moved off this broker and later deleted. The move left a file on
   * this broker that records the replica's removal. This method replaces that file with a
   * tombstone, so that the partition is never opened again.
   */
  async tombstoneRemoved(
    isDeleted: (id: PartitionId) => boolean,
    metadataEnd: number,
  ): Promise<void> {
    for (const id of this.modules.marks.left.filter(isDeleted)) {
      await this.tombstoned.addTombstones(partitionKey(id));
      await this.modules.marks.forget(partitionKey(id));
      this.tombstoned.filesGone(partitionKey(id), metadataEnd);
    }
  }

  /**
   * Forgets the partitions that were deleted before offset `metadataStart` of the metadata log. The
   * broker remembers deleted partitions only so that a metadata replay does not reopen them, and no
   * replay can start before `metadataStart`.
   */
  forgetDeletedBefore(metadataStart: number): Promise<void> {
    return this.tombstoned.forgetBelow(metadataStart);
  }
}

export type ReplicaName = Pick<PartitionSpec, 'id' | 'topic' | 'self'>;
