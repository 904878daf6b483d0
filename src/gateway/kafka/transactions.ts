/** What the handlers of transactional producers share: the way to the coordinator, and the errors of each version. */
import type { LocalBroker } from '../../broker/local-api.ts';
import { BrokerError, ERRORS, type ErrorName } from '../../model/errors.ts';
import type { CallContext } from './call.ts';
import { groupRefusal, type Refusal } from './error-codes.ts';
import { mayBeKafkajs } from './one-leader.ts';

const COORDINATOR_CHANGES: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NETWORK_EXCEPTION',
]);

/**
 * kafkajs sends some of these requests only once, and fails its transaction if the coordinator has just changed. So its
 * requests follow the coordinator. Other clients are told to look for it.
 */
export function atCoordinator<T>(
  { broker, client, retried }: CallContext,
  ask: (coordinator: Pick<LocalBroker, 'transaction' | 'group'>) => Promise<T>,
): Promise<T> {
  return mayBeKafkajs(client)
    ? retried.ask(() => ask(broker), COORDINATOR_CHANGES)
    : ask(broker.own);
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
 * For a cluster whose upgrade is not finalized. Kafka always has transactions, so librdkafka takes every other error for one
 * that passes, and in the end reports only a time-out. This one it gives to the application at once, with the message.
 */
export function asFinal(refusal: Refusal): Refusal {
  if (refusal.errorCode !== ERRORS.UNSUPPORTED_VERSION.code) return refusal;
  return { ...refusal, errorCode: ERRORS.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code };
}
