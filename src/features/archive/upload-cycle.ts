/**
 * One upload round of a partition leader: applies retention to the partition's archive in the
 * object store, and then uploads the new records.
 */
import type { ManifestUpdate } from './format/manifest-update.ts';
import { agesFromMs, bytesOf, type Head, type ObjectRef } from './format/partition-manifest.ts';
import { ArchiveDamage, type StoredHead } from './format/stored-partition.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { BrokerError } from '../../model/errors.ts';
import { position } from '../../model/log-position.ts';
import { blockerOf } from '../../cluster/replicas/retention-report.ts';
import type { Replica } from '../../partition/replica.ts';
import type { ArchiveSettings } from '../../cluster/metadata/topic-settings.ts';
import type { BacklogAge } from './backlog-age.ts';
import type { ArchiveContext } from './context.ts';
import { KEEP_EVERYTHING } from './cleanup-defaults.ts';
import { readLogPart, segmentsOf, type LogPart } from './log-source.ts';
import { exceedsRetention } from './local-retention.ts';
import type { DropSchedule } from './drop-schedule.ts';
import { mergeObjects } from './object-merge.ts';
import type { ManifestCache } from './manifest-cache.ts';
import type { TopicCleanup } from './shared-cleanup.ts';

export interface RoundModules {
  readonly replica: Replica;
  readonly head: ManifestCache;
  readonly backlog: BacklogAge;
  readonly drops: DropSchedule;
  readonly context: ArchiveContext;
}

/** Damage that `command` repairs without a reset. */
export class RepairableDamage extends ArchiveDamage {
  readonly command: string;

  constructor(message: string, command: string) {
    super(message);
    this.command = command;
  }
}

/**
 * Runs one round of archive retention and uploads. Returns false if there was more to upload than
 * fits into one round.
 */
export async function runRound(settings: ArchiveSettings, modules: RoundModules): Promise<boolean> {
  const { replica, head, drops } = modules;
  let base = await head.forUpdate();
  await requireSameHistory(base, modules);
  if (base.etag === undefined) {
    if (!settings.isCopied || replica.lastStableOffset === 0) return true;
    // Write an empty manifest (`head`) before the first upload. That way, a partition never has
    // objects without a manifest, even if the upload is interrupted. If such objects are found
    // later, the archive must be damaged.
    base = await head.commit(head.update(base));
  }
  await head.ensureMarker();
  const update = head.update(base);
  // An archive that ends before the log cannot wait: retention may be all that closes the gap.
  const isDropDue = drops.isDue(settings.retention) || base.head.end < replica.log.logStartOffset;
  await head.unlessOutdated(base.head, async () => {
    await update.advanceStart(replica.producers?.deletedBefore ?? 0, 'delete-records');
    if (isDropDue) await applyRetention(base.head, update, modules);
  });
  // The archive may never have had these records, or has dropped only a part of an object.
  const { deleted } = replica.log;
  if (deleted !== undefined && deleted.logStartOffset <= update.next.start)
    update.noteDeleted(deleted.maxTimestampMs);
  if (isDropDue) await mergeObjects(update, settings.retention, modules);
  if (settings.isTiered && !update.next.isTiered) await replaceIfCompacted(update, modules);
  update.next.isTiered ||= settings.isTiered;
  // Never upload a tiered topic as a compacted one, because such an upload replaces records that
  // are already archived. A tiered topic's settings can still say that it is compacted, for example
  // after a broker default has changed.
  const isCompacted = settings.isCompacted && !update.next.isTiered;
  const isDone = !settings.isCopied || (await upload(update, isCompacted, modules));
  if (update.isChanged) base = await head.commit(update);
  if (update.causes.has('retention') || update.causes.has('merge'))
    drops.dropped(settings.retention);
  return isDone && (await backfill(base, settings, modules));
}

/**
 * Throws if the archive has records that the local log does not have. That happens after a data
 * directory was restored from an older copy.
 */
