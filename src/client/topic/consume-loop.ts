/**
 * Implements `for await (const record of topic.consume())` on top of a consumer's handler. The
 * handler passes a record to the loop, and does not return while the loop's body has it. Commits,
 * rebalances and session expiry therefore treat the body like any other handler.
 */
import { onAbort } from '../../base/abort-signal-listeners.ts';
import type { Clock } from '../../platform/clock.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { isRetriable, throwIfAborted, unlessAborted } from '../retry.ts';
import type {
  Consumer,
  EachBatchPayload,
  EachMessagePayload,
  KafkaMessage,
} from '../types/consumer.ts';
import { deadLetterError } from './errors.ts';
import type { Resources } from './resources.ts';
import type { TopicLoop, TopicRecord } from './types.ts';
import { isPromise, type MaybePromise, type ValueFormat } from './value-format.ts';

export interface ConsumeLoopOptions<Value> {
  readonly consumer: Consumer;
  readonly clock: Clock;
  readonly format: ValueFormat<Value>;
  readonly resources: Resources;
  readonly fromBeginning: boolean;
  readonly deadLetters: boolean;
  readonly signal: AbortSignal | undefined;
}

type Step<Value> = IteratorResult<TopicRecord<Value>, undefined>;
type Pending<T> = Omit<Deferred<T>, 'promise'>;
/**
 * Marks the current record as handled, and returns the next one if it is ready. Resuming the
 * handler for each record instead would lower the throughput by more than a tenth.
 */
type Advance<Value> = () => TopicRecord<Value> | undefined;

const DONE = { done: true, value: undefined } as const;
/**
 * How often a handler checks within a batch whether a commit is due. If the body never waits for
 * I/O, waiting for that commit is what lets the heartbeat timer run.
 */
const COMMIT_CHECK_MS = 100;

export class ConsumeLoop<Value> implements TopicLoop<Value> {
  private readonly options: ConsumeLoopOptions<Value>;
  private readonly ending = new AbortController();
  private isStarted = false;
  /** The loop's call of `next` that waits for a record. */
  private request: Pending<Step<Value>> | undefined;
  /** Defined while a handler waits for such a call. */
  private requested: Deferred<void> | undefined;
  /** The handler call of the record that the loop's body has. */
  private current: (Pending<void> & { readonly advance: Advance<Value> | undefined }) | undefined;
  /** Defined once the loop is ending. Resolves when the consumer has disconnected. */
  private ended: Promise<void> | undefined;
  private failure: Error | undefined;
  private unlisten: (() => void) | undefined;

  constructor(options: ConsumeLoopOptions<Value>) {
    this.options = options;
  }

  next(): Promise<Step<Value>> {
    if (this.request) {
      return Promise.reject(new KafkaJSNonRetriableError('Request one record at a time.'));
    }
    const value = this.current?.advance?.();
    if (value) return Promise.resolve({ done: false, value });
    this.current?.resolve();
    this.current = undefined;
    if (this.ended) return this.lastStep();
    const step = new Promise<Step<Value>>((resolve, reject) => {
      this.request = { resolve, reject };
    });
    this.requested?.resolve();
    this.requested = undefined;
    if (!this.isStarted) this.consume().catch((error: Error) => this.end(error));
    return step;
  }

