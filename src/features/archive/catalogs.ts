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
  type ForgottenTopic,
} from './format/catalog.ts';
import { catalogKey } from './format/object-key-layout.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import type { Ends, TransactionCut } from './format/transaction-cut.ts';
import type { GroupListing } from '../../api/group/requests.ts';
import type { Topic } from '../../metadata/entities.ts';
import { MetadataImage } from '../../metadata/metadata-image.ts';
import { BrokerError } from '../../model/errors.ts';
import { METADATA_PARTITION } from '../../cluster/metadata/metadata-partition.ts';
import { isOwnTopic, partitionKey, TRANSACTIONS_TOPIC } from '../../model/topic-partition.ts';
import type { ArchiveContext } from './context.ts';
import type { BucketCheck } from './bucket-check.ts';
import { CutRecorder } from './cut-recorder.ts';
import { heldTopicIds } from './deleted-topic-cleanup.ts';

const REQUESTS_AT_ONCE = 16;

/**
 * Writes a new catalog and returns its timestamp. `previousMs` is the timestamp of the previous
 * catalog, if it is known. The new timestamp is always higher, even if the clock has gone back.
 */
export async function writeCatalog(
  context: ArchiveContext,
  bucket: Pick<BucketCheck, 'requireOwner'>,
  previousMs: number | undefined,
  forgotten: readonly ForgottenTopic[],
): Promise<{ readonly timeMs: number; readonly hasCut: boolean }> {
  const { store, clusterId } = context;
  await bucket.requireOwner();
  const newestMs = previousMs ?? (await listCatalogs(store, clusterId)).at(-1)?.timeMs ?? 0;
  await context.metadataCaughtUp();
  const defaults = context.cleanup.defaults();
  const deleteDelayMs = context.deleteDelay.delayMs();
  const { groups, recorder } = await readGroupsAtCut(context);
  const metadataEnd = committedMetadataEnd(context);
  // Take the metadata snapshot after reading the group offsets. Suppose that the snapshot came
  // first, and a topic was deleted right after it. The deletion also removes the topic's committed
  // offsets, so the catalog would contain the topic but not its offsets.
  await context.metadataCaughtUp();
  // Not this broker's clock: after one catalog from the future, all later ones would be dated after it.
  const timeMs = Math.max(await context.deleteDelay.now(), newestMs + 1);
  const image = MetadataImage.fromSnapshot(context.image().snapshot());
  // Read the log end offsets last. A consumer may produce output records and then commit its input
  // offset. If the catalog has that commit, its log end offsets must also cover those output
  // records.
  const topics = image.topics.filter(
    ({ topicId }) => context.settings.archive(topicId)?.isCopied === true,
  );
  const ends = await endsOf(topics, context);
  const transactions =
    recorder?.cutOf(topics.filter(({ name }) => !isOwnTopic(name))) ??
    (await cutWithoutTransactions(ends, context));
  // Check again, because collecting the catalog can take seconds.
  await bucket.requireOwner();
  await store.put(catalogKey(clusterId, timeMs), [
    encodeCatalog({
      image,
      groups,
      ends,
      transactions,
      defaults,
      deleteDelayMs,
      uploadIntervalMs: context.config.remoteUploadIntervalMs,
      metadataEnd,
      ...(forgotten.length > 0 && { forgotten }),
    }),
  ]);
  return { timeMs, hasCut: transactions !== null };
}

function committedMetadataEnd({ host }: ArchiveContext): Catalog['metadataEnd'] {
  const raft = host.replica(partitionKey(METADATA_PARTITION))?.raft;
  return raft && { term: raft.termAt(raft.commitIndex)!, offset: raft.commitIndex.nextOffset };
}

