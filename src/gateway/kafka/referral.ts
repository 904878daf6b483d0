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

/** Undefined if the broker closes the connection instead. */
type Referral =
  | { readonly brokers: readonly KafkaNode[]; readonly topics: ResponseDraft<'Metadata'>['topics'] }
  | undefined;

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
  { workarounds: { atStaleBroker }, client, broker, redirect, leaving }: CallContext,
): Promise<boolean> {
  if (body.topics?.length === 0) return false;
  const wouldStall = atStaleBroker === 'librdkafka' && !body.allowAutoTopicCreation;
  if (wouldStall || (atStaleBroker === 'kafkajs' && !isSeed(isFirst, client)))
    await redirect.holdWhile(() => broker.metadataStatus() === 'behind' && !leaving.aborted);
  return wouldStall && broker.metadataStatus() !== 'current';
}

/** True for a new kafkajs client, which sends ApiVersions only on its first connection. */
function isSeed(isFirst: boolean, client: CallContext['client']): boolean {
  return isFirst && client.hasHandshake === true;
}

export async function referral(
  request: Request,
  view: View,
  at: CallContext,
): Promise<ResponseDraft<'Metadata'>> {
  const refer = REFERRALS[at.workarounds.atStaleBroker ?? 'other'];
  const referred = refer(request, view, at);
  if (referred === undefined) return at.redirect.disconnect(STALE);
  const { cluster } = view;
  const controllerId = controllerIdOf(cluster, referred.brokers, at.broker.connectivity());
  return { ...referred, clusterId: cluster.clusterId, controllerId };
}

const REFERRALS = {
  kafkajs: referKafkajs,
  librdkafka: referLibrdkafka,
  java: referJava,
  // It learns the brokers from a request without topics. After a topic error it forgets the
  // partitions, and a group's leader assigns none until its next periodic refresh.
  aiokafka: (): Referral => undefined,
  other: referNewClient,
};

/**
 * kafkajs ignores the brokers of a response with a topic error, but asks one of them for a topic
 * that is missing. Only its admin client, which never allows auto-creation, and a regex subscription
 * would take the response as final, unless it comes from the seed.
 */
function referKafkajs(
  { body }: Request,
  { cluster, nodes, isFirst }: View,
  at: CallContext,
): Referral {
  const asksAgain = body.topics !== null && body.allowAutoTopicCreation;
  const brokers = nodes.filter(({ nodeId }) => nodeId !== cluster.nodeId);
  const isUseful = (asksAgain || isSeed(isFirst, at.client)) && brokers.length > 0;
  return isUseful ? { brokers, topics: [] } : undefined;
}

/** Like Java, except that a consumer does not join its group after a topic error. */
function referLibrdkafka(request: Request, view: View, at: CallContext): Referral {
  return request.body.allowAutoTopicCreation ? referJava(request, view, at) : undefined;
}

/** Java knows the brokers by the time that it asks for all topics, and would take the list as final. */
function referJava(request: Request, view: View, at: CallContext): Referral {
  return request.body.topics?.length ? referNewClient(request, view, at) : undefined;
}

function referNewClient(
  { body, correlationId }: Request,
  { nodes, isFirst }: View,
  at: CallContext,
): Referral {
  // franz-go counts its requests per connection, and waits five seconds after a topic error.
  if (!isFirst || correlationId > BOOTSTRAP_REQUESTS_MAX || at.client.hasMetadata) return undefined;
  at.redirect.respondedWithoutLeader();
  // Only a topic can carry the error. In the response for all topics, an internal one does.
  const named = body.topics?.length ? body.topics : [{ name: GROUPS_TOPIC, topicId: NO_ID }];
  const topics = named.map(({ name, topicId }) => ({
    errorCode: ERRORS.LEADER_NOT_AVAILABLE.code,
    name: name ?? '',
    topicId,
    partitions: [],
  }));
  return { brokers: nodes, topics };
}
