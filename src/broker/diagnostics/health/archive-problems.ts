import { hasArchive } from '../../../metadata/archive-owner-and-restore-status.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import type { NodeId } from '../../../model/branded-id-and-offset-types.ts';
import type { Reason } from './unhealthy-partitions.ts';
import type { ArchiveStatus } from '../../../api/archive-status.ts';

/**
 * Lists the brokers' problems with the archive. `archives` has the status of each broker that
 * responded, which is undefined if the broker does not use the archive.
 */
export function archiveReasons(
  archives: ReadonlyMap<NodeId, ArchiveStatus | undefined>,
  image: MetadataImage,
): Reason[] {
  const isNeeded =
    [...archives.values()].some((status) => status !== undefined) ||
    (hasArchive(image) &&
      image.topics.some(({ configs }) => /true/i.test(configs.get('remote.storage.enable') ?? '')));
  if (!isNeeded) return [];
  return [...archives]
    .toSorted(([a], [b]) => a - b)
    .flatMap(([nodeId, status]) => {
      if (status === undefined) {
        return {
          text: `Broker ${nodeId} does not use the archive; set remote.storage.url on every broker.`,
        };
      }
      const { problem } = status;
      return problem === undefined ? [] : { ...problem, text: `Broker ${nodeId} ${problem.text}.` };
    });
}
