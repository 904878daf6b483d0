/**
 * Opens the logs of partition replicas. The logs share one write-ahead journal, one flush
 * scheduler, one cache of file handles, and one memory limit for their caches.
 */
import type { PartitionId } from '../model/topic-partition.ts';
import { Producers } from '../partition/producers.ts';
import type { Clock } from '../platform/clock.ts';
import { DiskFault, type Disk } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import type { Random } from '../platform/random.ts';
import { SlabPool } from '../storage/memory/slab-pool.ts';
import { CacheBudget } from '../storage/reading/cache-budget.ts';
import { FlushScheduler } from '../storage/disk/flush-scheduler.ts';
import { JOURNAL, Journal } from '../storage/journal/journal.ts';
import { FileHandleCache } from '../storage/reading/file-handle-cache.ts';
import type { SpaceReserve } from '../storage/disk/space-waiter.ts';
import { encodePartitionIdentity } from '../storage/segments/segment-block-header.ts';
import { SegmentedLog } from '../storage/segmented-log.ts';
import type { HostOptions, PartitionSpec } from './multi-raft-options.ts';

export interface ReplicaLogFactoryModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly reserve: SpaceReserve;
  /** Called after each sync of a log, with the time that it took. */
  readonly synced: (seconds: number) => void;
}

/** The location of a journal. */
export interface JournalLocation {
  readonly directory: string;
  /**
   * True if the journal keeps the file `journal-files` up to date, which lets a restart detect
   * missing journal files (bounds-file.ts). False in a directory of format 1.
   */
  readonly hasBounds: boolean;
}

/**
 * A partition directory that has been prepared, so that the partition's log can be opened in it.
 */
export interface LogLocation {
  readonly directory: string;
  readonly generation: number;
  /**
   * True for the metadata partition. Its records are written even while the disk is full, because
   * the broker must learn of changes such as a topic deletion before it can free space.
   */
  readonly isMetadataPartition: boolean;
  /** True if this replica replaces an earlier one on this broker. */
  readonly isSuccessor: boolean;
}

export interface OpenedLog {
  readonly log: SegmentedLog;
  /** The producer state. Set only for a log that clients write to. */
  readonly producers: Producers | undefined;
}

/**
 * The maximum number of files that all logs together keep open for reading. Each log also keeps one
 * file open for writing.
 */
const READ_FILES_MAX = 256;

export class ReplicaLogFactory {
  readonly journal: Journal;
  readonly pool: SlabPool;
  private readonly options: HostOptions;
  private readonly modules: ReplicaLogFactoryModules;
  private readonly flush: FlushScheduler;
  private readonly readHandles: FileHandleCache;
  private readonly cacheBudget: CacheBudget;
  private readonly indexCache: CacheBudget;

  private constructor(
    options: HostOptions,
    modules: ReplicaLogFactoryModules,
    flush: FlushScheduler,
    journal: Journal,
  ) {
    this.options = options;
    this.modules = modules;
    this.flush = flush;
    this.journal = journal;
    this.cacheBudget = new CacheBudget(options.limits.cacheBytesMax);
    this.pool = new SlabPool(options.limits.slabs);
    this.indexCache = new CacheBudget(options.limits.indexCacheBytesMax);
    this.readHandles = new FileHandleCache(modules.disk, READ_FILES_MAX);
  }

  static async open(
    options: HostOptions,
    modules: ReplicaLogFactoryModules,
    { directory, hasBounds }: JournalLocation,
  ): Promise<ReplicaLogFactory> {
    const { clock, synced, reserve } = modules;
    const flush = new FlushScheduler(options.flushConcurrency, {
      clock,
      observe: (durationMs) => synced(durationMs / 1000),
    });
    const journal = await Journal.open({
      ...modules,
      disk: reserve.priorityDisk,
      flush,
      directory: `${directory}/${JOURNAL}`,
      hasBounds,
      fileBytes: Math.ceil(options.journalBytes / 2),
    });
    return new ReplicaLogFactory(options, modules, flush, journal);
  }

  /**
   * Called periodically. Releases the cache of each log that has not been written to since the last
   * call, and each index of a closed segment that has not been used since then.
   */
  releaseIdleCaches(): void {
    this.cacheBudget.releaseIdle();
    this.indexCache.releaseIdle();
    this.pool.releaseIdle();
  }

