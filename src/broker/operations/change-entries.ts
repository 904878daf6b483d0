/** Changes of users, quotas and the configs of groups. They are decided on the broker that was asked, from the entries that it knows. */
import { entriesBefore, type EntriesChange } from '../../metadata/entries.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { AnsweringBroker } from './answering-broker.ts';
import { untilTaken } from './until-taken.ts';

/** When it resolves, this broker knows of the change, unless the metadata has lost its leader. */
export async function changeEntries(
  {
    image,
    changeEntriesFrom,
    caughtUp,
  }: Pick<AnsweringBroker, 'image' | 'changeEntriesFrom' | 'caughtUp'>,
  decide: (image: Pick<MetadataImage, 'entries'>) => EntriesChange,
): Promise<void> {
  await untilTaken('Others change the same users, quotas or configs', caughtUp, () => {
    const decided = decide(image());
    const before = entriesBefore((kind) => image().entries(kind), decided);
    return changeEntriesFrom(decided, before);
  });
}
