/**
 * Forwards the requests of one connection to their leaders. A write that definitely failed because
 * the leader changed is retried for a while, so the client sees no error and does not resend the
 * rest of its request. A write with an unknown outcome is also retried if its batch has a sequence
 * number, because the leader then deduplicates it.
 *
 * A barrier keeps the batches of a partition in order. Once one of them is held for a retry, so are
 * the new ones, until all that were sent have been answered. The held batches are then sent
 * together, or fail together.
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

/** How the broker retries a request. The defaults suit a leader change. */
export interface Hold {
  readonly isPassing?: (error: unknown) => boolean;
  /** No attempt starts later than this after the request has arrived. */
  readonly msMax?: number;
  readonly pauseMs?: number;
}

interface Write {
  readonly request: ProduceRequest;
  /** A copy, because an append modifies the header in place. The rest of a batch never changes. */
  readonly header: Uint8Array;
  readonly resolve: (receipt: ProduceReceipt) => void;
  readonly reject: (error: unknown) => void;
  /** When the write may no longer be sent. Undefined until it is first held. */
  untilMs?: number;
  /** Why its last attempt failed. */
  error?: unknown;
  /** The first error with an unknown outcome. That attempt may have written the batch. */
  ambiguousError?: unknown;
}

interface PartitionQueue {
  readonly name: string;
  /** The unfinished writes, in arrival order. Those that are not in flight are held. */
  readonly writes: Write[];
  inFlight: number;
  /** The leader that the writes in flight went to. */
  leader: NodeId | undefined;
  /** True if a retry has failed since the last barrier. */
  hasRetryFailed: boolean;
}

export class RetriedRequests {
  private readonly modules: RetriedRequestsModules;
  /** One queue for each partition with unfinished writes. */
  private readonly queues = new Map<string, PartitionQueue>();

  constructor(modules: RetriedRequestsModules) {
    this.modules = modules;
  }

  /**
   * Sends a write to the partition's leader. Unless it is held, the write is passed to the broker
   * before this method returns.
   */
  write(request: ProduceRequest): Promise<ProduceReceipt> {
    const name = showTopicPartition(request);
    const leader = this.modules.leaderOf(request);
    const queue = this.queues.getOrInsertComputed(name, () => ({
      name,
      writes: [],
      inFlight: 0,
      leader,
      hasRetryFailed: false,
    }));
    const mustHold = queue.writes.length > queue.inFlight || mayOvertake(queue, request, leader);
    return new Promise((resolve, reject) => {
      const header = request.records.slice(0, BATCH_HEADER_BYTES);
      const write = { request, header, resolve, reject };
      queue.writes.push(write);
      if (mustHold) this.hold(write);
      else void this.send(queue, write, request);
    });
  }

  /**
   * Retries an idempotent request, such as an offset lookup. kafkajs never retries some of these
   * itself.
   */
  async ask<T>(query: () => Promise<T>, hold: Hold = {}): Promise<T> {
    const { isPassing = isTransient, msMax, pauseMs } = hold;
    const { clock, gone } = this.modules;
    let untilMs = msMax === undefined ? undefined : clock.monotonic() + msMax;
    let ambiguousError: unknown;
    for (let isRetry = false; ; isRetry = true) {
      try {
        return await query();
      } catch (error) {
        if (!isPassing(error)) throw error;
        if (isUnknown(error)) ambiguousError = error;
        if (isRetry) await this.pause(pauseMs);
        untilMs ??= clock.monotonic() + RETRY_MS_MAX;
        if (clock.monotonic() >= untilMs || gone.aborted) throw ambiguousError ?? error;
      }
    }
  }

  private hold(write: Write): void {
    const waitMs = Math.min(RETRY_MS_MAX, write.request.timeoutMs);
    write.untilMs ??= this.modules.clock.monotonic() + waitMs;
  }

  private async send(queue: PartitionQueue, write: Write, request: ProduceRequest): Promise<void> {
    const { writes } = queue;
    const isFirst = writes[0] === write;
    queue.inFlight += 1;
    try {
      write.resolve(await this.modules.broker.produce(request));
      writes.splice(writes.indexOf(write), 1);
    } catch (error) {
      // Suppose that an earlier batch was lost in a leader change and is about to be retried. The
      // new leader rejects this batch because of the sequence gap. Some clients treat that error as
      // fatal, so retry this batch after the earlier one.
      const isAhead = !isFirst && isGap(error);
      if (!isAhead) write.error = error;
      if (isUnknown(error)) write.ambiguousError ??= error;
      if (isAhead || mayRepeat(request, error)) {
        queue.hasRetryFailed ||= write.untilMs !== undefined;
        this.hold(write);
      } else giveUp(writes, write);
    }
    this.answered(queue);
  }

  private answered(queue: PartitionQueue): void {
    queue.inFlight -= 1;
    if (queue.inFlight > 0) return;
    if (queue.writes.length === 0) this.queues.delete(queue.name);
    else if (queue.hasRetryFailed) void this.pause().then(() => this.release(queue));
    else this.release(queue);
  }

  /** Sends or fails the held writes. None is in flight. */
  private release(queue: PartitionQueue): void {
    const { clock, gone, leaderOf } = this.modules;
    const { writes } = queue;
    const nowMs = clock.monotonic();
    if (gone.aborted || writes.some(({ untilMs }) => untilMs! <= nowMs)) {
      this.queues.delete(queue.name);
      return writes.forEach(fail);
    }
    queue.leader = leaderOf(writes[0]!.request);
    // While the leader is in doubt, only the first write is tried. A leader that appeared between
    // two writes would accept the second one alone.
    const count = queue.hasRetryFailed || queue.leader === undefined ? 1 : writes.length;
    queue.hasRetryFailed = false;
    for (const write of writes.slice(0, count)) {
      const records = write.request.records.slice();
      records.set(write.header);
      void this.send(queue, write, { ...write.request, records });
    }
  }

  /** Ends early if the client disconnects, so that no timer outlives the connection. */
  private pause(ms = PAUSE_MS): Promise<void> {
    return sleep(this.modules.clock, ms, this.modules.gone).catch(() => undefined);
  }
}

/**
 * True if earlier writes wait for a leader, or went to another one. That one holds them during a
 * leadership transfer, and rejects them only afterward. Without sequence numbers, the new leader
 * would not notice the gap.
 */
function mayOvertake(
  queue: PartitionQueue,
  request: ProduceRequest,
  leader: NodeId | undefined,
): boolean {
  if (queue.inFlight === 0 || request.acks === 0 || hasSequence(request.records)) return false;
  return leader === undefined || leader !== queue.leader;
}

function mayRepeat({ records, acks }: ProduceRequest, error: unknown): boolean {
  if (!isTransient(error) || acks === 0) return false;
  return hasSequence(records) || !isUnknown(error);
}

function giveUp(writes: Write[], write: Write): void {
  const at = writes.indexOf(write);
  writes.splice(at, 1);
  fail(write);
  // The client will send this batch again, so the broker must not retry later ones ahead of it.
  if (write.error instanceof BrokerError && write.error.retriable) {
    for (const later of writes.slice(at)) later.untilMs = -Infinity;
  }
}

function fail({ request, reject, error, ambiguousError }: Write): void {
  reject(ambiguousError ?? error ?? mustWait(request));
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

function isTransient(error: unknown): boolean {
  return error instanceof BrokerError && LEADER_CHANGES.has(error.errorName);
}
