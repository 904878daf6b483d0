/** Helpers shared by ConsumerGroupDescribe and ShareGroupDescribe. */
import type { Access } from '../../broker/access-control/authorizer-types.ts';
import type { AssignedTopic } from '../../api/group/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import { operationsOn } from './authorized-operations.ts';
import { kafkaError } from './error-codes.ts';

export function undescribed(groupId: string, error: unknown) {
  const nothing = { groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '' };
  return { ...kafkaError(error), groupId, ...nothing, members: [] };
}

export function assignmentOf(topics: readonly AssignedTopic[]) {
  return { topicPartitions: topics.map((one) => ({ ...one, topicName: one.topic })) };
}

/**
 * Throws if the client lacks Describe permission on one of the group's topics. As in Kafka, such a
 * client cannot describe the group at all.
 */
export function rejectHidden({ hasHiddenTopics }: { readonly hasHiddenTopics?: true }): void {
  if (hasHiddenTopics !== true) return;
  throw new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    'The group reads a topic that the client is not authorized to describe.',
  );
}

export function operationsIf(isWanted: boolean, name: string, access: Access) {
  return isWanted ? { authorizedOperations: operationsOn({ kind: 'group', name }, access) } : {};
}

/**
 * Calls `ask` once per distinct group id, a few at a time, because a request may contain many ids
 * and duplicates.
 */
export async function forEachGroup<Answer>(
  groupIds: readonly string[],
  ask: (groupId: string) => Promise<Answer>,
): Promise<Answer[]> {
  const ids = [...new Set(groupIds)];
  const responses: Answer[] = [];
  for (let first = 0; first < ids.length; first += CONCURRENT_REQUESTS_MAX) {
    responses.push(
      ...(await Promise.all(ids.slice(first, first + CONCURRENT_REQUESTS_MAX).map(ask))),
    );
  }
  return responses;
}

const CONCURRENT_REQUESTS_MAX = 32;
