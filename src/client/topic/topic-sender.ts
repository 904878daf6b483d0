/**
 * The producer of a typed topic. It connects on first use, and keeps calls in order although they
 * may wait for the connection or for a validator.
 */
import type { Clock } from '../../platform/clock.ts';
import { withTimeout } from '../../platform/timers.ts';
import { deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { throwIfAborted, unlessAborted } from '../retry.ts';
import type { Message, Producer } from '../types/producer.ts';
import { isPromise, type MaybePromise } from './value-format.ts';

export class TopicSender {
  private readonly producer: Producer;
  /** Aborted when the producer is disconnected, so that no waiting call connects it again. */
  private readonly lifetime = new AbortController();
  private connecting: Promise<void> | undefined;
  private isConnected = false;
  /** Resolves when all waiting calls have reached the producer or failed. Undefined if none waits. */
  private last: Promise<void> | undefined;

  constructor(producer: Producer) {
    this.producer = producer;
  }

  /** Runs `call` once the messages are encoded and all earlier calls have been made. */
  submit<Result>(
    encoded: MaybePromise<Message[]>,
    call: (producer: Producer, messages: Message[]) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    if (this.isConnected && !this.last && !isPromise(encoded)) return call(this.producer, encoded);
    const before = this.last ?? Promise.resolve();
    const { promise: turn, resolve: passOn } = deferred<void>();
    this.last = turn;
    const prepare = async (): Promise<Message[]> => {
      const messages = await encoded;
      throwIfAborted(signal);
      await this.connect();
      await before;
      return messages;
    };
    const ready = unlessAborted(unlessAborted(prepare(), this.lifetime.signal), signal);
    const result = ready.then((messages) => call(this.producer, messages));
    // A call that fails early must still wait for `before`, or later calls would overtake that one.
    void Promise.allSettled([before, ready]).then(() => {
      if (this.last === turn) this.last = undefined;
      passOn();
    });
    return result;
  }

  /** Gives the waiting calls `waitMsMax` to reach the producer, which then flushes them. */
  async close(clock: Clock, waitMsMax: number): Promise<void> {
    if (this.last) await withTimeout(clock, waitMsMax, this.last, () => undefined);
    this.lifetime.abort(
      new KafkaJSNonRetriableError('The topic was closed before the records could be sent.'),
    );
    await this.producer.disconnect();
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
