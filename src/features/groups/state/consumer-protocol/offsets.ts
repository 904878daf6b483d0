/** Checks whether a member of a consumer group may commit or fetch offsets. */
import { BrokerError } from '../../../../model/errors.ts';
import type { CommitOffsetsRequest, FetchOffsetsRequest } from '../../../../api/group/requests.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group-state.ts';
import type { ConsumerImage } from './consumer-image.ts';
import { keyOf } from './partition-set.ts';

/**
 * Checks the member epoch of an offset commit. The heartbeat response that gives the member a new
 * epoch may still be in flight. So an older epoch is accepted for partitions that the member has
 * owned since that epoch (KIP-1251).
 */
export function checkConsumerCommit(
  group: ConsumerGroup,
  request: Omit<CommitOffsetsRequest, 'kind'>,
  isInTransaction: boolean,
): ConsumerMember {
  const { generationId, offsets } = request;
  const member = group.existingMember(request);
  if (request.predatesEpochs && !member.isClassic) {
    throw new BrokerError(
      'UNSUPPORTED_VERSION',
      'A member with the new consumer protocol needs OffsetCommit 9 or later.',
    );
  }
  const { epoch, assigned, revoking } = member.progress;
  if (generationId === epoch && !member.isAway) return member;
  const hasHadAll = offsets.every(({ topic, partition }) => {
    const topicId = group.cluster.topic(topic)?.topicId;
    const key = topicId && keyOf(topicId, partition);
    const grantEpoch = key && (assigned.get(key) ?? revoking.get(key));
    return grantEpoch !== undefined && grantEpoch <= generationId;
  });
  if (generationId < epoch && hasHadAll) return member;
  // Transactional producers and classic members do not understand STALE_MEMBER_EPOCH.
  throw new BrokerError(
    member.isClassic || isInTransaction ? 'ILLEGAL_GENERATION' : 'STALE_MEMBER_EPOCH',
  );
}

/**
 * Checks the member epoch in an OffsetFetch request. `image` is the group state that has been
 * replayed from the log. It is recent enough for this check, because a member is told its new epoch
 * only after `image` contains that epoch.
 */
export function checkConsumerFetch(
  image: ConsumerImage,
  { groupId, memberId, generationId }: FetchOffsetsRequest,
): void {
  const progress = image.get('progress', groupId, memberId);
  if (progress === undefined) throw new BrokerError('UNKNOWN_MEMBER_ID');
  if (generationId === undefined || generationId === progress.epoch) return;
  const isClassic = image.get('profile', groupId, memberId)?.classicProtocols !== undefined;
  throw new BrokerError(isClassic ? 'ILLEGAL_GENERATION' : 'STALE_MEMBER_EPOCH');
}
