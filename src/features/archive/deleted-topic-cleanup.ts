/**
 * Removes a deleted topic's objects from the archive. The controller does this after
 * `remote.delete.delay.ms`, and only for topics that the metadata lists as deleted. It never deletes
 * objects just because their topic id is unknown.
 */
import { partitionMarkerKey, topicPrefix } from './format/object-key-layout.ts';
import { purgeTopic } from './format/purge.ts';
import {
  DELETED_TOPICS,
  deletedTopicOf,
  jsonEntry,
  restoreSourceOf,
  RESTORING,
  type DeletedTopic,
} from '../../metadata/archive-entries.ts';
import { DELETED_NAMES, restorableTopicOf } from '../../metadata/deleted-topics.ts';
import type { ArchiveContext } from './context.ts';

/** The topics that this cluster is restoring from. Their objects, history and catalogs have to stay. */
export function heldTopicIds({ image, clusterId }: ArchiveContext): string[] {
  const current = image();
  return [...current.entries(RESTORING).keys()].flatMap((name) => {
    const topic = current.topic(name);
    const source = topic && restoreSourceOf(current, topic, clusterId);
    return source === undefined
      ? []
      : [source, ...(deletedTopicOf(current, source)?.successors ?? [])];
  });
}

export async function purgeDeletedTopics(context: ArchiveContext): Promise<void> {
  const { image, admin } = context;
  for (const topicId of Array.from(image().entries(DELETED_TOPICS).keys())) {
    const deleted = deletedTopicOf(image(), topicId);
    if (deleted === undefined || heldTopicIds(context).includes(topicId)) continue;
    const id = { kind: DELETED_TOPICS, key: topicId };
    const before = [{ ...id, value: image().entries(DELETED_TOPICS).get(topicId) }];
    const next = await advance(topicId, deleted, context);
    if (next === deleted) continue;
    // An undo may have added a successor meanwhile.
    await admin.changeEntriesFrom(
      next === undefined ? { set: [], removed: [id] } : { set: [jsonEntry(id, next)], removed: [] },
      before,
    );
  }
  await forgetNames(context);
}

/** Removes the names of the deleted topics that can no longer be restored. */
async function forgetNames({ image, admin }: ArchiveContext): Promise<void> {
  for (const [key, value] of Array.from(image().entries(DELETED_NAMES))) {
    if (restorableTopicOf(image(), key) !== undefined) continue;
    const id = { kind: DELETED_NAMES, key };
    await admin.changeEntriesFrom({ set: [], removed: [id] }, [{ ...id, value }]);
  }
}

/**
 * Performs the next step of removing a deleted topic's objects from the archive. Returns the
 * updated metadata entry for the topic, or undefined if the cleanup is finished and the entry can
 * be removed.
 */
async function advance(
  topicId: string,
  deleted: DeletedTopic,
  { store, clusterId, clusterTime, limits, deleteDelay, logger }: ArchiveContext,
): Promise<DeletedTopic | undefined> {
  const { partitionCount, sinceMs, emptyAtMs } = deleted;

  if (sinceMs === undefined) return { ...deleted, sinceMs: await deleteDelay.now() };
  if (!(await deleteDelay.hasPassedSince(sinceMs))) return deleted;
  const prefix = topicPrefix(clusterId, topicId);
  if ((await store.list(prefix)).length === 0) {
    // A delayed upload may still create an object, so the cleanup is finished only after the
    // topic's key prefix has stayed empty for a while.
    if (emptyAtMs === undefined)
      return { partitionCount, sinceMs, emptyAtMs: clusterTime.latestDate() };
    if (clusterTime.ageOf(emptyAtMs) < limits.cleanupIntervalMs) return deleted;
    // Delete the marker objects last. A marker records that a partition was archived, so a restore
    // fails if it finds the marker without the data. If the markers were deleted first, a restore
    // could silently create an empty topic.
    for (let partition = 0; partition < partitionCount; partition += 1) {
      await store.delete(partitionMarkerKey(clusterId, topicId, partition));
    }
    return undefined;
  }
  const objects = await purgeTopic(store, clusterId, { topicId, partitionCount });
  logger.info('archive-objects-deleted', { topicId, objects });
  return { partitionCount, sinceMs };
}
