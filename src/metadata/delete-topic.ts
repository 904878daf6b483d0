import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import { existingTopic } from './topic-lookup.ts';
import type { MetadataImage } from './metadata-image.ts';
import { DONE, type MetadataRequestOf } from './controller-requests.ts';
import { entriesAfterDeletion } from './archive-entries.ts';
import { deletionRefusal } from './topic-protection.ts';

export function deleteTopic(
  image: MetadataImage,
  { name }: MetadataRequestOf<'delete-topic'>,
  { config }: MetadataContext,
): MetadataDecision {
  const topic = existingTopic(image, name);
  const refusal = deletionRefusal(image, topic, config);
  if (refusal !== undefined) throw refusal;
  const deleted = { kind: 'topic-deleted', topicId: topic.topicId } as const;
  const entries = entriesAfterDeletion(image, topic);
  if (entries.set.length + entries.removed.length === 0)
    return { response: DONE, records: [deleted] };
  return { response: DONE, records: [deleted, { kind: 'entries-changed', ...entries }] };
}