  /** Call this after all logs are closed. */
  async close(): Promise<void> {
    await this.journal.close();
    const { references } = this.pool;
    if (references > 0) this.modules.logger.error('slabs-not-released', { references });
  }

  /**
   * Removes a partition from the shared journal. Call this after the partition's log has been
   * closed and deleted.
   */
  forget(id: PartitionId): Promise<void> {
    return this.journal.forget(encodePartitionIdentity(id));
  }

  /**
   * Opens a partition's log. Rejects with LogDamage if the log is damaged.
   *
   * A partition can move away from this broker and later move back, as a new replica. In that case,
   * `mark` is called once the new log has been created. It records on disk that the new replica is
   * on this broker.
   */
  async open(
    spec: PartitionSpec,
    place: LogLocation,
    { logger, mark }: { readonly logger: Logger; readonly mark: () => Promise<void> },
  ): Promise<OpenedLog> {
    const { producerExpirationMs, limits } = this.options;
    const { directory, generation } = place;
    const log = await this.openLog(spec, place, logger);
    try {
      // Remove this partition's entries from the journal (the shared write-ahead log) if they lie
      // beyond the end of the partition's log. Such entries can exist when a log is reopened after
      // a failed write, without a broker restart: the write might have reached the journal but not
      // the log.
      await this.journal.member(encodePartitionIdentity(spec.id), generation).cut(log.lastPosition);
      if (place.isSuccessor) await mark();
      if (spec.stateMachine !== undefined) return { log, producers: undefined };
      const producers = await Producers.load(
        {
          expirationMs: producerExpirationMs,
          checkpointEveryBytes: limits.producerCheckpointBytes,
          abortedMax: limits.abortedTransactionsMax,
        },
        { log, clock: this.modules.clock, logger },
      );
      return { log, producers };
    } catch (error) {
      // Close the log, so that the next log that is opened for this partition can use its files and
      // its entries in the journal.
      await log.close().catch((fault: unknown) => {
        logger.warn('log-not-closed', { directory, reason: String(fault) });
      });
      throw error;
    }
  }

  /**
   * Moves a partition's entries from this journal (a shared write-ahead log) to the partition's own
   * files. Call this before the partition switches to another journal.
   *
   * This journal must not keep a copy. Otherwise, if the log were truncated later, a restart would
   * bring the truncated entries back.
   */
  async handOver(spec: PartitionSpec, place: LogLocation, logger: Logger): Promise<void> {
    const identity = encodePartitionIdentity(spec.id);
    if (this.journal.has(identity)) await (await this.openLog(spec, place, logger)).close();
    if (this.journal.has(identity)) {
      const reason = 'cannot recover its latest records from the journal of a former thread';
      const { directory } = place;
      throw this.modules.reserve.isFull
        ? new DiskFault('no-space', directory, `the disk is full, so ${directory} ${reason}`)
        : new Error(`${directory} ${reason}`);
    }
    await this.journal.forget(identity);
  }

  private async openLog(
    spec: PartitionSpec,
    { directory, generation, isMetadataPartition }: LogLocation,
    logger: Logger,
  ): Promise<SegmentedLog> {
    const { clock, disk, reserve } = this.modules;
    // Close any cached file handles for this directory first. If an earlier log was deleted during
    // a read, that read might have left a handle in the cache. The new log can reuse the file name,
    // and would then read the deleted file through that handle.
    await this.readHandles.forgetDirectory(directory);
    return SegmentedLog.open({
      disk: isMetadataPartition ? reserve.priorityDisk : disk,
      clock,
      directory,
      id: spec.id,
      generation,
      bootstrap: spec.configuration,
      settings: spec.settings,
      flush: this.flush,
      journal: this.journal,
      readHandles: this.readHandles,
      ...(isMetadataPartition ? {} : { reserve }),
      cacheBudget: this.cacheBudget,
      pool: this.pool,
      indexCache: this.indexCache,
      logger,
      tailCacheBytes: this.options.limits.tailCacheBytes,
      hasStateMachine: spec.stateMachine !== undefined,
    });
  }
}
