/**
 * Lets a restore bring back a topic's offsets while the group's members are running. A member that
 * fetched its offset too early would start over, and repeat everything that the group had finished.
 */
import { restoreMarkOf, RESTORING } from '../../metadata/archive-entries.ts';
import { BrokerError } from '../../model/errors.ts';
import { handleRequest, isInRestore } from './handle-request.ts';

export const handleWithRestores: typeof handleRequest = async (
  shard,
  request,
  modules,
  options,
) => {
  if (request.kind === 'fetch-offsets') {
    // The error holds up the member's other topics too, so it ends as soon as the offsets are set.
    // An offset of 0 proves nothing, because the coordinator commits it for new partitions.
    const missing = request.partitions?.find(
      (tp) =>
        isInRestore(tp, modules.metadata.image) &&
        !restoreMarkOf(modules.metadata.image, RESTORING, tp.topic)!.hasOffsets &&
        !shard.image.offset(request.groupId, tp.topic, tp.partition)?.offset,
    );
    if (missing !== undefined) {
      await shard.leadership.confirmActive();
      throw new BrokerError(
        'COORDINATOR_LOAD_IN_PROGRESS',
        `The topic ${missing.topic} is being restored, and so are its offsets; if the restore was interrupted, run it again.`,
      );
    }
  }
  return handleRequest(shard, request, modules, options);
};
