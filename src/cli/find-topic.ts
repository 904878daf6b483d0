import { shellOperand } from '../base/shell-quoting.ts';
import type { BrokerApi, TopicDescription } from '../api/broker-api.ts';
import { nearestName } from '../base/nearest-name.ts';
import { BrokerError, type ErrorName } from '../model/errors.ts';
import { topicNameFault, type TopicPartition } from '../model/topic-partition.ts';
import { CliError } from './cli-error.ts';
import { isBrokerError } from './connect/retry-rules.ts';
import { partitionsIn } from '../api/views/unavailable-partitions.ts';
import { leaderlessIn } from '../record/keyless-partition.ts';
import { withNext, type ErrorDetail } from '../model/problem.ts';

/**
 * This error has its own class so that the CLI can recognize it and suggest a topic with a similar
 * name.
 */
export class UnknownTopic extends BrokerError {
  readonly topic: string;

  constructor(topic: string, detail: ErrorDetail) {
    super('UNKNOWN_TOPIC_OR_PARTITION', detail);
    this.topic = topic;
  }
}

/**
 * Returns the topic with all its partitions. A missing topic or `partition` throws a BrokerError,
 * so that the caller can retry for a topic that was only just created.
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
  if (error?.name === 'UNKNOWN_TOPIC_OR_PARTITION') throw new UnknownTopic(name, error);
  if (error !== undefined) throw new BrokerError(error.name as ErrorName, error);
  if (partition !== undefined && !partitions.some((one) => one.partition === partition)) {
    throw new BrokerError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      withNext(
        `Topic "${name}" has no partition ${partition}`,
        `list its partitions with: npx flotilla topic describe ${shellOperand(name)}`,
      ),
    );
  }
  return topic;
}

/**
 * Sends a request about one partition. If the partition is unknown, throws the same helpful error
 * as `findTopic`.
 */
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

/**
 * Suggests the closest existing topic, instead of offering to create one with the misspelled name.
 */
export async function suggestTopic(
  broker: BrokerApi,
  { topic, reason }: UnknownTopic,
): Promise<CliError | undefined> {
  if (reason === 'topic-deleted') return undefined;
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

export function unavailableIn({ name, partitions }: TopicDescription): TopicPartition[] {
  return partitionsIn(name, leaderlessIn(partitions));
}
