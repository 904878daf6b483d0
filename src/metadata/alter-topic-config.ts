import { checkCleanup } from './cleanup-policy.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import { existingTopic } from './topic-lookup.ts';
import type { MetadataImage } from './metadata-image.ts';
import { DONE, OUTDATED, type MetadataRequestOf } from './controller-requests.ts';
import { isManagedByStreams, rejectChangeOfStreams } from './durable-stream-topics.ts';
import { checkTopicConfigs, topicConfigOf } from './topic-configs.ts';
import { checkTiering } from './tiered-storage-config.ts';
import { changeRefusal } from './topic-protection.ts';

/**
 * Applies all of the config changes, or none if any is rejected. A change that sets a config to its
 * current value is not written to the metadata log.
 */
export function alterTopicConfig(
  image: MetadataImage,
  request: MetadataRequestOf<'alter-topic-config'>,
  { config }: MetadataContext,
): MetadataDecision {
  const topic = existingTopic(image, request.name, request.topicId);
  const { before } = request;
  if (before !== undefined && !areSame(before, topic.configs)) {
    return { response: OUTDATED, records: [] };
  }
  const wanted = checkTopicConfigs(new Map(Object.entries(request.changes)), config);
  checkCleanup(topic.configs, wanted, config);
  checkTiering({ image, before: topic.configs }, wanted, config);
  const changes = new Map(
    [...wanted].filter(([name, value]) => (topic.configs.get(name) ?? null) !== value),
  );
  if (changes.has('cleanup.policy') && isManagedByStreams(topic)) {
    // AlterConfigs resets every config that it does not name, which need not change the policy.
    const policy = changes.get('cleanup.policy');
    const after = new Map(policy == null ? [] : [['cleanup.policy', policy]]);
    const [from, to] = [topic.configs, after].map(
      (one) => topicConfigOf(one, config).cleanupPolicy,
    );
    if (String(from) !== String(to)) rejectChangeOfStreams(topic, 'cleanup.policy');
    // Keep the stored policy, because other brokers may have another default.
    changes.delete('cleanup.policy');
  }
  const refusal = changeRefusal(topic, changes, config);
  if (refusal !== undefined) throw refusal;
  if (changes.size === 0) return { response: DONE, records: [] };
  const { topicId } = topic;
  return { response: DONE, records: [{ kind: 'topic-config-changed', topicId, changes }] };
}

function areSame(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  return a.size === b.size && [...a].every(([name, value]) => b.get(name) === value);
}
