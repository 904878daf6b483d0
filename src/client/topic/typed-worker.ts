/** A share consumer that subscribes to one topic and decodes its jobs. */
import { onAbort } from '../../base/abort-signal-listeners.ts';
import { Closed } from '../closed.ts';
import { deadLetterError } from '../consumer/handler-failure-policy.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Lifecycle, Resource } from '../lifecycle.ts';
import { isRetriable } from '../retry.ts';
import type { ShareConsumer, SharedMessage } from '../types/share.ts';
import { andThen, orElse, type MaybePromise } from './maybe-promise.ts';
import type { TopicJob, TopicWorker } from './types.ts';
import type { ValueFormat } from './value-format.ts';

export interface TypedWorkerOptions<Value> {
  readonly consumer: ShareConsumer;
  readonly format: ValueFormat<Value>;
  readonly lifecycle: Lifecycle;
  readonly fromBeginning: boolean;
  readonly signal: AbortSignal | undefined;
}

export function typedWorker<Value>(parts: TypedWorkerOptions<Value>): TopicWorker<Value> {
  const { consumer, format, lifecycle, fromBeginning, signal } = parts;
  const resource: Resource = { stage: 'handlers', stop: () => stop() };
  let unlisten: (() => void) | undefined;
  // The consumer's own `closed` does not cover a failure to subscribe.
  const closed = new Closed();
  /** Identifies the call of `run` that has not been stopped. */
  let running: object | undefined;
  let stopping: Promise<void> | undefined;

  const stop: ShareConsumer['stop'] = async (options) => {
    const before = { running, stopping };
    running = undefined;
    try {
      await (stopping = consumer.stop(options));
    } catch (error) {
      // The options were invalid, so the consumer has not stopped.
      ({ running, stopping } = before);
      throw error;
    }
    if (running) return;
    unlisten?.();
    lifecycle.delete(resource);
    closed.settle();
  };

  const run: TopicWorker<Value>['run'] = async (handler) => {
    if (typeof handler !== 'function') {
      throw new KafkaJSNonRetriableError('run expects a function: run(async (job) => { ... }).');
    }
    if (running) throw new KafkaJSNonRetriableError('The worker is already running.');
    closed.reopen();
    const call = (running = {});
    try {
      lifecycle.add(resource);
      unlisten?.();
      if (signal) unlisten = onAbort(signal, () => void stop());
      await stopping;
      if (running === call) await consumer.subscribe({ topics: [format.topic], fromBeginning });
      // Without an `await`, the consumer sees at once that a handler has blocked the event loop.
      if (running === call) await consumer.run((job) => andThen(decode(format, job), handler));
    } catch (error) {
      if (running !== call) return;
      closed.settle(error as Error);
      await stop();
      throw error;
    }
  };

  return {
    run,
    stop,
    get closed() {
      return closed.promise;
    },
    disconnect: () => stop(),
    pause: () => consumer.pause(),
    resume: () => consumer.resume(),
    on: (type, listener) => consumer.on(type, listener),
    logger: () => consumer.logger(),
    status: () => consumer.status(),
    [Symbol.asyncDispose]: () => stop(),
  };
}

function decode<Value>(
  format: ValueFormat<Value>,
  job: SharedMessage,
): MaybePromise<TopicJob<Value>> {
  const { id, idempotencyKey, partition, attempt, ack, retry, postpone, extend, reject } = job;
  return andThen(
    orElse(() => format.decode(partition, job), undecodable),
    (record) => ({
      ...record,
      id,
      idempotencyKey,
      attempt,
      // The job creates its signal on first use, because that is expensive.
      get signal() {
        return job.signal;
      },
      ack,
      retry,
      postpone,
      extend,
      reject,
    }),
  );
}

function undecodable(error: unknown): never {
  throw isRetriable(error) ? error : deadLetterError(error);
}
