/** Brings the marker of one decided transaction to each of its partitions. It repeats until all have it, or the office ends. */
import { BrokerError } from '../../model/errors.ts';
import type { TransactionMarker } from '../../model/transactions.ts';
import type { Clock } from '../../platform/clock.ts';
import type { TransactionPartition } from '../../transaction/requests.ts';
import { Signal } from './signal.ts';

export interface MarkerDeliveryModules {
  readonly clock: Clock;
  /** Resolves when the marker is committed there, or the topic is gone. */
  readonly mark: (partition: TransactionPartition, marker: TransactionMarker) => Promise<void>;
  /** For an error that is no refusal. The marker is sent again all the same. */
  readonly failed: (error: unknown) => void;
}

/** Requests between brokers have a bound, which one transaction must not use up. */
const AT_ONCE = 128;
const PAUSE_MS_MIN = 10;
const PAUSE_MS_MAX = 250;

export class MarkerDelivery {
  /** The partitions that lack the marker. */
  readonly missing: Set<TransactionPartition>;
  private readonly marker: TransactionMarker;
  private readonly modules: MarkerDeliveryModules;
  /** Those whose turn is next. One that fails goes to the end, so that it holds up no other. */
  private readonly queue: TransactionPartition[];
  private readonly stopped: Signal;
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
    this.stopped = new Signal(modules.clock);
  }

  /** Resolves with false if it was stopped. Never rejects. */
  async run(): Promise<boolean> {
    const length = Math.min(this.queue.length, AT_ONCE);
    await Promise.all(Array.from({ length }, () => this.work()));
    return !this.isStopped;
  }

  stop(): void {
    this.isStopped = true;
    this.stopped.fire();
  }

  private async work(): Promise<void> {
    const { clock, mark, failed } = this.modules;
    let pauseMs = PAUSE_MS_MIN;
    while (this.queue.length > 0 && !this.isStopped) {
      const partition = this.queue.shift()!;
      try {
        await mark(partition, this.marker);
        this.missing.delete(partition);
        pauseMs = PAUSE_MS_MIN;
      } catch (error) {
        if (!(error instanceof BrokerError)) failed(error);
        await this.stopped.until(clock.monotonic() + pauseMs);
        pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
        this.queue.push(partition);
      }
    }
  }
}
