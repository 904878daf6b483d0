/** Finds the changes of retention and of access that the survivor of a recovery has missed. */
import { isUnchanged } from '../../metadata/entries.ts';
import { GROUP_CONFIG_KIND } from '../../metadata/group-configs.ts';
import type { Replica } from '../../partition/replica.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { describeTopicConfig } from '../../metadata/topic-configs.ts';
import type { ForgottenEntries } from './archiver-interface.ts';
import { mergeCleanupDefaults } from './cleanup-defaults.ts';
import type { Catalog } from './format/catalog.ts';

/** The entries that a restore brings back too. The others describe brokers and the archive itself. */
const ENTRY_KINDS = ['user', 'quota', 'acl', GROUP_CONFIG_KIND];

interface ForgottenConfigs {
  readonly topic: Topic;
  readonly changes: Map<string, string>;
}

/**
 * Returns the changes after which `image` deletes no record that the newest catalog would keep.
 * Either of the two may be the newer one, so no change shortens a retention.
 */
export function findForgottenConfigs(
  { config }: { readonly config: BrokerConfig },
  image: MetadataImage,
  catalog: Catalog | undefined,
): ForgottenConfigs[] {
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

/**
 * Returns the change that gives `image`, which is that of the whole log of `replica`, the users,
 * ACLs, quotas and group configs of the catalog. It is empty if the log is the newer of the two.
 */
export function findForgottenEntries(
  { raft }: Replica,
  image: MetadataImage,
  catalog: Catalog | undefined,
): ForgottenEntries {
  const end = catalog?.metadataEnd;
  // As in an election, the last term decides, and then the length.
  const aheadBy =
    end &&
    (raft.termAt(raft.lastPosition)! - end.term || raft.lastPosition.nextOffset - end.offset);
  if (catalog === undefined || (aheadBy ?? 0) > 0) return { set: [], removed: [], isCertain: true };
  const set = ENTRY_KINDS.flatMap((kind) =>
    Array.from(catalog.image.entries(kind), ([key, value]) => ({ kind, key, value })),
  ).filter((entry) => !isUnchanged((kind) => image.entries(kind), entry));
  const removed = ENTRY_KINDS.flatMap((kind) =>
    Array.from(image.entries(kind).keys(), (key) => ({ kind, key })),
  ).filter(({ kind, key }) => !catalog.image.entries(kind).has(key));
  return { set, removed, isCertain: end !== undefined };
}
