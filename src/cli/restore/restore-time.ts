/** `restore --at`: which times an archive can restore, and what a partition had at such a time. */
import type { Catalog } from '../../features/archive/format/catalog.ts';
import type { Head } from '../../features/archive/format/partition-manifest.ts';
import {
  ArchiveDamage,
  type StoredPartition,
} from '../../features/archive/format/stored-partition.ts';
import { restoreMarkOf, RESTORING } from '../../metadata/archive-entries.ts';
import { maxTimestampAt } from '../../record/batch-header.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { CliError } from '../cli-error.ts';
import { orDamage } from './partition-reader.ts';
import type { RestoreJob } from './restore-context.ts';

export async function requireRestorableTime(
  { source, warn, now }: RestoreJob,
  atMs: number,
  targetTopic: string | undefined,
): Promise<void> {
  const catalogs = await source.catalogs();
  const newestMs = catalogs[0]!.timeMs;
  let firstMs = catalogs.at(-1)!.timeMs;
  for (const ref of catalogs) {
    const catalog = await orDamage(source.readCatalog(ref));
    if (catalog instanceof ArchiveDamage) continue;
    if (catalog.deleteDelayMs === undefined) {
      warn('An older version wrote the archive, so it has not kept the records that were deleted.');
    }
    if (targetTopic !== undefined && isHeld(catalog, source.clusterId, atMs, targetTopic)) break;
    // A catalog can outlive the deleted records of its time, because they expire separately.
    firstMs = Math.max(firstMs, newestMs - (catalog.deleteDelayMs ?? Infinity));
    break;
  }
  const lastMs = Math.max(now(), newestMs);
  if (atMs >= firstMs && atMs <= lastMs) return;
  const [at, first, newest] = [atMs, firstMs, newestMs].map((ms) => new Date(ms).toISOString());
  throw new CliError(
    atMs < firstMs ? `The archive does not reach back to ${at}.` : `${at} is in the future.`,
    `choose a time between ${first} and now; the newest archived state is from ${newest}.`,
  );
}

/** A cluster keeps the history from which it has begun to restore the topic `name`. */
function isHeld({ image }: Catalog, clusterId: string, atMs: number, name: string): boolean {
  const [cluster, , time] = restoreMarkOf(image, RESTORING, name)?.source.split('/') ?? [];
  return cluster === clusterId && Number(time) === atMs;
}

/** A record's timestamp can precede its append by this much. */
const CLOCK_SLACK_MS = 60_000;

interface Moment {
  readonly atMs: number;
  /** The time of the last catalog before `atMs`. */
  readonly catalogMs: number;
  /** The partition's high watermark in that catalog, if it is known. */
  readonly catalogEnd: number | undefined;
}

/**
 * Returns a head that ends where the partition ended at `atMs`, as far as the archive can tell: at
 * the catalog's high watermark, or after the following batches that were written in time.
 */
export async function headAt(stored: StoredPartition, moment: Moment): Promise<Head> {
  const { atMs, catalogMs, catalogEnd } = moment;
  const head = await stored.readHeadAt(atMs);
  const lastMs = Math.max(head.completeAtMs, head.entries.at(-1)?.maxTimestampMs ?? 0);
  if (head.completeAtMs > 0 && lastMs <= atMs) return head;
  const known = Math.max(catalogEnd ?? 0, head.start);
  // The restore reports the damage, if it needs the damaged records.
  const found = await orDamage(endByTimestamps(stored, head, known, moment));
  const end = found instanceof ArchiveDamage ? known : found;
  if (end >= head.end) return head;
  const entries = head.entries.filter(({ from }) => from < end);
  const completeAtMs = catalogEnd === undefined ? 0 : Math.min(head.completeAtMs, catalogMs);
  return { ...head, end, entries, completeAtMs };
}

/** Producers choose the timestamps, so this trusts only those between the catalog and `atMs`. */
async function endByTimestamps(
  stored: StoredPartition,
  { entries }: Head,
  from: number,
  { atMs, catalogMs, catalogEnd }: Moment,
): Promise<number> {
  const earliestMs = catalogEnd === undefined ? 0 : catalogMs - CLOCK_SLACK_MS;
  const isInTime = (timeMs: number): boolean => timeMs >= earliestMs && timeMs <= atMs;
  let end = from;
  for await (const object of stored.objectsOf(entries, from)) {
    if (isInTime(object.maxTimestampMs)) {
      end = object.to;
      continue;
    }
    for (const batch of await stored.readObject(object)) {
      if (endOffsetOf(batch) <= end) continue;
      if (!isInTime(maxTimestampAt(batch))) break;
      end = endOffsetOf(batch);
    }
    break;
  }
  return end;
}
