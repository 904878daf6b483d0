/** Validates the options of `run`, and rejects contradictory combinations. */
import { durationMsOf } from '../../model/duration.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { ConsumerConfig, RetryLater } from '../types/consumer.ts';
import type { RunConfig } from './each-batch-invoker.ts';
import type { WantedTopics } from './retries/retry-topics.ts';

/** True if each partition has `concurrency` slots, and its records can finish out of order. */
export function isByRecord({ concurrency, retryLater, topicRun }: RunConfig): boolean {
  // A `concurrency` of NaN typically comes from an unset variable. Treat it as set, so that the
  // caller validates and rejects it instead of silently ignoring it.
  if ((concurrency ?? 0) !== 0) return true;
  // In the kafkajs API, `retryLater` implies a `concurrency` of 1.
  return Boolean(retryLater) && !topicRun;
}

export function checkRun(run: RunConfig, { groupId }: ConsumerConfig): void {
  // The default for `autoCommit` applies only if it is undefined. As in kafkajs, null turns
  // auto-commit off.
  const { eachMessage, eachBatch, concurrency, retryLater, autoCommit = true } = run;
  if (run.topicRun) return;
  if (typeof eachMessage !== 'function' && typeof eachBatch !== 'function') {
    throw new KafkaJSNonRetriableError('run needs a function as eachMessage or eachBatch.');
  }
  const option = concurrency ? 'concurrency' : retryLater ? 'retryLater' : undefined;
  if (option === undefined) return;
  if (typeof eachMessage !== 'function') {
    throw new KafkaJSNonRetriableError(
      `${option} works with eachMessage only: eachBatch handles the records of a batch itself.`,
    );
  }
  if (run.partitionsConsumedConcurrently) {
    throw new KafkaJSNonRetriableError(
      `${option} cannot be combined with partitionsConsumedConcurrently; set concurrency to the number of records to handle at the same time.`,
    );
  }
  if (groupId !== undefined && !autoCommit) {
    throw new KafkaJSNonRetriableError(
      `${option} needs autoCommit: records finish in any order, and only the consumer knows the first unfinished one.`,
    );
  }
  if (retryLater) retryTopicsOf(retryLater, groupId);
}

export function retryTopicsOf(retryLater: RetryLater, groupId: string | undefined): WantedTopics {
  if (groupId === undefined) {
    throw new KafkaJSNonRetriableError('retryLater needs a consumer with a groupId.');
  }
  const { delays, parkIn = `${groupId}.parked` } = retryLater;
  if (!Array.isArray(delays) || delays.length === 0) {
    throw new KafkaJSNonRetriableError(
      "retryLater needs delays, such as { delays: ['1s', '5s', '30s'] }.",
    );
  }
  const delaysMs = delays.map((delay) => {
    const ms = durationMsOf(delay);
    if (ms !== undefined) return Math.round(ms);
    throw new KafkaJSNonRetriableError(
      `Invalid delay "${String(delay)}" in retryLater; use milliseconds, or text such as '250ms', '90s', '15m', '12h' or '7d'.`,
    );
  });
  if (typeof parkIn !== 'string' || parkIn === '') {
    throw new KafkaJSNonRetriableError('parkIn must be the name of a topic.');
  }
  return { groupId, delaysMs, parkIn };
}
