/**
 * Decides when a partition leader uploads records to the archive and when it deletes orphaned
 * objects (a sweep). It also tracks how far the archive is behind the log.
 */
import { ArchiveDamage } from './format/stored-partition.ts';
import { planSweep, type Sweep } from './format/delete-orphaned-objects.ts';
import { bytesOf } from './format/partition-manifest.ts';
import type { ArchiveRepair, RepairMode } from '../../api/archive-status.ts';
import { messageOf } from '../../base/error-message.ts';
import type { Replica } from '../../partition/replica.ts';
import type { ArchiveSettings } from '../../cluster/metadata/topic-settings.ts';
import type { ArchiveLag } from './archive-lag.ts';
import { BacklogAge } from './backlog-age.ts';
import type { ArchiveContext } from './context.ts';
import { heldTopicIds } from './deleted-topic-cleanup.ts';
import { DropSchedule } from './drop-schedule.ts';
import { estimateBytes } from './log-source.ts';
import { expiredSegments } from './local-retention.ts';
import { planReset, repairHead } from './head-repair.ts';
import { repairObjects } from './object-repair.ts';
import type { ManifestCache } from './manifest-cache.ts';
import { retryDelayMs } from './periodic-task.ts';
import { RepairableDamage, runRound, type RoundModules } from './upload-cycle.ts';
import { BrokerError } from '../../model/errors.ts';
import { sleep } from '../../platform/timers.ts';

/** Limits how long one partition holds up the uploads of the others. */
const SWEEP_DELETES_MAX = 200;
const SWEEPS_PER_DELAY = 4;
const BACKLOG_OBJECTS_MAX = 8;
const SMALL_BACKLOG_SHARE = 1 / 16;
const RECHECK_MS_MAX = 60_000;
const FLUSH_MS_MAX = 10_000;
const FLUSH_POLL_MS = 50;

/**
 * Uploads one partition to the archive. An instance lasts for one term of the partition's leader.
 */
export class PartitionUploader {
  readonly replica: Replica;
  readonly term: number;
  /** Why the last attempt failed. */
  failure:
    | { readonly reason: string; readonly isDamage: boolean; readonly command: string | undefined }
    | undefined;
  /** Describes archived records that cannot be read, and that the log cannot replace. */
  unreadable: string | undefined;
  private readonly head: ManifestCache;
  private readonly context: ArchiveContext;
  private readonly lag: ArchiveLag;
  /**
   * Tracks how long records have been waiting to be archived. It starts empty when this broker
   * becomes the leader, because a follower's high watermark can be out of date.
   */
  private readonly backlog = new BacklogAge();
  private readonly modules: RoundModules;
  /** A sweep that still has garbage to delete. */
  private unfinishedSweep: Sweep | undefined;
  private sweepStartedMs = 0;
  private deleteFailures = 0;
  private repairing: Promise<ArchiveRepair> | undefined;
  private failures = 0;
  // The due times of the next retry, the next upload and the next cleanup of orphaned objects, on
  // the monotonic clock.
  private retryAtMs = -Infinity;
  private roundAtMs = -Infinity;
  private sweepAtMs: number;
  private repairAtMs = -Infinity;

  constructor(replica: Replica, head: ManifestCache, lag: ArchiveLag, context: ArchiveContext) {
    this.replica = replica;
    this.term = replica.raft.currentTerm;
    this.head = head;
    this.lag = lag;
    this.context = context;
    const drops = new DropSchedule(context);
    this.modules = { replica, head, backlog: this.backlog, drops, context };
    // Schedule an early cleanup, because the previous leader may have left orphaned objects behind.
    // The random delay spreads out the requests to the object store.
    const delayMsMax = Math.ceil(context.limits.sweepIntervalMs / 24);
    this.sweepAtMs = context.clock.monotonic() + context.random.integer(0, delayMsMax);
  }

  /** The topic's archive settings, or undefined if the topic was deleted. */
  private get settings(): ArchiveSettings | undefined {
    return this.context.settings.archive(this.replica.options.id.topicId);
  }

  /** How long the oldest record that is not archived has been waiting. */
  get lagMs(): number {
    return this.lag.ms;
  }

  observe(): void {
    this.backlog.observe(this.replica.highWatermark, this.context.clock.monotonic());
  }

  get isDue(): boolean {
    const { replica, context } = this;
    const nowMs = context.clock.monotonic();
    if (!replica.isServing || replica.raft.currentTerm !== this.term) return false;
    if (nowMs < this.retryAtMs || this.settings === undefined) return false;
    return nowMs >= this.sweepAtMs || this.isRoundDue(nowMs) || this.isRepairDue(nowMs);
  }

