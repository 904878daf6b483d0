/**
 * Limits how many synced writes a broker runs at once. Each one occupies a libuv thread, and reads
 * need libuv threads too. The queue is first in, first out. It needs no size limit, because each
 * log has at most one sync queued.
 */
import { invariant } from '../../base/invariant.ts';
import type { Clock } from '../../platform/clock.ts';

/** Receives the duration of each sync, excluding its time in the queue. */
export interface FlushObserver {
  readonly clock: Clock;
  observe(durationMs: number): void;
}

/**
 * How many client syncs in a row may run ahead of a waiting background sync. This ensures that
 * background work makes progress even while producers keep the queue full.
 */
const OVERTAKES_MAX = 16;

export class FlushScheduler {
  private running = 0;
  private readonly waiting: (() => void)[] = [];
  private readonly waitingInBackground: (() => void)[] = [];
  private overtakes = 0;
  private clientWrites = 0;

  private readonly concurrencyMax: number;
  private readonly observer: FlushObserver | undefined;

  constructor(concurrencyMax: number, observer?: FlushObserver) {
    invariant(concurrencyMax > 0, 'at least one sync may run');
    this.concurrencyMax = concurrencyMax;
    this.observer = observer;
  }

  /**
   * True while a write that a client is waiting for is in flight. Background work, such as
   * compaction, checks this so that it does not slow down producers.
   */
  get hasClientWrites(): boolean {
    return this.clientWrites > 0;
  }

  run<T>(task: () => Promise<T>): Promise<T> {
    return this.withSlot(this.waiting, () => this.runAtOnce(task));
  }

  /**
   * Runs a sync that no client is waiting for. Such a sync has lower priority in the queue, and its
   * duration is not measured.
   */
  runInBackground<T>(task: () => Promise<T>): Promise<T> {
    return this.withSlot(this.waitingInBackground, task);
  }

  /** Runs a sync without queuing. Used for the shared journal, which all partitions wait for. */
  async runAtOnce<T>(task: () => Promise<T>): Promise<T> {
    const startedMs = this.observer?.clock.monotonic() ?? 0;
    this.clientWrites += 1;
    try {
      return await task();
    } finally {
      this.clientWrites -= 1;
      if (this.observer !== undefined) {
        this.observer.observe(this.observer.clock.monotonic() - startedMs);
      }
    }
  }

  private async withSlot<T>(queue: (() => void)[], task: () => Promise<T>): Promise<T> {
    if (this.running >= this.concurrencyMax) {
      // Wait for a running task to finish. This task then takes over its slot, so `running` stays
      // the same.
      await new Promise<void>((resolve) => queue.push(resolve));
    } else {
      this.running += 1;
    }
    try {
      return await task();
    } finally {
      const next = this.takeNext();
      if (next === undefined) this.running -= 1;
      else next();
    }
  }

  private takeNext(): (() => void) | undefined {
    if (this.waitingInBackground.length === 0) return this.waiting.shift();
    if (this.waiting.length > 0 && this.overtakes < OVERTAKES_MAX) {
      this.overtakes += 1;
      return this.waiting.shift();
    }
    this.overtakes = 0;
    return this.waitingInBackground.shift();
  }
}
