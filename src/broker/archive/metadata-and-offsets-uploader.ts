/**
 * The controller periodically writes a catalog to the archive, and deletes old ones. A catalog is a
 * snapshot of everything that a restore needs besides the records, such as the metadata and the
 * group offsets.
 */
import {
  encodeCatalog,
  listCatalogs,
  type Catalog,
  type GroupOffsets,
} from '../../archive/metadata-and-offsets-backup-format.ts';
import { catalogKey } from '../../archive/object-key-layout.ts';
import { mapConcurrently } from '../../archive/concurrency-limiter.ts';
import type { GroupListing } from '../../api/group/requests.ts';
import type { Topic } from '../../metadata/broker-and-topic-types.ts';
import { MetadataImage } from '../../metadata/image.ts';
import { BrokerError } from '../../model/errors.ts';
import { isOwnTopic } from '../../model/topic-partition.ts';
import type { ArchiveContext } from './archiver-limits-and-dependencies.ts';
import { heldTopicIds } from './deleted-topic-cleanup.ts';

const REQUESTS_AT_ONCE = 16;

/**
 * Writes a new catalog and returns its timestamp. `previousMs` is the timestamp of the previous
 * catalog, if it is known. The new timestamp is always higher, even if the clock has gone back.
 */
export async function writeCatalog(
  context: ArchiveContext,
  previousMs: number | undefined,
): Promise<number> {
  const { store, clusterId, clock, broker } = context;
  const newestMs = previousMs ?? (await listCatalogs(store, clusterId)).at(-1)?.timeMs ?? 0;
  await context.metadataCaughtUp();
  const defaults = await context.cleanup.defaults();
  const topicIds = new Map(context.image().topics.map(({ name, topicId }) => [name, topicId]));
  const { groups: listed } = await broker.group({ kind: 'list' });
  const groups = await mapConcurrently(listed, REQUESTS_AT_ONCE, (group) =>
    offsetsOf(group, topicIds, context),
  );
  // Take the metadata snapshot after reading the group offsets. Suppose that the snapshot came
  // first, and a topic was deleted right after it. The deletion also removes the topic's committed
  // offsets, so the catalog would contain the topic but not its offsets.
  await context.metadataCaughtUp();
  const timeMs = Math.max(Math.floor(clock.now()), newestMs + 1);
  const image = MetadataImage.fromSnapshot(context.image().snapshot());
  // Read the log end offsets last. A consumer may produce output records and then commit its input
  // offset. If the catalog has that commit, its log end offsets must also cover those output
  // records.
  const ends = await endsOf(image, context);
  await store.put(catalogKey(clusterId, timeMs), [
    encodeCatalog({ image, groups, ends, defaults }),
  ]);
  return timeMs;
}

async function offsetsOf(
  { groupId, type }: GroupListing,
  topicIds: ReadonlyMap<string, string>,
  { broker, image }: ArchiveContext,
): Promise<GroupOffsets> {
  if (type === 'share') {
    const response = await broker.share({ kind: 'offsets', groupId }).catch((error: unknown) => {
      if (error instanceof BrokerError && error.errorName === 'GROUP_ID_NOT_FOUND')
        return undefined;
      throw error;
    });
    const offsets = (response?.partitions ?? []).flatMap(({ topicId, partition, startOffset }) =>
      startOffset === undefined ? [] : { topicId, partition, offset: startOffset, metadata: '' },
    );
    return { groupId, isShareGroup: true, offsets };
  }
  const response = await broker.group({ kind: 'fetch-offsets', groupId });
  const offsets = response.offsets.flatMap(({ topic, partition, offset, metadata }) => {
    const topicId = topicIds.get(topic);
    // Skip the offset if the topic was deleted or recreated while the group's offsets were being
    // fetched, because the offset may then belong to another topic with the same name.
    const isSameTopic = topicId !== undefined && image().topic(topic)?.topicId === topicId;
    if (!isSameTopic || offset === undefined || offset < 0) return [];
    return { topicId, partition, offset, metadata };
  });
  return { groupId, isShareGroup: false, offsets };
}

async function endsOf(image: MetadataImage, context: ArchiveContext): Promise<Catalog['ends']> {
  const { broker, settings } = context;
  const isIncluded = ({ name, topicId }: Topic): boolean =>
    !isOwnTopic(name) && settings.archive(topicId)?.isCopied === true;
  const ends = image.topics
    .filter(isIncluded)
    .map((topic) => ({ topic, offsets: topic.partitions.map((): number | null => null) }));
  const partitions = ends.flatMap((end) => end.offsets.map((_, partition) => ({ end, partition })));
  await mapConcurrently(partitions, REQUESTS_AT_ONCE, async ({ end, partition }) => {
    try {
      const request = { topic: end.topic.name, partition, at: { kind: 'latest' } } as const;
      end.offsets[partition] = (await broker.listOffsets(request)).offset ?? null;
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
    }
  });
  return ends.map(({ topic: { topicId }, offsets }) => ({ topicId, offsets }));
}

/**
 * Deletes old catalogs (archived snapshots of metadata and group offsets). A catalog is kept for
 * `remote.delete.delay.ms` after it was superseded, so the newest one is never deleted.
 */
export async function deleteOldCatalogs(context: ArchiveContext): Promise<void> {
  const { store, clusterId, deleteDelay } = context;
  const catalogs = await listCatalogs(store, clusterId);
  for (const [at, { timeMs: supersededMs }] of catalogs.slice(1).entries()) {
    if (!(await deleteDelay.hasPassedSince(supersededMs))) return;
    // An interrupted restore of a deleted topic resumes from a catalog that still lists the topic.
    if (heldTopicIds(context).length > 0) return;
    await store.delete(catalogs[at]!.key);
  }
}
