/** Decides what a consumer without `retryLater` does about its group's retry topics. */
import { BrokerError } from '../../../model/errors.ts';
import { retryDelayOf, retryTopicOf } from '../../../model/retry-topic.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { decompressBatch } from '../../codecs/batch-compression.ts';
import { retryFactsIn } from '../../dead-letters/formats.ts';
import { recordsOf } from '../../dead-letters/scan-partition-records.ts';
import { KafkaJSNonRetriableError } from '../../errors.ts';
import type { ConsumerConfig } from '../../types/consumer.ts';
import type { ConsumerContext } from '../consumer-context.ts';
import type { RunConfig } from '../each-batch-invoker.ts';
import type { SubscribedTopics } from '../subscribed-topics.ts';
import { parkedTopicOf } from './retry-headers.ts';
import type { WantedTopics } from './retry-topics.ts';

export interface Consumer {
  readonly context: ConsumerContext;
  readonly config: ConsumerConfig;
  readonly run: RunConfig;
  readonly topics: SubscribedTopics;
}

/** `existing` names all topics. Rejects if the consumer would leave retries unhandled for good. */
export async function takeOverRetries(
  { context, run, topics }: Consumer,
  groupId: string,
  existing: readonly string[],
): Promise<WantedTopics | undefined> {
  const parkIn = parkedTopicOf(groupId);
  // Other frameworks name their retry topics alike, but have neither of these.
  if (!existing.includes(retryTopicOf(groupId, 0)) && !existing.includes(parkIn)) return undefined;
  // A retry has its original offset, so a program that stores offsets itself would move them back.
  const { eachMessage, eachTurn, autoCommit = true, topicRun } = run;
  if ((eachMessage || eachTurn) && autoCommit && !topicRun?.startOffsets)
    return { groupId, delaysMs: [], parkIn };
  await refuseWaitingRetries(context.cluster, groupId, topics, existing);
  return undefined;
}

async function refuseWaitingRetries(
  cluster: Cluster,
  groupId: string,
  subscribed: SubscribedTopics,
  existing: readonly string[],
): Promise<void> {
  const mayHoldOwn = (name: string): boolean => {
    const delayMs = retryDelayOf(groupId, name);
    if (delayMs === undefined) return false;
    const sources = [undefined, ...subscribed.sources];
    return sources.some((source) => name === retryTopicOf(groupId, delayMs, source));
  };
  const counts = await cluster.topics.countPartitions(existing.filter(mayHoldOwn));
  const partitions = [...counts].flatMap(([topic, length]) =>
    Array.from({ length }, (_, partition) => ({ topic, partition })),
  );
  if (partitions.length === 0) return;
  const { offsets } = await cluster.request('OffsetFetch', (broker) =>
    broker.group<'fetch-offsets'>({ kind: 'fetch-offsets', groupId, partitions }),
  );
  for (const { topic, partition, offset } of offsets) {
    if (!(await hasRetries(cluster, { topic, partition }, offset, subscribed))) continue;
    throw new KafkaJSNonRetriableError(
      `Retries of group ${groupId} wait in ${topic}, and a consumer with startAt, eachBatch, stream() or autoCommit: false cannot run them. Let a consumer without those finish them first, or delete that topic to drop them.`,
    );
  }
}

/** The group's other members may read other topics, whose retries are not this consumer's concern. */
function hasRetries(
  cluster: Cluster,
  tp: TopicPartition,
  from: number | undefined,
  subscribed: SubscribedTopics,
): Promise<boolean> {
  const decompress = (batch: Uint8Array) =>
    decompressBatch(batch, cluster.options.platform.toBytes);
  return cluster.request('Fetch', async (broker) => {
    try {
      for await (const record of recordsOf(broker, tp, { from, decompress })) {
        const facts = retryFactsIn(record);
        if (facts !== undefined && subscribed.covers(facts.topic)) return true;
      }
    } catch (error) {
      // Like every other consumer, this one leaves out a retry topic that it may not read.
      if (!(error instanceof BrokerError) || error.errorName !== 'TOPIC_AUTHORIZATION_FAILED')
        throw error;
    }
    return false;
  });
}
