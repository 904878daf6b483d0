/** Maps the broker's errors to those of kafkajs. */
import { MalformedBytes } from '../base/byte-reader.ts';
import { BrokerError, type ErrorName, ERRORS } from '../model/errors.ts';
import {
  KafkaJSConnectionClosedError,
  KafkaJSError,
  KafkaJSProtocolError,
  KafkaJSSASLAuthenticationError,
} from './errors.ts';
import { isLoginRejected } from './login/is-authentication-error.ts';

/** Errors for which kafkajs uses Kafka's older name. */
const KAFKAJS_TYPES: Readonly<Record<string, string>> = {
  UNKNOWN_SERVER_ERROR: 'UNKNOWN',
  NOT_LEADER_OR_FOLLOWER: 'NOT_LEADER_FOR_PARTITION',
  COORDINATOR_LOAD_IN_PROGRESS: 'GROUP_LOAD_IN_PROGRESS',
  COORDINATOR_NOT_AVAILABLE: 'GROUP_COORDINATOR_NOT_AVAILABLE',
  NOT_COORDINATOR: 'NOT_COORDINATOR_FOR_GROUP',
};

/**
 * Every error that the client throws passes through this function. Errors other than BrokerError
 * are returned unchanged.
 */
export function toKafkaJSError(error: unknown, broker = ''): Error {
  if (isLoginRejected(error))
    return new KafkaJSSASLAuthenticationError(error.message, { cause: error });
  if (error instanceof BrokerError) {
    // NETWORK_EXCEPTION means that a connection failed: either the client's own, or the one that
    // the broker used to forward the request. In both cases, the outcome of the request is unknown.
    if (error.errorName === 'NETWORK_EXCEPTION') {
      return new KafkaJSConnectionClosedError(error.message, { broker, cause: error });
    }
    const mapped = protocolError(error.errorName, error.message, error);
    if (error.trace !== undefined) mapped.trace = error.trace;
    return mapped;
  }
  return error instanceof Error ? error : new KafkaJSError(String(error));
}

/**
 * The error for a batch that cannot be decoded. It is not retriable, because another fetch would
 * return the same bytes.
 */
export function unreadableBatch(
  why: string,
  cause: unknown = new MalformedBytes(why),
): KafkaJSProtocolError {
  const message = `Cannot read a record batch: ${why}.`;
  const { code } = ERRORS.CORRUPT_MESSAGE;
  const reason = { message, type: 'CORRUPT_MESSAGE', code, retriable: false };
  return new KafkaJSProtocolError(reason, { retriable: false, cause });
}

export function protocolError(
  name: ErrorName,
  message: string = ERRORS[name].message,
  cause?: unknown,
): KafkaJSProtocolError {
  const { code, retriable } = ERRORS[name];
  const reason = { message, type: KAFKAJS_TYPES[name] ?? name, code, retriable };
  return new KafkaJSProtocolError(reason, { retriable, cause });
}
