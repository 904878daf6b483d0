/**
 * The sends of one topic object. They connect the shared producer on first use, and stay in order
 * with those of other objects for the same topic, although they may wait for the connection or for
 * a validator.
 */
import { withTimeout } from '../../platform/timers.ts';
import type { ClientContext } from '../client-context.ts';
import { type Deferred, deferred } from '../deferred.ts';
import {
  KafkaJSConnectionError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
} from '../errors.ts';
import type { Resource } from '../lifecycle.ts';
import { throwWithCallers } from '../producer/send-errors.ts';
import { unlessAborted } from '../retry.ts';
import type { Message, Producer } from '../types/producer.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';
import type { SharedProducer } from './shared-producers.ts';

type Call<Result> = (producer: Producer, messages: Message[]) => Promise<Result>;

export class TopicSender {
  private readonly topic: string;
  private readonly context: ClientContext;
  private readonly acquire: () => SharedProducer;
  private shared: SharedProducer | undefined;
  /** Aborted when the object is about to close, so that no waiting call connects again. */
  private readonly lifetime = new AbortController();
  /** Open while calls wait to reach the producer. */
  private readonly waiting: Resource = {
    stage: 'calls',
    stop: () => this.finish(this.last).then(() => this.abortWaiting()),
    flush: () => this.last,
    abort: () => this.abortWaiting(),
  };
  /** Open while calls have no outcome. */
  private readonly pending: Resource = {
    stage: 'connections',
    stop: () => this.flush(),
    abort: () => this.abortPending(),
  };
  /** Resolves when this object's waiting calls have reached the producer or failed. */
  private last: Promise<void> | undefined;
  /** Rejects each call that has no outcome. */
  private readonly rejecters = new Set<(error: unknown) => void>();
  private drained: Deferred<void> | undefined;
  private hasGivenUp = false;
  private released: Promise<void> | undefined;

  constructor(topic: string, context: ClientContext, acquire: () => SharedProducer) {
    this.topic = topic;
    this.context = context;
    this.acquire = acquire;
  }

  /** Runs `call` once the messages are encoded and all earlier calls have been made. */
  submit<Result>(
    encoded: MaybePromise<Message[]>,
    call: Call<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const shared = (this.shared ??= this.acquire());
    const isReady = shared.isConnected && !shared.waiting.has(this.topic) && !isPromise(encoded);
    const result = isReady ? call(shared.producer, encoded) : this.inTurn(encoded, call, signal);
    return new Promise<Result>((resolve, reject) => {
      this.began(reject);
      result.then(
        (value) => (resolve(value), this.ended(reject)),
        (error: unknown) => (reject(error), this.ended(reject)),
      );
    }).catch(throwWithCallers);
  }

  /** Call this once the object has closed. */
  release(): Promise<void> | undefined {
    return (this.released ??= this.shared?.release(this.hasGivenUp ? 0 : undefined));
  }

  private began(reject: (error: unknown) => void): void {
    if (this.rejecters.add(reject).size > 1) return;
    this.context.lifecycle.add(this.pending);
    this.shared!.hold();
  }

  private ended(reject: (error: unknown) => void): void {
    if (!this.rejecters.delete(reject) || this.rejecters.size > 0) return;
    this.context.lifecycle.delete(this.pending);
    this.shared!.letGo();
    this.drained?.resolve();
  }

  private inTurn<Result>(
    encoded: MaybePromise<Message[]>,
    call: Call<Result>,
    signal: AbortSignal | undefined,
  ): Promise<Result> {
    const { topic, shared } = this;
    const { waiting, producer } = shared!;
    const { lifecycle } = this.context;
    lifecycle.add(this.waiting);
    const before = waiting.get(topic) ?? Promise.resolve();
    const { promise: turn, resolve: passOn } = deferred<void>();
    waiting.set(topic, turn);
    this.last = turn;
    const prepare = async (): Promise<Message[]> => {
      const messages = await this.encodeInTime(encoded);
      if (!shared!.isConnected) await this.connectInTime(signal);
      await before;
      return messages;
    };
    const ready = unlessAborted(unlessAborted(prepare(), this.lifetime.signal), signal);
    const result = ready.then((messages) => call(producer, messages));
    // A call that fails early must still wait for `before`, or later calls would overtake that one.
    void Promise.allSettled([before, ready]).then(() => {
      if (waiting.get(topic) === turn) waiting.delete(topic);
      if (this.last === turn) lifecycle.delete(this.waiting);
      passOn();
    });
    return result;
  }

  private async flush(): Promise<void> {
    this.drained ??= deferred();
    void this.shared!.producer.flush();
    await this.finish(this.drained.promise);
    this.abortPending();
  }

  /** Each step of closing waits for at most one request timeout. */
  private async finish(step: Promise<void> | undefined): Promise<void> {
    const { platform, requestTimeoutMs } = this.context;
    if (step) await withTimeout(platform.clock, requestTimeoutMs, step, () => undefined);
  }

  private abortWaiting(): void {
    this.lifetime.abort(
      new KafkaJSNonRetriableError('The topic was closed before the records could be sent.'),
    );
  }

  private abortPending(): void {
    const error = new KafkaJSNonRetriableError(
      'The topic was closed before the records were acknowledged; they may still be written.',
    );
    for (const reject of this.rejecters) {
      this.hasGivenUp = true;
      reject(error);
      this.ended(reject);
    }
  }

  /** Later calls of every object for this topic wait for this one. */
  private encodeInTime(encoded: MaybePromise<Message[]>): MaybePromise<Message[]> {
    const { encodeMsMax, clock } = this.shared!;
    if (!isPromise(encoded) || encodeMsMax === Infinity) return encoded;
    return withTimeout(clock, encodeMsMax, unlessAborted(encoded, this.lifetime.signal), () => {
      throw new KafkaJSNonRetriableError(
        `The codec or schema of topic ${this.topic} did not finish within deliveryTimeoutMs (${encodeMsMax} ms); nothing was sent.`,
      );
    });
  }

  private async connectInTime(signal: AbortSignal | undefined): Promise<void> {
    const shared = this.shared!;
    const { connectMsMax, clock } = shared;
    const deadlineMs = clock.monotonic() + (connectMsMax ?? 0);
    let failure: Error | undefined;
    const timedOut = (): never => {
      const cause = new KafkaJSConnectionError(`No broker was reachable for ${connectMsMax} ms.`);
      throw failure ?? new KafkaJSNumberOfRetriesExceeded(cause, { retryCount: 0, retryTime: 0 });
    };
    for (;;) {
      signal?.throwIfAborted();
      this.lifetime.signal.throwIfAborted();
      if (connectMsMax === undefined) return shared.connect();
      try {
        return await withTimeout(clock, deadlineMs - clock.monotonic(), shared.connect(), timedOut);
      } catch (error) {
        const hasTime = error !== failure && clock.monotonic() < deadlineMs;
        if (!hasTime || !(error instanceof KafkaJSNumberOfRetriesExceeded)) throw error;
        failure = error;
      }
    }
  }
}