async function requireSameHistory(
  base: StoredHead,
  { replica, head }: RoundModules,
): Promise<void> {
  if (await head.matchesLog(base.head)) return;
  if (!base.head.hasDiverged) {
    // Confirm leadership before reporting a mismatch. If this broker has been deposed, the archive
    // may be ahead of its log only because the new leader has uploaded more records.
    await replica.confirmLeadership();
    if (await head.matchesLog(base.head)) return;
    // Store in the archive that it no longer matches the local log. Otherwise the mismatch would go
    // unnoticed once the log has grown past the archive's end offset.
    const update = head.update(base);
    update.next.hasDiverged = true;
    await head.commit(update);
  }
  throw new RepairableDamage(
    `its archive ends at offset ${base.head.end}, with records that its log does not have`,
    `npx flotilla archive repair ${shellOperand(replica.options.name)}`,
  );
}

async function applyRetention(
  base: Head,
  update: ManifestUpdate,
  modules: RoundModules,
): Promise<void> {
  const { replica, context } = modules;
  // `isTiered` comes from the archive itself, because this broker's metadata might be outdated.
  if (base.isTiered) await dropExpired(update, Infinity, modules);
  else await followLogs(update, modules);
  const { logStartOffset } = replica.log;
  if (update.next.end >= logStartOffset) return;
  // The records between the archive and the log are gone from this replica. Another replica may
  // still have them, and can upload them when it becomes the leader. It completes a plain backup
  // that starts too late, but with tiering it would drop those records from its disk.
  const isEmpty = update.entries.length === 0;
  const isTiered = base.isTiered || context.settings.archive(replica.options.id.topicId)?.isTiered;
  if (isEmpty && isTiered !== true) return update.clear(logStartOffset, 'retention');
  if ((await sharedCleanup(modules))?.isOwnRetention !== true) throw defaultsDiffer();
  if (isEmpty || !base.isTiered) return update.clear(logStartOffset, 'retention');
  await requireNoOtherCopy(update.next.end, modules);
  update.skipTo(logStartOffset);
}

/** Throws if a replica that responds has the records from `end`, which the leader's log lacks. */
async function requireNoOtherCopy(end: number, { replica, context }: RoundModules): Promise<void> {
  const { topicId, partition } = replica.options.id;
  const topic = context.image().topicById(topicId)?.name;
  if (topic === undefined) return;
  const { replicas } = await context.broker.describePartition({ topic, partition });
  const other = replicas.find((one) => one.isReachable && one.logStartOffset <= end);
  if (other === undefined) return;
  throw new RepairableDamage(
    `its archive ends at offset ${end} and its log starts at ${replica.log.logStartOffset}, but broker ${other.nodeId} has the records in between`,
    `npx flotilla partition transfer-leadership ${shellOperand(topic)} -p ${partition}:${other.nodeId}`,
  );
}

/**
 * Drops from a plain backup what retention has deleted from the logs. The leader's log alone proves
 * nothing, because its broker may have, or may once have had, a shorter retention than the others.
 */
async function followLogs(update: ManifestUpdate, modules: RoundModules): Promise<void> {
  const { replica, context } = modules;
  const { logStartOffset } = replica.log;
  if (update.next.start >= logStartOffset || update.entries.length === 0) return;
  await dropExpired(update, logStartOffset, modules);
  if (update.next.start >= logStartOffset) return;
  if ((await sharedCleanup(modules))?.isOwnRetention !== true) return;
  const { topicId, partition } = replica.options.id;
  const topic = context.image().topicById(topicId)?.name;
  if (topic === undefined) return;
  const { replicas } = await context.broker.describePartition({ topic, partition });
  const starts = replicas.flatMap((one) => (one.isReachable ? one.logStartOffset : []));
  if (starts.length > replicas.length / 2) {
    await update.advanceStart(Math.min(logStartOffset, ...starts), 'retention');
  }
}

