/**
 * Metadata v0-13: the brokers, and the partition leaders as far as this broker knows. A requested
 * topic that does not exist is created if auto.create.topics.enable is set and the client allows it
 * (v4+). The response then waits for the topic's leaders.
 */
import type { TopicDescription } from '../../../api/broker-api.ts';
import { BrokerError, ERRORS } from '../../../model/errors.ts';
import { type NodeId, type Uuid } from '../../../model/ids.ts';
import { isOwnTopic } from '../../../model/topic-partition.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import { CLOSE } from '../../websocket-close-codes.ts';
import { operationsOn } from '../authorized-operations.ts';
import { controllerIdOf, kafkaNodes, type KafkaNode } from '../advertised-brokers.ts';
import { Disconnect, type CallContext, type Handler } from '../handler-types.ts';
import { errorNamed, NO_ERROR } from '../error-codes.ts';
import { lostNodes } from '../librdkafka-workaround.ts';
import { oneLeaderFor } from '../kafkajs-workaround.ts';
import { isNameHidden, NO_ID } from '../topic-ids.ts';
import { describedPartition } from '../partition-metadata-responses.ts';

type TopicDraft = ResponseDraft<'Metadata'>['topics'][number];

export const metadata: Handler<'Metadata'> = async (request, at) => {
  const { version, body } = request;
  const requested = version === 0 && body.topics?.length === 0 ? null : body.topics;
  const mayCreate = at.autoCreatesTopics && body.allowAutoTopicCreation;
  const cluster = await at.broker.describeCluster();
  const nodes = kafkaNodes(cluster, at.nodeOf);
  // This broker knows nothing of the cluster yet, so the client should ask another one.
  if (nodes.length === 0) {
    throw new Disconnect('this broker has not found its cluster yet', CLOSE.tryAgainLater);
  }
  const { seesOneLeader, failsOnLeaderlessPartition } = at.workarounds;
  const leader = seesOneLeader && oneLeaderFor(request.clientId, { cluster, nodes }, at.broker);
  const hasErrors = leader === undefined && !failsOnLeaderlessPartition;
  const naming = { nodes, leader, hasErrors };
  const topics =
    requested === null
      ? (await at.broker.describeTopics()).map((topic) => topicOf(topic, naming))
      : await requestedTopics(requested, { version, at, naming, mayCreate });
  const operationsOf = (name: string): Partial<TopicDraft> =>
    body.includeTopicAuthorizedOperations
      ? { topicAuthorizedOperations: operationsOn({ kind: 'topic', name }, at.access) }
      : {};
  return {
    brokers: [...nodes, ...lostNodes(cluster, at)],
    clusterId: cluster.clusterId,
    controllerId: controllerIdOf(cluster, nodes),
    topics: topics.map((topic) => ({ ...topic, ...operationsOf(topic.name ?? '') })),
    ...(body.includeClusterAuthorizedOperations
      ? { clusterAuthorizedOperations: operationsOn({ kind: 'cluster' }, at.access) }
      : {}),
  };
};

interface RequestContext {
  readonly version: number;
  readonly at: CallContext;
  readonly naming: LeaderNaming;
  readonly mayCreate: boolean;
}

async function requestedTopics(
  requested: NonNullable<RequestBody<'Metadata'>['topics']>,
  { version, at, naming, mayCreate }: RequestContext,
): Promise<TopicDraft[]> {
  // A topic is requested by id if its name is null. The Java client sends an empty name instead of
  // null, so an empty name with an id counts too.
  const isById = requested.map(
    ({ name, topicId }) => name === null || (name === '' && topicId !== NO_ID),
  );
  const names = requested.map(({ name, topicId }, index) =>
    isById[index] ? at.broker.own.topicName(topicId) : name!,
  );
  const known = names.filter((name) => name !== undefined);
  const described = new Map((await at.broker.describeTopics(known)).map((one) => [one.name, one]));
  if (mayCreate) await createMissing(described, at);
  return requested.map(({ topicId }, index) => {
    const name = names[index];
    if (name === undefined) return unknownId(topicId, version);
    const topic = topicOf(described.get(name)!, naming);
    if (!isById[index] || !isNameHidden(name, at.access)) return topic;
    return { ...unknownId(topicId, version), errorCode: topic.errorCode };
  });
}

/**
 * Auto-creates the topics that do not exist, up to a limit per request. Each one's entry in
 * `topics` is replaced with the new topic's description, or with the error if the creation fails.
 */
async function createMissing(
  topics: Map<string, TopicDescription>,
  at: CallContext,
): Promise<void> {
  const missing = [...topics.values()]
    .filter(({ error }) => error?.name === 'UNKNOWN_TOPIC_OR_PARTITION')
    .slice(0, at.limits.autoCreatedTopicsMax);
  await Promise.all(missing.map(({ name }) => create(name, at, topics)));
}

async function create(
  name: string,
  { broker }: CallContext,
  topics: Map<string, TopicDescription>,
): Promise<void> {
  try {
    await broker.createTopic({ name });
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    const { errorName, message } = error;
    if (errorName !== 'TOPIC_ALREADY_EXISTS') {
      topics.set(name, { name, error: { name: errorName, message }, partitions: [] });
      return;
    }
  }
  const [created] = await broker.describeTopics([name]);
  topics.set(name, created!);
}

interface LeaderNaming {
  readonly nodes: readonly KafkaNode[];
  /**
   * If set, the broker to report as the leader of every partition. This is a workaround for kafkajs
   * (kafkajs-workaround.ts).
   */
  readonly leader: NodeId | undefined;
  /** If true, a partition without a leader is reported with an error code. */
  readonly hasErrors: boolean;
}

function topicOf(topic: TopicDescription, { nodes, leader, hasErrors }: LeaderNaming): TopicDraft {
  const { name, topicId = NO_ID, error, partitions } = topic;
  return {
    errorCode: error === undefined ? NO_ERROR : errorNamed(error).code,
    name,
    topicId,
    isInternal: isOwnTopic(name),
    partitions: partitions.map((partition) => ({
      ...describedPartition(partition, nodes),
      ...(leader === undefined ? {} : { leaderId: leader }),
      ...(hasErrors ? {} : { errorCode: NO_ERROR }),
    })),
  };
}

/**
 * Builds the response entry for an unknown topic id. The topic name is nullable only from v12, the
 * first version in which clients look up topics by id.
 */
function unknownId(topicId: Uuid, version: number): TopicDraft {
  return {
    errorCode: ERRORS.UNKNOWN_TOPIC_ID.code,
    name: version >= 12 ? null : '',
    topicId,
    partitions: [],
  };
}
