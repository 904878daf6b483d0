/**
 * Fetch v4-18: reads committed records from the partitions that this broker leads. For kafkajs, the
 * broker also reads the other partitions, by forwarding the fetch to their leaders. A fetch waits
 * until `minBytes` are available in total or a partition has an error. The first batch is returned
 * regardless of its size.
 *
 * From v7 a client may use a fetch session (fetch-session.ts), in which requests and responses
 * contain only changes. From v12 the response reports the diverging epoch and the current leader.
 * From v13 topics are identified by id.
 */
import type { PartitionRead, ReadLimits, ReadOutcome } from '../../../cluster/local-broker.ts';
import { BrokerError, ERRORS } from '../../../model/errors.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { Isolation } from '../../../model/isolation-level.ts';
import type { KafkaRequest } from '../../../protocol/kafka/frames.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { NO_ERROR, kafkaError } from '../error-codes.ts';
import { readOf, type FetchSession, type ResponseTopic } from '../fetch-session.ts';
import { withSkippableEnd } from '../empty-batches.ts';
import { LeaderHints } from '../leader-hints.ts';
import { isForwarded } from '../kafkajs-workaround.ts';
import { NoLeaderResponse } from '../read-ahead.ts';
import { allowedCode } from '../retriable-codes.ts';
import { unknownTopicId } from '../topic-ids.ts';

type Body = RequestBody<'Fetch'>;
type Request = KafkaRequest<'Fetch'>;
type TopicDraft = ResponseDraft<'Fetch'>['responses'][number];
type PartitionDraft = TopicDraft['partitions'][number];

/**
 * Session epoch 0 requests a new session, -1 means no session, and a positive epoch continues one.
 */
const FIRST_EPOCH = 0;
const READ_COMMITTED = 1;

/** The first Fetch version whose response can name the current leader. */
const HINTS_FROM = 12;
const SESSIONS_FROM = 7;
const IDS_FROM = 13;
/** The golden ratio spreads its multiples evenly, and shares no period with a client's rotation. */
const IRRATIONAL_STEP = (Math.sqrt(5) - 1) / 2;

export const fetch: Handler<'Fetch'> = async (request, at) => {
  // As on Kafka, a throttled fetch continues a session, but does not start one.
  if (at.isThrottled && request.body.sessionEpoch <= FIRST_EPOCH) return { responses: [] };
  const isRetry = at.client.willRetryFetch === true && request.body.sessionEpoch <= FIRST_EPOCH;
  if (isRetry) {
    at.client.willRetryFetch = false;
    at.fetchSession.end();
  }
  let session: FetchSession | undefined;
  try {
    session = isRetry ? undefined : sessionOf(request, at);
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    return { errorCode: error.code, responses: [] };
  }
  if (session && at.isThrottled)
    return { sessionId: at.fetchSession.answered(session), responses: [] };
  const { body, version } = request;
  const topics =
    session === undefined ? await readAll(request, at) : await session.read(limitsOf(body, at));
  const sessionId = session && at.fetchSession.answered(session);
  const responses = topics.map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition, outcome }) => draftOf(outcome, partition, body)),
  }));
  if (!responses.some(({ partitions }) => partitions.some(hasError)))
    return { sessionId, responses };
  if (isRetry) return { responses: responses.map((topic) => withoutMoved(topic, at)) };
  if (at.workarounds.retriesAtOneBroker)
    at.client.willRetryFetch = responses.some(({ partitions }) =>
      partitions.some((one) => isMoved(one, at)),
    );
  const hints = new LeaderHints(at, version >= HINTS_FROM);
  const hinted = responses.map((draft, index) => withLeaders(draft, topics[index]!.name, hints));
  return { sessionId, responses: await Promise.all(hinted), nodeEndpoints: hints.endpoints };
};

/**
 * Returns the fetch session that the request starts or continues, or undefined for a full fetch
 * without a session.
 */
