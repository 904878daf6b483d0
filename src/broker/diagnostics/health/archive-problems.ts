/** The problems of archiving and of restores. */
import { countOf } from '../../../base/format-units.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { Reason } from './unhealthy-partitions.ts';
import type { ArchiveStatus } from '../../../api/archive-status.ts';
import {
  deletedTopicOf,
  hasArchive,
  isRestoring,
  restoreMarkOf,
  RESTORING,
} from '../../../metadata/archive-entries.ts';
import { undoCommandOf } from '../../../metadata/deleted-topics.ts';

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

/** A running restore is no fault, and must not hold up a rolling restart. */
export function stoppedRestoreReasons(image: MetadataImage): Reason[] {
  const [first, ...others] = image.topics.filter((topic) => isRestoring(image, topic));
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : ` and ${countOf(others.length, 'other topic')}`;
  const text = `The topic ${first.name}${more} cannot be read or written until the restore is complete, and no records have arrived for a while; if it has stopped, run it again.`;
  const [, sourceId = '', atMs] = restoreMarkOf(image, RESTORING, first.name)!.source.split('/');
  const isUndo = atMs === undefined && deletedTopicOf(image, sourceId)?.upload?.name === first.name;
  return [{ text, ...(isUndo && { command: undoCommandOf(sourceId) }) }];
}
