/**
 * Runs the archive tasks of one broker (docs/internals/archive.md): uploads for the partitions that
 * the broker leads, local retention for all of its replicas, and the controller's tasks. All of
 * these tasks run from a background poll, so no write ever waits for the bucket.
 */
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { DownloadCache } from './format/download-cache.ts';
import { bytesOf } from './format/partition-manifest.ts';
import { ArchiveDamage, StoredPartition } from './format/stored-partition.ts';
import { ConcurrencyLimiter } from '../../base/concurrency-limiter.ts';
import { messageOf } from '../../base/error-message.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { showDuration, countOf } from '../../base/format-units.ts';
import { isRestoring, restoredSources } from '../../metadata/archive-entries.ts';
import { BrokerError } from '../../model/errors.ts';
import { GROUPS_TOPIC, partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { RemoteLog } from '../../partition/remote-log.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Timer } from '../../platform/clock.ts';
import type { ObjectStore } from '../../platform/object-store.ts';
import { METADATA_PARTITION } from '../../cluster/metadata/metadata-partition.ts';
import type { ArchiveHost, ArchiveHostModules, ArchiveComparison } from './archiver-interface.ts';
import { ArchiveLag } from './archive-lag.ts';
import { BucketCheck } from './bucket-check.ts';
import { CompactionHold } from './compaction-hold.ts';
import { deleteOldCatalogs, writeCatalog } from './catalogs.ts';
import { archiveLimits, type ArchiveContext, type ArchiveLimits } from './context.ts';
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
import { ArchiveImport } from './archive-import.ts';
import { findNewestCatalog, type ForgottenTopic } from './format/catalog.ts';
import { findForgottenConfigs, findForgottenEntries } from './forgotten-configs.ts';
import { readSafeOffsets, type SafeOffsets } from './forgotten-offsets.ts';
import { findForgottenTopics, restoreCommandOf } from './format/forgotten-topics.ts';
import type { Term } from '../../model/ids.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { showImportStall } from '../../api/views/archive-wait.ts';
import { ImportWait } from './import-wait.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { withNext } from '../../model/problem.ts';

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
  readonly writing: ConcurrencyLimiter;
  /** The catalog that is waiting for the one before it. */
  next?: Promise<void> | undefined;
  /** Undefined until the bucket has been searched. */
  forgotten?: readonly ForgottenTopic[];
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
/** So many small uploads together need less memory than a full one. */
const SMALL_UPLOADS_PER_SLOT = 8;
const DIVERGED_SHOWN_MAX = 1000;

export class Archiver implements ArchiveHost {
  readonly importWait: ImportWait;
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
  private readonly imports: ConcurrencyLimiter;
  private uploaders: readonly PartitionUploader[] = [];
  /**
   * The partitions that are due for an upload, sorted so that the one with the largest lag is last.
   */
  private due: PartitionUploader[] = [];
  private controller: ControllerTerm | undefined;
  private safeOffsets: Promise<SafeOffsets | undefined> | undefined;
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(store: ObjectStore, modules: ArchiveHostModules, overrides?: Partial<ArchiveLimits>) {
    const limits = { ...archiveLimits(modules.config.shares), ...overrides };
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
    this.importWait = new ImportWait(context);
    this.imports = new ConcurrencyLimiter(limits.uploadsMax);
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
    this.importWait.stop();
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
      withNext(
        `The restore of ${replica.options.name} is waiting for this cluster to archive it`,
        'see: npx flotilla archive status',
      ),
    );
  }

  reset(replica: Replica): Promise<void> {
    return this.asLeader(replica, (uploader) => uploader.reset());
  }

  repair(replica: Replica, mode: RepairMode): Promise<ArchiveRepair> {
    return this.asLeader(replica, (uploader) => uploader.repairHead(mode));
  }

  async importInto(replica: Replica, term: Term): Promise<void> {
    const { context } = this;
    const isMetadata = replica.key === partitionKey(METADATA_PARTITION);
    const { topicId } = replica.options.id;
    const isGroups = !isMetadata && context.image().topicById(topicId)?.name === GROUPS_TOPIC;
    if (!isMetadata && !isGroups && !context.settings.archive(topicId)?.isCopied) return;
    await this.importWait.run(replica.options.name, (store) =>
      this.imports.run(async () => {
        const watched = { ...context, store };
        const archiveImport = new ArchiveImport(replica, term, watched);
        if (isGroups) return archiveImport.importOffsets(await this.sharedSafeOffsets(watched));
        return isMetadata ? archiveImport.importConfigs() : archiveImport.importRecords();
      }),
    );
  }

  /** Finding them reads every head, so the partitions that are recovered together share the result. */
  private sharedSafeOffsets(context: ArchiveContext): Promise<SafeOffsets | undefined> {
    return (this.safeOffsets ??= readSafeOffsets(context, context.image()).finally(() => {
      this.safeOffsets = undefined;
    }));
  }

  async compare(ids: readonly PartitionId[], image: MetadataImage): Promise<ArchiveComparison> {
    const { context } = this;
    const { store, clusterId, limits } = context;
    const [ends, forgotten, catalog] = await Promise.all([
      mapConcurrently(ids, limits.downloadsMax, async (id) => {
        const head = await new StoredPartition(store, clusterId, id).findHead();
        return head?.hasDiverged === false ? head.end : undefined;
      }),
      findForgottenTopics(context, () => Promise.resolve(image)),
      findNewestCatalog(store, clusterId),
    ]);
    const configs = findForgottenConfigs(context, image, catalog).flatMap(({ topic, changes }) =>
      Array.from(changes, ([name, value]) => `${topic.name} ${name}=${value}`),
    );
    const replica = context.host.replica(partitionKey(METADATA_PARTITION));
    const entries = replica && findForgottenEntries(replica, image, catalog);
    const names = forgotten.map(({ name, topicId }) => name ?? topicId);
    return { ends, forgotten: names, configs, entries };
  }

  async flush(replica: Replica, end?: number): Promise<number> {
    const { bucket, context } = this;
    if (!bucket.isVerified) {
      throw storageError(replica, this.verification.problem ?? 'the bucket is not verified yet');
    }
    if (replica.key === partitionKey(METADATA_PARTITION)) {
      const controller = this.updateController();
      if (controller === undefined) throw new BrokerError('NOT_CONTROLLER');
      await this.writeCatalog(controller).catch((error: unknown) => {
        throw error instanceof BrokerError ? error : storageError(replica, error);
      });
      return controller.newest!.timeMs;
    }
    await this.asLeader(replica, (uploader) => uploader.flush(() => this.upload(uploader), end));
    return context.deleteDelay.now();
  }

  /** Someone waits for this upload, so it goes first. A small one does not even wait for a slot. */
  private upload(uploader: PartitionUploader): void {
    const slots = this.context.limits.uploadsMax * SMALL_UPLOADS_PER_SLOT;
    if (uploader.hasSmallBacklog && this.uploading.size < slots) return this.startUpload(uploader);
    this.due = [...this.due.filter((one) => one !== uploader), uploader];
    this.startUploads();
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
    const diverged = this.diverged.slice(0, DIVERGED_SHOWN_MAX);
    return { ...status, ...(diverged.length > 0 && { diverged }), problem: this.problemOf(status) };
  }

  private get diverged(): string[] {
    return this.uploaders
      .filter(({ replica }) => this.partitionOf(replica).head.current?.hasDiverged)
      .map(({ replica }) => replica.options.name);
  }

  private problemOf({ url, lagMs, catalogAgeMs = 0 }: ArchiveStatus): ArchiveProblem | undefined {
    const { stall } = this.importWait.status();
    if (stall !== undefined) return { text: showImportStall(stall) };
    const { problem } = this.verification;
    if (problem !== undefined) {
      const behind =
        lagMs === 0 ? '' : `is at least ${showDuration(lagMs)} behind in archiving, and `;
      return { text: `${behind}cannot use the archive at ${url}: ${problem}` };
    }
    const stopped = this.uploaders.find(({ failure }) => failure?.isDamage);
    if (stopped !== undefined) {
      const { name } = stopped.replica.options;
      const { diverged } = this;
      if (diverged.length > 1) {
        const text = `has stopped archiving ${showPartitions(diverged)}: their archives have records that their logs do not have`;
        return { text, command: 'npx flotilla archive repair' };
      }
      const text = `has stopped archiving ${name}: ${stopped.failure!.reason}`;
      const reset = `npx flotilla archive reset ${shellOperand(name)}`;
      const { command } = stopped.failure!;
      if (command !== undefined) return { text, command };
      return {
        text: `${text}; before a reset, save what is readable with \`restore --skip-damaged\``,
        command: reset,
      };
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
    if (uncutCatalogs >= INTERVALS_BEHIND_MAX) {
      const text = `has recorded no transaction cut in ${uncutCatalogs} catalogs, so a restore may lose transactions or parts of them: commits are too slow, or a coordinator is unavailable`;
      return { text, command };
    }
    if (catalogAgeMs <= lagMsMax) return this.forgottenProblem();
    const why = this.controller?.catalogs.problem ?? 'the bucket does not respond';
    return {
      text: `has not archived the metadata for ${showDuration(catalogAgeMs)}: ${why}`,
      command,
    };
  }

  /** A topic that was restored is no longer a problem, although its objects stay. */
  private forgottenProblem(): ArchiveProblem | undefined {
    const { image, clusterId, store } = this.context;
    const { forgotten = [] } = this.controller ?? {};
    if (forgotten.length === 0) return undefined;
    const restored = restoredSources(image());
    const [first, ...others] = forgotten.filter(
      (one) => !restored.has(`${clusterId}/${one.topicId}`),
    );
    if (first === undefined) return undefined;
    const more = others.length === 0 ? '' : ` and ${countOf(others.length, 'other topic')}`;
    return {
      text: `has found archived records of the topic ${first.name ?? first.topicId}${more}, which the metadata has lost; restore them, or erase them with \`archive purge\``,
      command: restoreCommandOf(first, store.url),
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
    void controller?.catalogs.runIfDue(() => this.writeCatalog(controller));
    void controller?.cleanup.runIfDue(async () => {
      await deleteOldCatalogs(context, await this.findForgotten(controller));
      await purgeDeletedTopics(context);
    });
  }

  /**
   * Catalogs are written one at a time, so that a later one never has an earlier state. All callers
   * that arrive during one catalog share the next.
   */
  private writeCatalog(controller: ControllerTerm): Promise<void> {
    const { context, bucket } = this;
    return (controller.next ??= controller.writing.run(async () => {
      // Without this, the assignment above could come after the next line.
      await Promise.resolve();
      controller.next = undefined;
      const forgotten =
        controller.forgotten?.length === 0 ? [] : await this.findForgotten(controller);
      const previousMs = controller.newest?.timeMs;
      const { timeMs, hasCut } = await writeCatalog(context, bucket, previousMs, forgotten);
      controller.newest = { timeMs, writtenAtMs: context.clock.monotonic() };
      controller.uncutCatalogs = hasCut ? 0 : controller.uncutCatalogs + 1;
    }));
  }

  private async findForgotten(controller: ControllerTerm): Promise<readonly ForgottenTopic[]> {
    const { context } = this;
    const readImage = () => context.metadataCaughtUp().then(context.image);
    return (controller.forgotten = await findForgottenTopics(
      context,
      readImage,
      controller.forgotten,
    ));
  }

  private startUploads(): void {
    const { uploading, context } = this;
    while (uploading.size < context.limits.uploadsMax && !this.isStopped) {
      const uploader = this.due.pop();
      if (uploader === undefined) return;
      this.startUpload(uploader);
    }
  }

  private startUpload(uploader: PartitionUploader): void {
    const { uploading } = this;
    if (
      uploading.has(uploader.replica) ||
      !uploader.isDue ||
      !this.bucket.isVerified ||
      this.isStopped
    )
      return;
    uploading.add(uploader.replica);
    void uploader.run().then(() => {
      uploading.delete(uploader.replica);
      // If enough data is left for another full archive object, upload it without waiting for the
      // next poll.
      if (uploader.hasFullObject) this.due.unshift(uploader);
      this.startUploads();
    });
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
      writing: new ConcurrencyLimiter(1),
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
