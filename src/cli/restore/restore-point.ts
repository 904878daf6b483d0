/**
 * Chooses the catalog that supplies the group offsets and the transaction cut.
 *
 * The newest catalog is not always safe to use. Suppose that a group read a record and wrote a
 * result to another topic, but that result was never archived. With the newest offsets, the group
 * would skip the record, and the result would be lost. A catalog is safe only if the archive has
 * every record up to its high watermarks, including the scheduled records.
 */
import {
  countRecentCatalogs,
  type Catalog,
  type CatalogRef,
} from '../../features/archive/format/catalog.ts';
import { ArchiveDamage } from '../../features/archive/format/stored-partition.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { recordsCountAt } from '../../record/batch-header.ts';
import { isAfterCut, type PartitionCut } from '../../features/archive/format/transaction-cut.ts';
import { unarchivedPartitions } from '../../features/archive/format/safe-offsets.ts';
import { TRANSACTIONS_TOPIC } from '../../model/topic-partition.ts';
import { orDamage, PartitionReader } from './partition-reader.ts';
import type { ArchivedTopic, RestoreJob } from './restore-context.ts';
import type { RestorePlan } from './restore-plan.ts';

export interface RestorePoint {
  readonly catalog: Catalog;
  readonly timeMs: number;
  /** False if the restore cannot tell which transactions are complete, and so keeps all of them. */
  readonly hasCut: boolean;
  /** True if the catalog is older than the one that a healthy archive would supply. */
  readonly isRewound: boolean;
  /** The partitions that are far behind, and have forced an older catalog. */
  readonly heldBackBy: readonly string[];
  /** The partitions that lack records of this catalog. */
  readonly incomplete: readonly string[];
  /** True if a newer catalog has all its records archived, but has no transaction cut. */
  readonly isBeforeUncut?: boolean;
}

/** Partitions upload once per interval, so a healthy archive has the records of two intervals ago. */
const HEALTHY_LAG_INTERVALS = 2;
/** How many safe catalogs without a cut are passed over in search of one that has it. */
const UNCUT_CATALOGS_MAX = 12;
const PARTITIONS_AT_ONCE = 8;

/** Returns the newest safe catalog, or else the oldest. `ignoresLag` disregards partitions that are far behind. */
export async function findRestorePoint(
  job: RestoreJob,
  plan: RestorePlan,
  ignoresLag: boolean,
): Promise<RestorePoint> {
  if (isWhole(plan)) {
    const { newest: catalog, catalogs } = plan;
    const { timeMs } = catalogs[0]!;
    return { catalog, timeMs, hasCut: false, isRewound: false, heldBackBy: [], incomplete: [] };
  }
  const dueAt = countRecentCatalogs(plan.catalogs, plan.newest, HEALTHY_LAG_INTERVALS);
  const due = await readCatalog(job, plan, plan.catalogs[dueAt]);
  const lagging = due === undefined ? [] : partitionsBehind(due, plan);
  const ignored = new Set(ignoresLag ? lagging : []);
  let oldest: RestorePoint | undefined;
  const uncut: RestorePoint[] = [];
  for (const [at, ref] of plan.catalogs.entries()) {
    const catalog = await readCatalog(job, plan, ref);
    // An older catalog can replace a damaged one, because its offsets only repeat more records.
    if (catalog === undefined) continue;
    const incomplete = partitionsBehind(catalog, plan);
    const isRewound = at > dueAt && !ignoresLag;
    const heldBackBy = isRewound ? lagging : [];
    oldest = { catalog, timeMs: ref.timeMs, hasCut: false, isRewound, heldBackBy, incomplete };
    if (!incomplete.every((name) => ignored.has(name))) continue;
    if (catalog.transactions) return { ...oldest, hasCut: true, isBeforeUncut: uncut.length > 0 };
    uncut.push(oldest);
    const isOldFormat = catalog.transactions === undefined;
    if (isOldFormat || uncut.length > (ignoresLag ? 0 : UNCUT_CATALOGS_MAX)) break;
  }
  return uncut[0] ?? oldest!;
}

/** The archive then has all that any catalog's groups have read or written in the restored topic. */
function isWhole({ topics }: RestorePlan): boolean {
  return topics[0]?.isWhole === true;
}

/** The point that an interrupted restore has used, unless its catalog is gone. */
export async function readRestorePoint(
  job: RestoreJob,
  plan: RestorePlan,
  timeMs: number,
): Promise<RestorePoint | undefined> {
  const ref = plan.catalogs.find((one) => one.timeMs === timeMs);
  const catalog = await readCatalog(job, plan, ref);
  if (catalog === undefined) return undefined;
  const incomplete = partitionsBehind(catalog, plan);
  return { catalog, timeMs, hasCut: true, isRewound: false, heldBackBy: [], incomplete };
}