function sessionOf(request: Request, at: CallContext): FetchSession | undefined {
  const { body, version } = request;
  const { sessionId, sessionEpoch, topics } = body;
  const hasIds = version >= IDS_FROM;
  const isolation = isolationOf(request, at);
  if (sessionEpoch > FIRST_EPOCH) {
    const session = at.fetchSession.next(sessionId, sessionEpoch, hasIds);
    if (session.isolation.readUncommitted !== isolation.readUncommitted) {
      at.fetchSession.end();
      throw new BrokerError('FETCH_SESSION_ID_NOT_FOUND');
    }
    session.follow(topics);
    session.forget(body.forgottenTopicsData);
    return session;
  }
  if (sessionId !== 0) at.fetchSession.end();
  if (sessionEpoch !== FIRST_EPOCH || version < SESSIONS_FROM) return undefined;
  // A client whose reads are forwarded gets no fetch session, because a session only reads the
  // partitions that this broker leads.
  if (at.workarounds.forwardsReads !== undefined) return undefined;
  const session = at.fetchSession.begin(at.broker.own, hasIds, isolation);
  session?.follow(topics);
  return session;
}

function isolationOf(request: Request, at: CallContext): Isolation {
  return {
    readUncommitted: request.body.isolationLevel !== READ_COMMITTED,
    takesMarkers: !at.workarounds.exposesMarkers,
  };
}

/**
 * True if this fetch must be forwarded to other brokers. As a workaround, some clients are told
 * that one broker leads every partition (kafkajs-workaround.ts). A fetch from such a
 * client is forwarded if another broker leads any of the requested partitions.
 */
async function needsOtherLeaders(
  { clientId }: Request,
  partitions: readonly TopicPartition[],
  at: CallContext,
): Promise<boolean> {
  if (!(await isForwarded(clientId, at))) return false;
  const { nodeId } = await at.broker.describeCluster();
  const names = [...new Set(partitions.map(({ topic }) => topic))];
  const topics = new Map((await at.broker.describeTopics(names)).map((one) => [one.name, one]));
  return partitions.some(
    ({ topic, partition }) => topics.get(topic)?.partitions[partition]?.leader !== nodeId,
  );
}

function limitsOf(body: Body, at: CallContext): ReadLimits {
  return {
    bytesMin: body.minBytes,
    bytesMax: Math.max(body.maxBytes, 0),
    room: at.openReservation(),
    waitMsMax: Math.min(body.maxWaitMs, at.limits.waitMsMax),
    signal: at.leaving,
  };
}

/**
 * The index of the partition that a fetch reads first, and may be the only one that has room. Steps
 * of one would add up with librdkafka's own rotation, and never reach every other partition.
 */
function firstOf(fetches: number, partitions: number): number {
  return Math.floor(((fetches * IRRATIONAL_STEP) % 1) * partitions);
}

/** Reads all partitions and returns them in request order. */
async function readAll(request: Request, at: CallContext): Promise<readonly ResponseTopic[]> {
  const { version, body } = request;
  const names = body.topics.map(({ topic, topicId }) =>
    version >= IDS_FROM ? at.broker.own.topicName(topicId) : topic,
  );
  const isolation = isolationOf(request, at);
  const partitions: PartitionRead[] = [];
  for (const [index, name] of names.entries()) {
    if (name === undefined) continue;
    for (const one of body.topics[index]!.partitions) partitions.push(readOf(one, name, isolation));
  }
  const { client } = at;
  const { forwardsReads, emptyBatchAs, failsOnFetchError } = at.workarounds;
  client.fetches += 1;
  const forwards =
    forwardsReads === 'if-misdirected'
      ? await needsOtherLeaders(request, partitions, at)
      : forwardsReads === 'always';
  const { bytesMin, bytesMax, room, waitMsMax, signal } = limitsOf(body, at);
  const wanted = {
    bytesMin,
    bytesMax,
    room,
    signal,
    partitions,
    // An unknown topic id is reported immediately, so do not wait for records.
    waitMsMax: names.includes(undefined) ? 0 : waitMsMax,
    first: firstOf(client.fetches, partitions.length),
  };
  const reading = forwards ? at.reads.read(wanted, failsOnFetchError) : at.broker.own.read(wanted);
  // A forwarded fetch reports no error for an unreachable leader, so the client would stay here.
  const lacksLeader = () => partitions.some((tp) => at.broker.connectivity().lacksLeader(tp));
  const outcomes = await (forwards ? at.redirect.during(reading, lacksLeader) : reading);
  const reported =
    emptyBatchAs === undefined
      ? outcomes
      : outcomes.map((outcome, at) =>
          withSkippableEnd(outcome, partitions[at]!.offset, emptyBatchAs),
        );
  const known = reported.values();
  return body.topics.map(({ topic, topicId, partitions: requested }, index) => ({
    topic,
    topicId,
    name: names[index],
    partitions: requested
      .map(({ partition }) => ({
        partition,
        outcome: names[index] === undefined ? unknownTopicId() : known.next().value!,
      }))
      .filter(({ outcome }) => !(failsOnFetchError && outcome instanceof NoLeaderResponse)),
  }));
}

