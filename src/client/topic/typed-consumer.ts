/**
 * Implements `topic.consumer()`: the kafkajs consumer, with decoded records and the lifecycle of a
 * worker. The loop of `topic.consume()` runs on it too.
 */
import { onAbort } from '../../base/abort-signal-listeners.ts';
import { sleep } from '../../platform/timers.ts';
import type { ClientContext } from '../client-context.ts';
import { Closed } from '../closed.ts';
import { FlotillaConsumer } from '../consumer/consumer.ts';
import { type ConsumerContext, createConsumerContext } from '../consumer/consumer-context.ts';
import type { RunConfig, TopicRun } from '../consumer/each-batch-invoker.ts';
import type { HandlerCall } from '../consumer/handler-call.ts';
import { deadLetterError, isFinal } from '../consumer/handler-failure-policy.ts';
import type { AttemptedRecord } from '../consumer/retries/retry-topic-router.ts';
import { checkProtocol, groupOwnership } from '../consumer/select-group-protocol.ts';
import { retryTopicsOf } from '../consumer/validate-run-options.ts';
import { deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Resource } from '../lifecycle.ts';
import { checkBoolean, checkOptions, RUN_BATCH } from '../options/topic.ts';
import { STOP } from '../options/queue.ts';
import { optionalDuration, wholeNumber } from '../parse-numbers.ts';
import { isRetriable, unlessAborted } from '../retry.ts';
import type { CloseOptions, Logger } from '../types/config.ts';
import type { AttemptPayload, RetryLater } from '../types/consumer.ts';
import { BatchHandler, type BatchHandlerOptions } from './batch-handler.ts';
import { FlotillaInvalidRecord, type RemedyFacts, withRemedy } from './errors.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';
import { withSignal } from './record-signal.ts';
import type {
  ConsumedRecord,
  RunBatchOptions,
  StartAt,
  TopicConsumer,
  TopicConsumerOptions,
} from './types.ts';
import type { Tracer } from './tracer.ts';
import type { DecodedRecord, ValueFormat } from './value-format.ts';

export interface TypedConsumerParts<Value> {
  readonly client: ClientContext;
  readonly format: ValueFormat<Value>;
  readonly tracer: Tracer | undefined;
  /** Set by a loop, which decides how to close, and cannot retry a record. */
  readonly closeLoop?: Resource['stop'];
}

/** One call of `run` or `runBatch`. */
interface Run {
  readonly ending: AbortController;
  unlisten?: () => void;
  stopped?: Promise<void>;
  failure?: Error | undefined;
  hasWarnedOfStop?: boolean;
  /** True if a record can overtake earlier ones of its partition. */
  isConcurrent?: boolean;
}

/** `heartbeat` rejects if the record's partition has been revoked. */
type RecordHandler<Value> = (
  record: ConsumedRecord<Value>,
  heartbeat: () => Promise<void>,
  ending: AbortSignal,
) => unknown;

const BATCH_RECORDS_MAX = 500;
const SLOW_STOP_MS = 3000;
const PAUSE_CHECK_MS = 100;

export class TypedConsumer<Value> implements TopicConsumer<Value> {
  readonly context: ConsumerContext;
  readonly core: FlotillaConsumer;
  private readonly parts: TypedConsumerParts<Value>;
  private readonly groupId: string;
  private readonly fromBeginning: boolean;
  private readonly concurrency: number | undefined;
  private readonly retryLater: RetryLater | undefined;
  private readonly deadLetters: boolean;
  private readonly signal: AbortSignal | undefined;
  private readonly startAt: StartAt | undefined;
  private readonly resource: Resource;
  private readonly ended = new Closed();
  private last: Run | undefined;
  private isPaused = false;

  constructor(parts: TypedConsumerParts<Value>, options: TopicConsumerOptions) {
    const { fromBeginning, deadLetters, concurrency, retryLater, signal, startAt, ...config } =
      options;
    checkProtocol(config);
    if (retryLater) retryTopicsOf(retryLater, config.groupId);
    if (retryLater && deadLetters === false) {
      throw new KafkaJSNonRetriableError('retryLater ends in dead letters; remove deadLetters.');
    }
    this.parts = parts;
    this.groupId = config.groupId;
    this.fromBeginning = checkBoolean('fromBeginning', fromBeginning) ?? true;
    this.concurrency = concurrency == null ? undefined : wholeNumber('concurrency', concurrency, 1);
    this.deadLetters = checkBoolean('deadLetters', deadLetters) === true && !retryLater;
    // This retry topic is only for the dead letters that an operator retries.
    this.retryLater = this.deadLetters ? { delays: [0] } : (retryLater ?? undefined);
    this.signal = signal ?? undefined;
    this.startAt = startAt ?? undefined;
    if (this.startAt !== undefined) this.checkStartAt();
    this.context = createConsumerContext(parts.client, config);
    this.core = new FlotillaConsumer(this.context, config, groupOwnership);
    const { closeLoop } = parts;
    this.resource = {
      stage: 'handlers',
      stop: (graceMs) => (closeLoop ? this.warnIfSlow(closeLoop(graceMs)) : this.stop()),
      abandonHandlers: () => this.core.abandonHandlers(),
    };
    this.context.cluster.closeWith(this.resource);
  }

