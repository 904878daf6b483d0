/** The options of a log on a disk. */
import type { Configuration } from '../model/log-entry.ts';
import type { PartitionId } from '../model/topic-partition.ts';
import type { Clock } from '../platform/clock.ts';
import type { Disk } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import type { CacheBudget } from './reading/cache-budget.ts';
import type { FlushScheduler } from './disk/flush-scheduler.ts';
import type { Journal } from './journal/journal.ts';
import type { LogSettings } from './log.ts';
import type { SlabPool } from './memory/slab-pool.ts';
import type { FileHandleCache } from './reading/file-handle-cache.ts';
import type { SpaceReserve } from './disk/space-waiter.ts';

export interface SegmentedLogOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly directory: string;
  readonly id: PartitionId;
  /**
   * A number that distinguishes this replica from earlier replicas of the same partition on this
   * broker (model/replica-generation.ts). The default is 0, which means the first
   * replica.
   */
  readonly generation?: number;
  /** The initial Raft configuration, which is used if the log directory is new. */
  readonly bootstrap: Configuration;
  readonly settings: LogSettings;
  readonly flush: FlushScheduler;
  readonly logger: Logger;
  /** How many bytes of synced entries stay in memory. */
  readonly tailCacheBytes?: number;
  /** The cache memory limit that all logs of a broker share. */
  readonly cacheBudget?: CacheBudget;
  /** The memory for batches that all logs of a broker share. Without it, nothing is pooled. */
  readonly pool?: SlabPool;
  /**
   * The memory limit for the indexes of closed segments, which all logs of a broker share. If
   * undefined, the log keeps a small cache of its own.
   */
  readonly indexCache?: CacheBudget;
  readonly indexIntervalBytes?: number;
  /**
   * True if the log backs a state machine. Retention and key compaction then do not apply. Old
   * entries are deleted only when a snapshot of the state machine is passed to `compactTo`.
   */
  readonly hasStateMachine?: boolean;
  /**
   * The write-ahead journal that all logs of a broker share. Without it, each write goes directly
   * to the log's own files.
   */
  readonly journal?: Journal;
  /**
   * Disk space that is set aside so that operations that free space, such as retention, can run
   * even when the disk is full. The logs of a broker share this reserve.
   */
  readonly reserve?: SpaceReserve;
  /**
   * A cache of open file handles that all logs of a broker share. If undefined, the log keeps a
   * small cache of its own.
   */
  readonly readHandles?: FileHandleCache;
}

/**
 * Returns the `Disk` to use for operations that free space, such as retention. When the disk is
 * full, these operations are allowed to use the reserved space.
 */
export function priorityDiskOf({ disk, reserve }: SegmentedLogOptions): Disk {
  return reserve?.priorityDisk ?? disk;
}
