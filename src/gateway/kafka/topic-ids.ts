/** Topics that clients name by their ids. */
import type { BrokerApi } from '../../broker/api.ts';
import type { Access } from '../../broker/guard/access.ts';
import { BrokerError } from '../../model/errors.ts';
import { uuid, type Uuid } from '../../model/ids.ts';

export const NO_ID = uuid('AAAAAAAAAAAAAAAAAAAAAA');

/**
 * For a topic that was deleted or that this broker has not heard of yet. The client then asks for the metadata again.
 */
export function unknownTopicId(): BrokerError {
  return new BrokerError('UNKNOWN_TOPIC_ID');
}

/** Ids are no secret, as in Kafka. But who may not see a topic does not learn its name from one. */
export function isNameHidden(topic: string, access: Access): boolean {
  return !access.allows('describe', { kind: 'topic', name: topic });
}

/** The refusal of a request that has the id of a topic: it may name the topic. */
export function withoutName(error: unknown, topic: string | undefined, access: Access): unknown {
  const isRefused =
    error instanceof BrokerError && error.errorName === 'TOPIC_AUTHORIZATION_FAILED';
  if (!isRefused || topic === undefined || !isNameHidden(topic, access)) return error;
  return new BrokerError(error.errorName);
}

/** For answers that have both name and id. A topic that is not there, or that the client may not see, has the id of none. */
export async function topicIdsOf(
  topics: readonly { readonly topicName: string }[],
  broker: BrokerApi,
): Promise<(name: string) => Uuid> {
  const described = await broker.describeTopics([...new Set(topics.map((one) => one.topicName))]);
  const ids = new Map(described.map(({ name, topicId }) => [name, topicId]));
  return (name) => ids.get(name) ?? NO_ID;
}
