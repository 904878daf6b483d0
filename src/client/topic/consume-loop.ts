/**
 * Implements `for await (const record of topic.consume())` on top of a consumer's handler. The
 * handler passes a record to the loop, and does not return while the loop's body has it. Commits,
 * rebalances and session expiry therefore treat the body like any other handler.
 */
import { type Deferred, deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { unlessAborted } from '../retry.ts';
import { TypedConsumer, type TypedConsumerParts } from './typed-consumer.ts';
import type { ConsumedRecord, ConsumeOptions, TopicLoop } from './types.ts';

type Step<Value> = IteratorResult<ConsumedRecord<Value>, undefined>;
type Pending<T> = Omit<Deferred<T>, 'promise'>;

const DONE = { done: true, value: undefined } as const;

export class ConsumeLoop<Value> implements TopicLoop<Value, ConsumedRecord<Value>> {
  private readonly consumer: TypedConsumer<Value>;
  private isStarted = false;
  /** True once a `for await` has taken the loop. It reports the end of its body. */
  private isIterated = false;
  /** The loop's call of `next` that waits for a record. */
  private request: Pending<Step<Value>> | undefined;
  /** Defined while a handler waits for such a call. */
  private requested: Deferred<void> | undefined;
  /** The handler call of the record that the loop's body has. */
  private current: Pending<void> | undefined;
  /** True if the current record must be delivered again, even if the body finishes. */
  private isInterrupted = false;
  /** Defined once the consumer is known to be stopping. Never rejects. */
  private ended: Promise<void> | undefined;
  private failure: Error | undefined;

  constructor(parts: TypedConsumerParts<Value>, options: ConsumeOptions) {
    const closeLoop = (graceMs: number | undefined): Promise<unknown> =>
      graceMs === undefined ? this.return() : this.end();
    this.consumer = new TypedConsumer({ ...parts, closeLoop }, options);
  }

  next(): Promise<Step<Value>> {
    if (this.request) {
      return Promise.reject(new KafkaJSNonRetriableError('Request one record at a time.'));
    }
    this.endBody(!this.isInterrupted);
    if (this.ended) return this.lastStep();
    const step = new Promise<Step<Value>>((resolve, reject) => {
      this.request = { resolve, reject };
    });
    this.requested?.resolve();
    this.requested = undefined;
    if (!this.isStarted) void this.consume();
    return step;
  }

  /**
   * Ends the loop from anywhere. It cannot wait for the loop's body, which may be the caller. So
   * the member keeps its partitions in the background until the body ends.
   */
  async return(): Promise<Step<Value>> {
    if (!this.isIterated || this.current === undefined) return this.leave();
    const { consumer } = this;
    this.isInterrupted = true;
    void this.end(consumer.context.settings.rebalanceTimeout);
    await consumer.core.commitFinished();
    return DONE;
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<ConsumedRecord<Value>> {
    this.isIterated = true;
    const iterator: AsyncIterableIterator<ConsumedRecord<Value>> = {
      next: () => this.next(),
      return: () => this.leave(),
      [Symbol.asyncIterator]: () => iterator,
    };
    return iterator;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  private async consume(): Promise<void> {
    const { consumer } = this;
    this.isStarted = true;
    try {
      await consumer.runEach((record, heartbeat, ending) => this.offer(record, heartbeat, ending));
      await consumer.closed;
    } catch (error) {
      this.failure = error as Error;
    }
    void this.end();
  }

  /** Passes the record to the loop, and resolves when the body is done. */
  private offer(
    value: ConsumedRecord<Value>,
    heartbeat: () => Promise<void>,
    ending: AbortSignal,
  ): Promise<void> {
    const { request } = this;
    if (request === undefined) {
      // The body has outlasted a rebalance, and the consumer has moved on to its new partitions.
      return unlessAborted((this.requested ??= deferred()).promise, ending).then(async () => {
        await heartbeat();
        ending.throwIfAborted();
        return this.offer(value, heartbeat, ending);
      });
    }
    this.request = undefined;
    request.resolve({ done: false, value });
    return new Promise<void>((resolve, reject) => {
      this.current = { resolve, reject };
    });
  }

  private async leave(): Promise<Step<Value>> {
    const ended = this.end();
    this.endBody(false);
    await ended;
    return DONE;
  }

  /** A record is unhandled only while the consumer is stopping, so it is not retried. */
  private endBody(isHandled: boolean): void {
    const { current } = this;
    this.current = undefined;
    if (isHandled) current?.resolve();
    else current?.reject(new KafkaJSNonRetriableError('The loop ended during this record.'));
  }

  /** The consumer waits for the current record, then commits and leaves the group. */
  private end(graceMs = Infinity): Promise<void> {
    this.ended ??= this.consumer.stop({ graceMs });
    const { request } = this;
    this.request = undefined;
    if (request) this.lastStep().then(request.resolve, request.reject);
    return this.ended;
  }

  private async lastStep(): Promise<Step<Value>> {
    await this.ended;
    const { failure } = this;
    this.failure = undefined;
    if (failure) throw failure;
    return DONE;
  }
}
