/**
 * A group's retry topics. There is one per delay, so that no record waits behind one with a longer
 * delay.
 */
import { sizeConfigFor } from '../../../model/dead-letter-topic.ts';
import { largestBatchOf } from '../../admin/largest-batch.ts';
import { createTopics, listTopics } from '../../admin/topics.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { KafkaJSNonRetriableError } from '../../errors.ts';
import { parkedTopicOf } from './retry-headers.ts';

const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1000],
] as const;
/**
 * A retry topic retains records for its delay plus this long, because the group may be offline for
 * a while.
 */
const AWAY_MS_MAX = 30 * 86_400_000;
/** The configs of a dead-letter topic. */
const APPEND_ONLY = { 'cleanup.policy': 'delete', 'retention.ms': '-1' };

/**
 * Returns the name of the group's retry topic for this delay, such as `kitchen.retry.5s`. Equal
 * delays give the same name, regardless of the unit in which they were written.
 */
export function retryTopicOf(groupId: string, delayMs: number): string {
  const [unit, unitMs] = UNITS.find(([, ms]) => delayMs > 0 && delayMs % ms === 0) ?? ['ms', 1];
  return `${groupId}.retry.${delayMs / unitMs}${unit}`;
}

export interface WantedTopics {
  readonly groupId: string;
  readonly delaysMs: readonly number[];
  readonly parkIn: string;
}

/**
 * Creates any of the group's retry topics and its dead letter topic that do not exist yet. Returns
 * the names of all of the group's retry topics, including those for delays that are no longer
 * configured.
 */
export async function openRetryTopics(
  cluster: Cluster,
  wanted: WantedTopics,
  sources: readonly string[],
): Promise<string[]> {
  const { groupId, delaysMs, parkIn } = wanted;
  const existing = new Set(await listTopics(cluster));
  const retries = new Map(delaysMs.map((ms) => [retryTopicOf(groupId, ms), ms]));
  const isComplete = [...retries.keys(), parkIn].every((name) => existing.has(name));
  const sourceBytesMax = isComplete ? undefined : await largestBatchOf(cluster, sources);
  const create = (topic: string, config: Record<string, string | number>): Promise<void> =>
    createTopic(cluster, topic, { ...config, ...sizeConfigFor(sourceBytesMax) });
  for (const [name, ms] of retries) {
    if (!existing.has(name)) await create(name, { 'retention.ms': ms + AWAY_MS_MAX });
  }
  if (!existing.has(parkIn)) await create(parkIn, APPEND_ONLY);
  else if (parkIn !== parkedTopicOf(groupId)) await stopCompaction(cluster, parkIn);
  const prefix = `${groupId}.retry.`;
  const isOwn = (name: string): boolean =>
    name.startsWith(prefix) && /^\d+(?:ms|s|m|h|d)$/.test(name.slice(prefix.length));
  return [...new Set([...retries.keys(), ...[...existing].filter(isOwn)])];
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

async function createTopic(
  cluster: Cluster,
  topic: string,
  configs: Readonly<Record<string, string | number>>,
): Promise<void> {
  try {
    const configEntries = Object.entries(configs).map(([name, value]) => ({
      name,
      value: String(value),
    }));
    await createTopics(cluster, { topics: [{ topic, configEntries }] });
  } catch (error) {
    const { message, retriable } = error as Error & { retriable?: boolean };
    if (retriable === true) throw error;
    throw new KafkaJSNonRetriableError(
      `retryLater needs the topic ${topic}, which could not be created: ${message}`,
      { cause: error },
    );
  }
}
