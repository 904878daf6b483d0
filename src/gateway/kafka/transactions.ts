/**
 * Helpers shared by the transactional handlers: routing to the coordinator, and mapping errors for
 * each request version.
 */
import type { LocalBroker } from '../../cluster/local-broker.ts';
import { BrokerError } from '../../model/errors.ts';
import type { AddRequest, RefusedPartition } from '../../api/transaction/requests.ts';
import type { CallContext } from './handler-types.ts';
import { isRetriable, kafkaError, type Rejection } from './error-codes.ts';
import type { Hold } from './retried-requests.ts';

/** For a request that the client repeats itself, perhaps at a better broker. */
export const REPEATED: Hold = { isPassing: isRetriable };
/**
 * For a request that kafkajs never repeats. Its timeout is 30 seconds, and the last attempt can take
 * an election and a commit timeout.
 */
export const UNREPEATED = { isPassing: isRetriable, msMax: 20_000 } satisfies Hold;

/**
 * Runs a coordinator request. Some clients, such as kafkajs, do not look up the coordinator again
 * after it moves, so this broker forwards their requests to the current coordinator. All other
 * clients get NOT_COORDINATOR if this broker is not the coordinator.
 */
export function atCoordinator<T>(
  { broker, workarounds, retried }: CallContext,
  hold: Hold,
  ask: (coordinator: Pick<LocalBroker, 'transaction' | 'group'>) => Promise<T>,
): Promise<T> {
  return workarounds.needsCoordinatorForwarding
    ? retried.ask(() => ask(broker), hold)
    : ask(broker.own);
}

/**
 * Atomically adds the request's partitions to the transaction. On success, the connection remembers
 * which transaction they were added to. If an EndTxn on this connection is delayed, it then cannot
 * end a later transaction by mistake (see late-requests.ts).
 */
export async function addToTransaction(
  request: AddRequest,
  at: CallContext,
): Promise<readonly RefusedPartition[]> {
  const hold = request.groupId === undefined ? REPEATED : UNREPEATED;
  const { refused, transactionNumber } = await atCoordinator(at, hold, (coordinator) =>
    coordinator.transaction<'add'>(request),
  );
  if (refused.length === 0) at.transactions.added(request, transactionNumber);
  return refused;
}

/** Which of the newer errors a request version supports. */
export interface KnownErrors {
  /** True if the request version supports PRODUCER_FENCED (KIP-588). */
  readonly fenced: boolean;
  /** True if the request version supports TRANSACTION_ABORTABLE (KIP-890). */
  readonly abortable?: boolean;
}

/**
 * Converts a BrokerError to an error that the request version supports. Rethrows any other error.
 */
export function transactionError(error: unknown, known: KnownErrors): Rejection {
  return kafkaError(forOlderVersion(error, known));
}

export function forOlderVersion(
  error: unknown,
  { fenced, abortable = false }: KnownErrors,
): unknown {
  if (!(error instanceof BrokerError)) return error;
  const { errorName, message } = error;
  if (errorName === 'PRODUCER_FENCED' && !fenced)
    return new BrokerError('INVALID_PRODUCER_EPOCH', message);
  if (errorName === 'TRANSACTION_ABORTABLE' && !abortable)
    return new BrokerError('INVALID_TXN_STATE', message);
  return error;
}
