/**
 * One upload round of a partition leader: applies retention to the partition's archive in the
 * object store, and then uploads the new records.
 */
import type { HeadUpdate } from '../../archive/partition-manifest-update.ts';
import { bytesOf, type Head, type ObjectRef } from '../../archive/partition-manifest.ts';
import {
  ArchiveDamage,
  type StoredHead,
} from '../../archive/read-and-write-archived-partitions.ts';
import { position } from '../../model/log-position.ts';
import type { Replica } from '../../partition/replica.ts';
import type { ArchiveSettings } from '../metadata/effective-topic-settings.ts';
import type { BacklogAge } from './upload-backlog-age.ts';
import type { ArchiveContext } from './archiver-limits-and-dependencies.ts';
import { readLogPart, segmentsOf, type LogPart } from './read-log-for-upload.ts';
import type { PartitionHead } from './partition-manifest-cache.ts';

export interface RoundModules {
  readonly replica: Replica;
  readonly head: PartitionHead;
  readonly backlog: BacklogAge;
  readonly context: ArchiveContext;
}

/**
 * Runs one round of archive retention and uploads. Returns false if there was more to upload than
 * fits into one round.
 */
export async function runRound(settings: ArchiveSettings, modules: RoundModules): Promise<boolean> {
  const { replica, head } = modules;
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
  await head.unlessOutdated(base.head, () => applyRetention(base.head, update, modules));
  update.next.isTiered ||= settings.isTiered;
  // Never upload a tiered topic as a compacted one, because such an upload replaces records that
  // are already archived. A tiered topic's settings can still say that it is compacted, for example
  // after a broker default has changed.
  const isCompacted = settings.isCompacted && !update.next.isTiered;
  const isDone = !settings.isCopied || (await upload(update, isCompacted, modules));
  if (update.isChanged) await head.commit(update);
  return isDone;
}

/**
 * Throws if the archive has records that the local log does not have. That happens after a data
 * directory was restored from an older copy.
 */
async function requireSameHistory(
  base: StoredHead,
  { replica, head }: RoundModules,
): Promise<void> {
  if (head.matchesLog(base.head)) return;
  if (!base.head.hasDiverged) {
    // Confirm leadership before reporting a mismatch. If this broker has been deposed, the archive
    // may be ahead of its log only because the new leader has uploaded more records.
    await replica.confirmLeadership();
    if (head.matchesLog(base.head)) return;
    // Store in the archive that it no longer matches the local log. Otherwise the mismatch would go
    // unnoticed once the log has grown past the archive's end offset.
    const update = head.update(base);
    update.next.hasDiverged = true;
    await head.commit(update);
  }
  throw new ArchiveDamage(
    `its archive ends at offset ${base.head.end}, with records that its log does not have`,
  );
}

async function applyRetention(
  base: Head,
  update: HeadUpdate,
  modules: RoundModules,
): Promise<void> {
  const { replica } = modules;
  // Without tiered storage, the archive is only a backup of the local log. So remove from the
  // archive the records that the local log has already deleted.
  //
  // `isTiered` comes from the archive itself, because this broker's metadata might be outdated.
  if (!base.isTiered) return update.advanceStart(replica.log.logStartOffset);
  await update.advanceStart(replica.producers?.deletedBefore ?? 0);
  await dropExpired(update, modules);
  const { logStartOffset } = replica.log;
  if (update.next.end >= logStartOffset) return;
  if (update.entries.length === 0) return update.clear(logStartOffset);
  throw new ArchiveDamage(
    `its archive ends at offset ${update.next.end}, but its log starts at ${logStartOffset}`,
  );
}

async function dropExpired(update: HeadUpdate, { replica, context }: RoundModules): Promise<void> {
  const { clock, settings, skippedSince, metadataCaughtUp } = context;
  const nowMs = clock.now();
  // The retention size covers the archive plus the local segments that come after it. Skip local
  // segments that are already fully or partly archived, so that no record is counted twice.
  const unarchivedBytes = bytesOf(
    segmentsOf(replica.log).filter(({ from }) => from.nextOffset >= update.next.end),
  );
  const isExpired = ({ maxTimestampMs }: ObjectRef, bytesLeft: number): boolean => {
    const { retentionMs = -1, retentionBytes = -1 } =
      settings.archive(replica.options.id.topicId)?.retention ?? {};
    if (retentionBytes >= 0 && bytesLeft + unarchivedBytes >= retentionBytes) return true;
    const newestMs = maxTimestampMs >= 0 ? maxTimestampMs : update.next.completeAtMs;
    return retentionMs >= 0 && nowMs - newestMs - skippedSince(newestMs) > retentionMs;
  };
  const [first] = update.entries;
  if (first === undefined) return;
  if (first.kind === 'object' && !isExpired(first, bytesOf(update.entries) - first.bytes)) return;
  // Catch up with the cluster metadata before deleting objects, because this broker's copy of the
  // retention config could be stale. If catching up fails, skip the deletion but continue with the
  // upload.
  const isConfirmed = await metadataCaughtUp().then(
    () => true,
    () => false,
  );
  if (isConfirmed) await update.dropWhile(isExpired);
}

async function upload(
  update: HeadUpdate,
  isCompacted: boolean,
  modules: RoundModules,
): Promise<boolean> {
  const { replica, backlog, context } = modules;
  const { clock, limits } = context;
  const { lastStableOffset: before, highWatermark } = replica;
  const [from, startedMs] = [update.next.end, clock.monotonic()];
  if (before < from) return true;
  if (isCompacted && bytesOf(update.entries) > 2 * replica.log.sizeBytes) {
    await replaceAll(update, before, modules);
  } else if (from < before) {
    const part = await readLogPart(replica, { from, before }, limits);
    // If compaction has changed this part of the log, it may have removed a tombstone whose key
    // still has a value in the archive. In that case, replace the whole archive instead of
    // appending to it.
    if (isCompacted && !part.isIntact) await replaceAll(update, before, modules);
    else await append(update, part, modules);
  }
  const { end } = update.next;
  const completeMs = end >= highWatermark ? startedMs : backlog.completeAt(end);
  if (end > from && completeMs !== undefined) {
    update.next.completeAtMs = Math.floor(clock.now() - (clock.monotonic() - completeMs));
  }
  return end >= before;
}

async function replaceAll(
  update: HeadUpdate,
  before: number,
  modules: RoundModules,
): Promise<void> {
  const { replica, context } = modules;
  update.clear(update.next.start);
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

async function append(
  update: HeadUpdate,
  { builder, end }: LogPart,
  { replica, context }: RoundModules,
): Promise<void> {
  const term = replica.termAt(position(end, 0)) ?? 0;
  if (builder.bytes > 0) await update.upload(builder);
  context.uploaded(builder.bytes);
  Object.assign(update.next, { end, term });
}
