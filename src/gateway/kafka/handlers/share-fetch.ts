/**
 * ShareFetch v1-2, for partitions that this broker leads. It applies the acknowledgements, updates
 * the session's partitions, and then acquires records. A request with acknowledgements does not
 * wait for records, so that the client quickly learns that they are stored. The response contains
 * the requested partitions, and any others that have records or an error.
 */
import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { FetchedPartition } from '../../../api/share/requests.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { errorNamed, kafkaError, NO_ERROR } from '../error-codes.ts';
import { LeaderHints } from '../leader-hints.ts';
import {
  acknowledge,
  byTopicId,
  hasAcknowledgements,
  memberOf,
  NO_LEADER,
  partitionsIn,
  errorFields,
} from '../share-acknowledgements.ts';
import {
  CLOSING_EPOCH,
  keyOfPartition,
  OPENING_EPOCH,
  type SessionPartition,
  type ShareSession,
} from '../share-sessions.ts';
import { unknownTopicId } from '../topic-ids.ts';

type Body = RequestBody<'ShareFetch'>;
type PartitionDraft = ResponseDraft<'ShareFetch'>['responses'][number]['partitions'][number];

const BATCH_OPTIMISED = 0;
const RECORD_LIMIT = 1;
const NO_BYTES = new Uint8Array(0);

/** The final errors that reach the application. Those about the member pass once it has rejoined. */
const REPORTED: ReadonlySet<ErrorName> = new Set<ErrorName>([
  ...(['TOPIC_AUTHORIZATION_FAILED', 'GROUP_AUTHORIZATION_FAILED'] as const),
  ...(['INVALID_REQUEST', 'UNKNOWN_SERVER_ERROR'] as const),
]);

interface Found extends SessionPartition {
  readonly outcome: FetchedPartition | BrokerError;
}

interface Acquired {
  readonly lockMs: number;
  readonly found: readonly Found[];
}

const NOTHING: Acquired = { lockMs: 0, found: [] };

export const shareFetch: Handler<'ShareFetch'> = async ({ body }, at) => {
  try {
    const session = sessionOf(body, at);
    const named = partitionsIn(body);
    const isClosing = body.shareSessionEpoch === CLOSING_EPOCH;
    if (!isClosing) at.shareSessions.change(session, named, forgottenIn(body));
    const acknowledged = hasAcknowledgements(body)
      ? await acknowledge(named, { session, mayRenew: body.isRenewAck }, at)
      : undefined;
    if (isClosing) at.shareSessions.end(session);
    const waitMsMax = acknowledged === undefined ? body.maxWaitMs : 0;
    const { lockMs, found } = await acquire(body, { session, waitMsMax }, at);
    const outcomes = new Map(found.map((one) => [keyOfPartition(one), one.outcome]));
    const all = new Map([...named, ...found].map((one) => [keyOfPartition(one), one]));
    const hints = new LeaderHints(at, true);
    const drafts = Array.from(all, async ([key, one]) => {
      const what = { outcome: outcomes.get(key), refused: acknowledged?.errors.get(key) };
      return [one.topicId, await draftOf(one, what, { hints, at })] as const;
    });
    const responses = byTopicId(await Promise.all(drafts));
    const acquisitionLockTimeoutMs = lockMs || (acknowledged?.lockMs ?? 0);
    const nodeEndpoints = hints.endpoints;
    return { errorCode: NO_ERROR, acquisitionLockTimeoutMs, responses, nodeEndpoints };
  } catch (error) {
    return {
      ...kafkaError(error),
      acquisitionLockTimeoutMs: 0,
      responses: [],
      nodeEndpoints: [],
    };
  }
};

function sessionOf(body: Body, at: CallContext): ShareSession {
  const member = memberOf(body, at);
  const { shareSessionEpoch: epoch, shareAcquireMode: mode } = body;
  if (mode !== BATCH_OPTIMISED && mode !== RECORD_LIMIT) {
    throw new BrokerError('INVALID_REQUEST', `There is no acquire mode ${mode}.`);
  }
  const { maxBytes, minBytes, maxRecords, maxWaitMs } = body;
  if (body.isRenewAck && [maxBytes, minBytes, maxRecords, maxWaitMs].some((one) => one !== 0)) {
    throw new BrokerError('INVALID_REQUEST', 'A request that renews locks must not fetch records.');
  }
  if (epoch !== OPENING_EPOCH) return at.shareSessions.next(member, epoch);
  if (hasAcknowledgements(body)) {
    throw new BrokerError(
      'INVALID_REQUEST',
      'The first request of a session cannot contain acknowledgements.',
    );
  }
  return at.shareSessions.open(member, at.gone);
}

