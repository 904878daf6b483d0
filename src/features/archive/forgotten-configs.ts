/** Finds the retention that was raised while the survivor of a recovery was down. */
import type { Topic } from '../../metadata/entities.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { describeTopicConfig } from '../../metadata/topic-configs.ts';
import { mergeCleanupDefaults } from './cleanup-defaults.ts';
import type { ArchiveContext } from './context.ts';
import { findCatalog, listCatalogs } from './format/catalog.ts';

interface ForgottenConfigs {
  readonly topic: Topic;
  readonly changes: Map<string, string>;
}

/**
 * Returns the changes after which `image` deletes no record that the newest catalog would keep.
 * Either of the two may be the newer one, so no change shortens a retention.
 */
export async function findForgottenConfigs(
  { store, clusterId, config }: Pick<ArchiveContext, 'store' | 'clusterId' | 'config'>,
  image: MetadataImage,
): Promise<ForgottenConfigs[]> {
  const newest = (await listCatalogs(store, clusterId)).at(-1);
  const catalog = newest && (await findCatalog(store, newest));
  if (catalog === undefined) return [];
  const valuesOf = (from: MetadataImage, topic: Topic) =>
    Object.fromEntries(
      describeTopicConfig(from, topic.name, config).map(({ name, value }) => [name, value]),
    );
  return catalog.image.topics.flatMap((archived) => {
    const topic = image.topicById(archived.topicId);
    if (topic === undefined) return [];
    const own = valuesOf(image, topic);
    const merged = mergeCleanupDefaults([own, valuesOf(catalog.image, archived)]);
    const changes = new Map(Object.entries(merged).filter(([name, value]) => value !== own[name]));
    return changes.size === 0 ? [] : { topic, changes };
  });
}
