/** Turns any error of a JSON socket into a frame and a close code. */
import { KafkaJSAggregateError, KafkaJSError, KafkaJSProtocolError } from '../client/errors.ts';
import { STOPPING } from '../gateway/http/request-handling/request-dispatcher.ts';
import { HttpError, statusOf } from '../gateway/http/response-builders.ts';
import { CLOSE } from '../protocol/websocket-close-codes.ts';
import { BrokerError, errorNameOf } from '../model/errors.ts';
import { INTERNAL_ERROR } from '../platform/connection-guard.ts';
import { FrameError } from './requests.ts';

export interface Failure {
  readonly name: string;
  readonly message: string;
  /** `serverError` means a bug, which the caller logs. */
  readonly code: number;
}

const CODE_OF_STATUS: Readonly<Record<number, number>> = {
  401: CLOSE.loginExpired,
  429: CLOSE.tryAgainLater,
  503: CLOSE.tryAgainLater,
  504: CLOSE.tryAgainLater,
};

export function failureOf(error: unknown): Failure {
  if (error instanceof FrameError) return failureOf(error.cause);
  if (error instanceof HttpError) {
    const code = error === STOPPING ? CLOSE.goingAway : codeOf(error.response.status);
    return { name: error.errorName, message: error.message, code };
  }
  const known = brokerErrorOf(error);
  if (known)
    return { name: known.errorName, message: known.message, code: codeOf(statusOf(known)) };
  return { name: 'UNKNOWN_SERVER_ERROR', message: INTERNAL_ERROR, code: CLOSE.serverError };
}

export function errorFrame(error: unknown): string {
  const { name, message } = failureOf(error);
  const id = error instanceof FrameError ? error.id : undefined;
  return JSON.stringify({ id, error: { name, message } });
}

function codeOf(status: number): number {
  return CODE_OF_STATUS[status] ?? CLOSE.policy;
}

/** The client wraps the broker's errors in those of kafkajs, and has a few of its own. */
function brokerErrorOf(error: unknown): BrokerError | undefined {
  if (error instanceof BrokerError) return error;
  if (error instanceof KafkaJSAggregateError) return brokerErrorOf(error.errors[0]);
  if (!(error instanceof KafkaJSError)) return undefined;
  if (error instanceof KafkaJSProtocolError) {
    return new BrokerError(errorNameOf(error.code), error.message);
  }
  if (error.cause !== undefined && error.name !== 'FlotillaOutcomeUnknown') {
    return brokerErrorOf(error.cause);
  }
  return new BrokerError('REQUEST_TIMED_OUT', error.message);
}
