/** ShareGroupHeartbeat v1 (KIP-932). */
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

export const shareGroupHeartbeat: Handler<'ShareGroupHeartbeat'> = async (
  { clientId, body },
  { broker, client },
) => {
  const { groupId, memberId } = body;
  try {
    const { memberEpoch, heartbeatIntervalMs, assignment } = await broker.own.share({
      kind: 'heartbeat',
      groupId,
      memberId,
      memberEpoch: body.memberEpoch,
      topics: body.subscribedTopicNames ?? undefined,
      rackId: body.rackId ?? undefined,
      clientId: clientId ?? '',
      clientHost: `/${client.host}`,
    });
    return {
      errorCode: NO_ERROR,
      memberId,
      memberEpoch,
      heartbeatIntervalMs: memberEpoch < 0 ? 0 : heartbeatIntervalMs,
      assignment: assignment === undefined ? null : { topicPartitions: assignment },
    };
  } catch (error) {
    return { ...kafkaError(error), memberEpoch: 0, heartbeatIntervalMs: 0 };
  }
};
