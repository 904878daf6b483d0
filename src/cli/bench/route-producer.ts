/**
 * Writes finished batches to one route, and resends them after a failover. With acks=all it is
 * idempotent, so that the benchmark counts exactly the records that are in the log. The client's
 * producer is not used, because encoding records would make this process the bottleneck.
 */
import type { Acks, ProduceReceipt, ProducerIdentity } from '../../api/broker-api.ts';
import { isThrottled } from '../../model/quota-error.ts';
import { recordsCountAt, SEQUENCE_COUNT, stampProducer } from '../../record/batch-header.ts';
import { isBrokerError, mayReadAgain } from '../connect/retry-rules.ts';
import { OUTAGE_MS_MAX, type Route, type Target } from './target.ts';

interface Batch {
  readonly records: Uint8Array;
  readonly done: (error?: unknown) => void;
  error?: unknown;
}

interface RouteProducerOptions {
  readonly acks: Acks;
  /** Collects the durability levels of the receipts. */
  readonly waitedFor: Set<ProduceReceipt['waitedFor']>;
}

export class RouteProducer {
  private readonly target: Target;
  private readonly route: Route;
  private readonly options: RouteProducerOptions;
  private readonly id: number | undefined;
  private epoch: number;
  private sequence = 0;
  /** In the order of their sequence numbers. */
  private readonly unacknowledged = new Set<Batch>();
  private inFlight = 0;
  /** After an error, nothing is sent until all responses are in. */
  private isPaused = false;
  private failingSinceMs: number | undefined;

  constructor(
    target: Target,
    route: Route,
    identity: ProducerIdentity | undefined,
    options: RouteProducerOptions,
  ) {
    this.target = target;
    this.route = route;
    this.options = options;
    this.id = identity?.producerId;
    this.epoch = identity?.producerEpoch ?? 0;
  }

  /** Returns a producer for each route. Routes to different partitions share a producer ID. */
  static async forRoutes(target: Target, options: RouteProducerOptions): Promise<RouteProducer[]> {
    const producers: RouteProducer[] = [];
    let identity: ProducerIdentity | undefined;
    for (const route of target.routes) {
      if (options.acks === -1 && route.partition === target.partitions[0])
        identity = await target.ask((broker) => broker.initProducerId());
      producers.push(new RouteProducer(target, route, identity, options));
    }
    return producers;
  }

  /** Changes the header of `records`, which the caller may use again after `done`. */
  send(records: Uint8Array, done: Batch['done']): void {
    const batch = { records, done };
    if (this.id !== undefined) {
      stampProducer(records, { id: this.id, epoch: this.epoch, baseSequence: this.sequence });
      this.sequence = (this.sequence + recordsCountAt(records)) % SEQUENCE_COUNT;
    }
    this.unacknowledged.add(batch);
    if (!this.isPaused) this.transmit(batch);
  }

  /**
   * Stops resending the batches in flight, and fails them. Returns the error of the outage that held
   * them up, or undefined if they were only slow.
   */
  abandon(): unknown {
    const [first] = this.unacknowledged;
    if (first === undefined) return undefined;
    const outage = this.failingSinceMs === undefined ? undefined : first.error;
    this.fail(new Error('the run ended before the batch was acknowledged'));
    return isThrottled(outage) ? undefined : outage;
  }

  private transmit(batch: Batch): void {
    const { connection, partition } = this.route;
    const { acks, waitedFor } = this.options;
    this.inFlight += 1;
    connection
      .produce({
        topic: this.target.topic,
        partition,
        acks,
        records: batch.records,
        timeoutMs: OUTAGE_MS_MAX,
      })
      .then(
        (receipt) => {
          waitedFor.add(receipt.waitedFor);
          return this.answered(batch, undefined);
        },
        (error: unknown) =>
          this.answered(batch, nameOf(error) === 'DUPLICATE_SEQUENCE_NUMBER' ? undefined : error),
      );
  }

  private answered(batch: Batch, error: unknown): void {
    if (!this.unacknowledged.has(batch)) return;
    this.inFlight -= 1;
    if (error === undefined) {
      this.failingSinceMs = undefined;
      this.unacknowledged.delete(batch);
      batch.done();
    } else {
      batch.error = error;
      this.isPaused = true;
    }
    if (this.isPaused && this.inFlight === 0) void this.resume();
  }

  private async resume(): Promise<void> {
    // The later batches may have failed only because this one is missing.
    const [first] = this.unacknowledged;
    const { error } = first!;
    // The connection itself waits for a quota.
    if (!isThrottled(error)) {
      this.failingSinceMs ??= performance.now();
      // A batch on a new connection can overtake its predecessor on the old one.
      const isPassing = mayReadAgain(error) || nameOf(error) === 'OUT_OF_ORDER_SEQUENCE_NUMBER';
      if (!isPassing || performance.now() - this.failingSinceMs > OUTAGE_MS_MAX)
        return this.fail(error);
      await this.target.refresh();
      if (!this.unacknowledged.has(first!)) return;
    }
    this.isPaused = false;
    for (const batch of this.unacknowledged) this.transmit(batch);
  }

  private fail(error: unknown): void {
    const failed = [...this.unacknowledged];
    this.unacknowledged.clear();
    this.inFlight = 0;
    this.isPaused = false;
    this.epoch += 1;
    this.sequence = 0;
    for (const { done } of failed) done(error);
  }
}

function nameOf(error: unknown): string | undefined {
  return isBrokerError(error) ? error.errorName : undefined;
}
