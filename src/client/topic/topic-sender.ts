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
import { heldBytesOf } from '../producer/backlog.ts';
import { allLeft, type AnyCall, WaitingCall } from '../producer/call-queue.ts';
import { throwWithCallers } from '../producer/send-errors.ts';
import type { Message, Producer } from '../types/producer.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';
import type { SharedProducer } from './shared-producers.ts';

type Call<Result> = (producer: Producer, messages: Message[]) => Promise<Result>;

/** The measured heap of a waiting call with a topic object of its own, apart from its messages. */
const WAITING_BYTES = 4096;

export class TopicSender {
  private readonly topic: string;
  private readonly context: ClientContext;
  private readonly acquire: () => SharedProducer;
  private shared: SharedProducer | undefined;
  /** Open while calls wait to reach the producer. */
  private readonly waiting: Resource = {
    stage: 'calls',
    stop: () => this.finish(allLeft(this.calls)).then(() => this.abortWaiting()),
    flush: () => allLeft(this.calls),
    abort: () => this.abortWaiting(),
  };
  /** Open while calls have no outcome. */
  private readonly pending: Resource = {
    stage: 'connections',
    stop: () => this.flush(),
    abort: () => this.abortPending(),
  };
  /** This object's calls that have not reached the producer. */
  private readonly calls = new Set<AnyCall>();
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
    const { calls } = this;
    const shared = this.shared!;
    const { lifecycle } = this.context;
    const { failure, clock } = shared;
    const startedMs = clock.monotonic();
    // If the call is refused, nothing else handles a validator's rejection.
    if (isPromise(encoded)) encoded.then(undefined, () => undefined);
    signal?.throwIfAborted();
    lifecycle.checkOpen('calls');
    const queue = shared.queueOf(this.topic);
    const waiting: WaitingCall<Message[], Result> = new WaitingCall(queue, WAITING_BYTES, signal, {
      prepare: async () => {
        if (isPromise(encoded))
          await queue.backlog.validating(
            this.encodeInTime(Promise.race([encoded, waiting.left()]), startedMs),
          );
        if (!shared.isConnected) await this.connectInTime(waiting, startedMs, failure);
        // The validator of a call that has left may never finish.
        return waiting.hasLeft ? [] : encoded;
      },
      start: (messages) => call(shared.producer, messages),
      left: () => {
        calls.delete(waiting);
        if (calls.size === 0) lifecycle.delete(this.waiting);
      },
    });
    calls.add(waiting);
    lifecycle.add(this.waiting);
    const accept = (messages: Message[]): void => {
      if (waiting.hasLeft) return;
      waiting.grow(heldBytesOf((encoded = messages)));
      // An earlier call may still be waiting for its validator.
      void shared.connect();
    };
    if (isPromise(encoded)) encoded.then(accept, (error: unknown) => waiting.fail(error));
    else accept(encoded);
    return waiting.outcome.promise;
  }

  private async flush(): Promise<void> {
    this.drained ??= deferred();
    void this.shared!.producer.flush();
    await this.finish(this.drained.promise);
    this.abortPending();
  }

  /** Each step of closing waits for at most one request timeout. */
  private async finish(step: Promise<unknown>): Promise<void> {
    const { platform, requestTimeoutMs } = this.context;
    await withTimeout(platform.clock, requestTimeoutMs, step, () => undefined);
  }

  private abortWaiting(): void {
    const error = new KafkaJSNonRetriableError(
      'The topic was closed before the records could be sent.',
    );
    for (const call of this.calls) call.fail(error);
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
  private encodeInTime(encoded: Promise<unknown>, startedMs: number): Promise<unknown> {
    const { encodeMsMax, clock } = this.shared!;
    if (encodeMsMax === Infinity) return encoded;
    const leftMs = Math.max(startedMs + encodeMsMax - clock.monotonic(), 0);
    return withTimeout(clock, leftMs, encoded, () => {
      throw new KafkaJSNonRetriableError(
        `The codec or schema of topic ${this.topic} did not finish within deliveryTimeoutMs (${encodeMsMax} ms); nothing was sent.`,
      );
    });
  }

  /** A call shares the outcome of every attempt that has failed since `earlier`. */
  private async connectInTime(
    call: AnyCall,
    startedMs: number,
    earlier: SharedProducer['failure'],
  ): Promise<void> {
    const shared = this.shared!;
    const { connectMsMax, clock } = shared;
    while (!shared.isConnected && !call.hasLeft) {
      const error = shared.failure === earlier ? undefined : shared.failure!.error;
      const leftMs = Math.ceil(startedMs + (connectMsMax ?? 0) - clock.monotonic());
      if (error && (leftMs <= 0 || !(error instanceof KafkaJSNumberOfRetriesExceeded))) throw error;
      if (connectMsMax === undefined) await shared.connect();
      else if (leftMs > 0) await withTimeout(clock, leftMs, shared.connect(), () => undefined);
      else {
        const cause = new KafkaJSConnectionError(`No broker was reachable for ${connectMsMax} ms.`);
        throw new KafkaJSNumberOfRetriesExceeded(cause, { retryCount: 0, retryTime: 0 });
      }
    }
  }
}
