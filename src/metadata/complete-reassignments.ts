import type { Uuid } from '../model/ids.ts';
import type { MetadataDecision } from './controller-handler-types.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { ReachedTarget } from './membership-requests.ts';
import { DONE, type MetadataRequestOf } from './controller-requests.ts';

/**
 * Completes the moves that partition leaders report as finished. A report that does not match the
 * move's current target is ignored, and the leader checks again once it has newer metadata.
 */
export function completeMoves(
  image: MetadataImage,
  { reached }: MetadataRequestOf<'complete-moves'>,
): MetadataDecision {
  const arrived = new Map<Uuid, Set<number>>();
  for (const one of reached) {
    if (!isTarget(image, one)) continue;
    const partitions = arrived.get(one.topicId) ?? new Set();
    arrived.set(one.topicId, partitions.add(one.partition));
  }
  if (arrived.size === 0) return { response: DONE, records: [] };
  const topics = Array.from(arrived, ([topicId, partitions]) => {
    return { topicId, partitions: [...partitions] };
  });
  return { response: DONE, records: [{ kind: 'moves-completed', topics }] };
}

function isTarget(image: MetadataImage, reached: ReachedTarget): boolean {
  const move = image.move(reached.topicId, reached.partition);
  if (move?.round !== reached.round || move.target.length !== reached.replicas.length) return false;
  return move.target.every(({ nodeId }) => reached.replicas.includes(nodeId));
}