function hasError({ errorCode }: PartitionDraft): boolean {
  return errorCode !== NO_ERROR;
}

function isMoved({ errorCode }: PartitionDraft, { api }: CallContext): boolean {
  if (errorCode === NO_ERROR) return false;
  const code = allowedCode(api, errorCode);
  return code === ERRORS.NOT_LEADER_OR_FOLLOWER.code || code === ERRORS.FENCED_LEADER_EPOCH.code;
}

/**
 * Lets the retry succeed, after which the client groups its partitions by leader again. If it comes
 * back here, it gets the error again, which makes it back off and refresh its metadata.
 */
function withoutMoved(topic: TopicDraft, at: CallContext): TopicDraft {
  return { ...topic, partitions: topic.partitions.filter((one) => !isMoved(one, at)) };
}

async function withLeaders(
  draft: TopicDraft,
  topic: string | undefined,
  hints: LeaderHints,
): Promise<TopicDraft> {
  if (topic === undefined) return draft;
  const partitions = draft.partitions.map(async (one) => ({
    ...one,
    currentLeader: await hints.of({ topic, partition: one.partitionIndex }, one.errorCode),
  }));
  return { ...draft, partitions: await Promise.all(partitions) };
}

function draftOf(outcome: ReadOutcome, partition: number, body: Body): PartitionDraft {
  // The list is always empty, because the broker has already filtered out aborted batches.
  const abortedTransactions = body.isolationLevel === READ_COMMITTED ? [] : null;
  const nothing = { partitionIndex: partition, highWatermark: -1, records: NO_BYTES };
  if (outcome instanceof BrokerError) {
    const { errorCode } = kafkaError(outcome);
    return { ...nothing, ...boundsOf(outcome), errorCode, abortedTransactions };
  }
  if ('divergingEpoch' in outcome) {
    const { divergingEpoch: epoch, endOffset } = outcome;
    const divergingEpoch = { epoch, endOffset };
    return { ...nothing, errorCode: NO_ERROR, abortedTransactions, divergingEpoch };
  }
  return {
    partitionIndex: partition,
    errorCode: NO_ERROR,
    highWatermark: outcome.highWatermark,
    lastStableOffset: outcome.lastStableOffset ?? outcome.highWatermark,
    logStartOffset: outcome.logStartOffset,
    abortedTransactions,
    records: outcome.batches,
  };
}

/**
 * Returns the log's start and end offsets, to include in an OFFSET_OUT_OF_RANGE response. This
 * differs from Kafka, which sets these fields to -1.
 */
function boundsOf({ logRange }: BrokerError): Partial<PartitionDraft> {
  if (logRange === undefined) return {};
  const { startOffset, endOffset } = logRange;
  return { highWatermark: endOffset, lastStableOffset: endOffset, logStartOffset: startOffset };
}

/** Stands for "no records": clients expect an empty field, not null. */
const NO_BYTES = new Uint8Array(0);
