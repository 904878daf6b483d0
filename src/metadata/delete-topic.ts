import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import { existingTopic } from './topic-lookup.ts';
import type { MetadataImage } from './metadata-image.ts';
import { DONE, type MetadataRequestOf } from './controller-requests.ts';
import { closureOf, entriesAfterDeletion, type ArchivedDeletion } from './deleted-topics.ts';
import type { Topic } from './entities.ts';
import { deletionRefusal } from './topic-protection.ts';
import { BrokerError } from '../model/errors.ts';

export function deleteTopic(
  image: MetadataImage,
  { name, topicId, archived }: MetadataRequestOf<'delete-topic'>,
  { config }: MetadataContext,
): MetadataDecision {
  const topic = existingTopic(image, name, topicId);
  if (archived !== undefined) requireUnchanged(image, topic, archived);
  const refusal = deletionRefusal(image, topic, config);
  if (refusal !== undefined) throw refusal;
  const deleted = { kind: 'topic-deleted', topicId: topic.topicId } as const;
  const entries = entriesAfterDeletion(image, topic, archived);
  if (entries.set.length + entries.removed.length === 0)
    return { response: DONE, records: [deleted] };
  return { response: DONE, records: [deleted, { kind: 'entries-changed', ...entries }] };
}

/** The last upload counts only if it was of this topic, and no record can have followed it. */
function requireUnchanged(
  image: MetadataImage,
  { name, topicId }: Topic,
  archived: ArchivedDeletion,
): void {
  if (archived.topicId !== topicId) {
    throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', `The topic ${name} was already deleted.`);
  }
  if (archived.token === undefined || archived.token === closureOf(image, topicId)?.token) return;
  throw new BrokerError(
    'REQUEST_TIMED_OUT',
    `The deletion of ${name} took too long, so the topic was reopened; try again.`,
  );
}
