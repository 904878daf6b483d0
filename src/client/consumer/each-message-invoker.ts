/**
 * Passes one record to the application's `eachMessage` handler. Several such calls can run at the
 * same time. The consumer uses this file when the `concurrency` or `retryLater` option is set.
 */
import type { ConsumerContext } from './consumer-context.ts';
import {
  heartbeatOf,
  logFailure,
  reportBatch,
  type RunConfig,
  type RunnerHost,
} from './each-batch-invoker.ts';
import type { PartitionStart } from './owned-partitions.ts';
import { TopicPartitionMap } from './topic-partition-map.ts';
import type { WorkerOptions } from './partition-worker.ts';
import { type RecordHandler, RecordWorker } from './record-worker.ts';
import type { RetryTopicRouter } from './retries/retry-topic-router.ts';

export interface RecordHandlerOptions {
  readonly context: ConsumerContext;
  readonly run: RunConfig;
  readonly host: RunnerHost;
  /** Moves failed records to retry topics. Undefined unless the application uses `retryLater`. */
  readonly retries: RetryTopicRouter | undefined;
}

export function createRecordWorkers(
  options: RecordHandlerOptions,
): (worker: WorkerOptions, partition: PartitionStart) => RecordWorker {
  const handler = recordHandler(options);
  // With `retryLater`, a record whose handler fails is written to a retry topic. If that write
  // fails too, the worker retries the record itself. Those retries are unlimited, because the
  // record must not be lost.
  const rules = options.retries === undefined ? {} : { retriesMax: Infinity };
  const last = new TopicPartitionMap<RecordWorker>();
  let pruneAt = 0;
  return (basics, { start, note }) => {
    if (last.size >= pruneAt) {
      // Forget the workers of deleted topics.
      for (const tp of last.partitions()) if (!options.host.isSubscribed(tp.topic)) last.delete(tp);
      pruneAt = 2 * last.size;
    }
    // Handlers that the partition's previous worker started might still be running, so the new
    // worker needs a reference to that worker. After a seek, no reference is passed, because the
    // records must be handled again anyway.
    //
    // An undefined `note` indicates a seek. Otherwise, `note` is the metadata of the committed
    // offset.
    const before = note === undefined ? undefined : last.get(basics.tp);
    const begin = { start, before, ...(note !== undefined && { note }) };
    const worker = new RecordWorker({ ...basics, ...rules }, handler, begin);
    last.set(basics.tp, worker);
    return worker;
  };
}

function recordHandler(options: RecordHandlerOptions): RecordHandler {
  const { context, run, host, retries } = options;
  return {
    async handle(message, worker, failures) {
      const { tp } = worker;
      // A record from a retry topic is passed to the handler as it appeared on its first attempt.
      const read = retries?.read(tp, message) ?? { ...tp, message, attempt: 1 };
      const record = host.withFailures(read, failures);
      const { topic, partition, attempt } = record;
      const heartbeat = heartbeatOf(host, worker);
      const pause = (): (() => void) => host.pause({ topic, partition });
      try {
        await run.eachMessage!({ ...record, heartbeat, pause });
      } catch (error) {
        if (worker.isRevoked) throw error;
        const { offset } = record.message;
        logFailure(context, run, error, { topic, partition, offset, attempt });
        if (!host.movesFailed(error, failures)) throw error;
        await host.moveFailed(record, error);
      }
    },
    delayMs: (message, tp) => retries?.delayMs(tp, message, (one) => host.isPaused(one)) ?? 0,
    finished: () => host.autoCommitIfDue(),
    prepare:
      run.batchHooks?.prepare ?? ((batch) => (batch.isCompressed ? batch.decompress() : undefined)),
    batchBegins: (batch) => run.batchHooks?.ended ?? reportBatch(context, batch),
    isUrgent: (topic) => retries?.isOwn(topic) === true,
  };
}