/** `recorder` is undefined if the cluster has no transactions, or if no cut could be recorded. */
async function readGroupsAtCut(
  context: ArchiveContext,
): Promise<{ readonly groups: GroupOffsets[]; readonly recorder?: CutRecorder }> {
  const topic = context.image().topic(TRANSACTIONS_TOPIC);
  if (topic === undefined) return { groups: await readGroups(context) };
  const recorder = new CutRecorder(context, topic);
  const groups = await recorder.record((isWanted) => readGroups(context, isWanted));
  if (groups !== undefined) return { groups, recorder };
  context.logger.warn('archive-cut-failed', {
    reason: 'a transaction coordinator is unavailable or too old, or cannot write its markers',
  });
  return { groups: await readGroups(context) };
}

/** If no transaction has begun even now, all of them lie beyond `ends`. */
async function cutWithoutTransactions(
  ends: Ends,
  context: ArchiveContext,
): Promise<TransactionCut | null> {
  await context.metadataCaughtUp();
  return context.image().topic(TRANSACTIONS_TOPIC) === undefined ? { ends, open: [] } : null;
}

async function readGroups(
  context: ArchiveContext,
  isWanted: (groupId: string) => boolean = () => true,
): Promise<GroupOffsets[]> {
  const topicIds = new Map(context.image().topics.map(({ name, topicId }) => [name, topicId]));
  const { groups } = await context.broker.group({ kind: 'list' });
  const wanted = groups.filter(({ groupId }) => isWanted(groupId));
  return mapConcurrently(wanted, REQUESTS_AT_ONCE, (group) => offsetsOf(group, topicIds, context));
}

async function offsetsOf(
  { groupId, type }: GroupListing,
  topicIds: ReadonlyMap<string, string>,
  { broker, image }: ArchiveContext,
): Promise<GroupOffsets> {
  if (type === 'share') {
    const response = await broker
      .share({ kind: 'offsets', groupId, withFinished: true })
      .catch((error: unknown) => {
        if (error instanceof BrokerError && error.errorName === 'GROUP_ID_NOT_FOUND')
          return undefined;
        throw error;
      });
    const offsets = (response?.partitions ?? []).flatMap(
      ({ topicId, partition, startOffset: offset, finished }) =>
        offset === undefined
          ? []
          : { topicId, partition, offset, metadata: '', ...(finished?.length && { finished }) },
    );
    return { groupId, isShareGroup: true, offsets };
  }
  const response = await broker.group({ kind: 'fetch-offsets', groupId });
  const offsets = response.offsets.flatMap(({ topic, partition, offset, metadata, keyLimit }) => {
    const topicId = topicIds.get(topic);
    // Skip the offset if the topic was deleted or recreated while the group's offsets were being
    // fetched, because the offset may then belong to another topic with the same name.
    const isSameTopic = topicId !== undefined && image().topic(topic)?.topicId === topicId;
    if (!isSameTopic || offset === undefined || offset < 0) return [];
    return { topicId, partition, offset, metadata, keyLimit };
  });
  return { groupId, isShareGroup: false, offsets };
}

async function endsOf(topics: readonly Topic[], { broker }: ArchiveContext): Promise<Ends> {
  const ends = topics.map((topic) => ({
    topic,
    offsets: topic.partitions.map((): number | null => null),
  }));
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
 * The last catalog that lists a forgotten topic is kept as long as that topic's objects are.
 */
export async function deleteOldCatalogs(
  context: ArchiveContext,
  forgotten: readonly ForgottenTopic[],
): Promise<void> {
  const { store, clusterId, deleteDelay } = context;
  const catalogs = await listCatalogs(store, clusterId);
  for (const [at, { timeMs: supersededMs }] of catalogs.slice(1).entries()) {
    if (!(await deleteDelay.hasPassedSince(supersededMs))) return;
    // An interrupted restore of a deleted topic resumes from a catalog that still lists the topic.
    if (heldTopicIds(context).length > 0) return;
    const { key, timeMs } = catalogs[at]!;
    if (!forgotten.some(({ catalogMs }) => catalogMs === timeMs)) await store.delete(key);
  }
}
