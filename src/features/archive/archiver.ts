/**
 * Runs the archive tasks of one broker (docs/internals/archive.md): uploads for the partitions that
 * the broker leads, local retention for all of its replicas, and the controller's tasks. All of
 * these tasks run from a background poll, so no write ever waits for the bucket.
 */
import { DownloadCache } from './format/download-cache.ts';
import { bytesOf } from './format/partition-manifest.ts';
import { ArchiveDamage } from './format/stored-partition.ts';
import { mapConcurrently, ConcurrencyLimiter } from './format/concurrency-limiter.ts';
import { messageOf } from '../../base/error-message.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { showDuration } from '../../base/format-units.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import { TRANSACTION_CUT_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { BrokerError } from '../../model/errors.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import type { RemoteLog } from '../../partition/remote-log.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Timer } from '../../platform/clock.ts';
import type { ObjectStore } from '../../platform/object-store.ts';
import { METADATA_PARTITION } from '../../cluster/metadata/metadata-partition.ts';
import type { ArchiveHost, ArchiveHostModules } from './archiver-interface.ts';
import { ArchiveLag } from './archive-lag.ts';
import { BucketCheck } from './bucket-check.ts';
import { CompactionHold } from './compaction-hold.ts';
import { deleteOldCatalogs, writeCatalog } from './catalogs.ts';
import { ARCHIVE_LIMITS, type ArchiveContext, type ArchiveLimits } from './context.ts';
import { DeleteDelay } from './delete-delay.ts';
import { purgeDeletedTopics } from './deleted-topic-cleanup.ts';
import { dropArchivedSegments, exceedsRetention } from './local-retention.ts';
import { registerArchiveMetrics } from './metrics.ts';
import { HeadConflict, ManifestCache } from './manifest-cache.ts';
import { PartitionUploader } from './partition-uploader.ts';
import { PeriodicTask } from './periodic-task.ts';
import { RemoteReader, storageError, type ReadCaches } from './remote-reader.ts';
import { SharedCleanup } from './shared-cleanup.ts';
import type {
  ArchiveProblem,
  ArchiveRepair,
  ArchiveStatus,
  RepairMode,
} from '../../api/archive-status.ts';

interface Partition {
  readonly head: ManifestCache;
  readonly reader: RemoteReader;
  readonly lag: ArchiveLag;
  readonly hold: CompactionHold;
  /** Uploads the partition to the archive. Set only while the local replica is the leader. */
  uploader?: PartitionUploader | undefined;
}

/**
 * The state that the controller keeps during one term to write catalogs and clean up old ones. A
 * catalog is an archived snapshot of the cluster metadata and the group offsets. Times are on the
 * monotonic clock.
 */
interface ControllerTerm {
  readonly term: number;
  readonly sinceMs: number;
  readonly catalogs: PeriodicTask;
  readonly cleanup: PeriodicTask;
  /** How many catalogs in a row have no transaction cut. */
  uncutCatalogs: number;
  newest?: { readonly timeMs: number; readonly writtenAtMs: number };
}

const POLL_MS = 1000;
const LOCAL_RETENTION_MS_MAX = 30_000;
const LOG_EVERY_MS = 60_000;
/**
 * The archive is reported as unhealthy when it lags by this many upload intervals, but only if the
 * lag is also at least a minute.
 */
const INTERVALS_BEHIND_MAX = 3;
const LAG_MS_MIN = 60_000;
/** Half of the number that a restore passes over to find a transaction cut. */
const UNCUT_CATALOGS_MAX = 6;

