/**
 * One delivery attempt of one record, from its arrival until the worker acknowledges it or loses
 * its lock.
 */
import { REASON_LENGTH_MAX, RETRY_AFTER_MS_MAX } from '../../api/share/requests.ts';
import { backoffMs } from '../../platform/timers.ts';
import { delayMsOf, durationMsOf } from '../../model/duration.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { isFinal, reasonOf } from '../consumer/handler-failure-policy.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts';
import { optionalDuration, toNumber } from '../parse-numbers.ts';
import type { KafkaMessage } from '../types/consumer.ts';
import type { SharedMessage } from '../types/share.ts';
import type { Disposition } from './acknowledgement-sender.ts';
import type { ShareContext } from './context.ts';
import { jobOriginOf } from './job-id.ts';
import { RETRY_RECORD } from '../options/queue.ts';

export const ACCEPT: Disposition = { type: 'accept' };
export const UNSTARTED: Disposition = { type: 'release', isUnstarted: true };
const DEFAULT_BACKOFF = { initialMs: 1000, maxMs: 60_000 };
const LOST = Promise.resolve(false);

interface Arrival extends TopicPartition {
  readonly message: KafkaMessage;
  readonly attempt: number;
  /** Sends the record's acknowledgement. It is called at most once. */
  readonly acknowledge: (disposition: Disposition) => Promise<boolean>;
  readonly renew: () => Promise<boolean>;
  readonly isSuspect: boolean;
}

/** What the acquired records need from the worker's main loop. */
export interface DeliveryHost {
  isStopping(): boolean;
  extend(delivery: AcquiredRecord, ms: number): void;
  /** Called with how late a timer is, and how long ago it was set. The block lies between the two. */
  stalled(lateMs: number, elapsedMs: number): void;
}

export class AcquiredRecord {
  readonly message: SharedMessage;
  /** Called when the record is acknowledged or its lock is lost. */
  onOver: (() => void) | undefined;
  /** The latest time that the handler has asked for with `extend`, on the monotonic clock. */
  extendedUntilMs: number | undefined;
  private readonly context: ShareContext;
  private readonly host: DeliveryHost;
  private readonly arrival: Arrival;
  private outcome: Promise<boolean> | undefined;
  /**
   * Created lazily: few handlers use their signal, and creating one costs more than all the other
   * work for a record.
   */
  private aborter: AbortController | undefined;

  constructor(context: ShareContext, host: DeliveryHost, arrival: Arrival) {
    this.context = context;
    this.host = host;
    this.arrival = arrival;
    const { topic, partition, attempt, message } = arrival;
    const { key, value, timestamp, attributes, offset, headers } = message;
    const signalOf = (): AbortSignal => (this.aborter ??= new AbortController()).signal;
    const origin = jobOriginOf(arrival, message, (name) => {
      const text = headers[name]?.toString();
      // A handler may pass its headers on to a new job, which must get an id of its own.
      if (text !== undefined) delete headers[name];
      return text;
    });
    this.message = {
      id: origin.id,
      idempotencyKey: `${origin.id}/${origin.timestamp}`,
      topic,
      partition,
      offset,
      key,
      value,
      headers,
      timestamp,
      attributes,
      attempt,
      get signal() {
        return signalOf();
      },
      ack: () => this.decide(ACCEPT),
      retry: (options) => this.retry(options ?? {}),
      reject: (reason) => this.failWith({ type: 'reject', reason: textOf(reason) }, reason),
      postpone: (delay) => {
        const afterMs = Math.ceil(checkedMs('delay', delay));
        return this.decide({ type: 'release', isPostponed: true, afterMs });
      },
      extend: (time) => {
        const ms = checkedMs('time', time);
        const untilMs = context.platform.clock.monotonic() + ms;
        this.extendedUntilMs = Math.max(this.extendedUntilMs ?? 0, untilMs);
        host.extend(this, ms);
        return this.renew();
      },
    };
  }

  get isOver(): boolean {
    return this.outcome !== undefined;
  }

  get isSuspect(): boolean {
    return this.arrival.isSuspect;
  }

  /**
   * Renews the lock on the record. If the lock has been lost, aborts the handler's signal and
   * resolves with false.
   */
  renew(): Promise<boolean> {
    return this.arrival.renew();
  }

  /** Acknowledges the record with the given outcome. Only the first call has an effect. */
  decide(disposition: Disposition): Promise<boolean> {
    if (this.outcome) return this.outcome;
    this.outcome = this.arrival.acknowledge(disposition);
    this.onOver?.();
    return this.outcome;
  }