  get closed(): Promise<void> {
    return this.ended.promise;
  }

  async run(handler: (record: ConsumedRecord<Value>) => unknown, options?: unknown): Promise<void> {
    checkHandler('run', 'record', handler, options);
    await this.runEach((record) => handler(record));
  }

  runEach(handler: RecordHandler<Value>): Promise<void> {
    const { concurrency } = this;
    const run = { ...newRun(), isConcurrent: (concurrency ?? 1) > 1 };
    const { signal } = run.ending;
    const fail = (error: unknown): never => {
      throw this.undecodable(run, error as Error);
    };
    const eachMessage = (payload: AttemptPayload, call?: HandlerCall): unknown => {
      const { heartbeat } = payload;
      let record: MaybePromise<DecodedRecord<Value>>;
      try {
        record = this.decode(run, payload);
      } catch (error) {
        return fail(error);
      }
      if (!isPromise(record)) return handler(withSignal(record, call!), heartbeat, signal);
      return record.then(async (decoded) => {
        // The consumer may have been paused, or lost the partition, during the validation.
        for (await heartbeat(); this.isPaused; await heartbeat()) {
          await sleep(this.parts.client.platform.clock, PAUSE_CHECK_MS, signal);
        }
        return handler(withSignal(decoded, call!), heartbeat, signal);
      }, fail);
    };
    return this.start(run, { eachMessage, ...(concurrency && !this.startAt && { concurrency }) });
  }

  async runBatch(
    handler: (records: ConsumedRecord<Value>[]) => unknown,
    options: RunBatchOptions = {},
  ): Promise<void> {
    checkHandler('runBatch', 'records', handler);
    checkOptions(this.parts.client.checker, RUN_BATCH, options);
    const run = newRun();
    const { tracer } = this.parts;
    const batches: BatchHandlerOptions<Value> = {
      handler: (records, { tp, messages }) =>
        tracer
          ? tracer.batch({ ...tp, messages }, this.groupId, () => handler(records))
          : handler(records),
      recordsMax: wholeNumber('maxRecords', options.maxRecords ?? BATCH_RECORDS_MAX, 1),
      decode: (record) => this.decode(run, record),
      undecodable: (error) => this.undecodable(run, error),
    };
    await this.start(run, {
      eachTurn: (turn) => new BatchHandler(batches, turn).run(),
      partitionsConsumedConcurrently: this.concurrency ?? 1,
    });
  }

  async stop(options: CloseOptions = {}): Promise<void> {
    const { checker, platform } = this.parts.client;
    checker.check(STOP, options);
    const graceMs = optionalDuration(options, 'graceMs', undefined);
    if (this.last === undefined) return this.ended.settle();
    const stopped = this.end(this.last);
    const timer =
      graceMs === undefined
        ? undefined
        : platform.clock.setTimer(graceMs, () => this.core.abandonHandlers());
    // A loop also stops its consumer in the background, where nothing waits for the body.
    await (this.parts.closeLoop ? stopped : this.warnIfSlow(stopped)).finally(() =>
      timer?.cancel(),
    );
  }

  disconnect(): Promise<void> {
    return this.stop();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.core.wake();
  }

  readonly on: TopicConsumer<Value>['on'] = (type, listener) =>
    this.context.emitter.on(type, listener);

  logger(): Logger {
    return this.context.logger;
  }

