/** The work of `archive purge`. */
import { purgeHistory, purgeTopic } from '../features/archive/format/purge.ts';
import { ArchiveDamage } from '../features/archive/format/stored-partition.ts';
import { countOf } from '../base/format-units.ts';
import { deletedTopicOf } from '../metadata/archive-entries.ts';
import type { ObjectStore } from '../platform/object-store.ts';
import { CliError } from './cli-error.ts';
import type { ArchiveReader } from './restore/archive-reader.ts';

/** Purges the topic `name` and the deleted topics that had this name. Yields each step. */
export async function* purgeArchive(
  store: ObjectStore,
  source: ArchiveReader,
  name: string,
): AsyncGenerator<{ readonly objects: number; readonly text: string }> {
  const [newest, ...older] = await source.catalogs();
  const { image } = await source.readCatalog(newest!);
  const topic = image.topic(name);
  const topicIds = new Set<string>();
  for (const ref of older) {
    try {
      const topicId = (await source.readCatalog(ref)).image.topic(name)?.topicId;
      if (topicId !== undefined) topicIds.add(topicId);
    } catch (error) {
      // The controller deletes the oldest catalogs meanwhile.
      if (!(error instanceof ArchiveDamage)) throw error;
    }
  }
  if (topic === undefined && topicIds.size === 0) {
    throw new CliError(`No catalog has a topic ${name}.`);
  }
  for (const topicId of topicIds) {
    const deleted = deletedTopicOf(image, topicId);
    if (deleted === undefined) continue;
    const objects = await purgeTopic(store, source.clusterId, { topicId, ...deleted });
    yield {
      objects,
      text: `Erased the deleted topic ${name} (${topicId}): ${countOf(objects, 'object')}.`,
    };
  }
  if (topic === undefined) return;
  for (const partition of topic.partitions.keys()) {
    const stored = source.partition({ topicId: topic.topicId, partition });
    const { objects, startOffset } = await purgeHistory(stored);
    yield {
      objects,
      text: `Erased ${countOf(objects, 'object')} of ${name}/${partition}. The archive still has the records from offset ${startOffset}.`,
    };
  }
}
