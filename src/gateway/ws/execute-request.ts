/** Executes one client request: decodes it, calls the BrokerApi, and encodes the response. */
import { unreachable } from '../../base/invariant.ts';
import type { BrokerApi, TopicDescription, WriteOrigin } from '../../api/broker-api.ts';
import { administer } from '../../broker/admin-operations/dispatch.ts';
import * as requests from '../../api/wire/requests.ts';
import { partitionDescriptionToWire } from '../../api/wire/replica-description-codec.ts';
import * as responses from '../../api/wire/responses.ts';
import { encodeGroupResponse } from '../../api/group/codec.ts';
import type { BrokerError } from '../../model/errors.ts';
import { withinListLimit } from '../../model/list-limits.ts';
import type { Clock } from '../../platform/clock.ts';
import {
  encodeFetchResponse,
  encodeResponse,
  type ClientFrame,
  type RequestKind,
} from '../../protocol/client-frame.ts';
import { encodeProduceReceipt } from '../../protocol/produce-response-encoder.ts';
import {
  decodeTransactionRequest,
  encodeTransactionResponse,
} from '../../api/transaction/codec.ts';
import { brokerThrough, clusterThrough, type ClientRoute } from '../advertised-broker-addresses.ts';
import type { ConnectionReaders } from '../key-filters/connection-readers.ts';
import { retryAdminChange } from '../retry-admin-change.ts';
import type { BudgetedFetches } from './budgeted-fetches.ts';
import { admitGroupRequest } from './decode-request.ts';
import type { SessionLimits } from './limits.ts';

/**
 * The request kinds that this file executes. The WebSocket session handles the other kinds itself.
 */
export type Operation = Exclude<RequestKind, SessionKind | 'share' | 'produce'>;
type SessionKind =
  | ('hello' | 'authenticate')
  | ('subscribe' | 'addCredit' | 'unsubscribe')
  | ('watch' | 'unwatch');
export interface OperationContext {
  readonly limits: SessionLimits;
  readonly clock: Clock;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
  /** The client's actual address, regardless of what its request claims. */
  readonly host: string;
  /**
   * The listener that the client connected to, and the path prefix that a proxy added, if any. They
   * determine which broker addresses the responses advertise.
   */
  readonly clientRoute?: ClientRoute | undefined;
  /** Waits briefly for the latest cluster metadata. Never rejects. */
  readonly catchUp?: (() => Promise<void>) | undefined;
  readonly readers?: ConnectionReaders;
  readonly fetches: Pick<BudgetedFetches, 'fetch'>;
}

/**
 * How long a change of a topic is retried. It is short, because a broker that is cut off from the controller
 * has to let its client try another one.
 */
const CONTROLLER_WAIT_MS = 2000;

/** The chunks of a response frame. */
export type ResponseChunks = readonly Uint8Array[];

/**
 * Executes one request. It calls the BrokerApi synchronously, before its first `await`, so that the
 * requests of a connection reach the broker in order. Rejects with the error that the broker throws.
 */
export async function handleOperation(
  broker: BrokerApi,
  operation: Operation,
  frame: ClientFrame,
  context: OperationContext,
): Promise<ResponseChunks> {
  switch (operation) {
    case 'fetch': {
      const result = await context.fetches.fetch(
        broker,
        requests.fetchRequestFromWire(frame.fetch!),
      );
      const header = responses.fetchHeaderToWire(result);
      return encodeFetchResponse(frame.correlationId, header, result.batches);
    }
    case 'listOffsets': {
      const request = requests.listOffsetsRequestFromWire(frame.listOffsets!);
      const listed = await broker.listOffsets(request);
      if (request.at.kind === 'latest') context.readers?.awaitOffset(request, listed.offset ?? 0);
      return encodeResponse(frame.correlationId, {
        listOffsets: responses.listedOffsetToWire(listed),
      });
    }
    case 'describeCluster': {
      const cluster = await broker.describeCluster();
      return encodeResponse(frame.correlationId, {
        describeCluster: responses.clusterDescriptionToWire(
          clusterThrough(cluster, context.clientRoute),
        ),
      });
    }
    case 'describePartition': {
      const tp = requests.partitionFromWire(frame.describePartition!);
      const partition = await broker.describePartition(tp);
      return encodeResponse(frame.correlationId, {
        describePartition: partitionDescriptionToWire(partition),
      });
    }
    case 'transferLeadership': {
      const { tp, to, leaderEpoch } = requests.transferLeadershipRequestFromWire(
        frame.transferLeadership!,
      );
      await broker.transferLeadership(tp, to, leaderEpoch);
      return encodeResponse(frame.correlationId, { transferLeadership: {} });
    }
    case 'clusterHealth': {
      const health = await broker.clusterHealth();
      return encodeResponse(frame.correlationId, {
        clusterHealth: responses.clusterHealthToWire(health),
      });
    }
    case 'administer': {
      const reply = await administer(broker, frame.administer!);
      return encodeResponse(frame.correlationId, { administer: reply });
    }
    case 'initProducerId': {
      const identity = await broker.initProducerId();
      return encodeResponse(frame.correlationId, {
        initProducerId: identity,
      });
    }
    case 'findCoordinator': {
      const coordinator = await broker.findCoordinator(frame.findCoordinator!.groupId ?? '');
      return encodeResponse(frame.correlationId, {
        findCoordinator: brokerThrough(coordinator, context.clientRoute),
      });
    }
    case 'group': {
      const { signal, host } = context;
      const requested = admitGroupRequest(frame.group!);
      const request =
        'clientHost' in requested ? { ...requested, clientHost: `/${host}` } : requested;
      const response = await broker.group(request, { signal, returnsSoon: true });
      return encodeResponse(frame.correlationId, { group: encodeGroupResponse(response) });
    }
    case 'transaction': {
      const response = await broker.transaction(
        withinListLimit(decodeTransactionRequest(frame.transaction!)),
      );
      return encodeResponse(frame.correlationId, {
        transaction: encodeTransactionResponse(response),
      });
    }
    default:
      return aboutTopics(broker, operation, frame, context);
  }
}