export class Archiver implements ArchiveHost {
  private readonly context: ArchiveContext;
  private readonly bucket: BucketCheck;
  private readonly caches: ReadCaches;
  private readonly verification: PeriodicTask;
  private readonly localRetention: PeriodicTask;
  private readonly restoreRetention: PeriodicTask;
  private readonly followerRefresh: PeriodicTask;
  private readonly partitions = new WeakMap<Replica, Partition>();
  private readonly loggedAtMs = new Map<string, number>();
  private readonly uploading = new Set<Replica>();
  private uploaders: readonly PartitionUploader[] = [];
  /**
   * The partitions that are due for an upload, sorted so that the one with the largest lag is last.
   */
  private due: PartitionUploader[] = [];
  private controller: ControllerTerm | undefined;
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(store: ObjectStore, modules: ArchiveHostModules, overrides?: Partial<ArchiveLimits>) {
    const limits = { ...ARCHIVE_LIMITS, ...overrides };
    const counters = registerArchiveMetrics(modules.meter, {
      status: () => this.status(),
      cacheBytes: () => this.caches.blocks.bytes + this.caches.indexes.bytes,
    });
    const failed: ArchiveContext['failed'] = (event, error, partition) => {
      if (this.isStopped || error instanceof HeadConflict) return;
      counters.failures.add(1);
      this.logFailure(event, error, partition);
    };
    const uploaded = (bytes: number): void => counters.uploadedBytes.add(bytes);
    const cleanup = new SharedCleanup(modules);
    const deleteDelay = new DeleteDelay(modules);
    const context = { ...modules, store, limits, cleanup, deleteDelay, failed, uploaded };
    this.context = context;
    this.bucket = new BucketCheck(context);
    const downloads = {
      ...modules,
      pool: new ConcurrencyLimiter(limits.downloadsMax),
      failed: (error: unknown) => failed('archive-download-failed', error),
    };
    this.caches = {
      blocks: new DownloadCache(limits.blockCacheBytes, downloads),
      indexes: new DownloadCache(limits.indexCacheBytes, downloads),
    };
    this.verification = new PeriodicTask('archive-unavailable', 0, context);
    const checkMs = Math.min(modules.config.logRetentionCheckIntervalMs, LOCAL_RETENTION_MS_MAX);
    this.localRetention = new PeriodicTask('local-retention-failed', checkMs, context);
    this.restoreRetention = new PeriodicTask('local-retention-failed', POLL_MS, context);
    const intervalMs = modules.config.remoteUploadIntervalMs;
    this.followerRefresh = new PeriodicTask('archive-download-failed', intervalMs, context);
  }

  start(): void {
    const { clock, config } = this.context;
    if (this.isStopped) return;
    this.timer = clock.setTimer(Math.min(POLL_MS, config.remoteUploadIntervalMs / 4), () => {
      this.start();
      this.poll();
    });
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    this.caches.blocks.close();
    this.caches.indexes.close();
    this.context.store.close();
  }

  remoteLogOf(replica: Replica): RemoteLog {
    return this.partitionOf(replica).reader;
  }

  throttleImport(replica: Replica): void {
    if (this.uploaderOf(replica)?.isBacklogged !== true) return;
    throw new BrokerError(
      'THROTTLING_QUOTA_EXCEEDED',
      `The restore of ${replica.options.name} is waiting for this cluster to archive it; see: npx flotilla archive status`,
    );
  }

  reset(replica: Replica): Promise<void> {
    return this.asLeader(replica, (uploader) => uploader.reset());
  }

  repair(replica: Replica, mode: RepairMode): Promise<ArchiveRepair> {
    return this.asLeader(replica, (uploader) => uploader.repairHead(mode));
  }

  private async asLeader<T>(
    replica: Replica,
    work: (uploader: PartitionUploader) => Promise<T>,
  ): Promise<T> {
    await replica.confirmLeadership();
    const uploader = this.uploaderOf(replica);
    if (uploader === undefined) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
    return work(uploader).catch((error: unknown) => {
      throw error instanceof BrokerError ? error : storageError(replica, error);
    });
  }

  status(): ArchiveStatus {
    const { store, clock } = this.context;
    const { uploaders, controller } = this;
    const heads = uploaders.map(({ replica }) => this.partitionOf(replica).head.current);
    const catalogAtMs = controller?.newest?.writtenAtMs ?? controller?.sinceMs;
    const status = {
      url: store.url,
      partitions: uploaders.length,
      archivedBytes: heads.reduce((sum, head) => sum + bytesOf(head?.entries ?? []), 0),
      lagMs: Math.round(uploaders.reduce((max, { lagMs }) => Math.max(max, lagMs), 0)),
      stoppedPartitions: uploaders.filter(({ failure }) => failure?.isDamage).length,
      catalogAgeMs:
        catalogAtMs === undefined ? undefined : Math.round(clock.monotonic() - catalogAtMs),
    };
    return { ...status, problem: this.problemOf(status) };
  }

