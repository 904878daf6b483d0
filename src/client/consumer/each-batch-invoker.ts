/** Passes one batch to the application's `eachMessage` or `eachBatch` handler, as kafkajs does. */
import { wholeNumber } from '../parse-numbers.ts';
import type { ConsumerRunConfig, EachBatchPayload } from '../types/consumer.ts';
import type { ConsumerContext } from './consumer-context.ts';
import { HandlerCall } from './handler-call.ts';
import type { Setback } from './handler-failure-policy.ts';
import type { KafkaBatch } from './kafka-batch.ts';
import type { PartitionWorker } from './partition-worker.ts';
import { heartbeatOf, type InvokerConfig, type RecordInvoker } from './record-invoker.ts';
import type { RunnerHost } from './runner-host.ts';
import type { StartOffsets } from './start-offsets.ts';

/**
 * The config of `consumer.run`, as the client library uses it internally.
 */
export interface RunConfig extends Omit<ConsumerRunConfig, 'eachMessage' | 'eachBatch'> {
  eachMessage?: NonNullable<InvokerConfig['eachMessage']>;
  eachBatch?: (payload: EachBatchPayload, worker: PartitionWorker) => unknown;
  /** Replaces both handlers. It must report the failures of its calls to `invoker`. */
  eachTurn?: (turn: Turn) => Promise<Setback | undefined>;
  topicRun?: TopicRun;
}

export interface Turn {
  readonly batch: KafkaBatch;
  readonly worker: PartitionWorker;
  readonly invoker: RecordInvoker;
  readonly host: RunnerHost;
}

/** What the consumer of a typed topic adds to the kafkajs API. */
export interface TopicRun {
  /** Pauses all partitions. Unlike `consumer.pause`, it also holds after a restart. */
  readonly isPaused: () => boolean;
  /** Called when each of the member's partitions has a committed offset. */
  readonly started: () => void;
  /** A failed record is retried in place and then is a dead letter, whatever `retryLater` says. */
  readonly deadLetters: boolean;
  /** Set with `startAt`, which excludes `concurrency` and retry topics. */
  readonly startOffsets?: ((invoker: RecordInvoker) => StartOffsets) | undefined;
}

interface BatchCall {
  isRunning: boolean;
  /** Tasks that outlive a failed call must not resolve past the record that failed. */
  hasThrown: boolean;
  sawStopSignal: boolean;
}

/** A test may have frozen the wall clock, so the checks also run after this many records. */
const CHECK_EVERY = 16;

export class EachBatchInvoker {
  private readonly context: ConsumerContext;
  private readonly config: RunConfig;
  private readonly host: RunnerHost;
  private readonly invoker: RecordInvoker;

  constructor(
    context: ConsumerContext,
    config: RunConfig,
    { host, invoker }: Pick<Turn, 'host' | 'invoker'>,
  ) {
    this.context = context;
    this.config = config;
    this.host = host;
    this.invoker = invoker;
  }

  async run(batch: KafkaBatch, worker: PartitionWorker): Promise<Setback | undefined> {
    const { config, host, invoker } = this;
    const ended = reportBatch(this.context, batch);
    const isByMessage = typeof config.eachMessage === 'function';
    const { seekCount } = worker;
    let setback: Setback | undefined;
    if (config.eachTurn) setback = await config.eachTurn({ batch, worker, host, invoker });
    else if (isByMessage) setback = await this.runEachMessage(batch, worker);
    else if (batch.isEmpty()) worker.resolve(batch.endOffset);
    else setback = await this.runEachBatch(batch, worker);
    // A seek may have skipped the rest of the batch, which then gets no later event.
    const isByTurn = (isByMessage || config.eachTurn) && worker.seekCount === seekCount;
    if (setback === undefined) ended?.(isByTurn ? worker.position : batch.endOffset);
    return setback;
  }

  private async runEachMessage(
    batch: KafkaBatch,
    worker: PartitionWorker,
  ): Promise<Setback | undefined> {
    const { host, invoker } = this;
    const { tp } = worker;
    const { clock } = this.context.platform;
    const cursor = batch.cursor();
    const isExact = (this.config.autoCommitInterval ?? this.config.autoCommitThreshold) != null;
    let [count, checkedMs, hasTicked] = [0, 0, true];
    for (let message = cursor.next(); message !== undefined; message = cursor.next()) {
      if (!host.isRunning() || worker.isInterrupted || host.isPaused(tp)) return undefined;
      if (hasTicked && (worker.isStale || (count > 0 && worker.isTurnOver))) return undefined;
      count += 1;
      const delayMs = invoker.delayMs(tp, message);
      if (delayMs > 0) {
        worker.waitForRetry(delayMs);
        return undefined;
      }
      const failures = worker.failuresHere;
      const record = invoker.recordOf(tp, message, failures);
      const call = (worker.call = new HandlerCall(record, record.message.offset));
      try {
        await invoker.invoke(record, worker, call);
        call.throwIfCutShort();
        worker.call = undefined;
      } catch (error) {
        worker.call = undefined;
        const setback = await invoker.failed({ worker, call, error, failures, record });
        if (setback) return setback;
      }
      worker.resolve(cursor.offset + 1, cursor.leaderEpoch);
      // The lease, the turn and the commit read the clock, so check them once per millisecond.
      const nowMs = clock.now();
      hasTicked = isExact || nowMs !== checkedMs || count % CHECK_EVERY === 0;
      checkedMs = nowMs;
      const committing = hasTicked ? host.autoCommitIfDue() : undefined;
      if (committing !== undefined) await committing;
    }
    worker.resolve(batch.endOffset);
    return undefined;
  }

