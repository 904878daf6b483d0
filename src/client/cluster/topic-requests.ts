/** The requests with which a client looks up topics, and creates missing ones. */
import type { TopicDescription } from '../../api/broker-api.ts';
import { BrokerError } from '../../model/errors.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import type { MainConnection } from './main-connection.ts';
import type { ApiName } from './request-observer.ts';
import { TopicCache } from './topic-cache.ts';

interface Requester extends MainConnection {
  request<T>(api: ApiName, call: (broker: FlotillaConnection) => Promise<T>): Promise<T>;
}

export function topicCacheOf(cluster: Requester): TopicCache {
  const { options } = cluster;
  const { platform } = options;
  return new TopicCache({
    clock: platform.realClock ?? platform.clock,
    maxAgeMs: options.metadataMaxAgeMs,
    describe: (names, options) =>
      cluster.request('Metadata', async (broker) =>
        requireTopicMetadata(await broker.describeTopics(names, options)),
      ),
    poll: async (names, options) =>
      requireTopicMetadata(
        (await cluster.currentConnection()?.describeTopics(names, options)) ?? [],
      ),
    createTopic: (name) =>
      cluster.request('CreateTopics', (broker) =>
        broker.createTopic({ name, isAutomatic: true }).then(() => {
          options.logger.warn('Created the topic, because it did not exist', { topic: name });
          return undefined;
        }, autoCreateDisabled),
      ),
  });
}

/**
 * UNKNOWN_TOPIC_OR_PARTITION in response to an automatic topic creation means that the brokers have
 * that feature disabled. The error is returned instead of thrown, because a retry would not help.
 */
function autoCreateDisabled(error: unknown): Error {
  if (error instanceof BrokerError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') {
    return toKafkaJSError(error);
  }
  throw error;
}

/**
 * Throws if the broker reported LEADER_NOT_AVAILABLE for any topic, which means that it cannot tell
 * whether the topic exists. The request then counts as failed, and repeated failures make the
 * client switch to another broker.
 */
export function requireTopicMetadata(topics: TopicDescription[]): TopicDescription[] {
  const unanswered = topics.find(({ error }) => error?.name === 'LEADER_NOT_AVAILABLE');
  if (unanswered === undefined) return topics;
  throw new BrokerError('LEADER_NOT_AVAILABLE', unanswered.error!.message);
}
