/** Helpers that build HTTP responses. */
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import type { Logger } from '../../platform/logger.ts';
import type { UnsentFrame } from '../memory/unsent-frames.ts';

export type HttpHeaders = Readonly<Record<string, string>>;

export interface HttpResponse<Json = unknown> {
  readonly status: number;
  /** The response's Content-Type, or an empty string if it has none. */
  readonly type: string;
  readonly body: string | Uint8Array;
  /** Replaces `body`. It comes from the request's `SendQueue`, so that it can move to a file. */
  readonly parked?: UnsentFrame;
  readonly headers?: HttpHeaders;
  /** Never set. config/tooling/openapi/ derives the schema of a JSON body from this type. */
  readonly jsonType?: Json;
}

/** An error with its own status code, for failures that have no Kafka error code. */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly errorName: string;
  readonly response: HttpResponse;

  constructor(status: number, errorName: string, message: string, headers: HttpHeaders = {}) {
    super(message);
    this.errorName = errorName;
    this.response = { ...httpError(status, errorName, message), headers };
  }
}

export const JSON_TYPE = 'application/json; charset=utf-8';

const STATUS_OF: Partial<Record<ErrorName, number>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 404,
  UNKNOWN_TOPIC_ID: 404,
  GROUP_ID_NOT_FOUND: 404,
  BROKER_ID_NOT_REGISTERED: 404,
  SASL_AUTHENTICATION_FAILED: 401,
  UNSUPPORTED_SASL_MECHANISM: 401,
  TOPIC_AUTHORIZATION_FAILED: 403,
  GROUP_AUTHORIZATION_FAILED: 403,
  CLUSTER_AUTHORIZATION_FAILED: 403,
  MESSAGE_TOO_LARGE: 413,
  UNKNOWN_SERVER_ERROR: 500,
  REQUEST_TIMED_OUT: 504,
};

/** Serializes undefined as null, so that every field is always present. */
export function jsonText(value: object): string {
  return JSON.stringify(value, (_key, field: unknown) => field ?? null);
}

export function json<Json extends object>(status: number, value: Json): HttpResponse<Json> {
  return { status, type: JSON_TYPE, body: `${jsonText(value)}\n` };
}

export function httpError(status: number, name: string, message: string): HttpResponse {
  return json(status, { error: { name, message } });
}

export function noContent(headers: HttpHeaders = {}): HttpResponse {
  return { status: 204, type: '', body: '', headers };
}

export function invalidRequest(message: string): HttpError {
  return new HttpError(400, 'INVALID_REQUEST', message);
}

export function statusOf(error: BrokerError): number {
  return STATUS_OF[error.errorName] ?? (error.retriable ? 503 : 400);
}

export function httpFailure(error: BrokerError): HttpResponse {
  return httpError(statusOf(error), error.errorName, error.message);
}

/** Unexpected errors are logged, and their details are hidden from the client. */
export function errorResponse(error: unknown, logger: Logger, path?: string): HttpResponse {
  if (error instanceof HttpError) return error.response;
  if (error instanceof BrokerError) return httpFailure(error);
  logger.error('http-request-failed', { path, error });
  return httpFailure(new BrokerError('UNKNOWN_SERVER_ERROR'));
}
