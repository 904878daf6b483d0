/** Creates and repairs a group's retry topics and its dead-letter topic. */
import { sizeConfigFor } from '../../../model/dead-letter-topic.ts';
import { retryDelayOf, retryTopicOf } from '../../../model/retry-topic.ts';
import { largestBatchOf } from '../../admin/largest-batch.ts';
import { createTopics, listTopics } from '../../admin/topics.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { KafkaJSNonRetriableError } from '../../errors.ts';
import { ReadableDelays } from './readable-delays.ts';
import { parkedTopicOf } from './retry-headers.ts';

/** The brokers delete a retry once the group has finished it. */
const NO_RETENTION = { 'retention.ms': '-1' };
/** The configs of a dead-letter topic. */
const APPEND_ONLY = { 'cleanup.policy': 'delete', ...NO_RETENTION };

export interface WantedTopics {
  readonly groupId: string;
  /** Empty if the consumer only reads the retry topics that exist. */
  readonly delaysMs: readonly number[];
  readonly parkIn: string;
}

/**
 * Creates any of the group's retry topics and its dead-letter topic that do not exist yet. Returns
 * the configured delays, and those of the group's other retry topics that this client may read.
 */
export async function openRetryTopics(
  cluster: Cluster,
  wanted: WantedTopics,
  sources: readonly string[],
): Promise<ReadableDelays> {
  const { groupId, delaysMs, parkIn } = wanted;
  const existing = await listTopics(cluster);
  const found = [...delaysMs, ...existing.flatMap((name) => retryDelayOf(groupId, name) ?? [])];
  if (delaysMs.length === 0) return readable(cluster, wanted, found);
  const isMissing = (name: string): boolean => !existing.includes(name);
  // Retried dead letters have a topic without a delay, so that they wait behind no other retry.
  const immediate = retryTopicOf(groupId, 0);
  const needed = new Set([...delaysMs.map((ms) => retryTopicOf(groupId, ms)), parkIn]);
  const isComplete = ![...needed, immediate].some(isMissing);
  const bytesMax = isComplete ? undefined : await largestBatchOf(cluster, sources);
  for (const name of needed) if (isMissing(name)) await create(cluster, wanted, name, bytesMax);
  if (!isMissing(parkIn) && parkIn !== parkedTopicOf(groupId)) {
    await stopCompaction(cluster, parkIn);
  }
  if (isMissing(immediate) && !needed.has(immediate)) {
    // The application may have permissions only for the topics of its own delays.
    await create(cluster, wanted, immediate, bytesMax).then(
      () => found.push(0),
      () => undefined,
    );
  }
  return readable(cluster, wanted, found);
}

async function readable(
  cluster: Cluster,
  { groupId, delaysMs }: WantedTopics,
  found: readonly number[],
): Promise<ReadableDelays> {
  const optional = [...new Set(found)].filter((ms) => !delaysMs.includes(ms));
  const delays = new ReadableDelays(cluster, groupId, delaysMs, optional);
  await delays.check();
  return delays;
}

/**
 * Makes one of the group's topics accept a record of `bytes` from `source`: creates the topic if it
 * is missing, and raises its size limit if that is too low. Returns false if neither was the case.
 */
export async function repairTopic(
  cluster: Cluster,
  wanted: WantedTopics,
  { topic, source, bytes }: { topic: string; source: string; bytes: number },
): Promise<boolean> {
  const bytesMax = Math.max(bytes, (await largestBatchOf(cluster, [source])) ?? 0);
  const deleted = await cluster.topics.findDeleted([topic]);
  if (deleted.length > 0) return create(cluster, wanted, topic, bytesMax).then(() => true);
  const changes = sizeConfigFor(bytesMax);
  const limit = (await largestBatchOf(cluster, [topic])) ?? Infinity;
  if (limit >= Number(changes['max.message.bytes'])) return false;
  await cluster.request('AlterConfigs', (broker) => broker.alterTopicConfig(topic, changes));
  return true;
}

/**
 * Older consumers create a compacted dead-letter topic. If groups share it, compaction keeps only
 * one group's dead letter for each record.
 */
async function stopCompaction(cluster: Cluster, topic: string): Promise<void> {
  const entries = await cluster
    .request('DescribeConfigs', (broker) => broker.describeTopicConfig(topic), { retry: false })
    .catch(() => []);
  const policy = entries.find(({ name }) => name === 'cleanup.policy')?.value ?? '';
  if (!policy.includes('compact')) return;
  const changes = policy.includes('delete') ? { 'cleanup.policy': 'delete' } : APPEND_ONLY;
  const { logger } = cluster.options;
  try {
    await cluster.request('AlterConfigs', (broker) => broker.alterTopicConfig(topic, changes));
    logger.info('Turned off compaction of the dead-letter topic', { topic });
  } catch (error) {
    logger.warn(
      `${topic} is compacted, so groups that share it can lose dead letters. Set its cleanup.policy to delete and its retention.ms to -1.`,
      { error: String(error) },
    );
  }
}

async function create(
  cluster: Cluster,
  { groupId }: WantedTopics,
  topic: string,
  bytesMax: number | undefined,
): Promise<void> {
  const delayMs = retryDelayOf(groupId, topic);
  const retention = delayMs === undefined ? APPEND_ONLY : NO_RETENTION;
  const configs = { ...retention, ...sizeConfigFor(bytesMax) };
  try {
    const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }));
    await createTopics(cluster, { topics: [{ topic, configEntries }] });
  } catch (error) {
    const { message, retriable, type } = error as Error & { retriable?: boolean; type?: string };
    if (retriable === true) throw error;
    // A refused creation is an aggregate error, which has no type.
    const step = type === 'TOPIC_AUTHORIZATION_FAILED' ? 'described' : 'created';
    throw new KafkaJSNonRetriableError(
      `The group needs the topic ${topic}, which could not be ${step}: ${message}`,
      { cause: error },
    );
  }
}
