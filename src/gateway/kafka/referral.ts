/**
 * Handles a Metadata request that this broker cannot answer, because its metadata may be out of date.
 * The safe response is to close the connection: the client keeps what it knows, and asks another
 * broker. But a new client may know no other, so it gets the list of brokers, without any partitions.
 */
import type { ClusterDescription } from '../../api/broker-api.ts';
import { ERRORS } from '../../model/errors.ts';
import type { ResponseDraft } from '../../protocol/kafka/api-registry.ts';
import { controllerIdOf, type KafkaNode } from './advertised-brokers.ts';
import type { CallContext, Handler } from './handler-types.ts';
import { NO_ID } from './topic-ids.ts';
import { GROUPS_TOPIC } from '../../model/topic-partition.ts';

type Request = Parameters<Handler<'Metadata'>>[0];

interface View {
  readonly cluster: ClusterDescription;
  readonly nodes: readonly KafkaNode[];
  /** True for the first Metadata request of a connection. */
  readonly isFirst: boolean;
}

/** Java and librdkafka count their requests across reconnects, so only a new client is below this. */
const BOOTSTRAP_REQUESTS_MAX = 10;
const STALE = 'the metadata of this broker may be out of date; try another one';

/**
 * A referral would keep some consumers out of their group: librdkafka until its next periodic
 * refresh, and kafkajs, which drops a coordinator that is not listed, for a session timeout. So these
 * wait for a broker that is behind. Returns true if a broker that is cut off should respond with the
 * partitions that it knows, which have no leaders and so make librdkafka ask another.
 */
export async function holdConsumer(
  { body }: Request,
  isFirst: boolean,
  { workarounds, client, broker, redirect, leaving }: CallContext,
): Promise<boolean> {
  if (body.topics?.length === 0) return false;
  const wouldStall = workarounds.stallsWithoutMetadata === true && !body.allowAutoTopicCreation;
  if (wouldStall || (workarounds.failsOnTopicError && client.isJoining))
    await redirect.holdWhile(() => broker.metadataStatus() === 'behind' && !leaving.aborted);
  // A tool such as kcat takes its first response as final. A group member repeats a request twice.
  const isFirstEver = isFirst && client.handshakeId === 1;
  return wouldStall && !isFirstEver;
}

export async function referral(
  request: Request,
  { cluster, nodes, isFirst }: View,
  at: CallContext,
): Promise<ResponseDraft<'Metadata'>> {
  const { body, correlationId } = request;
  const { failsOnTopicError, stallsWithoutMetadata, asksForBrokersFirst } = at.workarounds;
  const response = (brokers: readonly KafkaNode[]) => ({
    brokers,
    clusterId: cluster.clusterId,
    controllerId: controllerIdOf(cluster, brokers, at.broker.connectivity()),
  });
  if (failsOnTopicError) {
    // kafkajs asks one of the listed brokers for a topic that is missing. Only its admin client, which
    // never allows auto-creation, and a regex subscription would take the response as final, unless
    // it comes from the seed. Only there does another request, ApiVersions, come first.
    const asksAgain = body.topics !== null && body.allowAutoTopicCreation;
    const others = nodes.filter(({ nodeId }) => nodeId !== cluster.nodeId);
    const isSeed = isFirst && at.client.handshakeId !== undefined;
    if ((asksAgain || isSeed) && others.length > 0) return { ...response(others), topics: [] };
    return at.redirect.disconnect(STALE);
  }
  const isNew = isFirst && correlationId <= BOOTSTRAP_REQUESTS_MAX;
  const isConsumer = !body.allowAutoTopicCreation;
  const named = body.topics?.length ? body.topics : undefined;
  const wouldMislead = named ? stallsWithoutMetadata && isConsumer : asksForBrokersFirst;
  if (!isNew || wouldMislead) return at.redirect.disconnect(STALE);
  at.redirect.respondedWithoutLeader();
  // Only a topic can carry the error. In the response for all topics, an internal one does.
  const topics = (named ?? [{ name: GROUPS_TOPIC, topicId: NO_ID }]).map(({ name, topicId }) => ({
    errorCode: ERRORS.LEADER_NOT_AVAILABLE.code,
    name: name ?? '',
    topicId,
    partitions: [],
  }));
  return { ...response(nodes), topics };
}
