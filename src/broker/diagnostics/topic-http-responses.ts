/**
 * Builds the responses of `/v1/topics?summary` and `/v1/topics/TOPIC`. A value is null if it is
 * unknown, or if the client may not see it.
 */
import type { BrokerApi, ConfigEntry, TopicDescription } from '../../api/broker-api.ts';
import type { TopicSummary } from '../../api/views/topics.ts';
import {
  partitionSizes,
  topicSizes,
  type TopicSize,
} from '../admin-operations/describe-topic-sizes.ts';
import { BrokerError } from '../../model/errors.ts';
import { protectionIn } from '../../model/protection.ts';
import { isOwnTopic } from '../../model/topic-partition.ts';

/**
 * The maximum number of topics whose sizes are requested one by one, which is the fallback for a
 * client that lacks permission to describe the cluster.
 */
const ASKED_BY_NAME_MAX = 50;

type Transactional = Pick<TopicSummary, 'hasTransactions'>;

export async function showTopicSummaries(broker: BrokerApi) {
  const topics = await broker.describeTopics();
  const sizes = await sizesOf(broker, topics);
  const summaries = topics.map(async (topic): Promise<TopicSummary> => {
    const { name, topicId = null, partitions } = topic;
    const configs = await orNothing(broker.describeTopicConfig(name));
    const size = sizes.get(name);
    // The size of a partition is unknown while it has no leader.
    const isKnown = size?.partitions === partitions.length;
    const valueOf = (config: string) => configs?.find((one) => one.name === config)?.value;
    const isKept = valueOf('cleanup.policy')?.includes('delete') === false;
    const limitOf = (config: string): number | null => {
      const value = valueOf(config);
      if (value === undefined) return null;
      return isKept ? -1 : Number(value);
    };
    return {
      name,
      topicId,
      isInternal: isOwnTopic(name),
      partitions: partitions.length,
      replicationFactor: Math.max(0, ...partitions.map(({ replicas }) => replicas.length)),
      ...healthOf(topic),
      isCompacted: isCompacted(configs),
      ...(protectionIn(configs) !== undefined && { isProtected: true }),
      ...transactionsIn([size]),
      records: isKnown ? size.records : null,
      written: isKnown ? size.written : null,
      sizeBytes: isKnown ? size.sizeBytes : null,
      retentionMs: limitOf('retention.ms'),
      retentionBytes: limitOf('retention.bytes'),
    };
  });
  return { topics: await Promise.all(summaries) };
}

export async function showTopic(broker: BrokerApi, name: string) {
  const [topic] = await broker.describeTopics([name]);
  if (topic === undefined || topic.error !== undefined) {
    const { name: errorName = 'UNKNOWN_TOPIC_OR_PARTITION', message } = topic?.error ?? {};
    throw new BrokerError(errorName as BrokerError['errorName'], message);
  }
  const [{ sizes, notAsked }, configs] = await Promise.all([
    partitionSizes(broker, name),
    orRefusal(broker.describeTopicConfig(name)),
  ]);
  const byPartition = new Map(sizes.map((size) => [size.partition, size]));
  const partitions = topic.partitions.map((one) => {
    const {
      startOffset = null,
      endOffset = null,
      sizeBytes = null,
      compaction = null,
    } = byPartition.get(one.partition) ?? {};
    return { ...one, startOffset, endOffset, sizeBytes, compaction };
  });
  return {
    name,
    topicId: topic.topicId,
    isInternal: isOwnTopic(name),
    partitions,
    isCompacted: isCompacted(configs.entries),
    ...transactionsIn(sizes),
    configs: configs.entries,
    configsRefusal: configs.refusal,
    notAsked,
  };
}

function isCompacted(configs: readonly ConfigEntry[] | null | undefined): boolean {
  const policy = configs?.find(({ name }) => name === 'cleanup.policy');
  return policy?.value.includes('compact') === true;
}

function transactionsIn(sizes: readonly (Transactional | undefined)[]): Transactional {
  return sizes.some((one) => one?.hasTransactions) ? { hasTransactions: true } : {};
}

function healthOf({ partitions }: TopicDescription) {
  const isBehind = ({ replicas, inSyncReplicas }: TopicDescription['partitions'][number]) =>
    replicas.some((replica) => !inSyncReplicas.includes(replica));
  return {
    withoutLeader: partitions.filter(({ leader }) => leader === undefined).length,
    underReplicated: partitions.filter(isBehind).length,
  };
}

async function sizesOf(
  broker: BrokerApi,
  topics: readonly TopicDescription[],
): Promise<ReadonlyMap<string, TopicSize>> {
  const all = await orNothing(topicSizes(broker));
  const byTopic = new Map<string, TopicSize>();
  for (const size of all?.sizes ?? (await sizesByName(broker, topics))) {
    const before = byTopic.get(size.topic);
    byTopic.set(size.topic, before === undefined ? size : sumOf(before, size));
  }
  return byTopic;
}

async function sizesByName(
  broker: BrokerApi,
  topics: readonly TopicDescription[],
): Promise<TopicSize[]> {
  const asked = topics.slice(0, ASKED_BY_NAME_MAX).map(async ({ name: topic }) => {
    const found = await orNothing(partitionSizes(broker, topic));
    return (found?.sizes ?? []).map((size) => {
      const { startOffset, endOffset, sizeBytes } = size;
      const records = endOffset - startOffset;
      return {
        topic,
        partitions: 1,
        records,
        written: endOffset,
        sizeBytes,
        ...transactionsIn([size]),
      };
    });
  });
  return (await Promise.all(asked)).flat();
}

function sumOf(a: TopicSize, b: TopicSize): TopicSize {
  return {
    topic: a.topic,
    partitions: a.partitions + b.partitions,
    records: a.records + b.records,
    written: a.written + b.written,
    sizeBytes: a.sizeBytes + b.sizeBytes,
    ...transactionsIn([a, b]),
  };
}

/** Returns undefined if the client lacks permission, or the topic has just been deleted. */
async function orNothing<T>(answer: Promise<T>): Promise<T | undefined> {
  return answer.catch((error: unknown) => {
    if (error instanceof BrokerError) return undefined;
    throw error;
  });
}

async function orRefusal(
  answer: Promise<ConfigEntry[]>,
): Promise<{ entries: readonly ConfigEntry[] | null; refusal: string | null }> {
  try {
    return { entries: await answer, refusal: null };
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    return { entries: null, refusal: error.message };
  }
}
