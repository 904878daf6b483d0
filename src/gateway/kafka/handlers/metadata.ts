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
import { CLOSE } from '../../../protocol/websocket-close-codes.ts';
import { operationsOn } from '../authorized-operations.ts';
import {
  clusterOf,
  controllerIdOf,
  kafkaNodes,
  topicsOf,
  type KafkaNode,
} from '../advertised-brokers.ts';
import { Disconnect, type CallContext, type Handler } from '../handler-types.ts';
import { errorNamed, NO_ERROR } from '../error-codes.ts';
import { lostNodes } from '../librdkafka-workaround.ts';
import { oneLeaderFor } from '../kafkajs-workaround.ts';
import { isNameHidden, NO_ID } from '../topic-ids.ts';
import { describedPartition } from '../partition-metadata-responses.ts';
import { holdWhileBehind, referral } from '../referral.ts';
import { unlessUnavailable } from '../../../api/stale-descriptions.ts';

type TopicDraft = ResponseDraft<'Metadata'>['topics'][number];
/** `hidden` is the response for a topic id whose name is unknown or must not be shown. */
type RequestedTopic = TopicDescription | { readonly hidden: TopicDraft };

export const metadata: Handler<'Metadata'> = async (request, at) => {
  const { version, body } = request;
  const requested = version === 0 && body.topics?.length === 0 ? null : body.topics;
  const mayCreate = at.autoCreatesTopics && body.allowAutoTopicCreation;
  const isFirst = at.redirect.isFirstMetadata();
  const needsPartitions = await holdWhileBehind(request, isFirst, at);
  const find = (allowStale: boolean): Promise<readonly RequestedTopic[] | undefined> =>
    requested === null
      ? allTopics(at, allowStale)
      : requestedTopics(requested, { version, at, mayCreate, allowStale });
  const current = await find(false);
  const found = needsPartitions ? withErrorsFirst(await find(true), current) : current;
  const cluster = await clusterOf(at.broker);
  const nodes = kafkaNodes(cluster, at.nodeOf);
  // This broker knows nothing of the cluster yet, so the client should ask another one.
  if (nodes.length === 0) {
    throw new Disconnect('this broker has not found its cluster yet', CLOSE.tryAgainLater);
  }
  if (found === undefined || isRefused(found, at)) {
    return referral(request, { cluster, nodes, isFirst }, at);
  }
  const described = found.filter((one) => 'partitions' in one);
  if (body.allowAutoTopicCreation && !at.autoCreatesTopics) {
    const client = { clientId: request.clientId ?? '', host: at.client.host };
    for (const { name, error } of described.filter(isUnknown)) {
      const deletion = error?.reason === 'topic-deleted' ? error.message : undefined;
      at.missingTopics.requested(name, client, deletion);
    }
  }
  if (described.some(lacksLeader)) at.redirect.respondedWithoutLeader();
  const { forwardsReads, failsOnLeaderlessPartition } = at.workarounds;
  const view = { cluster, nodes, topics: described };
  const leader =
    forwardsReads === 'always' ? oneLeaderFor(request.clientId, view, at.broker) : undefined;
  const hasErrors = leader === undefined && !failsOnLeaderlessPartition;
  const naming = { nodes, leader, hasErrors };
  const topics = found.map((one) => ('partitions' in one ? topicOf(one, naming) : one.hidden));
  const operationsOf = (name: string): Partial<TopicDraft> =>
    body.includeTopicAuthorizedOperations
      ? { topicAuthorizedOperations: operationsOn({ kind: 'topic', name }, at.access) }
      : {};
  return {
    brokers: [...nodes, ...lostNodes(cluster, at)],
    clusterId: cluster.clusterId,
    controllerId: controllerIdOf(cluster, nodes, at.broker.connectivity()),
    topics: topics.map((topic) => ({ ...topic, ...operationsOf(topic.name ?? '') })),
    ...(body.includeClusterAuthorizedOperations
      ? { clusterAuthorizedOperations: operationsOn({ kind: 'cluster' }, at.access) }
      : {}),
  };
};

interface RequestContext {
  readonly version: number;
  readonly at: CallContext;
  readonly mayCreate: boolean;
  readonly allowStale: boolean;
}

