/**
 * Writes the new addresses of a cluster's brokers into the directory of a stopped broker. This is
 * needed when all brokers have moved, because none of them could learn the addresses from another.
 */
import type { NodeId } from '../model/ids.ts';
import type { Disk } from '../platform/disk.ts';
import { replaceFile } from './disk/checksummed-binary-file.ts';
import {
  checkVoter,
  encodeMeta,
  META_PROPERTIES,
  readMetaProperties,
  type MetaContact,
  type MetaProperties,
} from './meta-properties.ts';

/**
 * Updates `meta.properties` with the broker addresses in `places`. Brokers that are not listed keep
 * their addresses.
 */
export async function writeAddresses(
  disk: Disk,
  directory: string,
  places: readonly MetaContact[],
): Promise<MetaProperties> {
  for (const place of places) checkVoter(place);
  const before = await readMetaProperties(disk, directory);
  const { voters, others = [] } = before;
  const isIn = (list: readonly MetaContact[], id: NodeId): boolean =>
    list.some(({ nodeId }) => nodeId === id);
  const meta = {
    ...before,
    voters: voters.map((voter) => ({
      ...voter,
      ...places.find(({ nodeId }) => nodeId === voter.nodeId),
    })),
    others: [...others.filter(({ nodeId }) => !isIn(places, nodeId)), ...places].filter(
      ({ nodeId }) => !isIn(voters, nodeId),
    ),
  };
  await replaceFile(disk, directory, META_PROPERTIES, encodeMeta(meta));
  return meta;
}
