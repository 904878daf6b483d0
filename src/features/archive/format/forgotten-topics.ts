/**
 * Finds the archived topics that the metadata lacks although they were not deleted, which happens
 * when old directories are put back, or a recovery continues from a stale survivor.
 */
import { shellOperand } from '../../../base/shell-quoting.ts';
import { deletedTopicOf } from '../../../metadata/archive-entries.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { uuid } from '../../../model/ids.ts';
import type { ObjectStore } from '../../../platform/object-store.ts';
import { findCatalog, listArchivedTopics, listCatalogs, type ForgottenTopic } from './catalog.ts';
import { topicPrefix } from './object-key-layout.ts';

/**
 * `readImage` is called after the bucket was listed, so that a new topic is not taken for a
 * forgotten one. Passing an earlier result as `known` saves reading the catalogs again.
 */
export async function findForgottenTopics(
  { store, clusterId }: { readonly store: ObjectStore; readonly clusterId: string },
  readImage: () => Promise<MetadataImage>,
  known: readonly ForgottenTopic[] = [],
): Promise<ForgottenTopic[]> {
  const archived = await listArchivedTopics(store, clusterId);
  const image = await readImage();
  const found: ForgottenTopic[] = [];
  const unnamed = new Set<ForgottenTopic>();
  for (const [topicId, partitionCount] of archived) {
    if (partitionCount <= (image.topicById(topicId)?.partitions.length ?? 0)) continue;
    if (deletedTopicOf(image, topicId) !== undefined) continue;
    if ((await store.list(topicPrefix(clusterId, topicId))).length === 0) continue;
    const before = known.find((one) => one.topicId === topicId);
    found.push({ ...before, topicId, partitionCount });
    if (before === undefined) unnamed.add(found.at(-1)!);
  }
  if (unnamed.size === 0) return found;
  for (const ref of (await listCatalogs(store, clusterId)).toReversed()) {
    const catalog = await findCatalog(store, ref);
    for (const one of unnamed) {
      const topic = catalog?.image.topicById(uuid(one.topicId));
      const earlier = catalog?.forgotten?.find(({ topicId }) => topicId === one.topicId);
      if (topic === undefined && earlier === undefined) continue;
      const { name, catalogMs } = earlier ?? { name: topic!.name, catalogMs: ref.timeMs };
      Object.assign(one, { name, catalogMs });
      unnamed.delete(one);
    }
    if (unnamed.size === 0) break;
  }
  return found;
}

/** It names the topic by its ID, because another topic may have the name by now. */
export function restoreCommandOf({ topicId, name = 'topic' }: ForgottenTopic, url: string): string {
  const copy = shellOperand(`${name.replace(/^_+/, '')}-before`);
  return `npx flotilla restore --from ${shellOperand(url)} --topic=${topicId} --as ${copy} --config retention.ms=-1`;
}
