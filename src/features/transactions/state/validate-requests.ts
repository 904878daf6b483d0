/** Rejects requests that are invalid regardless of the state of their transactional id. */
import { BrokerError } from '../../../model/errors.ts';

/**
 * The maximum length of a transactional id. Kafka has no such limit. Kafka Connect, Streams and
 * Flink generate ids of up to a few hundred characters.
 */
const ID_LENGTH_MAX = 1000;

export function checkTransactionalId(transactionalId: string): void {
  const { length } = transactionalId;
  if (length === 0) throw invalid('The transactional id is empty.');
  if (length > ID_LENGTH_MAX) {
    throw invalid(
      `The transactional id has ${length} characters; the maximum is ${ID_LENGTH_MAX}.`,
    );
  }
  // Reject lone surrogates. UTF-8 encoding replaces them, so two different ids could become
  // identical.
  if (/\p{Surrogate}/u.test(transactionalId)) {
    throw invalid('The transactional id is not well-formed text.');
  }
}

export function checkTimeout(timeoutMs: number, timeoutMsMax: number): void {
  if (Number.isInteger(timeoutMs) && timeoutMs > 0 && timeoutMs <= timeoutMsMax) return;
  throw new BrokerError(
    'INVALID_TRANSACTION_TIMEOUT',
    `The transaction timeout is ${timeoutMs} ms; this cluster allows 1 to ${timeoutMsMax} ms (transaction.max.timeout.ms).`,
  );
}

function invalid(sentence: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', sentence);
}
