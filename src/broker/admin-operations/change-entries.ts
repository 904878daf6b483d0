/**
 * Changes to users, quotas and group configs, which are stored as key-value entries in the
 * metadata. The broker that receives the request computes the change from its own copy of those
 * entries.
 */
import { entriesBefore, type EntriesChange } from '../../metadata/entries.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { OperationContext } from './operation-context.ts';
import { retryUntilAccepted } from './optimistic-retry.ts';

/**
 * Applies the change that `decide` computes, and recomputes it if another client changed the same
 * entries first. When this resolves, the change is visible on this broker, unless the metadata
 * partition has lost its leader.
 */
export async function changeEntries(
  {
    image,
    changeEntriesFrom,
    caughtUp,
  }: Pick<OperationContext, 'image' | 'changeEntriesFrom' | 'caughtUp'>,
  decide: (image: Pick<MetadataImage, 'entries'>) => EntriesChange,
): Promise<void> {
  await retryUntilAccepted(
    'Other clients are changing the same users, quotas or configs',
    caughtUp,
    () => {
      const decided = decide(image());
      const before = entriesBefore((kind) => image().entries(kind), decided);
      return changeEntriesFrom(decided, before);
    },
  );
}