  private async runEachBatch(
    batch: KafkaBatch,
    worker: PartitionWorker,
  ): Promise<Setback | undefined> {
    const state: BatchCall = { isRunning: true, hasThrown: false, sawStopSignal: false };
    const end = (): void => {
      state.isRunning = false;
      worker.confirm();
    };
    try {
      await this.config.eachBatch!(this.batchPayload(batch, worker, state), worker);
      end();
    } catch (error) {
      state.hasThrown = true;
      end();
      const call = new HandlerCall(worker.tp, batch.firstOffset()!);
      const failure = { worker, call, error, failures: worker.failuresHere, record: undefined };
      // Nothing is split, because `eachBatch` cannot be combined with retry topics.
      return (await this.invoker.failed(failure)) as Setback;
    }
    // A handler that saw `isRunning()` return false or `isStale()` return true might have stopped
    // in the middle of the batch. In that case, do not resolve the whole batch automatically.
    const { eachBatchAutoResolve = true } = this.config;
    const isAutoResolved = eachBatchAutoResolve && !state.sawStopSignal;
    if (isAutoResolved) worker.resolve(batch.endOffset);
    return undefined;
  }

  private batchPayload(
    batch: KafkaBatch,
    worker: PartitionWorker,
    state: BatchCall,
  ): EachBatchPayload {
    const { host } = this;
    const { seekCount } = worker;
    const last = Number(batch.messages.at(-1)!.offset);
    const notify = (isOver: boolean): boolean => (state.sawStopSignal ||= isOver);
    // The functions of an earlier call must not confirm what the running one has resolved.
    const confirm = (): void => void (state.isRunning && worker.confirm());
    const heartbeat = heartbeatOf(host, worker);
    return {
      batch: batch.expose(),
      resolveOffset: (given) => {
        const offset = wholeNumber('offset', given, -1);
        // If the handler resolves the last record, resolve the whole batch. The batch may end with
        // offsets that have no record, and the handler has no way to resolve those.
        const next = offset === last ? batch.endOffset : offset + 1;
        if (state.isRunning) worker.resolveTentatively(next);
        else if (!state.hasThrown && worker.seekCount === seekCount)
          worker.resolveLate(batch, Math.min(next, batch.endOffset));
      },
      heartbeat: () =>
        heartbeat().catch((error: unknown) => {
          // kafkajs commits here, and a handler that catches the error may outlast the rebalance.
          if (worker.isStopped) confirm();
          throw error;
        }),
      pause: () => host.pause(worker.tp),
      commitOffsetsIfNecessary: (offsets) => {
        confirm();
        return offsets ? host.commit(offsets, worker) : host.commitIfDue();
      },
      uncommittedOffsets: () => {
        confirm();
        return host.uncommittedOffsets();
      },
      isRunning: () => !notify(!host.isRunning()),
      isStale: () => notify(worker.isStale),
    };
  }
}

/**
 * Emits the batch start event if there are listeners. Returns a function that emits the end event
 * for the records before `end`, because a turn may end in the middle of its batch.
 */
export function reportBatch(
  { emitter, platform }: ConsumerContext,
  batch: KafkaBatch,
): ((end?: number) => void) | undefined {
  const isWatched =
    emitter.hasListeners('consumer.start_batch_process') ||
    emitter.hasListeners('consumer.end_batch_process');
  if (!isWatched) return undefined;
  const facts = factsOf(batch);
  const startMs = platform.clock.monotonic();
  emitter.emit('consumer.start_batch_process', facts);
  return (end = batch.endOffset) => {
    const duration = Math.round(platform.clock.monotonic() - startMs);
    const handled = end < batch.endOffset && {
      batchSize: batch.messages.filter(({ offset }) => Number(offset) < end).length,
      lastOffset: String(end - 1),
      offsetLag: String(batch.taken.highWatermark - end),
    };
    emitter.emit('consumer.end_batch_process', { ...facts, ...handled, duration });
  };
}

function factsOf(batch: KafkaBatch) {
  const { topic, partition, highWatermark } = batch;
  return {
    topic,
    partition,
    highWatermark,
    offsetLag: batch.offsetLag(),
    offsetLagLow: batch.offsetLagLow(),
    batchSize: batch.messages.length,
    firstOffset: batch.firstOffset() ?? batch.lastOffset(),
    lastOffset: batch.lastOffset(),
  };
}