/** Undefined if this broker cannot tell. */
async function allTopics(
  { broker, workarounds }: CallContext,
  allowStale: boolean,
): Promise<TopicDescription[] | undefined> {
  const topics = await topicsOf(broker, undefined, { allowStale }).catch(unlessUnavailable);
  if (topics || workarounds.atStaleBroker) return topics;
  // Clients such as sarama always ask for all topics, and must keep the partitions that work here.
  const known = await broker
    .describeTopics(undefined, { allowStale: true })
    .catch(unlessUnavailable);
  return (
    known &&
    topicsOf(
      broker,
      known.map(({ name }) => name),
    )
  );
}

async function requestedTopics(
  requested: NonNullable<RequestBody<'Metadata'>['topics']>,
  { version, at, mayCreate, allowStale }: RequestContext,
): Promise<RequestedTopic[]> {
  // A topic is requested by id if its name is null. The Java client sends an empty name instead of
  // null, so an empty name with an id counts too.
  const isById = requested.map(
    ({ name, topicId }) => name === null || (name === '' && topicId !== NO_ID),
  );
  const names = requested.map(({ name, topicId }, index) =>
    isById[index] ? at.broker.own.topicName(topicId) : name!,
  );
  const known = names.filter((name) => name !== undefined);
  const described = new Map(
    (await topicsOf(at.broker, known, { allowStale })).map((one) => [one.name, one]),
  );
  if (mayCreate) await createMissing(described, at);
  return requested.map(({ topicId }, index) => {
    const name = names[index];
    if (name === undefined) return { hidden: unknownId(topicId, version) };
    const topic = described.get(name)!;
    if (!isById[index] || !isNameHidden(name, at.access)) return topic;
    return { hidden: { ...unknownId(topicId, version), errorCode: errorCodeOf(topic) } };
  });
}

/** True if the broker has described nothing, because its metadata may be out of date. */
function isRefused(found: readonly RequestedTopic[], { broker }: CallContext): boolean {
  if (broker.metadataStatus() === 'current') return false;
  if (found.length === 0) return false;
  return found.every(isError);
}

function isError(topic: RequestedTopic): boolean {
  return 'hidden' in topic || topic.error !== undefined;
}

/**
 * Gives a topic two entries if only stale metadata describes it. kcat sends the same request as a
 * group member, and would read too few partitions and report success. But it looks at the first
 * entry, while librdkafka keeps the last.
 */
function withErrorsFirst(
  stale: readonly RequestedTopic[] | undefined,
  current: readonly RequestedTopic[] = [],
): RequestedTopic[] | undefined {
  return stale?.flatMap((topic, index) => {
    const first = current[index];
    return first && isError(first) && !isError(topic) ? [first, topic] : [topic];
  });
}

function isUnknown({ error }: TopicDescription): boolean {
  return error?.name === 'UNKNOWN_TOPIC_OR_PARTITION';
}

function lacksLeader({ error, partitions }: TopicDescription): boolean {
  if (error?.name === 'LEADER_NOT_AVAILABLE') return true;
  return partitions.some(({ leader }) => leader === undefined);
}

function errorCodeOf({ error }: TopicDescription): number {
  return error === undefined ? NO_ERROR : errorNamed(error).code;
}

/**
 * Auto-creates the topics that do not exist, up to a limit per request. Each one's entry in
 * `topics` is replaced with the new topic's description, or with the error if the creation fails.
 */
async function createMissing(
  topics: Map<string, TopicDescription>,
  at: CallContext,
): Promise<void> {
  const missing = [...topics.values()].filter(isUnknown).slice(0, at.limits.autoCreatedTopicsMax);
  await Promise.all(missing.map(({ name }) => create(name, at, topics)));
}

async function create(
  name: string,
  { broker }: CallContext,
  topics: Map<string, TopicDescription>,
): Promise<void> {
  try {
    await broker.createTopic({ name, isAutomatic: true });
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    const { errorName, message } = error;
    if (errorName !== 'TOPIC_ALREADY_EXISTS') {
      topics.set(name, { name, error: { name: errorName, message }, partitions: [] });
      return;
    }
  }
  const [created] = await topicsOf(broker, [name]);
  // The topic exists, even if its creation has not reached this broker.
  const error = { name: 'LEADER_NOT_AVAILABLE', message: 'The topic is being created.' };
  topics.set(name, isUnknown(created!) ? { ...created!, error } : created!);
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
  const { name, topicId = NO_ID, partitions } = topic;
  return {
    errorCode: errorCodeOf(topic),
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