  /** Called with the error that the handler threw. */
  fail(thrown: unknown): void {
    const { topic, partition, offset, attempt } = this.message;
    // If the delivery was aborted, the error is not a failure of the job, because a handler that
    // honors its signal rethrows the abort reason.
    if (this.aborter?.signal.aborted) return;
    const { stack } = thrown instanceof Error ? thrown : {};
    const where = { topic, partition, offset, attempt, stack };
    this.context.logger.error(`The handler failed: ${reasonOf(thrown)}`, where);
    if (this.isOver) return;
    // During shutdown, a handler can fail just because a client that it uses, such as the
    // application's producer, is already disconnected. So release the record without counting a
    // failed attempt.
    if (thrown instanceof KafkaJSError && this.host.isStopping()) return this.putBack();
    const reason = textOf(thrown);
    const disposition = isFinal(thrown) ? ({ type: 'reject', reason } as const) : undefined;
    void this.failWith(disposition ?? retryOf(this.context, attempt, thrown), thrown);
  }

  timeOut(why: Error): void {
    if (this.isOver) return;
    const { topic, partition, offset, attempt } = this.message;
    this.context.logger.error(why.message, { topic, partition, offset, attempt });
    this.abort(why, retryOf(this.context, attempt, why));
    this.report(why, false);
  }

  /**
   * Aborts the handler's signal. Pass `disposition` to report the outcome to the brokers, or omit
   * it if the brokers already know the outcome.
   */
  abort(why: Error, disposition?: Disposition): void {
    if (this.isOver) return;
    this.outcome = LOST;
    if (disposition) void this.arrival.acknowledge(disposition);
    (this.aborter ??= new AbortController()).abort(why);
    this.onOver?.();
  }

  /** Releases the record for redelivery, without counting this delivery as a failed attempt. */
  putBack(): void {
    void this.decide(UNSTARTED);
  }

  private failWith(disposition: Disposition, cause: unknown): Promise<boolean> {
    const isFirst = !this.isOver;
    const outcome = this.decide(disposition);
    if (isFirst)
      this.report(cause ?? 'The handler rejected the record.', disposition.type === 'reject');
    return outcome;
  }

  private report(cause: unknown, isRejected: boolean): void {
    const error = cause instanceof Error ? cause : new Error(reasonOf(cause));
    this.context.emitter.emit('failed', { message: this.message, error, isRejected });
  }

  private retry(given: NonNullable<Parameters<SharedMessage['retry']>[0]>): Promise<boolean> {
    const options = typeof given !== 'object' || 'total' in given ? { delay: given } : given;
    this.context.checker.check(RETRY_RECORD, options);
    const afterMs = optionalDuration(options, 'delay', undefined);
    if (afterMs !== undefined && afterMs > RETRY_AFTER_MS_MAX) {
      throw new KafkaJSNonRetriableError(
        `Invalid delay ${afterMs}: a record can wait ${RETRY_AFTER_MS_MAX} ms at most.`,
      );
    }
    const error = new Error(textOf(options.reason) ?? 'The handler asked for a retry.');
    if (afterMs === undefined)
      return this.failWith(retryOf(this.context, this.arrival.attempt, error), error);
    return this.failWith(
      { type: 'release', afterMs: Math.ceil(afterMs), reason: error.message },
      error,
    );
  }
}

function checkedMs(what: string, duration: unknown): number {
  const ms = delayMsOf(duration);
  if (ms !== undefined && ms <= RETRY_AFTER_MS_MAX) return ms;
  throw new KafkaJSNonRetriableError(
    `Invalid ${what} '${String(duration)}': it must be a number of ms or a duration such as '10m', and at most 24 hours.`,
  );
}

/**
 * The acknowledgement for a failed attempt. If `retryDelay` throws, the record is still retried
 * with the default delay.
 */
export function retryOf(context: ShareContext, attempt: number, thrown: unknown): Disposition {
  const error = thrown instanceof Error ? thrown : new Error(reasonOf(thrown));
  let afterMs = backoffMs(attempt - 1, DEFAULT_BACKOFF);
  try {
    const delay = context.retryDelay ? context.retryDelay(attempt, error) : afterMs;
    const wanted = durationMsOf(delay) ?? toNumber(delay);
    if (Number.isNaN(wanted)) throw new Error('It must return a number of ms.');
    afterMs = Math.min(Math.max(Math.ceil(wanted), 0), RETRY_AFTER_MS_MAX);
  } catch (failure) {
    context.logger.error(`retryDelay failed: ${reasonOf(failure)}`, { attempt });
  }
  return { type: 'release', afterMs, reason: textOf(error) };
}

function textOf(reason: unknown): string | undefined {
  if (reason === undefined || reason === null) return undefined;
  return reasonOf(reason).slice(0, REASON_LENGTH_MAX);
}
