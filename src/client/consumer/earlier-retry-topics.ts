/** A consumer without `retryLater` still runs the retries that its group's earlier ones have left. */
import { retryDelayOf, retryTopicOf } from '../../model/retry-topic.ts';
import { requireTopicMetadata } from '../cluster/topic-requests.ts';
import type { ConsumerConfig } from '../types/consumer.ts';
import type { ConsumerContext } from './consumer-context.ts';
import type { RunConfig } from './each-batch-invoker.ts';
import type { WantedTopics } from './retries/retry-topics.ts';
import type { SubscribedTopics } from './subscribed-topics.ts';

interface Consumer {
  readonly context: ConsumerContext;
  readonly config: ConsumerConfig;
  readonly run: RunConfig;
  readonly topics: SubscribedTopics;
}

/** Returns topics without delays, to which nothing is moved, or undefined if there are none to read. */
export async function earlierRetryTopics({
  context,
  config: { groupId },
  run: { eachMessage, eachTurn, autoCommit = true, topicRun },
  topics,
}: Consumer): Promise<WantedTopics | undefined> {
  // A retry has its original offset, so a program that stores offsets itself would move them back.
  if (!groupId || !(eachMessage || eachTurn) || !autoCommit || topicRun?.startOffsets)
    return undefined;
  // A broker runs thousands of consumers, none of which had `retryLater`, and a listing is costly.
  if (context.platform.embedded) return undefined;
  const isRetryTopic = (name: string): boolean => retryDelayOf(groupId, name) !== undefined;
  if (topics.named.some(isRetryTopic)) return undefined;
  const listed = await context.cluster.request('Metadata', async (broker) =>
    requireTopicMetadata(await broker.describeTopics(undefined, { only: [] })),
  );
  const names = listed.map(({ name }) => name);
  const parkIn = `${groupId}.parked`;
  // Other frameworks name their retry topics alike, but have neither of these.
  const areOwn = names.includes(retryTopicOf(groupId, 0)) || names.includes(parkIn);
  return areOwn && names.some(isRetryTopic) ? { groupId, delaysMs: [], parkIn } : undefined;
}
