/** Decides what happens to a record whose handler failed. */
import {
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
} from '../errors.ts';

export interface RetryRules {
  readonly retriesMax: number;
  /** The backoff before the n-th consecutive retry, counting from 1. */
  readonly backOffMs: (retry: number) => number;
}

/**
 * Describes a thrown value as text. JavaScript lets a handler throw anything, and some libraries
 * put objects into `message`.
 */
export function reasonOf(thrown: unknown): string {
  try {
    return String((thrown as Partial<Error> | null | undefined)?.message ?? thrown);
  } catch {
    return 'The thrown value has no message.';
  }
}

/** Errors that indicate a bug in the application, which a retry would not fix. */
const UNRECOVERABLE = new Set(['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError']);

/**
 * Returns the backoff in milliseconds if the handler should be retried. Otherwise, returns the
 * error that stops the consumer. `failures` counts consecutive failures, including this one.
 */
export function retryAfter(
  failure: unknown,
  failures: number,
  { retriesMax, backOffMs }: RetryRules,
): number | Error {
  const cause = failure instanceof Error ? failure : new Error(reasonOf(failure));
  const { retriable } = cause as { retriable?: boolean };
  if (retriable === false || isFaultOfProgram(cause)) {
    return new KafkaJSNonRetriableError(cause, { cause });
  }
  const retryTime = backOffMs(failures);
  if (failures <= retriesMax) return retryTime;
  return new KafkaJSNumberOfRetriesExceeded(cause, { retryCount: failures - 1, retryTime });
}

/**
 * True if the error indicates a bug in the application. Errors with a `cause` are excluded, because
 * `fetch` reports network failures as a TypeError with a `cause`.
 */
function isFaultOfProgram({ name, cause }: Error): boolean {
  return UNRECOVERABLE.has(name) && cause === undefined;
}

/**
 * True if the record must not be retried, because the handler threw an error of its own with
 * `retriable: false`.
 *
 * The flag is ignored on errors from this client library, where it applies only to the call that
 * failed. For example, a `send` inside the handler can fail and then succeed on the handler's next
 * attempt, after the producer has reconnected.
 */
export function isFinal(thrown: unknown): boolean {
  const { retriable } = Object(thrown) as { retriable?: unknown };
  return retriable === false && !(thrown instanceof KafkaJSError);
}

/** Returns the error with which a handler makes its record a dead letter. See `isFinal`. */
export function deadLetterError(cause: unknown): Error {
  return Object.assign(new Error(reasonOf(cause), { cause }), { retriable: false });
}