/** Undefined if the restore keeps all transactions of the partition. */
export function cutOf(
  point: RestorePoint | undefined,
  { archived: { topicId }, heads }: ArchivedTopic,
  partition: number,
): PartitionCut | undefined {
  // The catalogs since a divergence have the cuts of the other history.
  if (point?.hasCut !== true || heads[partition]!.hasDiverged) return undefined;
  const { catalog } = point;
  if (!catalog.transactions) return undefined;
  const { ends, open } = catalog.transactions;
  const offsets = ends.find((one) => one.topicId === topicId)?.offsets;
  const wasExcluded = offsets === undefined && catalog.image.topicById(topicId) !== undefined;
  if (wasExcluded || offsets?.[partition] === null) return undefined;
  const own = open.filter((one) => one.topicId === topicId && one.partition === partition);
  return {
    // A partition that was created later has only later transactions.
    end: offsets?.[partition] ?? 0,
    open: new Map(own.map(({ producerId, firstOffset }) => [producerId, firstOffset])),
  };
}

/** The number of a topic's archived records that lie after the cut. Damaged ones do not count. */
export async function countOmitted(
  { source }: RestoreJob,
  topic: ArchivedTopic,
  point: RestorePoint | undefined,
): Promise<number> {
  const counts = await mapConcurrently(
    [...topic.heads.entries()],
    PARTITIONS_AT_ONCE,
    async ([partition, head]) => {
      const cut = cutOf(point, topic, partition);
      if (cut === undefined) return 0;
      const from = Math.min(cut.end, ...cut.open.values());
      const stored = source.partition({ topicId: topic.archived.topicId, partition });
      const tail = { ...head, entries: head.entries.filter(({ to }) => to > from) };
      const reader = new PartitionReader(stored, { head: tail, atMs: topic.atMs }, () => undefined);
      let count = 0;
      for await (const object of reader.entries()) {
        if (object.to <= from) continue;
        for (const batch of await reader.batchesOf(object))
          if (isAfterCut(batch, cut)) count += recordsCountAt(batch);
      }
      return count;
    },
  );
  return counts.reduce((sum, count) => sum + count, 0);
}

export function usesTransactions({ image }: Catalog): boolean {
  return image.topic(TRANSACTIONS_TOPIC) !== undefined;
}

export function warnOfRestorePoint(
  { warn }: RestoreJob,
  plan: RestorePlan,
  { catalog, timeMs, hasCut, isRewound, heldBackBy, incomplete }: RestorePoint,
): void {
  if (isWhole(plan)) return;
  const { newest, topics } = plan;
  const hasTransactions = usesTransactions(newest);
  if (isRewound) {
    const what = hasTransactions && hasCut ? 'group offsets and transactions' : 'group offsets';
    const [why, condition] =
      heldBackBy.length > 0
        ? [
            `The archive of ${showSome(heldBackBy)} is behind`,
            'nothing depends on the missing records',
          ]
        : [
            'The newer catalogs are damaged or have no transaction cut',
            'partial transactions are acceptable',
          ];
    warn(
      `${why}, so the ${what} go back to ${new Date(timeMs).toISOString()}. If ${condition}, restore with --newest-offsets instead.`,
    );
    const isCompacted = ({ archived }: ArchivedTopic): boolean =>
      /compact/.test(
        archived.configs.get('cleanup.policy') ?? newest.defaults?.['cleanup.policy'] ?? '',
      );
    if (hasTransactions && hasCut && topics.some(isCompacted)) {
      warn('A compacted topic keeps the later transactions that compaction had already reached.');
    }
  }
  if (incomplete.length > 0) {
    const parts = hasTransactions ? ', and its transactions may be partial' : '';
    warn(
      `The archive of ${showSome(incomplete)} is behind the restored group offsets. Records that the groups wrote to it may be missing${parts}.`,
    );
  }
  if (hasTransactions && !catalog.transactions) {
    const why =
      catalog.transactions === null
        ? 'its brokers could not record a transaction cut'
        : 'an older version wrote it';
    warn(`The last transactions in the archive may be partial, because ${why}.`);
  }
}

async function readCatalog(
  { source }: RestoreJob,
  { newest, catalogs }: RestorePlan,
  ref: CatalogRef | undefined,
): Promise<Catalog | undefined> {
  if (ref === undefined) return undefined;
  const found = ref === catalogs[0] ? newest : await orDamage(source.readCatalog(ref));
  return found instanceof ArchiveDamage ? undefined : found;
}

function partitionsBehind(catalog: Catalog, { topics, schedule }: RestorePlan): string[] {
  return unarchivedPartitions(catalog, [...topics, ...(schedule === undefined ? [] : [schedule])]);
}

function showSome(names: readonly string[]): string {
  return names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${names.length - 3} more` : '');
}
