/**
 * Restores the offsets of consumer groups and share groups from a catalog. A catalog is a snapshot
 * of the metadata and group offsets that is periodically written to the archive.
 *
 * The newest catalog is not always safe to use. Suppose that a group read a record and wrote a
 * result to another topic, but that result was never archived. With the newest offsets, the group
 * would skip the record, and the result would be lost.
 *
 * A catalog is safe only if every record written before it has been archived. The restore uses the
 * newest safe catalog, so a group might process some records twice. If no catalog is safe, the
 * restore prints a warning and uses the oldest one.
 */
import type {
  Catalog,
  CatalogRef,
  GroupOffsets,
} from '../../archive/metadata-and-offsets-backup-format.ts';
import { mapConcurrently } from '../../archive/concurrency-limiter.ts';
import { ArchiveDamage } from '../../archive/read-and-write-archived-partitions.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { isBrokerError } from '../connect/cluster-client.ts';
import { orDamage } from './partition-reader.ts';
import type { RestoredTopic, RestoreJob } from './restore-context.ts';

type Offset = TopicPartition & { readonly offset: number; readonly metadata: string };

const GROUPS_AT_ONCE = 8;
const OFFSETS_PER_REQUEST = 100;
/**
 * The errors that mean that a group is in use: it has members, or its id belongs to a group of
 * another type.
 */
const IN_USE: ReadonlySet<string> = new Set([
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
  'NON_EMPTY_GROUP',
  'GROUP_ID_NOT_FOUND',
]);

/**
 * Chooses the catalog from which to restore the group offsets. A catalog is a periodic snapshot of
 * the metadata, the group offsets and the log end offsets.
 *
 * A catalog is safe if the archive has all records up to its log end offsets. This function returns
 * the newest safe catalog. If none is safe, it warns and returns the oldest one.
 *
 * `catalogs` is ordered newest first, and `newest` is its first entry, already loaded. `topics`
 * must list all restored topics, including any that an earlier attempt restored.
 */
export async function findSafeCatalog(
  { source, warn }: RestoreJob,
  topics: readonly RestoredTopic[],
  { newest, catalogs }: { readonly newest: Catalog; readonly catalogs: readonly CatalogRef[] },
): Promise<Catalog> {
  const byId = new Map<string, RestoredTopic>(topics.map((one) => [one.archived.topicId, one]));
  let [catalog, behind] = [newest, ''];
  for (const [at, ref] of catalogs.entries()) {
    const found = at === 0 ? newest : await orDamage(source.readCatalog(ref));
    // An older catalog can replace a damaged one, because its offsets only repeat more records.
    if (found instanceof ArchiveDamage) continue;
    catalog = found;
    const partitions = catalog.ends.flatMap(({ topicId, offsets }) => {
      const topic = byId.get(topicId);
      if (topic === undefined || topic.heads.length === 0) return [];
      const partition = offsets.findIndex(
        (end, one) =>
          !topic.headDamage.has(one) && (end ?? Infinity) > (topic.heads[one]?.end ?? 0),
      );
      return partition === -1 ? [] : showTopicPartition({ topic: topic.name, partition });
    });
    if (partitions.length === 0) return catalog;
    behind = partitions[0]!;
  }
  warn(
    `The archive of ${behind} is behind every catalog, so the groups get their oldest known offsets. Records that they wrote to it may be missing.`,
  );
  return catalog;
}

/** Returns the number of groups whose offsets were restored. */
export async function restoreGroups(
  job: RestoreJob,
  topics: readonly RestoredTopic[],
  { newest, safe }: { readonly newest: Catalog; readonly safe: Catalog },
): Promise<number> {
  const byId = new Map<string, RestoredTopic>(topics.map((one) => [one.archived.topicId, one]));
  const safeGroups = new Map(safe.groups.map((group) => [group.groupId, group]));
  const restored = await mapConcurrently(newest.groups, GROUPS_AT_ONCE, async (group) => {
    const earlier = new Map(safeGroups.get(group.groupId)?.offsets.map((one) => [keyOf(one), one]));
    const offsets = group.offsets.flatMap((latest): Offset[] => {
      const topic = byId.get(latest.topicId);
      if (topic === undefined) return [];
      const { partition } = latest;
      const { start = 0, end = 0 } = topic.heads[partition] ?? {};
      // Use the group's offset from the older catalog (`safe`), or the log start offset if that
      // catalog has none. But if the group was later rewound to a lower offset, use the offset from
      // the newest catalog.
      const { offset = start, metadata = '' } = earlier.get(keyOf(latest)) ?? {};
      const chosen = latest.offset <= offset ? latest : { offset, metadata };
      const clamped = Math.min(Math.max(chosen.offset, start), end);
      return [{ topic: topic.name, partition, offset: clamped, metadata: chosen.metadata }];
    });
    return offsets.length > 0 && (await setOffsets(job, group, offsets));
  });
  return restored.filter(Boolean).length;
}

function keyOf({ topicId, partition }: GroupOffsets['offsets'][number]): string {
  return `${topicId}/${partition}`;
}

async function setOffsets(
  { use, warn }: RestoreJob,
  { groupId, isShareGroup }: GroupOffsets,
  all: readonly Offset[],
): Promise<boolean> {
  try {
    for (let first = 0; first < all.length; first += OFFSETS_PER_REQUEST) {
      const offsets = all.slice(first, first + OFFSETS_PER_REQUEST);
      await use(async (broker) => {
        const { partitions } = await (isShareGroup
          ? broker.share({ kind: 'set-offsets', groupId, partitions: offsets })
          : broker.group(
              { kind: 'commit-offsets', groupId, generationId: -1, memberId: '', offsets },
              { waitsForCoordinator: true },
            ));
        const error = partitions.find((one) => one.error !== undefined)?.error;
        if (error !== undefined)
          throw new BrokerError(typeof error === 'string' ? error : error.name);
      });
    }
    return true;
  } catch (error) {
    if (!isBrokerError(error) || !IN_USE.has(error.errorName)) throw error;
    const listed = all.map((one) => `${showTopicPartition(one)} at ${one.offset}`).join(', ');
    warn(`The group ${groupId} is in use, so its offsets were not restored: ${listed}.`);
    return false;
  }
}
