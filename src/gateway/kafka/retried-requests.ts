/**
 * Forwards the requests of one connection to their leaders. A write that definitely failed because
 * the leader changed is retried for a while, so the client sees no error and does not resend the
 * rest of its request. A write with an unknown outcome is also retried if its batch has a sequence
 * number, because the leader then deduplicates it.
 *
 * The batches of a partition stay in order: while one is being retried, later ones wait behind it.
 */
import type { BrokerApi, ProduceReceipt, ProduceRequest } from '../../api/broker-api.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { BATCH_HEADER_BYTES, NONE, producerIdAt } from '../../record/batch-header.ts';

export interface RetriedRequestsModules {
  readonly broker: Pick<BrokerApi, 'produce'>;
  readonly leaderOf: (tp: TopicPartition) => NodeId | undefined;
  readonly clock: Clock;
  /** Aborted when the client disconnects. From then on, retrying is up to the client. */
  readonly gone: AbortSignal;
}

/**
 * How long the broker retries a request on the client's behalf. This is long enough for several
 * elections, but bounded because later responses on the connection have to wait.
 */
const RETRY_MS_MAX = 5000;
const PAUSE_MS = 20;

/** The transient errors that a leader change causes. */
const LEADER_CHANGES: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'NETWORK_EXCEPTION',
  'REQUEST_TIMED_OUT',
]);

/** The writes to one partition, in arrival order. */
interface PartitionQueue {
  /** Resolves when all writes have finished. */
  last: Promise<void>;
  /** The number of unfinished writes. */
  open: number;
  /** The number of writes that are being retried. */
  repeated: number;
  /** The leader that the first of the writes went to. */
  leader?: NodeId | undefined;
}

interface Failure {
  readonly error: unknown;
  readonly mayRepeat: (error: unknown) => boolean;
}

export class RetriedRequests {
  private readonly modules: RetriedRequestsModules;
  /** One queue for each partition with unfinished writes. */
  private readonly queues = new Map<string, PartitionQueue>();

  constructor(modules: RetriedRequestsModules) {
    this.modules = modules;
  }

  /**
   * Sends a write to the partition's leader. Normally the write is passed to the broker before this
   * method returns. If an earlier write to the same partition is being retried, this write waits
   * for it.
   */
  write(request: ProduceRequest): Promise<ProduceReceipt> {
    const name = showTopicPartition(request);
    const queue = this.queues.get(name) ?? { last: Promise.resolve(), open: 0, repeated: 0 };
    this.queues.set(name, queue);
    const before = queue.last;
    const outcome = this.writeBehind(queue, request);
    const done = (): Promise<void> => {
      queue.open -= 1;
      if (queue.open === 0) this.queues.delete(name);
      return before;
    };
    queue.open += 1;
    queue.last = outcome.then(done, done);
    return outcome;
  }

  private async writeBehind(
    queue: PartitionQueue,
    request: ProduceRequest,
  ): Promise<ProduceReceipt> {
    const { last: before, open } = queue;
    if (queue.repeated > 0 || this.mayOvertake(queue, request)) {
      return this.repeat(queue, before, request, mustWait(request));
    }
    // Copy the batch header, because the append modifies it in place, and a retry must send the
    // original bytes. The rest of the batch is never modified.
    const header = request.records.slice(0, BATCH_HEADER_BYTES);
    try {
      return await this.modules.broker.produce(request);
    } catch (error) {
      // Suppose that an earlier batch was lost in a leader change and is about to be retried. The
      // new leader rejects this batch because of the sequence gap. Some clients treat that error as
      // fatal, so retry this batch after the earlier one.
      const isAhead = open > 0 && isGap(error);
      if (!isAhead && !this.mayRepeat(request, error)) throw error;
      const records = request.records.slice();
      records.set(header);
      const again = { ...request, records };
      return this.repeat(queue, before, again, isAhead ? mustWait(request) : error);
    }
  }

  /**
   * True if earlier writes went to another leader. It holds them during a leadership transfer, and
   * rejects them only afterward. Without sequence numbers, the new leader would not notice the gap.
   */
  private mayOvertake(queue: PartitionQueue, request: ProduceRequest): boolean {
    if (request.acks === 0 || hasSequence(request.records)) return false;
    const leader = this.modules.leaderOf(request);
    queue.leader ??= leader;
    return leader !== queue.leader;
  }

  /**
   * Waits for the earlier writes to the partition to finish, and then retries the request. Throws
   * `error` if the retry deadline passes during that wait.
   */
  private async repeat(
    queue: PartitionQueue,
    before: Promise<void>,
    request: ProduceRequest,
    error: unknown,
  ): Promise<ProduceReceipt> {
    const untilMs = this.modules.clock.monotonic() + Math.min(RETRY_MS_MAX, request.timeoutMs);
    queue.repeated += 1;
    try {
      await before;
      return await this.attemptUntil(untilMs, request, error);
    } finally {
      queue.repeated -= 1;
    }
  }

  /**
   * Retries an idempotent request, such as an offset lookup. kafkajs never retries some of these
   * itself.
   */
  async ask<T>(query: () => Promise<T>, transientErrors = LEADER_CHANGES): Promise<T> {
    const mayRepeat = (error: unknown): boolean => isTransient(error, transientErrors);
    try {
      return await query();
    } catch (error) {
      if (!mayRepeat(error)) throw error;
      const untilMs = this.modules.clock.monotonic() + RETRY_MS_MAX;
      return this.repeatUntil(untilMs, query, { error, mayRepeat });
    }
  }

  /**
   * Retries the write until `untilMs`.
   *
   * Suppose that one attempt times out and a later one is rejected. The first attempt may still
   * have written the batch, so reporting the rejection would mislead the client. This therefore
   * throws the first error with an unknown outcome, if there was one.
   */
  private async attemptUntil(
    untilMs: number,
    request: ProduceRequest,
    error: unknown,
  ): Promise<ProduceReceipt> {
    let ambiguousError = isUnknown(error) ? error : undefined;
    // Give each attempt a copy of the batch, because appending modifies it and the next attempt
    // needs the original bytes.
    const attempt = () =>
      this.modules.broker.produce({ ...request, records: request.records.slice() });
    const mayRepeat = (rejection: unknown) => {
      if (isUnknown(rejection)) ambiguousError ??= rejection;
      return this.mayRepeat(request, rejection);
    };
    try {
      return await this.repeatUntil(untilMs, attempt, { error, mayRepeat });
    } catch (rejection) {
      throw ambiguousError ?? rejection;
    }
  }

  /** Retries until `untilMs`, and then throws the last error. */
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
      } catch (rejection) {
        if (!mayRepeat(rejection)) throw rejection;
        last = rejection;
      }
      // End early if the client disconnects, so that no timer outlives the connection.
      await sleep(this.modules.clock, PAUSE_MS, this.modules.gone).catch(() => undefined);
    }
    throw last;
  }

  private mayRepeat({ records, acks }: ProduceRequest, error: unknown): boolean {
    if (!isTransient(error) || acks === 0) return false;
    return hasSequence(records) || !isUnknown(error);
  }
}

function hasSequence(batch: Uint8Array): boolean {
  return batch.length >= BATCH_HEADER_BYTES && producerIdAt(batch) !== NONE;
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

function isTransient(error: unknown, transientErrors = LEADER_CHANGES): boolean {
  return error instanceof BrokerError && transientErrors.has(error.errorName);
}
