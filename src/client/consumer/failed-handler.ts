/** What becomes of records whose handler failed. */
import {
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
} from '../errors.ts';

export interface RetryRules {
  readonly retriesMax: number;
  /** The pause before the n-th retry in a row, counted from 1. */
  readonly backOffMs: (retry: number) => number;
}

/** JavaScript lets a handler throw anything, and some libraries put objects into `message`. */
export function reasonOf(thrown: unknown): string {
  try {
    return String((thrown as Partial<Error> | null | undefined)?.message ?? thrown);
  } catch {
    return 'It threw something that has no text.';
  }
}

/** Faults of the program, which do not go away when it runs again. */
const UNRECOVERABLE = new Set(['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError']);

/** The pause before the next try, or the error that ends the run. `failures`: in a row, with this one. */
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

/** `fetch` reports a lost network as a TypeError, which has a cause. */
function isFaultOfProgram({ name, cause }: Error): boolean {
  return UNRECOVERABLE.has(name) && cause === undefined;
}

/**
 * Whether the handler says that no retry can succeed. On the client's own errors, `retriable: false` only means that the failed
 * call must not be repeated: the producer may be connected again, or the leader back, when the record comes next time.
 */
export function isFinal(thrown: unknown): boolean {
  const { retriable } = Object(thrown) as { retriable?: unknown };
  return retriable === false && !(thrown instanceof KafkaJSError);
}
