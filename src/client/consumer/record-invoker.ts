/** Calls the application's handler for one record, and carries out the verdict on a failure. */
import type { TopicPartition } from '../../model/topic-partition.ts';
import { protocolError } from '../error-mapping.ts';
import { RETRIES } from '../retry.ts';
import type { AttemptPayload, ConsumerRunConfig, KafkaMessage } from '../types/consumer.ts';
import type { ConsumerContext } from './consumer-context.ts';
import type { HandlerCall } from './handler-call.ts';
import {
  type FailureRules,
  HandlerFailure,
  MoveFailure,
  reasonOf,
  type Setback,
  verdictOn,
} from './handler-failure-policy.ts';
import type { Worker } from './partition-worker.ts';
import type { AttemptedRecord, RetryTopicRouter } from './retries/retry-topic-router.ts';
import type { RunnerHost } from './runner-host.ts';

export interface InvokerConfig extends Pick<ConsumerRunConfig, 'retryLater'> {
  /** Only the handler of a `topicRun` gets `call`. */
  readonly eachMessage?: (payload: AttemptPayload, call?: HandlerCall) => unknown;
  readonly topicRun?: { readonly deadLetters: boolean };
}

export interface FailedCall {
  readonly worker: Worker;
  readonly call: HandlerCall;
  readonly error: unknown;
  /** The earlier consecutive failures in place. */
  readonly failures: number;
  /** Undefined if the call had several records. Those move only after they have failed alone. */
  readonly record: AttemptedRecord | undefined;
}

export class RecordInvoker {
  /** Set once the retry topics are open, if the consumer has any. */
  retries: RetryTopicRouter | undefined;
  private readonly context: ConsumerContext;
  private readonly host: RunnerHost;
  private readonly rules: FailureRules;
  private readonly eachMessage: InvokerConfig['eachMessage'];
  private readonly isTyped: boolean;

  constructor(context: ConsumerContext, run: InvokerConfig, host: RunnerHost) {
    const { retry, backOffMs } = context;
    const { topicRun, retryLater, eachMessage } = run;
    const plain = topicRun ? 'in-place' : 'restart';
    const mode = topicRun?.deadLetters ? 'dead-letter' : retryLater ? 'retry-later' : plain;
    this.context = context;
    this.host = host;
    this.rules = { mode, retriesMax: retry.retries ?? RETRIES, backOffMs };
    this.eachMessage = typeof eachMessage === 'function' ? eachMessage.bind(run) : undefined;
    this.isTyped = topicRun !== undefined;
  }

  /**
   * A record from a retry topic is returned as it was in its source topic. `failures` counts its
   * failed calls in place.
   */
  recordOf(tp: TopicPartition, message: KafkaMessage, failures: number): AttemptedRecord {
    const { mode } = this.rules;
    // With `retryLater`, the attempt selects the next delay, so only a retry topic may raise it.
    const counted = mode === 'in-place' || mode === 'dead-letter' ? failures : 0;
    const retried = this.retries?.read(tp, message, counted);
    return retried ?? { topic: tp.topic, partition: tp.partition, message, attempt: 1 + counted };
  }

  /**
   * How long a record from a retry topic must still wait. Infinity means that the wait has no known
   * end, because its source partition is paused.
   */
  delayMs(tp: TopicPartition, message: KafkaMessage): number {
    return this.retries?.delayMs(tp, message, this.host) ?? 0;
  }

  /** Returns or throws what the handler does. */
  invoke(record: AttemptedRecord, worker: Worker, call: HandlerCall): unknown {
    if (record.forwardTo !== undefined) return this.forward(record);
    const { host } = this;
    const { topic, partition, message, attempt } = record;
    const heartbeat = heartbeatOf(host, worker);
    const pause = (): (() => void) => host.pause({ topic, partition });
    const payload = { topic, partition, message, attempt, heartbeat, pause };
    return this.isTyped ? this.eachMessage!(payload, call) : this.eachMessage!(payload);
  }

  /** Passes on a retry whose source topic this member does not read. Rejects with MoveFailure. */
  forward(record: AttemptedRecord): Promise<void> {
    return this.retries!.forward(record);
  }

  /** Resolves with undefined if the record has moved to another topic, which finishes it here. */
  async failed(failure: FailedCall & { record: AttemptedRecord }): Promise<Setback | undefined>;
  /** `split` means that the call's records must be passed one at a time. */
  async failed(failure: FailedCall): Promise<Setback | 'split' | undefined>;
  async failed(failure: FailedCall): Promise<Setback | 'split' | undefined> {
    const { worker, call, error, failures, record } = failure;
    // A handler that seeks back to its record and throws needs the backoff like any other.
    const isRetry = this.rules.mode === 'restart' && worker.isRewinding;
    if (worker.isRevoked || (call.isAborted && !isRetry)) return { kind: 'unwanted' };
    if (!(error instanceof MoveFailure)) this.log(failure);
    const verdict = verdictOn(error, failures + 1, this.rules);
    if (verdict.kind === 'retry' && verdict.exceeded && !(await this.mayGoOn(verdict.exceeded))) {
      const { exceeded: cause } = verdict;
      return { kind: 'stop', error: new HandlerFailure(cause, { cause }) };
    }
    if (verdict.kind === 'retry') this.context.retrying.note(call, failures + 1);
    if (verdict.kind !== 'move') return verdict;
    if (record === undefined) return 'split';
    return this.retries!.handOver(record, reasonOf(error), verdict.isLast).then(
      () => undefined,
      (unwritten: MoveFailure) => this.failed({ ...failure, error: unwritten }),
    );
  }

  /** A typed consumer does not restart, but `restartOnFailure` can still make it give up. */
  private async mayGoOn(exceeded: Error): Promise<boolean> {
    return this.rules.mode !== 'in-place' || askToRestart(this.context, exceeded);
  }

  private log({ call, error, record }: FailedCall): void {
    const { topic, partition, offset } = call;
    const typed = offset === undefined ? 'startAt' : 'The handler';
    const handler = this.isTyped ? typed : this.eachMessage ? 'eachMessage' : 'eachBatch';
    const { stack } = error instanceof Error ? error : {};
    const where = { topic, partition, offset, attempt: record?.attempt, stack };
    this.context.logger.error(`${handler} failed: ${reasonOf(error)}`, where);
  }
}

export async function askToRestart(
  { retry, logger }: ConsumerContext,
  error: Error,
): Promise<boolean> {
  const { restartOnFailure } = retry;
  try {
    return restartOnFailure === undefined || (await restartOnFailure(error));
  } catch (failure) {
    logger.error('restartOnFailure failed; restarting', { error: String(failure) });
    return true;
  }
}

/**
 * Creates the kafkajs-style `heartbeat` function for a handler. The function sends nothing, because
 * heartbeats are sent in the background. It rejects if the partition is being revoked, which makes
 * a handler that calls it regularly stop early.
 */
export function heartbeatOf(host: RunnerHost, worker: Worker): () => Promise<void> {
  return async () => {
    if (!worker.isRevoked || !host.isRunning() || host.hasRegained(worker)) return;
    throw protocolError('REBALANCE_IN_PROGRESS');
  };
}
