import { shellOperand } from '../base/shell-word.ts';
import type { BrokerApi, TopicDescription } from '../broker/api.ts';
import { nearestName } from '../config/nearest-name.ts';
import { BrokerError, type ErrorName } from '../model/errors.ts';
import { topicNameFault, type TopicPartition } from '../model/topic-partition.ts';
import { CliError } from './cli-error.ts';
import { isBrokerError } from './connect/cluster-client.ts';

/** Has its own class, so that the user can be told of a topic with a similar name. */
export class UnknownTopic extends BrokerError {
  readonly topic: string;

  constructor(topic: string, message: string) {
    super('UNKNOWN_TOPIC_OR_PARTITION', message);
    this.topic = topic;
  }
}

/**
 * Returns the topic with all its partitions. Throws if it lacks `partition`. If something is missing, the error is the
 * broker's own, so that the caller can wait for a topic that was created just now.
 */
export async function findTopic(
  broker: BrokerApi,
  name: string,
  partition?: number,
): Promise<TopicDescription> {
  const fault = topicNameFault(name);
  if (fault !== undefined) {
    throw new CliError(`The topic name ${fault}.`, 'list the topics with: npx flotilla topic list');
  }
  const [topic] = await broker.describeTopics([name]);
  if (topic === undefined) throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION');
  const { error, partitions } = topic;
  if (error?.name === 'UNKNOWN_TOPIC_OR_PARTITION') throw new UnknownTopic(name, error.message);
  if (error !== undefined) throw new BrokerError(error.name as ErrorName, error.message);
  if (partition !== undefined && !partitions.some((one) => one.partition === partition)) {
    throw new BrokerError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `Topic "${name}" has no partition ${partition}; list its partitions with: npx flotilla topic describe ${shellOperand(name)}`,
    );
  }
  return topic;
}

/** Asks about one partition. If the broker does not know it, the error says what to do, as that of `findTopic` does. */
export async function askPartition<T>(
  broker: BrokerApi,
  { topic, partition }: TopicPartition,
  ask: () => Promise<T>,
): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    const isUnknown = isBrokerError(error) && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION';
    if (isUnknown) await findTopic(broker, topic, partition);
    throw error;
  }
}

/** What was probably meant, instead of an offer to make a topic of the misspelt name. */
export async function meantTopic(
  broker: BrokerApi,
  { topic }: UnknownTopic,
): Promise<CliError | undefined> {
  const names = (await broker.describeTopics()).map(({ name }) => name);
  const nearest = nearestName(
    topic,
    names.filter((name) => !name.startsWith('__')),
  );
  if (nearest === undefined) return undefined;
  return new CliError(
    `There is no topic "${topic}"; the nearest name is ${nearest}.`,
    'list the topics with: npx flotilla topic list',
  );
}
