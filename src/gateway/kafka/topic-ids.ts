/** Helpers for requests that identify topics by id. */
import type { BrokerApi } from '../../api/broker-api.ts';
import type { Access } from '../../broker/access-control/authorizer-types.ts';
import { BrokerError } from '../../model/errors.ts';
import { uuid, type Uuid } from '../../model/ids.ts';

export const NO_ID = uuid('AAAAAAAAAAAAAAAAAAAAAA');

/**
 * The error for the id of a topic that was deleted or that this broker does not know yet. It makes
 * the client refresh its metadata.
 */
export function unknownTopicId(): BrokerError {
  return new BrokerError('UNKNOWN_TOPIC_ID');
}

/**
 * True if the topic's name must be hidden from this client. As in Kafka, topic ids are not secret,
 * but a client without Describe permission on a topic must not learn its name from the id.
 */
export function isNameHidden(topic: string, access: Access): boolean {
  return !access.allows('describe', { kind: 'topic', name: topic });
}

/**
 * Drops the message of an authorization error for a request by topic id, because it could reveal
 * the topic's name.
 */
export function withoutName(error: unknown, topic: string | undefined, access: Access): unknown {
  const isRejected =
    error instanceof BrokerError && error.errorName === 'TOPIC_AUTHORIZATION_FAILED';
  if (!isRejected || topic === undefined || !isNameHidden(topic, access)) return error;
  return new BrokerError(error.errorName);
}

/**
 * Looks up topic ids for responses that contain both the name and the id of each topic. A topic
 * gets `NO_ID` if it does not exist, or if the client lacks Describe permission on it.
 */
export async function topicIdsOf(
  topics: readonly { readonly topicName: string }[],
  broker: BrokerApi,
): Promise<(name: string) => Uuid> {
  const described = await broker.describeTopics([...new Set(topics.map((one) => one.topicName))]);
  const ids = new Map(described.map(({ name, topicId }) => [name, topicId]));
  return (name) => ids.get(name) ?? NO_ID;
}
