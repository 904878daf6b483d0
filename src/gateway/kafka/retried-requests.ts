/**
 * Requests of one connection, to leaders wherever they are. A write that was certainly not carried out, because the leader
 * changed, is made again for a while: the client sees no error, and does not repeat what else was in its request. So is one
 * whose outcome is unknown, when its batch has a sequence: then it is written once.
 *
 * The batches of a partition keep their order. While one is made again, those that come later wait behind it.
 */
import type { BrokerApi, ProduceReceipt, ProduceRequest } from '../../broker/api.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import { BATCH_HEADER_BYTES, NONE, producerIdAt } from '../../record/batch-header.ts';

export interface RetriedRequestsModules {
  readonly broker: Pick<BrokerApi, 'produce'>;
  readonly clock: Clock;
  /** The client went away. From then on it is up to the client to send again. */
  readonly gone: AbortSignal;
}

/** Several elections. The answers behind it on the connection wait as long, so there is an end to it. */
const RETRY_MS_MAX = 5000;
const PAUSE_MS = 20;

/** What a change of leader is answered with. It is over soon. */
const LEADER_CHANGES: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'NETWORK_EXCEPTION',
  'REQUEST_TIMED_OUT',
]);

/** The writes of a partition, in the order in which they came. */
interface Lane {
  /** Resolves when all of them are done. */
  last: Promise<void>;
  /** How many are not. */
  open: number;
  /** How many of these are made again. */
  repeated: number;
}

interface Failure {
  readonly error: unknown;
  readonly mayRepeat: (error: unknown) => boolean;
}

export class RetriedRequests {
  private readonly modules: RetriedRequestsModules;
  /** For each partition with writes that are not done. */
  private readonly lanes = new Map<string, Lane>();

  constructor(modules: RetriedRequestsModules) {
    this.modules = modules;
  }

  /** Calls the broker before it returns, unless an earlier write to the partition is made again. */
  write(request: ProduceRequest): Promise<ProduceReceipt> {
    const name = showTopicPartition(request);
    const lane = this.lanes.get(name) ?? { last: Promise.resolve(), open: 0, repeated: 0 };
    this.lanes.set(name, lane);
    const before = lane.last;
    const outcome = this.writeBehind(lane, request);
    const done = (): Promise<void> => {
      lane.open -= 1;
      if (lane.open === 0) this.lanes.delete(name);
      return before;
    };
    lane.open += 1;
    lane.last = outcome.then(done, done);
    return outcome;
  }

  private async writeBehind(lane: Lane, request: ProduceRequest): Promise<ProduceReceipt> {
    const { last: before, open } = lane;
    if (lane.repeated > 0) return this.repeat(lane, before, request, mustWait(request));
    // The log changes only the header of a batch.
    const header = request.records.slice(0, BATCH_HEADER_BYTES);
    try {
      return await this.modules.broker.produce(request);
    } catch (error) {
      // The next leader misses what the last one has lost. It is about to be written again, and clients give up for less.
      const isAhead = open > 0 && isGap(error);
      if (!isAhead && !this.mayRepeat(request, error)) throw error;
      const records = request.records.slice();
      records.set(header);
      const again = { ...request, records };
      return this.repeat(lane, before, again, isAhead ? mustWait(request) : error);
    }
  }

  /** Repeats the request when those before it are done. Throws `error` if there is no time left by then. */
  private async repeat(
    lane: Lane,
    before: Promise<void>,
    request: ProduceRequest,
    error: unknown,
  ): Promise<ProduceReceipt> {
    const untilMs = this.modules.clock.monotonic() + Math.min(RETRY_MS_MAX, request.timeoutMs);
    lane.repeated += 1;
    try {
      await before;
      return await this.attemptUntil(untilMs, request, error);
    } finally {
      lane.repeated -= 1;
    }
  }

  /**
   * Repeats a request that does no harm when it runs twice, such as a question for an offset. kafkajs sends some of
   * these only once.
   */
  async ask<T>(question: () => Promise<T>, passing = LEADER_CHANGES): Promise<T> {
    const mayRepeat = (error: unknown): boolean => isPassing(error, passing);
    try {
      return await question();
    } catch (error) {
      if (!mayRepeat(error)) throw error;
      const untilMs = this.modules.clock.monotonic() + RETRY_MS_MAX;
      return this.repeatUntil(untilMs, question, { error, mayRepeat });
    }
  }

  /** After one attempt of unknown outcome, no later refusal says that the batch is not in the log. */
  private async attemptUntil(
    untilMs: number,
    request: ProduceRequest,
    error: unknown,
  ): Promise<ProduceReceipt> {
    let doubt = isUnknown(error) ? error : undefined;
    // The next attempt has the bytes as they came.
    const attempt = () =>
      this.modules.broker.produce({ ...request, records: request.records.slice() });
    const mayRepeat = (refusal: unknown) => {
      if (isUnknown(refusal)) doubt ??= refusal;
      return this.mayRepeat(request, refusal);
    };
    try {
      return await this.repeatUntil(untilMs, attempt, { error, mayRepeat });
    } catch (refusal) {
      throw doubt ?? refusal;
    }
  }

  /** Throws the last error when the time is up. */
  private async repeatUntil<T>(
    untilMs: number,
    attempt: () => Promise<T>,
    { error, mayRepeat }: Failure,
  ): Promise<T> {
    const { clock, gone } = this.modules;
    let last = error;
    while (clock.monotonic() < untilMs && !gone.aborted) {
      try {
        return await attempt();
      } catch (refusal) {
        if (!mayRepeat(refusal)) throw refusal;
        last = refusal;
      }
      await this.pause();
    }
    throw last;
  }

  /** Ends early when the client goes away, so that no timer outlives its connection. */
  private pause(): Promise<void> {
    const { clock, gone } = this.modules;
    if (gone.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        gone.removeEventListener('abort', wake);
        resolve();
      };
      const timer = clock.setTimer(PAUSE_MS, wake);
      gone.addEventListener('abort', wake);
    });
  }

  private mayRepeat({ records, acks }: ProduceRequest, error: unknown): boolean {
    if (!isPassing(error) || acks === 0) return false;
    const hasSequence = records.length >= BATCH_HEADER_BYTES && producerIdAt(records) !== NONE;
    return hasSequence || !isUnknown(error);
  }
}

function isUnknown(error: unknown): boolean {
  return error instanceof BrokerError && error.written === 'maybe';
}

function isGap(error: unknown): boolean {
  return error instanceof BrokerError && error.errorName === 'OUT_OF_ORDER_SEQUENCE_NUMBER';
}

function mustWait(tp: TopicPartition): BrokerError {
  const waits = `Earlier writes to ${showTopicPartition(tp)} are still waiting for its leader; send the batch again.`;
  return new BrokerError('NOT_LEADER_OR_FOLLOWER', waits);
}

function isPassing(error: unknown, passing = LEADER_CHANGES): boolean {
  return error instanceof BrokerError && passing.has(error.errorName);
}
