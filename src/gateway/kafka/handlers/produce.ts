/**
 * Handles Produce v3-13. The response has a result for each partition. With acks=0 there is no
 * response, so an error closes the connection, which makes the client refresh its metadata.
 *
 * From v8, a result includes an error message. From v10, a broker that does not lead the partition
 * rejects the write and names the current leader. From v12, a write adds its partition to the
 * transaction. From v13, topics are identified by id.
 */
import type { Acks, ProduceReceipt } from '../../../api/broker-api.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { TransactionClaim } from '../../../model/transaction-types.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import {
  BATCH_HEADER_BYTES,
  NONE,
  producerEpochAt,
  producerIdAt,
} from '../../../record/batch-header.ts';
import { isInTransaction } from '../../../record/transaction-marker.ts';
import { CLOSE } from '../../../protocol/websocket-close-codes.ts';
import { Disconnect, type CallContext, type Handler } from '../handler-types.ts';
import { NO_ERROR, kafkaError } from '../error-codes.ts';
import { LeaderHints } from '../leader-hints.ts';
import { unknownTopicId, withoutName } from '../topic-ids.ts';
import { forOlderVersion } from '../transactions.ts';
import { reasonOf } from '../../../model/problem.ts';

/**
 * The first version whose response can name the current leader. With an older version, a broker
 * that is not the leader forwards the batch to the leader instead of rejecting it.
 */
const HINTS_FROM = 10;
const ABORTABLE_FROM = 11;
const ADDS_FROM = 12;
/** The first version that identifies topics by id. */
const IDS_FROM = 13;
/** Kafka applies a request's timeout only with acks=all, so other requests may carry any value. */
const WAIT_MS_MIN = 30_000;

type TopicData = RequestBody<'Produce'>['topicData'][number];
type TopicOutcome = ResponseDraft<'Produce'>['responses'][number];
type PartitionOutcome = TopicOutcome['partitionResponses'][number];

interface ProduceContext {
  readonly at: CallContext;
  readonly version: number;
  readonly acks: number;
  readonly timeoutMs: number;
  readonly hints: LeaderHints;
  readonly transaction: TransactionClaim | undefined;
}

export const produce: Handler<'Produce'> = async ({ version, body }, at) => {
  const { acks, topicData, transactionalId } = body;
  const timeoutMs = Math.min(
    Math.max(body.timeoutMs, acks === -1 ? 0 : WAIT_MS_MIN),
    at.limits.produceTimeoutMsMax,
  );
  const hints = new LeaderHints(at, version >= HINTS_FROM);
  const transaction =
    transactionalId === null
      ? undefined
      : {
          transactionalId,
          addsPartition: version >= ADDS_FROM,
          reusesSequences: at.workarounds.reusesSequences === true,
        };
  if (transaction?.reusesSequences) rejectStaleConnection(topicData, at);
  const produceContext = { at, version, acks, timeoutMs, hints, transaction };
  const responses = await at.redirect.during(
    Promise.all(topicData.map((topic) => writeTopic(topic, produceContext))),
    () => topicData.some((topic) => lacksLeader(topic, produceContext)),
  );
  if (acks !== 0) return { responses, nodeEndpoints: hints.endpoints };
  for (const { partitionResponses } of responses) {
    const failed = partitionResponses.find(({ errorCode }) => errorCode !== NO_ERROR);
    if (failed) {
      const reason = `a write with acks=0 failed: ${failed.errorMessage}`;
      throw new Disconnect(reason, CLOSE.tryAgainLater);
    }
  }
  return undefined;
};

/**
 * Closes the connection if the transactional producer has already written on a newer connection.
 * Some clients reuse sequence numbers after an abort. Without this check, the leader could mistake
 * a delayed copy of an aborted batch for a new batch.
 */
function rejectStaleConnection(
  topicData: readonly TopicData[],
  { transactions }: CallContext,
): void {
  const batch = topicData[0]?.partitionData[0]?.records ?? NO_BYTES;
  if (batch.length < BATCH_HEADER_BYTES || !isInTransaction(batch)) return;
  const producer = { producerId: producerIdAt(batch), producerEpoch: producerEpochAt(batch) };
  if (!transactions.isLateWrite(producer)) return;
  const reason = 'a write arrived after its producer had continued on a newer connection';
  throw new Disconnect(reason, CLOSE.tryAgainLater);
}