  private problemOf({ url, lagMs, catalogAgeMs = 0 }: ArchiveStatus): ArchiveProblem | undefined {
    const { problem } = this.verification;
    if (problem !== undefined) {
      const behind =
        lagMs === 0 ? '' : `is at least ${showDuration(lagMs)} behind in archiving, and `;
      return { text: `${behind}cannot use the archive at ${url}: ${problem}` };
    }
    const stopped = this.uploaders.find(({ failure }) => failure?.isDamage);
    if (stopped !== undefined) {
      const { name } = stopped.replica.options;
      const text = `has stopped archiving ${name}: ${stopped.failure!.reason}`;
      const reset = `npx flotilla archive reset ${shellOperand(name)}`;
      return { text, command: stopped.failure!.command ?? reset };
    }
    const { remoteUploadIntervalMs: intervalMs } = this.context.config;
    const lagMsMax = Math.max(INTERVALS_BEHIND_MAX * intervalMs, LAG_MS_MIN);
    const command = 'npx flotilla archive status';
    if (lagMs > lagMsMax) {
      const { replica, failure } = this.uploaders.reduce((a, b) => (b.lagMs > a.lagMs ? b : a));
      const isHeld = replica.lastStableOffset < replica.highWatermark;
      const why = failure?.reason ?? (isHeld ? 'a transaction is open' : 'uploads are too slow');
      const text = `is ${showDuration(lagMs)} behind in archiving ${replica.options.name}: ${why}`;
      return { text, command };
    }
    const unreadable = this.uploaders.find((one) => one.unreadable !== undefined)?.unreadable;
    if (unreadable !== undefined) {
      return {
        text: unreadable,
        command: `npx flotilla archive check --from ${shellOperand(url)}`,
      };
    }
    const { uncutCatalogs = 0 } = this.controller ?? {};
    if (uncutCatalogs >= UNCUT_CATALOGS_MAX) {
      const text = `has recorded no transaction cut in ${uncutCatalogs} catalogs, so a restore may lose transactions or parts of them: commits are too slow, or a coordinator is unavailable`;
      return { text, command };
    }
    if (catalogAgeMs <= lagMsMax) return undefined;
    const why = this.controller?.catalogs.problem ?? 'the bucket does not respond';
    return {
      text: `has not archived the metadata for ${showDuration(catalogAgeMs)}: ${why}`,
      command,
    };
  }

  private poll(): void {
    const { context, bucket } = this;
    const replicas = [...context.host.allReplicas()];
    this.uploaders = replicas.flatMap((replica) => this.uploaderOf(replica) ?? []);
    for (const uploader of this.uploaders) uploader.observe();
    for (const replica of replicas) {
      const { lag, hold, head } = this.partitionOf(replica);
      lag.observe();
      hold.observe(head.lastKnownEnd);
    }
    const controller = this.updateController();
    if (!bucket.isVerified) {
      void this.verification.runIfDue(() => bucket.verify(controller !== undefined));
      return;
    }
    this.due = this.uploaders.filter(({ isDue }) => isDue).sort((a, b) => a.lagMs - b.lagMs);
    this.startUploads();
    void this.localRetention.runIfDue(() => this.dropSegments(replicas));
    // A restore writes as fast as it can, and would fill the disk between two regular checks.
    void this.restoreRetention.runIfDue(() =>
      this.dropSegments(replicas.filter((one) => this.isRestoring(one))),
    );
    void this.followerRefresh.runIfDue(() => this.refreshFollowerHeads(replicas));
    void controller?.catalogs.runIfDue(async () => {
      const { timeMs, hasCut } = await writeCatalog(context, bucket, controller.newest?.timeMs);
      controller.newest = { timeMs, writtenAtMs: context.clock.monotonic() };
      const isCutMissing = !hasCut && context.image().level >= TRANSACTION_CUT_LEVEL;
      controller.uncutCatalogs = isCutMissing ? controller.uncutCatalogs + 1 : 0;
    });
    void controller?.cleanup.runIfDue(async () => {
      await deleteOldCatalogs(context);
      await purgeDeletedTopics(context);
    });
  }

