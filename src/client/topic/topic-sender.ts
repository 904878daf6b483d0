/**
 * The producer of a typed topic. It connects on first use, and keeps calls in order although they
 * may wait for the connection or for a validator.
 */
import { withTimeout } from '../../platform/timers.ts';
import type { ClientContext } from '../client-context.ts';
import { deferred } from '../deferred.ts';
import {
  KafkaJSConnectionError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
} from '../errors.ts';
import type { Resource } from '../lifecycle.ts';
import { producerSettings } from '../producer/producer-settings.ts';
import { retryOptions, throwIfAborted, unlessAborted } from '../retry.ts';
import type { Message, Producer, ProducerConfig } from '../types/producer.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';

export class TopicSender {
  private readonly producer: Producer;
  private readonly context: ClientContext;
  /** How long a call waits for the connection. Undefined if the application limits the retries. */
  private readonly connectMsMax: number | undefined;
  /** Aborted when the producer is about to close, so that no waiting call connects it again. */
  private readonly lifetime = new AbortController();
  /** Open while calls are waiting. */
  private readonly resource: Resource = {
    stage: 'calls',
    stop: () => this.finish(),
    abort: () => this.abort(),
  };
  private connecting: Promise<void> | undefined;
  private isConnected = false;
  /** Resolves when all waiting calls have reached the producer or failed. Undefined if none waits. */
  private last: Promise<void> | undefined;

  constructor(producer: Producer, context: ClientContext, config: ProducerConfig) {
    const { deadlineMs } = producerSettings(config, context.retry);
    const { retries } = retryOptions(context.retry, config.retry);
    this.producer = producer;
    this.context = context;
    this.connectMsMax = retries === undefined && deadlineMs < Infinity ? deadlineMs : undefined;
  }

  /** Runs `call` once the messages are encoded and all earlier calls have been made. */
  submit<Result>(
    encoded: MaybePromise<Message[]>,
    call: (producer: Producer, messages: Message[]) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    if (this.isConnected && !this.last && !isPromise(encoded)) return call(this.producer, encoded);
    const { lifecycle } = this.context;
    lifecycle.add(this.resource);
    const before = this.last ?? Promise.resolve();
    const { promise: turn, resolve: passOn } = deferred<void>();
    this.last = turn;
    const prepare = async (): Promise<Message[]> => {
      const messages = await encoded;
      if (!this.isConnected) await this.connectInTime(signal);
      await before;
      return messages;
    };
    const ready = unlessAborted(unlessAborted(prepare(), this.lifetime.signal), signal);
    const result = ready.then((messages) => call(this.producer, messages));
    // A call that fails early must still wait for `before`, or later calls would overtake that one.
    void Promise.allSettled([before, ready]).then(() => {
      if (this.last === turn) {
        this.last = undefined;
        lifecycle.delete(this.resource);
      }
      passOn();
    });
    return result;
  }

  /** Gives the waiting calls one request timeout to reach the producer, which then flushes them. */
  private async finish(): Promise<void> {
    const { platform, requestTimeoutMs } = this.context;
    if (this.last) await withTimeout(platform.clock, requestTimeoutMs, this.last, () => undefined);
    this.abort();
  }

  private abort(): void {
    this.lifetime.abort(
      new KafkaJSNonRetriableError('The topic was closed before the records could be sent.'),
    );
  }

  private async connectInTime(signal: AbortSignal | undefined): Promise<void> {
    const { connectMsMax } = this;
    const { clock } = this.context.platform;
    const deadlineMs = clock.monotonic() + (connectMsMax ?? 0);
    let failure: Error | undefined;
    const timedOut = (): never => {
      const cause = new KafkaJSConnectionError(`No broker was reachable for ${connectMsMax} ms.`);
      throw failure ?? new KafkaJSNumberOfRetriesExceeded(cause, { retryCount: 0, retryTime: 0 });
    };
    for (;;) {
      throwIfAborted(signal);
      if (connectMsMax === undefined) return this.connect();
      try {
        return await withTimeout(clock, deadlineMs - clock.monotonic(), this.connect(), timedOut);
      } catch (error) {
        const hasTime = error !== failure && clock.monotonic() < deadlineMs;
        if (!hasTime || !(error instanceof KafkaJSNumberOfRetriesExceeded)) throw error;
        failure = error;
      }
    }
  }

  /** Concurrent calls share one attempt. After a failure, the next call tries again. */
  private connect(): Promise<void> {
    throwIfAborted(this.lifetime.signal);
    this.connecting ??= this.producer.connect().then(
      () => void (this.isConnected = true),
      (error: unknown) => {
        this.connecting = undefined;
        throw error;
      },
    );
    return this.connecting;
  }
}
