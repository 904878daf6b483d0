/** A consumer without `retryLater` still runs the retries that its group's earlier ones have left. */
import { retryDelayOf } from '../../model/retry-topic.ts';
import { requireTopicMetadata } from '../cluster/topic-requests.ts';
import type { WantedTopics } from './retries/retry-topics.ts';
import type { Consumer } from './retries/waiting-retries.ts';

/** An option of `flotilla consume`, which only passes through a group and replaces no consumer. */
export const LEAVES_RETRIES = Symbol();

/** Returns topics without delays, to which nothing is moved, or undefined if there are none to read. */
export async function earlierRetryTopics(consumer: Consumer): Promise<WantedTopics | undefined> {
  const { context, run, topics } = consumer;
  const { groupId } = consumer.config;
  // A broker runs thousands of consumers, none of which had `retryLater`, and a listing is costly.
  if (!groupId || LEAVES_RETRIES in run || context.platform.embedded) return undefined;
  const isRetryTopic = (name: string): boolean => retryDelayOf(groupId, name) !== undefined;
  if (topics.named.some(isRetryTopic)) return undefined;
  const listed = await context.cluster.request('Metadata', async (broker) =>
    requireTopicMetadata(await broker.describeTopics(undefined, { only: [] })),
  );
  const names = listed.map(({ name }) => name);
  if (!names.some(isRetryTopic)) return undefined;
  return (await import('./lazy-features.ts')).takeOverRetries(consumer, groupId, names);
}
