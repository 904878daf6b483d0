/** Creates and repairs a group's retry topics and its dead-letter topic. */
import { sizeConfigFor } from '../../../model/dead-letter-topic.ts';
import { retryDelayOf, retryTopicOf } from '../../../model/retry-topic.ts';
import { largestBatchOf } from '../../admin/largest-batch.ts';
import { createRequested, listTopics } from '../../admin/topics.ts';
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

interface OpenTopics {
  /** The configured delays, and those of the group's other retry topics that this client may read. */
  readonly delays: ReadableDelays;
  /** True if compaction may remove a dead letter for another group's with the same key. */
  readonly mayCompact: boolean;
}

/** Creates any of the group's retry topics and its dead-letter topic that do not exist yet. */
export async function openRetryTopics(
  cluster: Cluster,
  wanted: WantedTopics,
  sources: readonly string[],
): Promise<OpenTopics> {
  const { groupId, delaysMs, parkIn } = wanted;
  const existing = await listTopics(cluster);
  const found = [...delaysMs, ...existing.flatMap((name) => retryDelayOf(groupId, name) ?? [])];
  if (delaysMs.length === 0)
    return { delays: await readable(cluster, wanted, found), mayCompact: false };
  const isMissing = (name: string): boolean => !existing.includes(name);
  // Retried dead letters have a topic without a delay, so that they wait behind no other retry.
  const immediate = retryTopicOf(groupId, 0);
  const needed = new Set([...delaysMs.map((ms) => retryTopicOf(groupId, ms)), parkIn]);
  const isComplete = ![...needed, immediate].some(isMissing);
  const bytesMax = isComplete ? undefined : await largestBatchOf(cluster, sources);
  for (const name of needed) if (isMissing(name)) await create(cluster, wanted, name, bytesMax);
  const mayBeShared = !isMissing(parkIn) && parkIn !== parkedTopicOf(groupId);
  const mayCompact = mayBeShared && !(await stopCompaction(cluster, parkIn));
  if (isMissing(immediate) && !needed.has(immediate)) {
    // The application may have permissions only for the topics of its own delays.
    await create(cluster, wanted, immediate, bytesMax).then(
      () => found.push(0),
      () => undefined,
    );
  }
  return { delays: await readable(cluster, wanted, found), mayCompact };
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
 * one group's dead letter for each record. Resolves with false if the topic may still be compacted.
 */
async function stopCompaction(cluster: Cluster, topic: string): Promise<boolean> {
  try {
    const entries = await cluster.request(
      'DescribeConfigs',
      (broker) => broker.describeTopicConfig(topic),
      { retry: false },
    );
    const policy = entries.find(({ name }) => name === 'cleanup.policy')?.value ?? '';
    if (!policy.includes('compact')) return true;
    const changes = policy.includes('delete') ? { 'cleanup.policy': 'delete' } : APPEND_ONLY;
    await cluster.request('AlterConfigs', (broker) => broker.alterTopicConfig(topic, changes));
    cluster.options.logger.info('Turned off compaction of the dead-letter topic', { topic });
    return true;
  } catch {
    return false;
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
    await createRequested(cluster, [{ name: topic, configs }], true);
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
