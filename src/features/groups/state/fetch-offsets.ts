import { keyLimitOf } from '../../../api/group/codec-fields.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { GroupImage } from './group-image.ts';
import { checkConsumerFetch } from './consumer-protocol/offsets.ts';
import type {
  CommittedOffset,
  GroupRequestOf,
  GroupResponseOf,
} from '../../../api/group/requests.ts';
import { checkKeyLimits } from './key-limits.ts';
import { checkGroupId } from './validate-requests.ts';

/**
 * Reads offsets from the committed group state (`image`), so an offset commit that is still
 * replicating is not visible. Runs on the leader, after it has confirmed its leadership and
 * replayed everything before its term.
 */
export function fetchOffsets(
  image: GroupImage,
  request: GroupRequestOf<'fetch-offsets'>,
): GroupResponseOf<'fetch-offsets'> {
  const { groupId, partitions } = request;
  checkGroupId(groupId);
  checkMember(image, request);
  checkKeyLimits(image, request);
  const wanted = partitions ?? [...image.offsetsOf(groupId)];
  const offsets = wanted.map(({ topic, partition }): CommittedOffset => {
    const recorded = image.offset(groupId, topic, partition) ?? { offset: undefined, metadata: '' };
    const committed = shown({ topic, partition, ...recorded });
    const isUnstable = image.pending.at({ groupId, topic, partition }).length > 0;
    return isUnstable ? { ...committed, isUnstable } : committed;
  });
  return { kind: 'fetch-offsets', offsets };
}

function shown(committed: CommittedOffset): CommittedOffset {
  const { topic, partition, offset, leaderEpoch, metadata } = committed;
  const position = { topic, partition, offset, metadata, ...keyLimitOf(committed) };
  return leaderEpoch === undefined ? position : { ...position, leaderEpoch };
}

/**
 * Rejects a request from an unknown or stale member. `image` contains only the committed group
 * state. That is enough for this check, because members learn of a new generation only after it is
 * committed.
 */
function checkMember(image: GroupImage, request: GroupRequestOf<'fetch-offsets'>): void {
  const { groupId, memberId, generationId } = request;
  if (!memberId) return;
  if (image.consumers.has(groupId)) return checkConsumerFetch(image.consumers, request);
  const generation = image.generation(groupId);
  if (!generation?.members.some((member) => member.memberId === memberId)) {
    throw new BrokerError('UNKNOWN_MEMBER_ID');
  }
  if (generationId !== undefined && generationId !== generation.generationId) {
    throw new BrokerError('ILLEGAL_GENERATION');
  }
}
