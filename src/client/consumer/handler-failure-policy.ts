/** Decides what happens to a record whose handler failed, for every form of consuming. */
import {
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
} from '../errors.ts';

export interface FailureRules {
  /**
   * - `restart`: retry in place, then restart the consumer. The default of the kafkajs API.
   * - `in-place`: retry in place without a limit. The default of typed topics.
   * - `dead-letter`: retry in place, then make a dead letter.
   * - `retry-later`: move the record to its next retry topic at once.
   */
  readonly mode: 'restart' | 'in-place' | 'dead-letter' | 'retry-later';
  readonly retriesMax: number;
  /** The backoff before the n-th consecutive retry, counting from 1. */
  readonly backOffMs: (retry: number) => number;
}

/** The record stays unfinished. */
export type Setback =
  /** `exceeded` is set whenever another `retriesMax` retries have failed. */
  | { readonly kind: 'retry'; readonly delayMs: number; readonly exceeded?: Error }
  | { readonly kind: 'stop'; readonly error: Error }
  /** Nobody wanted the result of the call, so its error does not count as a failure. */
  | { readonly kind: 'unwanted' };

export type Verdict = Setback | { readonly kind: 'move'; readonly isLast: boolean };

/** Stops the consumer without a restart, whatever its cause is. */
export class HandlerFailure extends KafkaJSNonRetriableError {}

/** A write to a retry topic or a dead-letter topic has failed, which is not the record's fault. */
export class MoveFailure extends KafkaJSError {}

/** Errors that indicate a bug in the application, which a retry would not fix. */
const UNRECOVERABLE = new Set(['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError']);
/**
 * How browsers word a failed request or a broken response body: Chromium, Firefox, Safari, older
 * versions of Safari, and React Native.
 */
const FAILED_FETCH =
  /^(?:failed to fetch|network ?error|error in (?:input|body) stream|load failed|cancelled$|network request (?:failed|timed out))|^(?:the|a|could not) [a-z ]*(?:connection|connect to|hostname|request timed out)/i;
/** Computing a backoff takes a step for each retry, and has long reached its maximum here. */
const BACKOFF_STEPS_MAX = 100;
const CAUSES_MAX = 8;

/** `failures` counts the consecutive failures in place, including this one. */
export function verdictOn(thrown: unknown, failures: number, rules: FailureRules): Verdict {
  const { mode, retriesMax } = rules;
  // Unlimited retries stop slowing down, so that the record is handled soon after an outage.
  const delayMs = rules.backOffMs(Math.min(failures, retriesMax + 1, BACKOFF_STEPS_MAX));
  if (thrown instanceof MoveFailure) return { kind: 'retry', delayMs };
  if (mode === 'retry-later') return { kind: 'move', isLast: isFinal(thrown) };
  const cause = thrown instanceof Error ? thrown : new Error(reasonOf(thrown));
  const isRefused = (Object(thrown) as { retriable?: unknown }).retriable === false;
  // An outage can cause any class of error, such as a SyntaxError for a proxy's HTML page.
  const isBug = failures > retriesMax && looksLikeBug(cause);
  if (mode === 'restart' && (isRefused || isBug)) {
    return { kind: 'stop', error: new KafkaJSNonRetriableError(cause, { cause: thrown }) };
  }
  // A call of this library that has used up its retries is not retriable, but its cause is.
  const isHopeless = isFinal(thrown) || isBug || (isRefused && !isRootRetriable(cause));
  if (mode === 'dead-letter' && (isHopeless || failures > retriesMax)) {
    return { kind: 'move', isLast: true };
  }
  if (mode === 'in-place' && isHopeless) {
    return { kind: 'stop', error: new HandlerFailure(cause, { cause }) };
  }
  if (failures % (retriesMax + 1) !== 0) return { kind: 'retry', delayMs };
  const retries = { retryCount: failures - 1, retryTime: delayMs };
  const exceeded = new KafkaJSNumberOfRetriesExceeded(cause, retries);
  // Listeners read the fields of a thrown plain object, such as an HTTP status.
  if (mode === 'restart' && Object(thrown) === thrown) Object.assign(exceeded, { cause: thrown });
  return mode === 'restart'
    ? { kind: 'stop', error: exceeded }
    : { kind: 'retry', delayMs, exceeded };
}

/** `fetch` reports a network failure as a TypeError. In Node it has a `cause`, but not in browsers. */
function looksLikeBug({ name, cause, message }: Error): boolean {
  return UNRECOVERABLE.has(name) && cause === undefined && !FAILED_FETCH.test(message);
}

export function isRootRetriable(error: Error): boolean {
  if (error.cause instanceof Error) return isRootRetriable(error.cause);
  return (error as { retriable?: boolean }).retriable === true;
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

/**
 * Describes a thrown value as text, with whatever its `code`, `errors` and `cause` add. The message
 * alone is often useless: `fetch` says only "fetch failed", and an AggregateError has none.
 *
 * JavaScript lets a handler throw anything, and some libraries put objects into `message`.
 */
export function reasonOf(thrown: unknown): string {
  let reason = '';
  const add = (text: string, prefix: string, suffix = ''): void => {
    if (reason.includes(text)) return;
    reason = reason === '' ? text : reason.replace(/\.$/, '') + prefix + text + suffix;
  };
  try {
    const pending: [value: unknown, prefix: string][] = [[thrown, '']];
    for (const [value, prefix] of pending) {
      const { message, code, errors, cause } = Object(value) as Record<string, unknown>;
      add(String(message ?? value), prefix);
      const inner: unknown[] = Array.isArray(errors) ? errors.slice(0, CAUSES_MAX) : [];
      // The code of a Kafka error adds nothing to its message.
      const hasCode = /^(?:string|number)$/.test(typeof code) && !(value instanceof KafkaJSError);
      const isRepeated = inner.some((one) => Object(one).code === code);
      if (hasCode && !isRepeated) add(String(code), ' (', ')');
      for (const [at, one] of [...inner, cause].entries()) {
        const isText = typeof one === 'string' || typeof Object(one).message === 'string';
        const isNew = pending.length <= CAUSES_MAX && pending.every(([known]) => known !== one);
        if (isText && isNew) pending.push([one, at === 0 ? ': ' : '; ']);
      }
    }
    return reason || String(thrown);
  } catch {
    return reason || 'The thrown value has no message.';
  }
}
