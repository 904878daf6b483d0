/**
 * ConsumerGroupHeartbeat v0-1 (KIP-848). In v0, the coordinator generates the id of a member that
 * has none.
 */
import type { ConsumerHeartbeatRequest } from '../../../api/group/requests.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { KafkaRequest } from '../../../protocol/kafka/frames.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

const UNCHANGED = -1;

export const consumerGroupHeartbeat: Handler<'ConsumerGroupHeartbeat'> = async (request, at) => {
  try {
    if (request.body.groupId === '') {
      throw new BrokerError('INVALID_REQUEST', 'The request has no group id.');
    }
    if (request.version >= 1 && request.body.memberId === '') {
      throw new BrokerError('INVALID_REQUEST', 'The request has no member id.');
    }
    const { memberId, memberEpoch, heartbeatIntervalMs, assignment } = await at.broker.own.group(
      heartbeatOf(request, at),
      { signal: at.gone },
    );
    return {
      errorCode: NO_ERROR,
      memberId,
      memberEpoch,
      heartbeatIntervalMs,
      assignment: assignment === undefined ? null : { topicPartitions: assignment },
    };
  } catch (error) {
    return { ...kafkaError(error), memberEpoch: 0, heartbeatIntervalMs: 0 };
  }
};

function heartbeatOf(
  { clientId, body }: KafkaRequest<'ConsumerGroupHeartbeat'>,
  { client }: CallContext,
): ConsumerHeartbeatRequest {
  const { groupId, memberId, memberEpoch, instanceId, rackId, rebalanceTimeoutMs } = body;
  const { subscribedTopicNames: topics, subscribedTopicRegex: regex } = body;
  const { serverAssignor: assignor, topicPartitions: owned } = body;
  return {
    kind: 'consumer-heartbeat',
    groupId,
    memberId,
    memberEpoch,
    clientId: clientId ?? '',
    clientHost: `/${client.host}`,
    ...(instanceId !== null && { groupInstanceId: instanceId }),
    ...(rackId !== null && { rackId }),
    ...(rebalanceTimeoutMs !== UNCHANGED && { rebalanceTimeoutMs }),
    ...(topics !== null && { topics }),
    ...(regex !== null && { regex }),
    ...(assignor !== null && { assignor }),
    ...(owned !== null && { owned }),
  };
}
