/**
 * Sends a query to several brokers on behalf of an admin operation. The result holds each broker's
 * response, or the reason why that broker gave none.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { withTimeout } from '../../platform/timers.ts';
import { timeQuery } from '../../cluster/time/cluster-time.ts';
import { RemoteBroker } from '../../cluster/remote-broker.ts';
import { linksQuery } from '../../cluster/leaders/connectivity-tracker.ts';
import { UNREADABLE, type BrokerResult } from '../../cluster/query-result.ts';
import * as operations from '../admin-operation-registry.ts';
import { cutQuery } from '../../features/archive/cut-query.ts';
import { logStartQuery } from '../../features/groups/log-start-query.ts';
import { appendOnce } from '../../features/scheduling/append-once.ts';
import { schedulerCall } from '../../features/scheduling/scheduler-call.ts';
import { streamWrite } from '../../features/streams/write-forwarding.ts';
import type { OperationContext, AdminQuery } from './operation-context.ts';
import type { Operation } from './define-admin-operation.ts';
import type { PeerResponse, PeerRequest } from '../../cluster/broker-query.ts';
import { logEndsQuery } from '../../cluster/replicas/log-ends.ts';
import { stateReport } from '../../cluster/state-memory.ts';

/**
 * All queries that one broker can send to another. An incoming request is looked up by searching
 * this list in order, so the most frequent queries come first.
 */
const QUERIES: readonly AdminQuery[] = [
  streamWrite,
  appendOnce,
  schedulerCall,
  cutQuery,
  linksQuery,
  logEndsQuery,
  logStartQuery,
  stateReport,
  // This is a special case of an operation's query, so it must come before them.
  timeQuery,
  ...Object.values<Operation>(operations).flatMap(({ question }) => question ?? []),
];
const RESPONSE_MS_MAX = 1000;
/**
 * The timeout for frequently polled queries. Clients poll them several times a second, and one slow
 * broker should not delay the results of the others.
 */
const WATCHED_MS_MAX = 400;

/** Sends a query to broker `to`, or handles it locally if `to` is this broker. */
export function askBroker<Requested, Own>(
  broker: OperationContext,
  to: NodeId,
  question: AdminQuery<Requested, Own>,
  requested: Requested,
): Promise<Own> {
  return to === broker.self
    ? question.answer(broker, requested)
    : queryRemote(broker, to, question, requested);
}

async function queryRemote<Requested, Own>(
  { host }: OperationContext,
  to: NodeId,
  { asked: request, own, waitMsMax = RESPONSE_MS_MAX }: AdminQuery<Requested, Own>,
  requested: Requested,
): Promise<Own> {
  const remote = new RemoteBroker(host.peers, to, waitMsMax);
  const response = own.fromWire(await remote.question(request.toWire(requested)));
  if (response === undefined) throw new BrokerError('UNKNOWN_SERVER_ERROR', UNREADABLE);
  return response;
}

/**
 * Rejects with REQUEST_TIMED_OUT if the broker does not respond within WATCHED_MS_MAX, so that a
 * slow broker is reported like an unreachable one.
 */
function withResponseTimeout<Own>(
  response: Promise<Own>,
  nodeId: NodeId,
  { clock }: OperationContext,
): Promise<Own> {
  return withTimeout(clock, WATCHED_MS_MAX, response, () => {
    throw new BrokerError('REQUEST_TIMED_OUT', `Broker ${nodeId} does not respond.`);
  });
}

export function queryEach<Requested, Own>(
  broker: OperationContext,
  brokers: readonly NodeId[],
  question: AdminQuery<Requested, Own>,
  requested: Requested,
): Promise<readonly BrokerResult<Own>[]> {
  return Promise.all(
    brokers.map(async (nodeId): Promise<BrokerResult<Own>> => {
      try {
        const response = askBroker(broker, nodeId, question, requested);
        const { isWatched = false } = question;
        return {
          nodeId,
          own: await (isWatched ? withResponseTimeout(response, nodeId, broker) : response),
        };
      } catch (error) {
        return { nodeId, problem: error instanceof BrokerError ? error.message : String(error) };
      }
    }),
  );
}

/** Handles a query from another broker. Returns undefined if this version does not support it. */
export async function handleBrokerQuery(
  broker: OperationContext,
  request: PeerRequest,
): Promise<PeerResponse | undefined> {
  for (const question of QUERIES) {
    const requested = question.asked.fromWire(request);
    if (requested !== undefined)
      return question.own.toWire(await question.answer(broker, requested));
  }
  return undefined;
}
