/** The work of `archive purge`. */
import { isDeepStrictEqual } from 'node:util';
import { purgeHistory, purgeTopic, purgePartitions } from '../features/archive/format/purge.ts';
import { ArchiveDamage } from '../features/archive/format/stored-partition.ts';
import { countOf } from '../base/format-units.ts';
import { deletedTopicOf } from '../metadata/archive-entries.ts';
import type { ObjectStore } from '../platform/object-store.ts';
import { CliError } from './cli-error.ts';
import type { ArchiveReader } from './restore/archive-reader.ts';
import { findCatalog, listCatalogs } from '../features/archive/format/catalog.ts';
import { uuid } from '../model/ids.ts';

/**
 * Purges the topic `name`, its generations, and the deleted and forgotten topics that had this name.
 * A forgotten topic can also be named by its ID. `ask` throws unless the user agrees. Yields each step.
 */
export async function* purgeArchive(
  store: ObjectStore,
  source: ArchiveReader,
  name: string,
  ask?: (question: string) => Promise<void>,
): AsyncGenerator<{ readonly objects: number; readonly text: string }> {
  const targets = await findTargets(source, name);
  const { image, topic, deleted, lost, setAside } = targets;
  if (ask !== undefined) {
    const shown = await stateOf(source, targets);
    const count = countOf(deleted.length + lost.length, 'deleted or lost topic');
    const what = [
      ...(topic !== undefined || setAside.length > 0
        ? [`the deleted and set-aside records of ${name}`]
        : []),
      ...(deleted.length + lost.length > 0 ? [`${count} named ${name}`] : []),
    ];
    if (what.length > 0)
      await ask(`Erase ${what.join(', and ')}? They cannot be restored afterward.`);
    // A deletion or a trim since the question would lose its only way back.
    if (!isDeepStrictEqual(shown, await stateOf(source, await findTargets(source, name)))) {
      throw new CliError(
        `Records of ${name} were deleted in the meantime. Nothing was erased.`,
        'run the command again.',
      );
    }
  }
  for (const { topicId, partitionCount } of deleted) {
    const objects = await purgeTopic(store, source.clusterId, { topicId, partitionCount });
    yield {
      objects,
      text: `Erased the deleted topic ${name} (${topicId}): ${countOf(objects, 'object')}.`,
    };
  }
  for (const { topicId, partitionCount } of lost) {
    const known = image.topicById(uuid(topicId))?.partitions.length ?? 0;
    const objects = await purgePartitions(store, source.clusterId, topicId, [
      known,
      partitionCount,
    ]);
    yield {
      objects,
      text: `Erased the lost partitions of ${name} (${topicId}): ${countOf(objects, 'object')}.`,
    };
  }
  for (const { generation, topicId } of setAside) {
    const objects = await purgeTopic(generation, source.clusterId, { topicId, partitionCount: 0 });
    if (objects > 0)
      yield {
        objects,
        text: `Erased ${countOf(objects, 'object')} of ${name} from ${generation.url}.`,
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

async function findTargets(source: ArchiveReader, name: string) {
  const [newest, ...older] = await source.catalogs();
  const { image, forgotten = [] } = await source.readCatalog(newest!);
  const lost = forgotten.filter((one) => [one.name, one.topicId].includes(name));
  const setAside = await setAsideTopics(source, name);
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
  if (topic === undefined && topicIds.size + lost.length + setAside.length === 0) {
    throw new CliError(`No catalog has a topic ${name}.`);
  }
  const deleted = [...topicIds].flatMap((topicId) => {
    const found = deletedTopicOf(image, topicId);
    return found === undefined ? [] : { topicId, partitionCount: found.partitionCount };
  });
  return { image, topic, deleted, lost, setAside };
}

/** Changes when a purge would erase more, but not when records are only appended. */
async function stateOf(
  source: ArchiveReader,
  { topic, deleted, lost, setAside }: Awaited<ReturnType<typeof findTargets>>,
) {
  const starts: number[] = [];
  for (const partition of topic?.partitions.keys() ?? []) {
    try {
      starts.push(
        (await source.partition({ topicId: topic!.topicId, partition }).readHead()).head.start,
      );
    } catch (error) {
      // The purge reports this, after it has erased the deleted topics.
      if (!(error instanceof ArchiveDamage)) throw error;
      starts.push(-1);
    }
  }
  const generations = setAside.map(({ generation, topicId }) => [generation.url, topicId]);
  return {
    topicId: topic?.topicId,
    starts,
    deleted,
    lost: lost.map((one) => one.topicId),
    generations,
  };
}

async function setAsideTopics(source: ArchiveReader, name: string) {
  const found: { readonly generation: ObjectStore; readonly topicId: string }[] = [];
  for (const generation of await source.generations()) {
    const topicIds = new Set<string>();
    for (const ref of await listCatalogs(generation, source.clusterId)) {
      const topic = (await findCatalog(generation, ref))?.image.topic(name);
      if (topic !== undefined) topicIds.add(topic.topicId);
    }
    for (const topicId of topicIds) found.push({ generation, topicId });
  }
  return found;
}
