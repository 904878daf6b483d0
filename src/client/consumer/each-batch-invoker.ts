/** Passes one batch to the application's `eachMessage` or `eachBatch` handler, as kafkajs does. */
import type { TopicPartition } from '../../model/topic-partition.ts';
import { protocolError } from '../error-mapping.ts';
import { wholeNumber } from '../parse-numbers.ts';
import type { ConsumerRunConfig, EachBatchPayload } from '../types/consumer.ts';
import type { Offsets } from '../types/producer.ts';
import type { ConsumerContext } from './consumer-context.ts';
import { reasonOf } from './handler-failure-policy.ts';
import type { KafkaBatch } from './kafka-batch.ts';
import type { PartitionWorker } from './partition-worker.ts';
import type { AttemptedRecord, RetryTopicRouter } from './retries/retry-topic-router.ts';

/**
 * The config of `consumer.run`, as the client library uses it internally.
 */
export interface RunConfig extends Omit<ConsumerRunConfig, 'eachBatch'> {
  eachBatch?: (payload: EachBatchPayload, worker: PartitionWorker, host: RunnerHost) => unknown;
  topicRun?: TopicRun;
  batchHooks?: BatchHooks;
}

/** Lets a broker bound the memory of a consumer with `concurrency` that runs inside it. */
export interface BatchHooks {
  /** Replaces the decompression. Returns undefined if the batch can be decoded at once. */
  readonly prepare: (batch: KafkaBatch) => Promise<void> | undefined;
  /** Called when all records of a batch are finished. */
  readonly ended: () => void;
}

/** What the consumer of a typed topic adds to the kafkajs API. */
export interface TopicRun {
  /** Pauses all partitions. Unlike `consumer.pause`, it also holds after a restart. */
  readonly isPaused: () => boolean;
  /** Called when each of the member's partitions has a committed offset. */
  readonly started: () => void;
  /** Called when a partition without a committed offset skips the records before `offset`. */
  readonly startedAtEnd: (tp: TopicPartition, offset: number) => void;
  /** A failed record is retried in place, which keeps its key in order, and then is a dead letter. */
  readonly retriesInPlace: boolean;
}

/** The consumer operations that a handler can trigger. */
export interface RunnerHost {
  isSubscribed(topic: string): boolean;
  isRunning(): boolean;
  isPaused(tp: TopicPartition): boolean;
  /** Returns a function that resumes the partition. */
  pause(tp: TopicPartition): () => void;
  commitIfDue(): Promise<void>;
  /**
   * Runs an automatic offset commit if one is due, and returns undefined otherwise. If the commit
   * fails, the error goes to the consumer and not to the application's handler.
   */
  autoCommitIfDue(): Promise<void> | undefined;
  /**
   * Commits the offsets. Rejects if the worker's partition was revoked, because the partition's new
   * owner might already have committed a later offset.
   */
  commit(offsets: Offsets, worker: PartitionWorker): Promise<void>;
  uncommittedOffsets(): Offsets;
  /** Undefined unless the consumer has retry topics. */
  retries(): RetryTopicRouter | undefined;
  /** Adds the calls that have failed in place to `attempt`, if this consumer counts them. */
  withFailures<Attempted extends { attempt: number }>(
    record: Attempted,
    failures: number,
  ): Attempted;
  /** False if a record that has failed `failures` times before this error is retried in place. */
  movesFailed(error: unknown, failures: number): boolean;
  /** Writes the record to its next retry topic, or makes it a dead letter. */
  moveFailed(record: AttemptedRecord, error: unknown): Promise<void>;
}

/** A test may have frozen the wall clock, so the checks also run after this many records. */
const CHECK_EVERY = 16;

export class EachBatchInvoker {
  private readonly context: ConsumerContext;
  private readonly config: RunConfig;
  private readonly host: RunnerHost;

  constructor(context: ConsumerContext, config: RunConfig, host: RunnerHost) {
    this.context = context;
    this.config = config;
    this.host = host;
  }

  /** Rejects with the handler's error. */
  async run(batch: KafkaBatch, worker: PartitionWorker): Promise<void> {
    const { eachMessage, eachBatch } = this.config;
    const ended = reportBatch(this.context, batch);
    if (eachMessage !== undefined) await this.runEachMessage(batch, worker);
    else if (eachBatch !== undefined && !batch.isEmpty()) await this.runEachBatch(batch, worker);
    else worker.resolve(batch.endOffset);
    ended?.();
  }

