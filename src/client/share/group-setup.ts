/**
 * Configures the number of delivery attempts and the dead-letter topic of a worker's share group.
 * Without a dead-letter topic, the brokers drop failed jobs.
 */
import { deadLetterTopicConfigs } from '../../model/dead-letter-topic.ts';
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import { largestBatchOf } from '../admin/largest-batch.ts';
import { changeGroupConfigs, groupEntries } from '../admin/group-configs.ts';
import { createRequested } from '../admin/topics.ts';
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import type { MemberContext } from './context.ts';
import { reasonOf } from '../../model/problem.ts';

const TOPIC_NAME = 'errors.deadletterqueue.topic.name';
const ATTEMPTS = 'share.delivery.count.limit';
const ISOLATION = 'share.isolation.level';
const TOPIC_NAME_LENGTH_MAX = 249;

export async function setUpGroup(context: MemberContext): Promise<void> {
  const { cluster, groupId, deadLetterTopic, attempts } = context;
  if (deadLetterTopic === false && attempts === undefined) return;
  const read = groupEntries(cluster, groupId);
  const entries = await (attempts === undefined
    ? explained(groupId, 'read its configs', read)
    : read);
  const limit = entries.find(({ name }) => name === ATTEMPTS)?.value;
  if (attempts !== undefined && Number(limit) !== attempts) {
    await changeGroupConfigs(cluster, groupId, { [ATTEMPTS]: String(attempts) });
  }
  if (deadLetterTopic !== false) await setUpDeadLetters(context, deadLetterTopic, entries);
}

async function setUpDeadLetters(
  context: MemberContext,
  deadLetterTopic: string | undefined,
  entries: readonly GroupConfigEntry[],
): Promise<void> {
  const { cluster, groupId, topics, logger } = context;
  const present = entries.find(({ name }) => name === TOPIC_NAME)?.value || undefined;
  const topic = deadLetterTopic ?? present ?? usualTopicOf(groupId);
  if (topics.includes(topic)) {
    throw new KafkaJSNonRetriableError(
      `Group ${groupId} cannot subscribe to ${topic}: its own dead letters would come back to it.`,
    );
  }
  if (topic === present) return recreateIfDeleted(context, topic);
  const hasIsolation = entries.some(({ name, source }) => name === ISOLATION && source === 'group');
  const configs = {
    // A new share group defaults to read_committed, like all other consumers in this client.
    ...(present === undefined && !hasIsolation && { [ISOLATION]: 'read_committed' }),
    [TOPIC_NAME]: topic,
    'errors.deadletterqueue.copy.record.enable': 'true',
  };
  const change = () => changeGroupConfigs(cluster, groupId, configs);
  // Try to change the group configs before creating the dead-letter topic. That way, no unused
  // topic is left behind if a permission is missing or the topic name is forbidden.
  if (await explained(groupId, 'change its configs', lacksTopic(change()))) {
    await explained(groupId, `create the topic ${topic}`, createTopic(context, topic));
    await explained(groupId, 'change its configs', change());
  }
  logger.info('The group has a topic for dead letters now', { groupId, topic });
}

async function createTopic({ cluster, topics }: MemberContext, topic: string): Promise<void> {
  const configs = deadLetterTopicConfigs(await largestBatchOf(cluster, topics));
  await createRequested(cluster, [{ name: topic, partitionCount: 1, configs }], false);
}

/**
 * Re-creates the dead-letter topic if it was deleted. If that fails, the worker starts anyway,
 * because the topic might be managed by an administrator. Dead letters then stay pending until the
 * topic exists.
 */
async function recreateIfDeleted(context: MemberContext, topic: string): Promise<void> {
  const { cluster, logger, groupId } = context;
  const [found] = await cluster.request('Metadata', (broker) => broker.describeTopics([topic]));
  if (found?.error?.name !== 'UNKNOWN_TOPIC_OR_PARTITION') return;
  await createTopic(context, topic).catch((error: unknown) =>
    logger.warn(`The topic for dead letters is missing: ${String(error)}`, { groupId, topic }),
  );
}

function usualTopicOf(groupId: string): string {
  return `dlq.${groupId.replace(/[^\w.-]/g, '_')}`.slice(0, TOPIC_NAME_LENGTH_MAX);
}

/**
 * True if the config change failed because the dead-letter topic does not exist. Kafka has a single
 * error code for all invalid configs, so only the message identifies this case.
 */
async function lacksTopic(change: Promise<void>): Promise<boolean> {
  try {
    await change;
    return false;
  } catch (error) {
    if (reasonOf(error) === 'no-dead-letter-topic') return true;
    throw error;
  }
}

async function explained<T>(groupId: string, step: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    const { message, retriable } = error as Error & { retriable?: boolean };
    if (retriable === true || error instanceof KafkaJSNumberOfRetriesExceeded) throw error;
    throw new KafkaJSNonRetriableError(
      `To set up dead letters for group ${groupId}, the client must ${step}, and could not: ${message} If an administrator sets them up, or you want none, set deadLetterTopic: false.`,
      { cause: error },
    );
  }
}