async function sharedCleanup({
  replica,
  context,
}: RoundModules): Promise<TopicCleanup | undefined> {
  // Without a majority, assume that the others keep everything. The topic's own configs still apply.
  const defaults = context.cleanup.defaults() ?? KEEP_EVERYTHING;
  return context.cleanup.of(replica.options.id.topicId, defaults);
}

function defaultsDiffer(): BrokerError {
  return new BrokerError(
    'INVALID_CONFIG',
    'this broker has deleted records that other brokers may keep; start any brokers that are down, and give all brokers the same log.retention.ms, log.retention.bytes and log.cleanup.policy',
  );
}

/** Drops the expired objects that end at or before `limit`. */
async function dropExpired(
  update: ManifestUpdate,
  limit: number,
  { replica, context }: RoundModules,
): Promise<void> {
  const { clusterTime, settings, cleanup, metadataCaughtUp } = context;
  await clusterTime.ready();
  const { topicId } = replica.options.id;
  let retention = settings.archive(topicId)?.retention;

  // The retention size covers the archive plus the local segments that come after it. Skip local
  // segments that are already fully or partly archived, so that no record is counted twice.
  const unarchivedBytes = bytesOf(
    segmentsOf(replica.log).filter(({ from }) => from.nextOffset >= update.next.end),
  );
  const isExpired = (object: ObjectRef, bytesLeft: number): boolean => {
    const { retentionMs = -1, retentionBytes = -1 } = retention ?? {};
    if (object.to > limit) return false;
    if (retentionBytes >= 0 && bytesLeft + unarchivedBytes >= retentionBytes) return true;
    // An object that an older broker uploaded without any time is older than later uploads.
    const newestMs =
      agesFromMs(object) >= 0
        ? agesFromMs(object)
        : (update.entries.find((one) => one.untimedMs !== undefined)?.untimedMs ??
          update.next.completeAtMs);
    return retentionMs >= 0 && clusterTime.ageOf(newestMs) > retentionMs;
  };
  const [first] = update.entries;
  const hasAgeLimit = (retention?.retentionMs ?? -1) >= 0 && limit === Infinity;
  replica.archiveBlocker =
    hasAgeLimit && first ? blockerOf(agesFromMs(first), first.to, context.clock.now()) : undefined;
  if (first === undefined) return;
  if (first.kind === 'object' && !isExpired(first, bytesOf(update.entries) - first.bytes)) return;
  const defaults = cleanup.defaults();
  if (defaults === undefined) return;
  // Catch up with the cluster metadata before deleting objects, because this broker's copy of the
  // retention config could be stale. If catching up fails, skip the deletion but continue with the
  // upload.
  const isConfirmed = await metadataCaughtUp().then(
    () => true,
    () => false,
  );
  retention = cleanup.of(topicId, defaults)?.retention;
  if (isConfirmed) await update.dropWhile(isExpired, 'retention');
}

async function upload(
  update: ManifestUpdate,
  isCompacted: boolean,
  modules: RoundModules,
): Promise<boolean> {
  const { replica, backlog, context } = modules;
  const { clock, limits } = context;
  const { lastStableOffset: before, highWatermark } = replica;
  const [from, startedMs] = [update.next.end, clock.monotonic()];
  if (before < from) return true;
  const isOversized = isCompacted && bytesOf(update.entries) > 2 * replica.log.sizeBytes;
  if (isOversized && (await mayReplace(update, modules))) {
    await replaceAll(update, before, modules);
  } else if (from < before) {
    const part = await readLogPart(replica, { from, before }, limits);
    // If compaction has changed this part of the log, it may have removed a tombstone whose key
    // still has a value in the archive. In that case, replace the whole archive instead of
    // appending to it.
    if (isCompacted && !part.isIntact) {
      if (!(await mayReplace(update, modules))) throw defaultsDiffer();
      await replaceAll(update, before, modules);
    } else {
      await append(update, part, modules);
    }
  }
  const { end } = update.next;
  const completeMs = end >= highWatermark ? startedMs : backlog.completeAt(end);
  if (end > from && completeMs !== undefined) {
    update.next.completeAtMs = Math.floor(
      context.clusterTime.latestDate() - (clock.monotonic() - completeMs),
    );
  }
  return end >= before;
}

