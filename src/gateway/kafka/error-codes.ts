/** Converts broker errors to the fields of a response. retriable-codes.ts may replace the code. */
import { BrokerError, ERRORS, type ErrorName } from '../../model/errors.ts';

export const NO_ERROR = 0;
/** Error messages are truncated, because they may quote client input. */
const SHOWN_CHARACTERS_MAX = 1000;

export interface Rejection {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/** Rethrows anything that is not a BrokerError. */
export function kafkaError(error: unknown): Rejection {
  if (!(error instanceof BrokerError)) throw error;
  return { errorCode: error.code, errorMessage: error.message.slice(0, SHOWN_CHARACTERS_MAX) };
}

/**
 * Returns the Kafka error code for one entry in the response to a group request. An entry is a
 * partition, a member or a group.
 */
export function kafkaErrorCode(name: ErrorName | undefined): number {
  return name === undefined ? NO_ERROR : ERRORS[name].code;
}

/** Rebuilds a BrokerError from its serialized name and message. */
export function errorNamed({ name, message }: { name: string; message: string }): BrokerError {
  const isKnown = Object.hasOwn(ERRORS, name);
  return new BrokerError(isKnown ? (name as ErrorName) : 'UNKNOWN_SERVER_ERROR', message);
}

/**
 * Returns the Kafka error code and message for one topic or partition in the response to a group
 * request.
 */
export function outcomeOf(
  error: Parameters<typeof errorNamed>[0] | undefined,
): Rejection | { readonly errorCode: number } {
  return error === undefined ? { errorCode: NO_ERROR } : kafkaError(errorNamed(error));
}

export function isRetriable(error: unknown): boolean {
  return error instanceof BrokerError && error.retriable;
}
