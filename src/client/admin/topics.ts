import { mapConcurrently } from '../../base/map-concurrently.ts';
import type { CreateTopicRequest, TopicDescription } from '../../api/broker-api.ts';
import { sleep } from '../../platform/timers.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { partitionMetadata, topicError } from '../cluster/topic-cache.ts';
import { typeOf } from '../consumer/kafka-error-name.ts';
import {
  KafkaJSAggregateError,
  KafkaJSCreateTopicError,
  KafkaJSNonRetriableError,
  KafkaJSNotImplemented,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
  KafkaJSTimeout,
} from '../errors.ts';
import { optionalDuration, optionalNumber, wholeNumber } from '../parse-numbers.ts';
import type { Admin, ITopicConfig, ITopicMetadata } from '../types/admin.ts';
import { checkNames, configsOf, distinctNames } from './validate-arguments.ts';

const TIMEOUT_MS = 5000;
const POLL_MS = 100;
/** Enough time for every broker to learn of a new topic. */
const PROPAGATION_MS = 100;
const CONCURRENT_CHANGES_MAX = 100;

export async function listTopics(cluster: Cluster): Promise<string[]> {
  return (await cluster.topics.listAll()).map(({ name }) => name);
}

/**
 * Returns false if the only failures are topics that already exist. Any other failure throws an
 * aggregate error with one error per failed topic.
 */
export async function createTopics(
  cluster: Cluster,
  request: Parameters<Admin['createTopics']>[0],
): Promise<boolean> {
  const { topics, validateOnly = false, waitForLeaders = true } = request;
  const timeoutMs = optionalDuration(request, 'timeout', TIMEOUT_MS);
  if (!Array.isArray(topics)) throw new KafkaJSNonRetriableError('The topics must be an array.');
  const names = topics.map(({ topic }) => topic);
  checkNames('topic', names);
  const requests = topics.map((topic) => toRequest(topic, validateOnly));
  return createRequested(cluster, requests, waitForLeaders && !validateOnly, timeoutMs);
}

/** For the client's own topics too, so that the light build needs no code for an admin's arguments. */
export async function createRequested(
  cluster: Cluster,
  requests: readonly CreateTopicRequest[],
  waitsForLeaders: boolean,
  timeoutMs = TIMEOUT_MS,
): Promise<boolean> {
  const errors: KafkaJSCreateTopicError[] = [];
  for (const one of requests) {
    try {
      await cluster.request('CreateTopics', (broker) => broker.createTopic(one));
    } catch (error) {
      if (!(error instanceof KafkaJSProtocolError)) throw error;
      errors.push(new KafkaJSCreateTopicError(error, one.name));
    }
  }
  if (errors.length > 0) {
    if (errors.every(({ type }) => type === 'TOPIC_ALREADY_EXISTS')) return false;
    const sentences = errors.map(({ message }) => message).join(' ');
    throw new KafkaJSAggregateError(`Topic creation errors: ${sentences}`, errors);
  }
  const names = requests.map(({ name }) => name);
  if (waitsForLeaders) await awaitLeaders(cluster, names, timeoutMs);
  return true;
}

export async function deleteTopics(cluster: Cluster, topics: string[]): Promise<void> {
  await changeEach(cluster, distinctNames('topic', topics), (topic) =>
    cluster.request('DeleteTopics', (broker) => broker.deleteTopic(topic)),
  );
}

/** True if a request has used up its retries on a topic that does not exist. */
export function isStillUnknown(error: unknown): boolean {
  return (
    error instanceof KafkaJSNumberOfRetriesExceeded &&
    typeOf(error.cause) === 'UNKNOWN_TOPIC_OR_PARTITION'
  );
}

/**
 * As in one Kafka request, a rejected topic does not stop the others, and missing topics use up
 * their retries together. Throws the first rejection.
 */
async function changeEach(
  cluster: Cluster,
  topics: readonly string[],
  change: (topic: string, index: number) => Promise<unknown>,
): Promise<void> {
  const errors = await mapConcurrently(topics, CONCURRENT_CHANGES_MAX, async (topic, index) => {
    try {
      await change(topic, index);
      return undefined;
    } catch (error) {
      if (error instanceof KafkaJSProtocolError || isStillUnknown(error)) return error as Error;
      throw error;
    } finally {
      cluster.topics.forget(topic);
    }
  });
  const rejection = errors.find((error) => error !== undefined);
  if (rejection) throw rejection;
}