  /** Does not wait for the loop's body, which may be the caller. */
  async return(): Promise<Step<Value>> {
    this.end();
    // The consumer is stopping by now, so it neither retries the record nor commits its offset.
    this.current?.reject(new KafkaJSNonRetriableError('The loop ended during this record.'));
    this.current = undefined;
    await this.ended;
    return DONE;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  private async consume(): Promise<void> {
    const { consumer, format, resources, fromBeginning, deadLetters, signal } = this.options;
    this.isStarted = true;
    resources.add(this);
    if (signal) this.unlisten = onAbort(signal, () => this.end());
    // `connect` and `run` would connect a consumer that `end` has already disconnected.
    if (this.ended) return;
    await consumer.connect();
    await consumer.subscribe({ topics: [format.topic], fromBeginning });
    if (this.ended) return;
    await consumer.run(
      deadLetters
        ? // Nothing is retried automatically. The retry topic is for what an operator retries.
          { retryLater: { delays: [0] }, eachMessage: (payload) => this.handleMessage(payload) }
        : { eachBatchAutoResolve: false, eachBatch: (payload) => this.handleBatch(payload) },
    );
    await consumer.closed;
  }

  private async handleBatch(payload: EachBatchPayload): Promise<void> {
    const { batch, resolveOffset, isStale, heartbeat, commitOffsetsIfNecessary } = payload;
    const { partition, messages } = batch;
    const { clock } = this.options;
    let at = 0;
    let record: MaybePromise<TopicRecord<Value>> | undefined = this.decode(partition, messages[0]!);
    let checkMs = 0;
    const advance: Advance<Value> = () => {
      resolveOffset(messages[at]!.offset);
      const message = messages[(at += 1)];
      record = message && !this.ended && !isStale() ? this.decode(partition, message) : undefined;
      if (!isPromise(record)) return clock.monotonic() < checkMs ? record : undefined;
      // `offer` handles a rejection, but only after the commit.
      record.then(undefined, () => undefined);
      return undefined;
    };
    for (;;) {
      checkMs = clock.monotonic() + COMMIT_CHECK_MS;
      await this.offer(record, heartbeat, advance);
      if (record === undefined) return;
      // A failed commit is repeated by the consumer, which crashes if the failure is permanent.
      await commitOffsetsIfNecessary().catch(() => undefined);
    }
  }

  private handleMessage(payload: EachMessagePayload): Promise<void> {
    const { topic, partition, message, heartbeat } = payload;
    const own = this.options.format.topic;
    if (topic === own) return this.offer(this.decode(partition, message), heartbeat);
    // The retry topic belongs to the group, whose other members may read other topics.
    const error = new Error(`It was retried, but reached a consumer of ${own}.`);
    return Promise.reject(this.undecodable(error));
  }

  private decode(partition: number, message: KafkaMessage): MaybePromise<TopicRecord<Value>> {
    try {
      return this.options.format.decode(partition, message);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * Waits for the validator and for the loop, passes the record on, and resolves when the body is
   * done. The loop may still be busy if its body has outlasted a rebalance, because the consumer
   * then moves on to its new partitions.
   */
  private async offer(
    decoded: MaybePromise<TopicRecord<Value>>,
    heartbeat: () => Promise<void>,
    advance?: Advance<Value>,
  ): Promise<void> {
    const { signal } = this.ending;
    const value = isPromise(decoded)
      ? await unlessAborted(decoded, signal).catch((error: Error) => {
          throw this.undecodable(error);
        })
      : decoded;
    for (;;) {
      // This rejects if the partition has been revoked in the meantime.
      await heartbeat();
      throwIfAborted(signal);
      if (this.request) break;
      await unlessAborted((this.requested ??= deferred()).promise, signal);
    }
    this.request.resolve({ done: false, value });
    this.request = undefined;
    await new Promise<void>((resolve, reject) => {
      this.current = { resolve, reject, advance };
    });
  }

  /** Returns the error for the handler to throw. */
  private undecodable(error: Error): Error {
    if (this.options.deadLetters && !this.ended && !isRetriable(error))
      return deadLetterError(error);
    this.end(error);
    return error;
  }

  /** The consumer waits for the current record, then commits and leaves the group. */
  private end(failure?: Error): void {
    if (this.ended) return;
    const { consumer, resources } = this.options;
    this.failure = failure;
    this.unlisten?.();
    this.ended = consumer.disconnect().finally(() => resources.delete(this));
    this.ending.abort();
    const { request } = this;
    this.request = undefined;
    if (request) this.lastStep().then(request.resolve, request.reject);
  }

  private async lastStep(): Promise<Step<Value>> {
    const { failure } = this;
    this.failure = undefined;
    await this.ended;
    if (failure) throw failure;
    return DONE;
  }
}
