/**
 * Holds the writes that cannot be appended or forwarded yet, so that a busy broker delays a write
 * instead of rejecting it. A rejected write would be retried behind its successors.
 *
 * A write is a generator. It yields the cause for as long as it has to wait, and returns once it has
 * appended or forwarded its batch. Most writes return at the first step and are never queued.
 *
 * - A connection's writes to one partition form a queue, and only the first of them runs.
 * - Connections take turns, one write at a time.
 * - A write that is still waiting at its deadline fails unwritten, with the rest of its queue.
 * - So does a write whose connection has closed, unless it has acks=0.
 *
 * The queues have no limit of their own. A waiting write counts against the in-flight limits of its
 * listener, or against those of the broker that forwarded it (host/peers/forwarded-requests.ts).
 */
import { invariant } from '../../base/invariant.ts';
import type { ProduceRequest } from '../../api/broker-api.ts';
import { BrokerError } from '../../model/errors.ts';
import { nodeId, type NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { startAtZero, type Meter } from '../../platform/metrics.ts';

/** What a write can wait for, as its error message says it. */
const CAUSES = {
  replication: 'earlier records of the partition to be committed',
  disk: "the leader's disk",
  transfer: 'a leadership transfer to finish',
  forwarding: 'the leader to take the writes that this broker has already forwarded',
  validation: 'compressed batches to be validated',
  transaction: 'the coordinator to confirm the transaction',
  clock: 'the other brokers to confirm a jump of the clock',
} as const;

export type WaitCause = keyof typeof CAUSES;
const WAIT_CAUSES = Object.keys(CAUSES) as readonly WaitCause[];

export type Steps<T> = Generator<WaitCause, T, void>;

/** The causes for which all writes to a partition compete. */
const SHARED: ReadonlySet<WaitCause> = new Set(['replication', 'disk', 'forwarding']);

/**
 * How often waiting writes try again. Polling spares commits, syncs and peer links from notifying
 * anyone. It costs no throughput, because a used-up limit means that megabytes are in progress.
 */
const POLL_MS = 5;

type Origin = ProduceRequest['origin'];
type WriteRequest = Pick<ProduceRequest, 'topic' | 'partition' | 'origin' | 'acks'>;

interface Write {
  readonly steps: Steps<Promise<unknown>>;
  readonly acks: WriteRequest['acks'];
  readonly onUnwritten: (() => void) | undefined;
  readonly timer: Timer;
  readonly resolve: (result: Promise<unknown>) => void;
  readonly reject: (error: unknown) => void;
}

interface Queue {
  readonly origin: Origin;
  readonly partition: string;
  readonly writes: Write[];
  cause: WaitCause;
  /** The last pass in which the first write had to wait. It is not tried again in that pass. */
  blockedInPass: number;
}

export class WaitingWrites {
  private readonly clock: Clock;
  /** The queues of each connection, by partition. Both maps are in the order of the next turns. */
  private readonly connections = new Map<Origin, Map<string, Queue>>();
  /** The partitions at which a new write must queue, or it could take what others wait for. */
  private readonly contended = new Map<string, WaitCause>();
  private pass = 0;
  private poll: Timer | undefined;
  private onWait: (cause: WaitCause) => void = () => undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  observe(meter: Meter): void {
    const delayed = meter.counter(
      'flotilla_produce_delayed_batches_total',
      'Produced batches that had to wait before they were appended or forwarded, by their first cause.',
      ['cause'],
    );
    startAtZero(delayed, 'cause', WAIT_CAUSES);
    this.onWait = (cause) => delayed.add(1, { cause });
    meter.gauge(
      'flotilla_produce_waiting_batches',
      'Produced batches that are waiting to be appended or forwarded, by cause: `replication`, `disk`, `transfer` (of leadership), `forwarding`, `validation`, `transaction` or `clock`.',
      ['cause'],
      () => {
        const queues = [...this.connections.values()].flatMap((each) => [...each.values()]);
        return WAIT_CAUSES.map((cause) => ({
          labels: { cause },
          value: queues.reduce((sum, q) => sum + (q.cause === cause ? q.writes.length : 0), 0),
        }));
      },
    );
  }

  /** Runs a write, synchronously unless it has to wait. May throw what its first step throws. */
  run<T>(
    request: WriteRequest,
    timeoutMs: number,
    steps: Steps<Promise<T>>,
    onUnwritten?: () => void,
  ): Promise<T> {
    let cause = this.connections.size === 0 ? undefined : this.causeAhead(request);
    if (cause === undefined) {
      const step = steps.next();
      if (step.done) return step.value;
      cause = step.value;
    }
    return this.enqueue(this.queueOf(request, cause), timeoutMs, {
      steps,
      acks: request.acks,
      onUnwritten,
    }) as Promise<T>;
  }

  /** Lets a write wait for a promise. */
  *resultOf<T>(cause: WaitCause, promise: Promise<T>): Steps<T> {
    const state: { outcome?: PromiseSettledResult<T> } = {};
    void Promise.allSettled([promise]).then(([outcome]) => {
      state.outcome = outcome;
      this.resume();
    });
    while (state.outcome === undefined) yield cause;
    if (state.outcome.status === 'rejected') throw state.outcome.reason;
    return state.outcome.value;
  }

  /** Gives the connections turns until all their writes have to wait. */
  resume(): void {
    this.pass += 1;
    this.contended.clear();
    // A connection that is put back moves to the end of the map, where this loop meets it again.
    for (const [origin, queues] of this.connections) {
      if (typeof origin === 'object' && origin.closed?.aborted) this.closed(origin);
      if (this.takeTurn(queues) && this.connections.delete(origin)) {
        this.connections.set(origin, queues);
      }
    }
  }

  /**
   * Fails the writes of a closed connection, because its client may already be sending later ones
   * on another. Those with acks=0 stay: their producer closes as soon as it has sent them.
   */
  closed(origin: Origin): void {
    for (const queue of this.connections.get(origin)?.values() ?? []) {
      for (const write of queue.writes.filter(({ acks }) => acks !== 0)) {
        const error = new BrokerError('NETWORK_EXCEPTION', 'The client disconnected.');
        this.fail(queue, write, 1, error);
      }
    }
  }

  /** Like `closed`, for the connections of the brokers that this one has lost its link to. */
  peersChanged(isConnected: (broker: NodeId) => boolean): void {
    for (const origin of this.connections.keys()) {
      if (typeof origin === 'string' && !isConnected(nodeId(parseInt(origin)))) this.closed(origin);
    }
  }

  private causeAhead(request: WriteRequest): WaitCause | undefined {
    const partition = showTopicPartition(request);
    const queue = this.connections.get(request.origin)?.get(partition);
    return queue?.cause ?? this.contended.get(partition);
  }

  private queueOf(request: WriteRequest, cause: WaitCause): Queue {
    const { origin } = request;
    const partition = showTopicPartition(request);
    const queues = this.connections.get(origin) ?? new Map<string, Queue>();
    const queue = queues.get(partition) ?? {
      origin,
      partition,
      writes: [],
      cause,
      blockedInPass: 0,
    };
    this.connections.set(origin, queues.set(partition, queue));
    if (SHARED.has(cause)) this.contended.set(partition, cause);
    return queue;
  }

  private enqueue(
    queue: Queue,
    timeoutMs: number,
    { steps, acks, onUnwritten }: Pick<Write, 'steps' | 'acks' | 'onUnwritten'>,
  ): Promise<unknown> {
    this.onWait(queue.cause);
    if (typeof queue.origin === 'object') queue.origin.waitingWrites += 1;
    this.keepPolling();
    return new Promise((resolve, reject) => {
      const timer = this.clock.setTimer(timeoutMs, () => this.expire(queue, write, timeoutMs));
      const write = { steps, acks, onUnwritten, timer, resolve, reject };
      queue.writes.push(write);
    });
  }

  private keepPolling(): void {
    this.poll ??= this.clock.setTimer(POLL_MS, () => {
      this.poll = undefined;
      this.resume();
      if (this.connections.size > 0) this.keepPolling();
    });
  }

  /** Finishes one write of a connection. Returns false if all of them have to wait. */
  private takeTurn(queues: Map<string, Queue>): boolean {
    for (const queue of queues.values()) {
      if (queue.blockedInPass === this.pass || !this.tryFirst(queue)) continue;
      this.removeWrites(queue, 0, 1);
      if (queues.delete(queue.partition)) queues.set(queue.partition, queue);
      return true;
    }
    return false;
  }

  private tryFirst(queue: Queue): boolean {
    const { steps, resolve, reject } = queue.writes[0]!;
    try {
      const step = steps.next();
      if (!step.done) {
        queue.cause = step.value;
        queue.blockedInPass = this.pass;
        if (SHARED.has(step.value)) this.contended.set(queue.partition, step.value);
        return false;
      }
      resolve(step.value);
    } catch (error) {
      reject(error);
    }
    return true;
  }

  private expire(queue: Queue, write: Write, timeoutMs: number): void {
    const error = new BrokerError(
      'THROTTLING_QUOTA_EXCEEDED',
      `A write to ${queue.partition} waited ${Math.round(timeoutMs)} ms for ${CAUSES[queue.cause]}. Neither it nor the writes behind it were appended; send them again.`,
    );
    this.fail(queue, write, Infinity, error);
  }

  private fail(queue: Queue, first: Write, count: number, error: BrokerError): void {
    const failed = this.removeWrites(queue, queue.writes.indexOf(first), count);
    for (const { onUnwritten, reject } of failed) {
      onUnwritten?.();
      reject(error);
    }
  }

  private removeWrites(queue: Queue, start: number, count: number): Write[] {
    const { origin, partition, writes } = queue;
    invariant(start >= 0, 'a write leaves its queue only once');
    const removed = writes.splice(start, count);
    for (const { timer } of removed) timer.cancel();
    if (typeof origin === 'object') origin.waitingWrites -= removed.length;
    if (writes.length > 0) return removed;
    const queues = this.connections.get(origin)!;
    queues.delete(partition);
    if (queues.size === 0) this.connections.delete(origin);
    return removed;
  }
}