  private startUploads(): void {
    const { uploading, context } = this;
    while (uploading.size < context.limits.uploadsMax && !this.isStopped) {
      const uploader = this.due.pop();
      if (uploader === undefined) return;
      if (uploading.has(uploader.replica) || !uploader.isDue || !this.bucket.isVerified) continue;
      uploading.add(uploader.replica);
      void uploader.run().then(() => {
        uploading.delete(uploader.replica);
        // If enough data is left for another full archive object, upload it without waiting for the
        // next poll.
        if (uploader.hasFullObject) this.due.unshift(uploader);
        this.startUploads();
      });
    }
  }

  private isRestoring({ options }: Replica): boolean {
    const image = this.context.image();
    const topic = image.topicById(options.id.topicId);
    return topic !== undefined && isRestoring(image, topic);
  }

  private async dropSegments(replicas: readonly Replica[]): Promise<void> {
    const { context } = this;
    await mapConcurrently(replicas, context.limits.uploadsMax, async (replica) => {
      const settings = context.settings.archive(replica.options.id.topicId);
      if (settings?.isTiered !== true || context.host.replica(replica.key) !== replica) return;
      const { localRetention } = settings;
      if (!exceedsRetention(replica, localRetention, context)) return;
      try {
        await dropArchivedSegments(
          replica,
          this.partitionOf(replica).head,
          localRetention,
          context,
        );
      } catch (error) {
        context.failed('local-retention-failed', error, replica.options.name);
      }
    });
  }

  /**
   * Reloads each partition's head (its manifest in the archive), which is the only way for a
   * follower to learn which records the leader has archived.
   */
  private async refreshFollowerHeads(replicas: readonly Replica[]): Promise<void> {
    const { host, limits } = this.context;
    await mapConcurrently(replicas, limits.uploadsMax, async (replica) => {
      const { head, lag } = this.partitionOf(replica);
      if (replica.isLeader || lag.ms === 0 || host.replica(replica.key) !== replica) return;
      await head.load().catch((error: unknown) => {
        // Ignore a damaged archive here. The partition's leader reports the damage, and the other
        // partitions must still be refreshed.
        if (!(error instanceof ArchiveDamage)) throw error;
      });
    });
  }

  private updateController(): ControllerTerm | undefined {
    const { context } = this;
    const replica = context.host.replica(partitionKey(METADATA_PARTITION));
    if (replica?.isServing !== true) return (this.controller = undefined);
    const term = replica.raft.currentTerm;
    if (this.controller?.term === term) return this.controller;
    const { config, limits, clock } = context;
    return (this.controller = {
      term,
      uncutCatalogs: 0,
      sinceMs: clock.monotonic(),
      catalogs: new PeriodicTask('archive-catalog-failed', config.remoteUploadIntervalMs, context),
      cleanup: new PeriodicTask('archive-cleanup-failed', limits.cleanupIntervalMs, context),
    });
  }

  private uploaderOf(replica: Replica): PartitionUploader | undefined {
    if (!replica.isServing || !this.context.settings.archive(replica.options.id.topicId)) {
      return undefined;
    }
    const partition = this.partitionOf(replica);
    if (partition.uploader?.term !== replica.raft.currentTerm) {
      partition.uploader = new PartitionUploader(
        replica,
        partition.head,
        partition.lag,
        this.context,
      );
    }
    return partition.uploader;
  }

  private partitionOf(replica: Replica): Partition {
    let partition = this.partitions.get(replica);
    if (partition === undefined) {
      const head = new ManifestCache(replica, this.bucket, this.context);
      partition = {
        head,
        reader: new RemoteReader(replica, head, this.caches, this.context.clock),
        lag: new ArchiveLag(replica, head, this.context),
        hold: new CompactionHold(replica, this.context),
      };
      this.partitions.set(replica, partition);
    }
    return partition;
  }

  /** A failing bucket affects every partition, so each kind of failure is logged once a minute. */
  private logFailure(event: string, error: unknown, partition: string | undefined): void {
    const { clock, logger, store } = this.context;
    if (clock.monotonic() - (this.loggedAtMs.get(event) ?? -Infinity) < LOG_EVERY_MS) return;
    this.loggedAtMs.set(event, clock.monotonic());
    const level = event === 'archive-unavailable' ? 'error' : 'warn';
    logger[level](event, { url: store.url, partition, reason: messageOf(error) });
  }
}
