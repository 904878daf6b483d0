/** What the handlers of transactional producers share: the way to the coordinator, and the errors of each version. */
import type { LocalBroker } from '../../broker/local-api.ts';
import { BrokerError, ERRORS, type ErrorName } from '../../model/errors.ts';
import type { AddRequest, RefusedPartition } from '../../transaction/requests.ts';
import type { CallContext } from './call.ts';
import { groupRefusal, type Refusal } from './error-codes.ts';

const COORDINATOR_CHANGES: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NETWORK_EXCEPTION',
]);

/** Forwards the request for a client that would not look for a new coordinator. Others get NOT_COORDINATOR. */
export function atCoordinator<T>(
  { broker, workarounds, retried }: CallContext,
  ask: (coordinator: Pick<LocalBroker, 'transaction' | 'group'>) => Promise<T>,
): Promise<T> {
  return workarounds.followsCoordinator
    ? retried.ask(() => ask(broker), COORDINATOR_CHANGES)
    : ask(broker.own);
}

/** Adds all partitions or none, and notes the transaction with the connection (late-requests.ts). */
export async function addToTransaction(
  request: AddRequest,
  at: CallContext,
): Promise<readonly RefusedPartition[]> {
  const { refused, transactionNumber } = await atCoordinator(at, (coordinator) =>
    coordinator.transaction<'add'>(request),
  );
  if (refused.length > 0) return refused;
  at.transactions.added(request, transactionNumber);
  if (at.workarounds.neverRepeatsEndTxn) {
    const { transactionalId } = request;
    const { broker } = at;
    at.transactions.closeIfCoordinatorMoves(() => isCoordinator(broker, transactionalId));
  }
  return refused;
}

/** True if it cannot be determined: during an election, this broker may remain the coordinator. */
async function isCoordinator(broker: LocalBroker, transactionalId: string): Promise<boolean> {
  try {
    const coordinator = await broker.findTransactionCoordinator(transactionalId);
    return coordinator.nodeId === (await broker.describeCluster()).nodeId;
  } catch {
    return true;
  }
}

/** Which of the newer errors the version of a request has. */
export interface KnownErrors {
  /** PRODUCER_FENCED (KIP-588). */
  readonly fenced: boolean;
  /** TRANSACTION_ABORTABLE (KIP-890). */
  readonly abortable?: boolean;
}

/** Throws what is not a BrokerError again. */
export function transactionRefusal(error: unknown, known: KnownErrors): Refusal {
  return groupRefusal(inOlderWords(error, known));
}

export function inOlderWords(error: unknown, { fenced, abortable = false }: KnownErrors): unknown {
  if (!(error instanceof BrokerError)) return error;
  const { errorName, message } = error;
  if (errorName === 'PRODUCER_FENCED' && !fenced)
    return new BrokerError('INVALID_PRODUCER_EPOCH', message);
  if (errorName === 'TRANSACTION_ABORTABLE' && !abortable)
    return new BrokerError('INVALID_TXN_STATE', message);
  return error;
}

/**
 * For a cluster whose upgrade is not finalized. Kafka always has transactions, so librdkafka retries every other error, and in
 * the end reports only a timeout. It passes this one to the application at once, with the message.
 */
export function asFinal(refusal: Refusal, { workarounds }: CallContext): Refusal {
  const isUnsupported = refusal.errorCode === ERRORS.UNSUPPORTED_VERSION.code;
  if (!isUnsupported || !workarounds.retriesUnsupportedVersion) return refusal;
  return { ...refusal, errorCode: ERRORS.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code };
}