/**
 * Handles a produce request, and throws if it is malformed. The broker appends a partition's batches
 * in call order. The `then` callback must not reference `frame`, so that the frame can be
 * garbage-collected as soon as the log has the batch.
 */
export function handleProduce(
  broker: BrokerApi,
  frame: ClientFrame,
  limits: SessionLimits,
  origin?: WriteOrigin,
): Promise<ResponseChunks> {
  const { correlationId } = frame;
  const produce = frame.produce!;
  const timeoutMs = produce.timeoutMs || limits.produceTimeoutMs;
  produce.timeoutMs = Math.min(timeoutMs, limits.produceTimeoutMsMax);
  return broker
    .produce(requests.produceRequestFromWire(produce, origin))
    .then((receipt) =>
      encodeProduceReceipt(correlationId, responses.produceReceiptToWire(receipt)),
    );
}

function change<T>(attempt: () => Promise<T>, { clock, signal }: OperationContext): Promise<T> {
  const deadlineMs = clock.monotonic() + CONTROLLER_WAIT_MS;
  return retryAdminChange(attempt, { clock, leaving: signal }, () => deadlineMs);
}

type TopicOperation = Extract<
  Operation,
  | 'describeTopics'
  | 'createTopic'
  | 'deleteTopic'
  | 'addPartitions'
  | 'describeTopicConfig'
  | 'alterTopicConfig'
>;

/**
 * Catches up with the metadata before it omits a topic or reports it as unknown. The application
 * may have just created that topic, with a client that is connected to another broker.
 */
async function describeTopics(
  broker: BrokerApi,
  names: readonly string[] | undefined,
  only: readonly number[] | undefined,
  { catchUp }: OperationContext,
): Promise<TopicDescription[]> {
  if (catchUp === undefined) return broker.describeTopics(names, only && { only });
  if (names !== undefined) {
    const topics = await broker.describeTopics(names, only && { only });
    if (topics.every(({ error }) => error?.name !== 'UNKNOWN_TOPIC_OR_PARTITION')) return topics;
  }
  await catchUp();
  return broker.describeTopics(names, only && { only });
}

async function aboutTopics(
  broker: BrokerApi,
  operation: TopicOperation,
  frame: ClientFrame,
  context: OperationContext,
): Promise<ResponseChunks> {
  switch (operation) {
    case 'describeTopics': {
      const names = requests.describeTopicsRequestFromWire(frame.describeTopics!);
      const only = frame.describeTopics!.countsOnly ? [] : undefined;
      const topics = frame.describeTopics!.allowStale
        ? await broker.describeTopics(names, { only, allowStale: true })
        : await describeTopics(broker, names, only, context);
      return encodeResponse(frame.correlationId, {
        describeTopics: responses.topicDescriptionsToWire(topics),
      });
    }
    case 'createTopic': {
      const request = requests.createTopicRequestFromWire(frame.createTopic!);
      const created = await change(() => broker.createTopic(request), context);
      return encodeResponse(frame.correlationId, {
        createTopic: responses.createdTopicToWire(created),
      });
    }
    case 'deleteTopic': {
      const { name, topicId } = frame.deleteTopic!;
      await change(() => broker.deleteTopic(name ?? '', topicId || undefined), context);
      return encodeResponse(frame.correlationId, { deleteTopic: {} });
    }
    case 'addPartitions': {
      const { name, count } = requests.addPartitionsRequestFromWire(frame.addPartitions!);
      const topicId = frame.addPartitions!.topicId || undefined;
      await change(() => broker.addPartitions(name, count, { topicId }), context);
      return encodeResponse(frame.correlationId, { addPartitions: {} });
    }
    case 'describeTopicConfig': {
      const { name, allowStale } = frame.describeTopicConfig!;
      const entries = await broker.describeTopicConfig(name ?? '', {
        allowStale: allowStale === true,
      });
      return encodeResponse(frame.correlationId, {
        describeTopicConfig: responses.configEntriesToWire(entries),
      });
    }
    case 'alterTopicConfig': {
      const { name, changes } = requests.alterTopicConfigRequestFromWire(frame.alterTopicConfig!);
      const { topicId, configs } = frame.alterTopicConfig!;
      const expected = topicId ? { topicId, configs: configs ?? {} } : undefined;
      await change(() => broker.alterTopicConfig(name, changes, expected), context);
      return encodeResponse(frame.correlationId, { alterTopicConfig: {} });
    }
    default:
      return unreachable(operation);
  }
}

export function errorFrame(correlationId: number, error: BrokerError): ResponseChunks {
  return encodeResponse(correlationId, { error: responses.errorResponseToWire(error) });
}
