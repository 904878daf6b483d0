/**
 * Delivers the marker of one decided transaction to each of its partitions. It retries until all
 * partitions have the marker, or the coordinator shuts down.
 */
import { BrokerError } from '../../model/errors.ts';
import type { TransactionMarker } from '../../model/transaction-types.ts';
import { Backoff, Condition } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import type { TransactionPartition } from '../../api/transaction/requests.ts';

export interface MarkerDeliveryModules {
  readonly clock: Clock;
  /** Resolves when the marker is committed in the partition, or the topic is deleted. */
  readonly mark: (partition: TransactionPartition, marker: TransactionMarker) => Promise<void>;
  /**
   * Called for an unexpected error, that is, anything but a BrokerError. The marker is retried
   * regardless.
   */
  readonly failed: (error: unknown) => void;
}

/**
 * The maximum number of markers that one transaction has in flight. Brokers limit the requests in
 * flight between them, and one transaction must not use up that limit.
 */
const IN_FLIGHT_MAX = 128;
const RETRY_BACKOFF = { initialMs: 10, maxMs: 250 };

export class MarkerDelivery {
  /** The partitions that lack the marker. */
  readonly missing: Set<TransactionPartition>;
  private readonly marker: TransactionMarker;
  private readonly modules: MarkerDeliveryModules;
  /**
   * The partitions to send to next. A partition that fails goes to the back, so that it does not
   * block the others.
   */
  private readonly queue: TransactionPartition[];
  private readonly stopped: Condition;
  private isStopped = false;

  constructor(
    marker: TransactionMarker,
    partitions: readonly TransactionPartition[],
    modules: MarkerDeliveryModules,
  ) {
    this.marker = marker;
    this.modules = modules;
    this.missing = new Set(partitions);
    this.queue = [...partitions];
    this.stopped = new Condition(modules.clock);
  }

  /**
   * Sends the marker until every partition has it, then resolves with true. Resolves with false if
   * `stop` is called first. Never rejects.
   */
  async run(): Promise<boolean> {
    const length = Math.min(this.queue.length, IN_FLIGHT_MAX);
    await Promise.all(Array.from({ length }, () => this.work()));
    return !this.isStopped;
  }

  stop(): void {
    this.isStopped = true;
    this.stopped.notifyAll();
  }

  private async work(): Promise<void> {
    const { mark, failed } = this.modules;
    const backoff = new Backoff(RETRY_BACKOFF);
    while (this.queue.length > 0 && !this.isStopped) {
      const partition = this.queue.shift()!;
      try {
        await mark(partition, this.marker);
        this.missing.delete(partition);
        backoff.reset();
      } catch (error) {
        if (!(error instanceof BrokerError)) failed(error);
        await this.stopped.wait({ until: () => this.isStopped, timeoutMs: backoff.next() });
        this.queue.push(partition);
      }
    }
  }
}
