/** Gives a group a topic for its dead letters. Without one, the brokers drop a record that is rejected or out of attempts. */
import { changeGroupConfigs, groupEntries } from '../admin/group-configs.ts';
import { createTopics } from '../admin/topics.ts';
import { typeOf } from '../consumer/error-type.ts';
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import type { MemberContext } from './context.ts';

const TOPIC_NAME = 'errors.deadletterqueue.topic.name';
const ISOLATION = 'share.isolation.level';
const TOPIC_NAME_LENGTH_MAX = 249;
const TOPIC_CONFIGS = [
  { name: 'errors.deadletterqueue.group.enable', value: 'true' },
  // Somebody has to look at them, however long that takes.
  { name: 'retention.ms', value: '-1' },
  // Otherwise the topic would refuse the letters of a broker whose clock is ahead.
  { name: 'message.timestamp.type', value: 'LogAppendTime' },
];

export async function setUpDeadLetters(context: MemberContext): Promise<void> {
  const { cluster, groupId, deadLetterTopic, topics, logger } = context;
  if (deadLetterTopic === false) return;
  const entries = await explained(groupId, 'read its configs', groupEntries(cluster, groupId));
  const present = entries.find(({ name }) => name === TOPIC_NAME)?.value || undefined;
  const topic = deadLetterTopic ?? present ?? usualTopicOf(groupId);
  if (topics.includes(topic)) {
    throw new KafkaJSNonRetriableError(
      `Group ${groupId} cannot subscribe to ${topic}: its own dead letters would come back to it.`,
    );
  }
  if (topic === present) return;
  const hasIsolation = entries.some(({ name, source }) => name === ISOLATION && source === 'group');
  const configs = {
    // Like every reader of this client, a new queue should not see aborted transactions.
    ...(present === undefined && !hasIsolation && { [ISOLATION]: 'read_committed' }),
    [TOPIC_NAME]: topic,
    'errors.deadletterqueue.copy.record.enable': 'true',
  };
  const change = () => changeGroupConfigs(cluster, groupId, configs);
  // The configs come first, so that a missing right or a forbidden name leaves no topic behind.
  if (await explained(groupId, 'change its configs', lacksTopic(change()))) {
    const wanted = [{ topic, numPartitions: 1, configEntries: TOPIC_CONFIGS }];
    await explained(
      groupId,
      `create the topic ${topic}`,
      createTopics(cluster, { topics: wanted, waitForLeaders: false }),
    );
    await explained(groupId, 'change its configs', change());
  }
  logger.info('The group has a topic for dead letters now', { groupId, topic });
}

function usualTopicOf(groupId: string): string {
  return `dlq.${groupId.replace(/[^\w.-]/g, '_')}`.slice(0, TOPIC_NAME_LENGTH_MAX);
}

/** Kafka has one error code for all faults of a config, so only the text tells this one from the others. */
async function lacksTopic(change: Promise<void>): Promise<boolean> {
  try {
    await change;
    return false;
  } catch (error) {
    if (typeOf(error) === 'INVALID_CONFIG' && /There is no topic/.test(String(error))) return true;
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