  private async runEachMessage(batch: KafkaBatch, worker: PartitionWorker): Promise<void> {
    const { host } = this;
    const { topic, partition } = batch;
    const heartbeat = heartbeatOf(host, worker);
    const pause = (): (() => void) => host.pause(worker.tp);
    const eachMessage = this.config.eachMessage!.bind(this.config);
    const { clock } = this.context.platform;
    const cursor = batch.cursor();
    let [count, checkedMs] = [0, 0];
    for (let message = cursor.next(); message !== undefined; message = cursor.next()) {
      if (!host.isRunning() || worker.isInterrupted || host.isPaused(worker.tp)) return;
      // The lease and the turn read the clock three times, so check them once per millisecond.
      const nowMs = clock.now();
      if (nowMs !== checkedMs || count % CHECK_EVERY === 0) {
        if (worker.isStale || (count > 0 && worker.isTurnOver)) return;
        checkedMs = nowMs;
      }
      count += 1;
      try {
        const payload = { topic, partition, message, attempt: 1, heartbeat, pause };
        await eachMessage(host.withFailures(payload, worker.failuresHere));
      } catch (error) {
        if (!worker.isRevoked)
          logFailure(this.context, this.config, error, {
            topic,
            partition,
            offset: message.offset,
          });
        throw error;
      }
      worker.resolve(cursor.offset + 1, cursor.leaderEpoch);
      const committing = host.autoCommitIfDue();
      if (committing !== undefined) await committing;
    }
    worker.resolve(batch.endOffset);
  }

  private async runEachBatch(batch: KafkaBatch, worker: PartitionWorker): Promise<void> {
    const { topic, partition } = batch;
    let sawStopSignal = false;
    const notify = (isOver: boolean): boolean => (sawStopSignal ||= isOver);
    try {
      await this.config.eachBatch!(this.batchPayload(batch, worker, notify), worker, this.host);
    } catch (error) {
      if (!worker.isRevoked)
        logFailure(this.context, this.config, error, {
          topic,
          partition,
          offset: batch.firstOffset(),
        });
      throw error;
    }
    // A handler that saw `isRunning()` return false or `isStale()` return true might have stopped
    // in the middle of the batch. In that case, do not resolve the whole batch automatically.
    const { eachBatchAutoResolve = true } = this.config;
    const isAutoResolved = eachBatchAutoResolve && !sawStopSignal;
    if (isAutoResolved) worker.resolve(batch.endOffset);
  }

  private batchPayload(
    batch: KafkaBatch,
    worker: PartitionWorker,
    notify: (isOver: boolean) => boolean,
  ): EachBatchPayload {
    const { host } = this;
    return {
      batch,
      resolveOffset: (offset) => {
        const last = batch.messages.at(-1)?.offset;
        // If the handler resolves the last record, resolve the whole batch. The batch may end with
        // offsets that have no record, and the handler has no way to resolve those.
        worker.resolve(offset === last ? batch.endOffset : wholeNumber('offset', offset, -1) + 1);
      },
      heartbeat: heartbeatOf(host, worker),
      pause: () => host.pause(worker.tp),
      commitOffsetsIfNecessary: (offsets) =>
        offsets ? host.commit(offsets, worker) : host.commitIfDue(),
      uncommittedOffsets: () => host.uncommittedOffsets(),
      isRunning: () => !notify(!host.isRunning()),
      isStale: () => notify(worker.isStale),
    };
  }
}

/**
 * Creates the kafkajs-style `heartbeat` function for a handler. The function sends nothing, because
 * heartbeats are sent in the background. It rejects if the partition is being revoked, which makes
 * a handler that calls it regularly stop early.
 */
export function heartbeatOf(
  host: RunnerHost,
  worker: { readonly isRevoked: boolean },
): () => Promise<void> {
  return async () => {
    if (worker.isRevoked && host.isRunning()) throw protocolError('REBALANCE_IN_PROGRESS');
  };
}

export function logFailure(
  { logger }: ConsumerContext,
  { topicRun, eachMessage }: RunConfig,
  error: unknown,
  where: object,
): void {
  const handler = topicRun ? 'The handler' : eachMessage ? 'eachMessage' : 'eachBatch';
  const { stack } = error instanceof Error ? error : {};
  logger.error(`${handler} failed: ${reasonOf(error)}`, { ...where, stack });
}

/**
 * Emits the batch start event if there are listeners. Returns a function that emits the end event.
 */
export function reportBatch(
  { emitter, platform }: ConsumerContext,
  batch: KafkaBatch,
): (() => void) | undefined {
  const isWatched =
    emitter.hasListeners('consumer.start_batch_process') ||
    emitter.hasListeners('consumer.end_batch_process');
  if (!isWatched) return undefined;
  const facts = factsOf(batch);
  const startMs = platform.clock.monotonic();
  emitter.emit('consumer.start_batch_process', facts);
  return () => {
    const duration = Math.round(platform.clock.monotonic() - startMs);
    emitter.emit('consumer.end_batch_process', { ...facts, duration });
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