  private isRoundDue(nowMs: number): boolean {
    return nowMs >= this.roundAtMs || this.hasFullObject || this.head.isFromEarlierBucket;
  }

  private isRepairDue(nowMs: number): boolean {
    return nowMs >= this.repairAtMs && this.head.suspects.size > 0;
  }

  get hasFullObject(): boolean {
    const end = this.head.current?.end;
    return end !== undefined && this.bytesAfter(end) >= this.context.limits.objectBytes;
  }

  /** A compacted log may be uploaded as a whole. */
  get hasSmallBacklog(): boolean {
    const from = this.settings?.isCompacted === true ? 0 : (this.head.current?.end ?? 0);
    return this.bytesAfter(from) < this.context.limits.objectBytes * SMALL_BACKLOG_SHARE;
  }

  /**
   * True if the log of a tiered partition is growing faster than it can be archived, or than local
   * retention drops what is archived.
   */
  get isBacklogged(): boolean {
    const { replica, context, settings } = this;
    if (settings?.isTiered !== true) return false;
    const end = this.head.current?.end ?? 0;
    const expired = [...expiredSegments(replica, settings.localRetention, context)];
    const droppableBytes = bytesOf(expired.filter(({ to }) => to.nextOffset <= end));
    const bytesMax = BACKLOG_OBJECTS_MAX * context.limits.objectBytes;
    return Math.max(this.bytesAfter(end), droppableBytes) > bytesMax;
  }

  private bytesAfter(end: number): number {
    const { log, lastStableOffset } = this.replica;
    if (end >= lastStableOffset || this.settings?.isCopied !== true) return 0;
    return estimateBytes(log, end, lastStableOffset);
  }

  /**
   * Runs the upload and the orphan cleanup, if they are due. Call this only when `isDue` is true
   * and the previous call has finished. The promise never rejects.
   */
  async run(): Promise<void> {
    const { replica, head, context } = this;
    const { clock, config } = context;
    const startedMs = clock.monotonic();
    try {
      if (this.isRoundDue(startedMs)) await this.round(startedMs);
      if (startedMs >= this.sweepAtMs) await this.sweep();
      if (this.isRepairDue(startedMs)) await this.repair();
      this.failure = undefined;
      this.failures = 0;
    } catch (error) {
      const reason = messageOf(error).replace(/\.$/, '');
      const command = error instanceof RepairableDamage ? error.command : undefined;
      this.failure = { reason, isDamage: error instanceof ArchiveDamage, command };
      this.retryAtMs = clock.monotonic() + retryDelayMs(this.failures++, context);
      // If the archive is damaged, do not trust the cached state on the next attempt, because an
      // operator may have repaired the bucket.
      if (error instanceof ArchiveDamage) head.doubt();
      head.mayHaveOrphans = true;
      if (replica.isServing) context.failed('archive-upload-failed', error, replica.options.name);
    }
    if (!head.mayHaveOrphans && !head.hasNewHistory) return;
    const delayMs = head.mayHaveOrphans ? config.remoteUploadIntervalMs : this.historySweepMs;
    head.mayHaveOrphans = head.hasNewHistory = false;
    this.sweepAtMs = Math.min(this.sweepAtMs, clock.monotonic() + delayMs);
  }

  /** The time between sweeps while there are retained heads. */
  private get historySweepMs(): number {
    const { config, limits } = this.context;
    const shareMs = config.remoteDeleteDelayMs / SWEEPS_PER_DELAY;
    return Math.min(Math.max(shareMs, config.remoteUploadIntervalMs), limits.sweepIntervalMs);
  }

  async reset(): Promise<void> {
    await this.head.reset();
    this.resume();
  }

  async repairHead(mode: RepairMode): Promise<ArchiveRepair> {
    if (mode === 'plan-reset') return planReset(this.modules);
    if (mode === 'plan-repair') return repairHead(this.modules, true);
    // Copying to a generation can outlast the request, whose retry then waits for the same repair.
    this.repairing ??= repairHead(this.modules, false).finally(() => (this.repairing = undefined));
    const repair = await this.repairing;
    this.resume();
    return repair;
  }