  status(): ReturnType<TopicConsumer<Value>['status']> {
    return this.context.cluster.status();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  private checkStartAt(): void {
    if (typeof this.startAt !== 'function') {
      throw new KafkaJSNonRetriableError(
        'startAt must be a function: async ({ topic, partition }) => offset.',
      );
    }
    const later = this.deadLetters ? 'deadLetters' : this.retryLater && 'retryLater';
    const option = (this.concurrency ?? 1) > 1 ? 'a concurrency above 1' : later;
    if (option === undefined) return;
    throw new KafkaJSNonRetriableError(
      `startAt cannot be combined with ${option}, because one stored offset would not say which records are done.`,
    );
  }

  private async start(run: Run, handlers: RunConfig): Promise<void> {
    const { last: before, signal } = this;
    if (before && !before.stopped) {
      throw new KafkaJSNonRetriableError('The consumer is already running.');
    }
    this.last = run;
    this.ended.reopen();
    try {
      if (signal) run.unlisten = onAbort(signal, () => void this.end(run));
      run.ending.signal.throwIfAborted();
      this.parts.client.lifecycle.add(this.resource);
      await before?.stopped;
      await this.join(run, handlers);
    } catch (error) {
      await this.end(run, error as Error);
      if (run.failure) throw run.failure;
    }
  }

  /** Rejects as soon as the run is ending, so that nothing connects again after that. */
  private async join(run: Run, handlers: RunConfig): Promise<void> {
    const { core, retryLater, deadLetters, startAt, fromBeginning } = this;
    const { signal } = run.ending;
    await this.context.cluster.untilReachable(async () => {
      signal?.throwIfAborted();
      await unlessAborted(core.connect(), signal);
      await core.subscribe({ topics: [this.parts.format.topic], fromBeginning });
    });
    const lazy = startAt && (await import('../consumer/lazy-features.ts'));
    signal?.throwIfAborted();
    const started = deferred<void>();
    const topicRun: TopicRun = {
      deadLetters,
      startOffsets: lazy && ((invoker) => new lazy.StartOffsets(this.context, invoker, startAt)),
      isPaused: () => this.isPaused,
      started: started.resolve,
    };
    core.closed.promise.catch((error: Error) => this.end(run, error));
    const config = { ...handlers, ...(retryLater && { retryLater }), topicRun };
    await core.runChecked(this.parts.tracer?.handlers(config, this.groupId) ?? config);
    await unlessAborted(started.promise, signal);
  }

  /** A slow handler cannot be told from one that awaits its own consumer's stop. */
  private async warnIfSlow(stopped: Promise<unknown>): Promise<void> {
    const run = this.last;
    const timer = this.parts.client.platform.clock.setTimer(SLOW_STOP_MS, () => {
      if (!run || run.hasWarnedOfStop || !this.core.hasRunningHandlers) return;
      run.hasWarnedOfStop = true;
      this.logger().warn(
        'Waiting for a handler or loop body to finish before stopping; if it awaits close() or stop(), it waits for itself, so remove that await',
      );
    });
    await stopped.finally(() => timer.cancel());
  }

  private decode(run: Run, record: AttemptedRecord): MaybePromise<DecodedRecord<Value>> {
    const { topic, partition, message, attempt } = record;
    const { format } = this.parts;
    if (topic !== format.topic) {
      throw deadLetterError(new Error(`A record in ${topic} has no valid retry headers.`));
    }
    const decoded = format.decode(partition, message, attempt);
    return isPromise(decoded) ? unlessAborted(decoded, run.ending.signal) : decoded;
  }

  /** Returns the error that the record fails with, and stops the consumer if it cannot go on. */
  private undecodable(run: Run, error: Error): Error {
    if (run.stopped || isFinal(error)) return error;
    if (isRetriable(error) && !this.parts.closeLoop) return error;
    if (!(error instanceof FlotillaInvalidRecord)) void this.end(run, error);
    else if (this.retryLater) return deadLetterError(error);
    else void this.end(run, withRemedy(error, this.groupId, this.remedyFacts(run)));
    return error;
  }

  private remedyFacts({ isConcurrent = false }: Run): RemedyFacts {
    return { isConcurrent, hasSchema: this.parts.format.hasSchema, hasStartAt: !!this.startAt };
  }

  /** The consumer waits for its handlers, commits and leaves the group. */
  private end(run: Run, failure?: Error): Promise<void> {
    if (run.stopped) return run.stopped;
    run.failure = failure;
    run.unlisten?.();
    // Others can read the reason for leaving, so it must not quote a record.
    const isInvalid = failure instanceof FlotillaInvalidRecord;
    const reason = isInvalid
      ? `invalid record at offset ${failure.offset} of ${failure.topic}/${failure.partition}`
      : failure?.message;
    // A loop throws the error, but nothing may be waiting for `closed`.
    if (isInvalid && !this.parts.closeLoop) this.logger().error(failure.message);
    run.stopped = this.core.drain(reason).then(() => {
      if (this.last !== run) return;
      this.parts.client.lifecycle.delete(this.resource);
      this.ended.settle(failure);
    });
    run.ending.abort();
    return run.stopped;
  }
}

function newRun(): Run {
  return { ending: new AbortController() };
}

function checkHandler(call: string, parameter: string, handler: unknown, extra?: unknown): void {
  if (typeof handler !== 'function') {
    throw new KafkaJSNonRetriableError(
      `${call} expects a function: ${call}(async (${parameter}) => { ... }).`,
    );
  }
  if (extra !== undefined) {
    throw new KafkaJSNonRetriableError(`${call} takes no options; pass them to consumer().`);
  }
}
