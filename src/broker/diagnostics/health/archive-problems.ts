/** The problems of archiving and of restores. */
import { countOf } from '../../../base/format-units.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { ArchiveStatus, ArchiveProblem } from '../../../api/archive-status.ts';
import {
  deletedTopicOf,
  hasArchive,
  isRestoring,
  restoreMarkOf,
  RESTORING,
} from '../../../metadata/archive-entries.ts';
import { undoCommandOf } from '../../../metadata/deleted-topics.ts';
import type { HealthProblem } from '../../../api/broker-api.ts';
import { brokerSubject } from '../../../model/problem.ts';

const NOT_USED: ArchiveProblem = {
  text: 'does not use the archive; set remote.storage.url on every broker',
};

/**
 * Lists the brokers' problems with the archive. `archives` has the status of each broker that
 * responded, which is undefined if the broker does not use the archive.
 */
export function archiveReasons(
  archives: ReadonlyMap<NodeId, ArchiveStatus | undefined>,
  image: MetadataImage,
): HealthProblem[] {
  const isNeeded =
    [...archives.values()].some((status) => status !== undefined) ||
    (hasArchive(image) &&
      image.topics.some(({ configs }) => /true/i.test(configs.get('remote.storage.enable') ?? '')));
  if (!isNeeded) return [];
  return [...archives]
    .toSorted(([a], [b]) => a - b)
    .flatMap(([nodeId, status]): HealthProblem | [] => {
      const problem = status === undefined ? NOT_USED : status.problem;
      if (problem === undefined) return [];
      // A broker reports only its worst problem, so one outage passes through several of them.
      const { text, command: next } = problem;
      return {
        kind: 'archive',
        subject: brokerSubject(nodeId),
        text: `Broker ${nodeId} ${text}.`,
        ...(next && { next }),
      };
    });
}

/** A running restore is no fault, and must not hold up a rolling restart. */
export function stoppedRestoreReasons(image: MetadataImage): HealthProblem[] {
  const [first, ...others] = image.topics.filter((topic) => isRestoring(image, topic));
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : ` and ${countOf(others.length, 'other topic')}`;
  const text = `The topic ${first.name}${more} cannot be read or written until the restore is complete, and no records have arrived for a while; if it has stopped, run it again.`;
  const [, sourceId = '', atMs] = restoreMarkOf(image, RESTORING, first.name)!.source.split('/');
  const isUndo = atMs === undefined && deletedTopicOf(image, sourceId)?.upload?.name === first.name;
  return [
    {
      kind: 'restore-stopped',
      subject: `topic ${first.name}`,
      text,
      ...(isUndo && { next: undoCommandOf(sourceId) }),
    },
  ];
}