export async function createPartitions(
  cluster: Cluster,
  { topicPartitions, validateOnly = false }: Parameters<Admin['createPartitions']>[0],
): Promise<boolean> {
  if (!Array.isArray(topicPartitions) || topicPartitions.length === 0) {
    throw new KafkaJSNonRetriableError('topicPartitions must be a non-empty array.');
  }
  const names = topicPartitions.map(({ topic }) => topic);
  checkNames('topic', names);
  if (validateOnly)
    throw new KafkaJSNotImplemented('validateOnly is not supported for adding partitions.');
  if (topicPartitions.some(({ assignments }) => assignments && assignments.length > 0)) {
    throw new KafkaJSNotImplemented('The cluster assigns the replicas itself; remove assignments.');
  }
  const counts = topicPartitions.map(({ count }) => wholeNumber('number of partitions', count, 1));
  await changeEach(cluster, names, async (topic, index) => {
    await cluster.request('CreatePartitions', (broker) =>
      broker.addPartitions(topic, counts[index]!),
    );
  });
  return true;
}

/** Describes all topics if none is given. */
export async function fetchTopicMetadata(
  cluster: Cluster,
  given?: string[],
): Promise<{ topics: ITopicMetadata[] }> {
  const names = distinctNames('topic', given ?? []);
  const wanted = names.length === 0 ? undefined : names;
  const ask = (): Promise<TopicDescription[]> =>
    cluster.request('Metadata', async (broker) => {
      const topics = await broker.describeTopics(wanted);
      const unsure = topics.find(
        ({ error }) => error && error.name !== 'UNKNOWN_TOPIC_OR_PARTITION',
      );
      if (unsure) throw topicError(unsure.error!);
      return topics;
    });
  let found = await ask();
  // A new topic may not have reached this broker yet. Retry only once, because applications use
  // this call to find out whether they must create a topic, and should not wait for all retries.
  if (found.some(({ error }) => error)) {
    await sleep(cluster.options.platform.clock, PROPAGATION_MS);
    found = await ask();
  }
  const unknown = found.find(({ error }) => error);
  if (unknown) throw topicError(unknown.error!);
  return {
    topics: found.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(partitionMetadata),
    })),
  };
}

export async function describeCluster(cluster: Cluster): ReturnType<Admin['describeCluster']> {
  const found = await cluster.request('Metadata', (broker) => broker.describeCluster());
  return {
    brokers: found.brokers.map(({ nodeId, host, httpPort }) => ({ nodeId, host, port: httpPort })),
    controller: found.controller ?? null,
    clusterId: found.clusterId,
  };
}

function toRequest(topic: ITopicConfig, validateOnly: boolean): CreateTopicRequest {
  const { configEntries, replicaAssignment } = topic;
  const numPartitions = optionalNumber(topic, 'numPartitions', -1, -1);
  const replicationFactor = optionalNumber(topic, 'replicationFactor', -1, -1);
  if (replicaAssignment && replicaAssignment.length > 0) {
    throw new KafkaJSNotImplemented(
      'The cluster assigns the replicas itself; set numPartitions and replicationFactor instead.',
    );
  }
  const given = configEntries && Object.entries(configsOf(topic.topic, configEntries));
  const configs =
    given &&
    Object.fromEntries(
      given.flatMap(([name, value]) => (value === null ? [] : [[name, value] as const])),
    );
  return {
    name: topic.topic,
    validateOnly,
    ...(numPartitions >= 0 && { partitionCount: numPartitions }),
    ...(replicationFactor >= 0 && { replicationFactor }),
    ...(configs && { configs }),
  };
}

async function awaitLeaders(cluster: Cluster, names: string[], timeoutMs: number): Promise<void> {
  const { clock } = cluster.options.platform;
  const startedAt = clock.monotonic();
  for (;;) {
    const topics = await cluster.request('Metadata', (broker) => broker.describeTopics(names));
    for (const { error } of topics) {
      if (error?.name !== 'TOPIC_AUTHORIZATION_FAILED') continue;
      throw topicError({ ...error, message: `The topics exist. ${error.message}` });
    }
    const areLed = topics.every(
      ({ error, partitions }) =>
        !error && partitions.length > 0 && partitions.every(({ leader }) => leader !== undefined),
    );
    if (areLed) return;
    if (clock.monotonic() - startedAt >= timeoutMs) {
      throw new KafkaJSTimeout('The topics exist, but not every partition has a leader yet.');
    }
    await sleep(clock, POLL_MS);
  }
}