function nameOf(topic: TopicData, { at, version }: ProduceContext): string | undefined {
  return version >= IDS_FROM ? at.broker.own.topicName(topic.topicId) : topic.name;
}

function lacksLeader(data: TopicData, produceContext: ProduceContext): boolean {
  const topic = nameOf(data, produceContext);
  if (topic === undefined) return false;
  const connectivity = produceContext.at.broker.connectivity();
  return data.partitionData.some(({ index }) =>
    connectivity.lacksLeader({ topic, partition: index }),
  );
}

async function writeTopic(topic: TopicData, produceContext: ProduceContext): Promise<TopicOutcome> {
  const name = nameOf(topic, produceContext);
  const partitionResponses = topic.partitionData.map((data) => write(name, data, produceContext));
  return {
    name: topic.name,
    topicId: topic.topicId,
    partitionResponses: await Promise.all(partitionResponses),
  };
}

/**
 * Hands the batch to the broker, and removes it from the request. The request lives until its
 * response is sent, and would keep the whole frame in memory although the log has its own copy.
 */
function startWrite(
  topic: string,
  data: { readonly index: number; records: Uint8Array | null },
  { at, version, acks, timeoutMs, transaction }: ProduceContext,
): Promise<ProduceReceipt> {
  if (!isAcks(acks)) throw new BrokerError('INVALID_REQUIRED_ACKS');
  const records = data.records ?? NO_BYTES;
  data.records = null;
  const send = (isEarliest: boolean): Promise<ProduceReceipt> => {
    const request = {
      topic,
      partition: data.index,
      acks,
      timeoutMs,
      records,
      // Some clients also send their transactional id with non-transactional records. Ignore it in
      // that case, so that the write needs no permission for that id.
      transaction: transaction && isInTransaction(records) ? transaction : undefined,
      resumesSequence: true,
      wrapsEarly: at.workarounds.wrapsSequenceEarly,
      isEarliest,
      origin: at.writeOrder.origin,
    };
    const forwards = version < HINTS_FROM || at.workarounds.retriesAtOneBroker;
    return forwards ? at.retried.write(request) : at.broker.own.produce(request);
  };
  const hasSequence = records.length >= BATCH_HEADER_BYTES && producerIdAt(records) !== NONE;
  if (!hasSequence || at.workarounds.writesToTwoLeaders) return send(false);
  return at.writeOrder.track({ topic, partition: data.index }, send);
}

/** `topic` is undefined if the request has an unknown topic id. */
async function write(
  topic: string | undefined,
  data: TopicData['partitionData'][number],
  produceContext: ProduceContext,
): Promise<PartitionOutcome> {
  const { at, version, acks, hints } = produceContext;
  const { index: partition } = data;
  try {
    if (topic === undefined) {
      at.writeOrder.loseTrack();
      throw unknownTopicId();
    }
    const receipt = await startWrite(topic, data, produceContext);
    return {
      index: partition,
      errorCode: NO_ERROR,
      baseOffset: receipt.baseOffset,
      logAppendTimeMs: receipt.logAppendTimeMs,
      logStartOffset: receipt.logStartOffset,
      recordErrors: [],
    };
  } catch (error) {
    // The client would reconnect and fail again, and each time lose its writes to other topics.
    if (acks === 0 && reasonOf(error) === 'topic-closed')
      return { index: partition, errorCode: NO_ERROR, baseOffset: -1, recordErrors: [] };
    const reported = version < IDS_FROM ? error : withoutName(error, topic, at.access);
    const rejection = kafkaError(
      forOlderVersion(reported, { fenced: false, abortable: version >= ABORTABLE_FROM }),
    );
    const currentLeader =
      topic === undefined ? undefined : await hints.of({ topic, partition }, rejection.errorCode);
    const recordErrors = recordErrorsOf(error);
    return { index: partition, ...rejection, baseOffset: -1, recordErrors, currentLeader };
  }
}

/**
 * Lists the invalid records of a rejected batch. The Java producer fails these records with the
 * given message, and fails the other records because they were in the same batch.
 */
function recordErrorsOf(error: unknown): PartitionOutcome['recordErrors'] {
  const { faultyRecords = [] } = error as BrokerError;
  return faultyRecords.map((batchIndex) => ({
    batchIndex,
    batchIndexErrorMessage: 'The record has no key, which a compacted topic needs.',
  }));
}

const NO_BYTES = new Uint8Array(0);

function isAcks(acks: number): acks is Acks {
  return acks === -1 || acks === 0 || acks === 1;
}
