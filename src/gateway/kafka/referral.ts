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
 * A referral would stop some consumers. librdkafka stays out of its group until its next periodic
 * refresh. A kafkajs group leader asks any broker that it is connected to, and assigns no partitions
 * of a topic that is missing. Its request looks like a producer's. So both libraries wait for a
 * broker that is behind.
 *
 * Returns true if a broker that is cut off should respond with the partitions that it knows, which
 * have no leaders and so make librdkafka ask another.
 */
export async function holdWhileBehind(
  { body }: Request,
  isFirst: boolean,
  { workarounds, client, broker, redirect, leaving }: CallContext,
): Promise<boolean> {
  if (body.topics?.length === 0) return false;
  const wouldStall = workarounds.stallsWithoutMetadata === true && !body.allowAutoTopicCreation;
  if (wouldStall || (workarounds.failsOnTopicError && !isSeed(isFirst, client)))
    await redirect.holdWhile(() => broker.metadataStatus() === 'behind' && !leaving.aborted);
  return wouldStall && broker.metadataStatus() !== 'current';
}

/** True for a new kafkajs client, which sends ApiVersions only on its first connection. */
function isSeed(isFirst: boolean, client: CallContext['client']): boolean {
  return isFirst && client.hasHandshake === true;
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
    // it comes from the seed.
    const asksAgain = body.topics !== null && body.allowAutoTopicCreation;
    const others = nodes.filter(({ nodeId }) => nodeId !== cluster.nodeId);
    if ((asksAgain || isSeed(isFirst, at.client)) && others.length > 0)
      return { ...response(others), topics: [] };
    return at.redirect.disconnect(STALE);
  }
  // franz-go counts its requests per connection, and waits five seconds after a topic error.
  const isNew = isFirst && correlationId <= BOOTSTRAP_REQUESTS_MAX && !at.client.hasMetadata;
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