  /** Resolves when the archive has the records before `end`, and the last trim. `start` runs a round that is due. */
  async flush(start: () => void, end: number = this.replica.highWatermark): Promise<void> {
    const { replica, head, context } = this;
    const { clock } = context;
    const deadlineMs = clock.monotonic() + FLUSH_MS_MAX;
    const trimmedTo = Math.min(replica.producers?.deletedBefore ?? 0, end);
    const lacksTrim = (): boolean => (head.current?.start ?? 0) < trimmedTo;
    const isDone = (): boolean =>
      head.current?.hasDiverged === false && head.current.end >= end && !lacksTrim();
    if (end === 0) return;
    while (!isDone()) {
      if (this.failure?.isDamage === true) throw new Error(this.failure.reason);
      if (!replica.isServing) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
      const isHeld = replica.lastStableOffset < end;
      if (clock.monotonic() > deadlineMs) {
        const why = this.failure?.reason ?? (isHeld ? 'a transaction is open' : 'it is too slow');
        throw new BrokerError(
          'REQUEST_TIMED_OUT',
          `The upload of ${replica.options.name} has not finished: ${why}.`,
        );
      }
      if (replica.lastStableOffset > (head.current?.end ?? 0) || lacksTrim())
        this.roundAtMs = -Infinity;
      start();
      await sleep(clock, FLUSH_POLL_MS);
    }
  }

  private resume(): void {
    this.failure = undefined;
    this.retryAtMs = this.roundAtMs = this.repairAtMs = -Infinity;
    this.observe();
  }

  private async round(startedMs: number): Promise<void> {
    const { replica, head, backlog, context } = this;
    try {
      const isDone = await runRound(this.settings!, this.modules);
      this.roundAtMs = startedMs + (isDone ? context.config.remoteUploadIntervalMs : 0);
      backlog.forgetBefore(head.current?.end ?? 0);
    } catch (error) {
      // Failed rounds are what leaves orphans, so they must not hold up the sweep. The round's error
      // is the one to report.
      const isSweepDue = startedMs >= this.sweepAtMs && replica.isServing;
      if (isSweepDue && !(error instanceof ArchiveDamage))
        await this.sweep().catch(() => undefined);
      throw error;
    }
  }

  private async repair(): Promise<void> {
    const { context, settings } = this;
    if (settings === undefined) return;
    const result = await repairObjects(settings, this.modules);
    if (result.kind === 'unfinished') return;
    this.unreadable = result.kind === 'unreadable' ? result.problem : undefined;
    const delayMs = Math.min(context.config.remoteUploadIntervalMs, RECHECK_MS_MAX);
    this.repairAtMs = context.clock.monotonic() + delayMs;
  }

  private async sweep(): Promise<void> {
    const { replica, head, context } = this;
    const { clock, config, limits, logger } = context;
    const sweep = (this.unfinishedSweep ??= await this.startSweep());
    const { garbage } = sweep;
    const partition = replica.options.name;
    let objects = 0;
    try {
      for (; garbage.length > 0 && objects < SWEEP_DELETES_MAX; objects += 1) {
        await head.stored.deleteObject(garbage[0]!);
        garbage.shift();
        this.deleteFailures = 0;
      }
    } catch (error) {
      // A bucket that denies deletes must not slow down the uploads, or end the search for missing
      // objects.
      context.failed('archive-cleanup-failed', error, partition);
      this.sweepAtMs = clock.monotonic() + retryDelayMs(this.deleteFailures++, context);
      if (clock.monotonic() - this.sweepStartedMs >= limits.sweepIntervalMs)
        this.unfinishedSweep = undefined;
      return;
    } finally {
      if (objects > 0) logger.info('archive-objects-deleted', { partition, objects });
    }
    if (garbage.length > 0) return;
    this.unfinishedSweep = undefined;
    if (sweep.isIncomplete || sweep.hasNewerObjects) return;
    const regularMs = sweep.hasHistory ? this.historySweepMs : limits.sweepIntervalMs;
    // Look again soon if objects are missing, because the number of suspects is limited.
    const delayMs = sweep.missing.length > 0 ? config.remoteUploadIntervalMs : regularMs;
    this.sweepAtMs = clock.monotonic() + delayMs;
  }

  private async startSweep(): Promise<Sweep> {
    const { replica, head, context } = this;
    this.sweepStartedMs = context.clock.monotonic();
    const base = await head.load();
    const isHeld = heldTopicIds(context).includes(replica.options.id.topicId);
    const sweep = await head.unlessOutdated(base.head, () =>
      planSweep(
        head.stored,
        base.head,
        async ({ timeMs }) => !isHeld && (await context.deleteDelay.hasPassedSince(timeMs)),
      ),
    );
    for (const object of sweep.missing) head.suspect(object);
    // Objects that are newer than the manifest cannot be deleted yet, because a manifest update
    // that refers to them might still be in flight. Write a new version of the manifest, so that
    // any such update fails. The next sweep can then delete those objects safely.
    if (sweep.hasNewerObjects) await head.commit(head.update(base));
    return sweep;
  }
}