function forgottenIn({ forgottenTopicsData }: Body): SessionPartition[] {
  return forgottenTopicsData.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, partition })),
  );
}

async function acquire(
  { maxRecords, maxBytes, shareAcquireMode }: Body,
  { session, waitMsMax }: { readonly session: ShareSession; readonly waitMsMax: number },
  at: CallContext,
): Promise<Acquired> {
  const { member, signal } = session;
  if (maxRecords <= 0 || maxBytes <= 0 || signal.aborted || at.isThrottled) return NOTHING;
  const { own } = at.broker;
  const unknown: Found[] = [];
  const partitions = [...session.partitions.values()].flatMap((one) => {
    const topic = own.topicName(one.topicId);
    if (topic === undefined) unknown.push({ ...one, outcome: unknownTopicId() });
    return topic === undefined ? [] : { ...one, topic };
  });
  if (partitions.length === 0) return { lockMs: 0, found: unknown };
  const bytesLeft = at.openReservation();
  const bytesMax = bytesLeft.take(maxBytes);
  // Release the memory that was just reserved for the response, because the fetch may wait a long
  // time for records. The actual size is reserved once the records have arrived.
  bytesLeft.keep(0);
  try {
    const fetched = await own.share(
      {
        kind: 'fetch',
        ...member,
        partitions,
        bytesMax,
        recordsMax: maxRecords,
        takesWholeBatches: shareAcquireMode === BATCH_OPTIMISED,
        waitMsMax: unknown.length > 0 ? 0 : Math.max(Math.min(waitMsMax, at.limits.waitMsMax), 0),
      },
      { signal },
    );
    const batches = fetched.partitions.flatMap((one) => one.batches);
    bytesLeft.keep(batches.reduce((bytes, { length }) => bytes + length, 0));
    const ids = new Map(partitions.map(({ topic, topicId }) => [topic, topicId]));
    const found = fetched.partitions.map((one) => ({
      topicId: ids.get(one.topic)!,
      partition: one.partition,
      outcome: one.error === undefined ? one : errorNamed(one.error),
    }));
    return { lockMs: fetched.lockMs, found: [...unknown, ...found] };
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    // Report the error per partition. A top-level error would imply that the acknowledgements were
    // not stored and the session epoch did not advance.
    return { lockMs: 0, found: partitions.map((one) => ({ ...one, outcome: error })) };
  }
}

interface Outcomes {
  readonly outcome: Found['outcome'] | undefined;
  /** Why the acknowledgements were rejected. */
  readonly refused: BrokerError | undefined;
}

async function draftOf(
  one: SessionPartition,
  { outcome, refused }: Outcomes,
  context: Parameters<typeof errorFields>[2],
): Promise<PartitionDraft> {
  const ofAcknowledgements = refused && (await errorFields(refused, one, context));
  const draft = {
    partitionIndex: one.partition,
    errorCode: NO_ERROR,
    acknowledgeErrorCode: ofAcknowledgements?.errorCode ?? NO_ERROR,
    acknowledgeErrorMessage: ofAcknowledgements?.errorMessage ?? null,
    currentLeader: ofAcknowledgements?.currentLeader ?? NO_LEADER,
    records: NO_BYTES,
    acquiredRecords: [],
  };
  if (outcome === undefined) return draft;
  if (!(outcome instanceof BrokerError)) {
    const acquiredRecords = outcome.acquired.map((one) => ({ ...one, deliveryCount: one.attempt }));
    return { ...draft, records: outcome.batches, acquiredRecords };
  }
  const { retriable, errorName, message } = outcome;
  const isReported = retriable || REPORTED.has(errorName);
  const error = isReported ? outcome : new BrokerError('NOT_LEADER_OR_FOLLOWER', message);
  return { ...draft, ...(await errorFields(error, one, context)) };
}
