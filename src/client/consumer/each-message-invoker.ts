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
} from './batch-handler-invoker.ts';
import type { PartitionStart } from './owned-partitions.ts';
import { PartitionMap } from './topic-partition-map.ts';
import type { WorkerOptions } from './partition-worker.ts';
import { type RecordHandler, RecordWorker } from './handle-records-in-order-per-key.ts';
import type { Retries } from './retries/retry-topic-router.ts';

export interface RecordHandlerOptions {
  readonly context: ConsumerContext;
  readonly run: RunConfig;
  readonly host: RunnerHost;
  /** Moves failed records to retry topics. Undefined unless the application uses `retryLater`. */
  readonly retries: Retries | undefined;
}

export function createRecordWorkers(
  options: RecordHandlerOptions,
): (worker: WorkerOptions, partition: PartitionStart) => RecordWorker {
  const handler = recordHandler(options);
  // With `retryLater`, a record that the handler fails to process is written to a retry topic. The
  // worker sees an error only if that write fails too. The record must not be lost, so the worker
  // then retries it without a limit.
  const rules = options.retries === undefined ? {} : { retriesMax: Infinity };
  const last = new PartitionMap<RecordWorker>();
  return (basics, { start, note }) => {
    // Give the new worker the partition's previous worker, so that it knows which handlers are
    // still running.
    //
    // Skip this after a seek, because the records must then be handled again anyway. `note` holds
    // the metadata of the committed offset, and is undefined after a seek.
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
    async handle(message, worker) {
      const { tp } = worker;
      // A record from a retry topic is passed to the handler as it appeared on its first attempt.
      const record = retries?.read(tp, message) ?? { ...tp, message, attempt: 1 };
      const { topic, partition, attempt } = record;
      const heartbeat = heartbeatOf(host, worker);
      const pause = (): (() => void) => host.pause({ topic, partition });
      try {
        await run.eachMessage!({ ...record, heartbeat, pause });
      } catch (error) {
        if (worker.isRevoked) throw error;
        const { offset } = record.message;
        logFailure(context, 'eachMessage', error, { topic, partition, offset, attempt });
        if (retries === undefined) throw error;
        await retries.handOver(record, error);
      }
    },
    delayMs: (message, tp) => retries?.delayMs(tp, message, (one) => host.isPaused(one)) ?? 0,
    finished: () => host.autoCommitIfDue(),
    batchBegins: (batch) => reportBatch(context, batch),
    isUrgent: (topic) => retries?.isOwn(topic) === true,
  };
}