/**
 * Readers of a tiered topic begin in the archive and continue in the log. So before a topic becomes
 * tiered, the archive must lose the values whose tombstones compaction has removed from the log.
 */
async function replaceIfCompacted(update: ManifestUpdate, modules: RoundModules): Promise<void> {
  const { log, lastStableOffset } = modules.replica;
  const hasAll = update.next.start >= log.logStartOffset && update.next.end <= lastStableOffset;
  if (hasAll && log.rewriter.compacted.passedTo > 0)
    await replaceAll(update, lastStableOffset, modules);
}

/** False if this broker's log may lack archived records that the other brokers keep. */
export async function mayReplace(update: ManifestUpdate, modules: RoundModules): Promise<boolean> {
  const shared = await sharedCleanup(modules);
  if (shared?.isCompacted !== true) return false;
  return shared.isOwnRetention || update.next.start >= modules.replica.log.logStartOffset;
}

export async function replaceAll(
  update: ManifestUpdate,
  before: number,
  modules: RoundModules,
): Promise<void> {
  const { replica, context } = modules;
  update.clear(Math.max(update.next.start, replica.log.logStartOffset), 'compaction');
  // Pause compaction during the upload. Otherwise compaction could remove a tombstone that has not
  // been uploaded yet, and the archive would keep the deleted value.
  replica.compaction.isPaused = true;
  try {
    while (update.next.end < before) {
      const part = await readLogPart(replica, { from: update.next.end, before }, context.limits);
      await append(update, part, modules);
    }
  } finally {
    replica.compaction.isPaused = false;
  }
}

/**
 * Uploads one segment of the records that the log has before the start of a plain backup. An earlier
 * leader with a shorter log leaves such records. Returns false if there are more of them.
 */
async function backfill(
  base: StoredHead,
  { isCopied, isTiered, retention }: ArchiveSettings,
  modules: RoundModules,
): Promise<boolean> {
  const { replica, head, context } = modules;
  const { logStartOffset } = replica.log;
  const { start, end, entries } = base.head;
  if (!isCopied || isTiered || base.head.isTiered || start <= logStartOffset) return true;
  // Retention is about to delete the oldest segment, as it already has on the earlier leader.
  if (exceedsRetention(replica, retention, context)) return true;
  const segment = segmentsOf(replica.log).findLast(({ from }) => from.nextOffset < start);
  const from = Math.max(logStartOffset, segment?.from.nextOffset ?? 0);
  const update = head.update(base);
  await uploadRange(update, { from, before: entries[0]?.from ?? end }, modules);
  update.next.start = from;
  await head.commit(update);
  return from === logStartOffset;
}

/** Uploads a range below the end of the archive that no entry covers. */
export async function uploadRange(
  update: ManifestUpdate,
  { from, before }: { readonly from: number; readonly before: number },
  { replica, context }: RoundModules,
): Promise<void> {
  for (let next = from; next < before;) {
    const { builder, end, writtenMs } = await readLogPart(
      replica,
      { from: next, before },
      context.limits,
    );
    if (builder.bytes > 0) await update.upload(builder, writtenMs);
    context.uploaded(builder.bytes);
    // The end of an empty archive can lie inside a batch, if DeleteRecords has set it.
    if (end > update.next.end) Object.assign(update.next, { end, term: 0 });
    next = end;
  }
}

async function append(
  update: ManifestUpdate,
  { builder, end, lastBatch, writtenMs }: LogPart,
  { replica, context }: RoundModules,
): Promise<void> {
  const term = replica.termAt(position(end, 0)) ?? 0;
  if (builder.bytes > 0) await update.upload(builder, writtenMs);
  context.uploaded(builder.bytes);
  Object.assign(update.next, { end, term, lastBatch: lastBatch ?? update.next.lastBatch });
}
