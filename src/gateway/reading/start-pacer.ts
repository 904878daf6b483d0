/**
 * Spreads the steps that start readers over turns of the event loop. Each reader looks up offsets
 * and reads once in every partition. These steps are served from memory and chained by promises, so
 * thousands of them would otherwise run without a Raft heartbeat in between.
 */
import type { Clock } from '../../platform/clock.ts';
import type { DeliveryQueue } from '../../platform/delivery-queue.ts';
import { Turns } from '../../platform/turns.ts';

/** Most of a step's work follows in promises, which the time limit alone would miss. */
export const TURN_STEPS_MAX = 32;
const TURN_MS_MAX = 4;
/** With more results waiting to be delivered, a turn has one step, so that they cannot pile up. */
export const BACKLOG_BYTES_MAX = 8 * 1024 * 1024;
/** How many turns a queue of steps leaves to new connections. Few, because clients wait for it. */
const SKIPPED_TURNS_MAX = 8;

export class StartPacer {
  private readonly clock: Clock;
  private readonly turns: Turns;
  private readonly skippedTurnsMax: number;
  private readonly deliveries: Pick<DeliveryQueue, 'bytes'>;
  /** In arrival order. The limits on connections and subscriptions bound it. */
  private readonly waiting = new Set<() => void>();
  private steps = 0;
  /** When this turn's first step began. Undefined if it has had none. */
  private startedMs: number | undefined;
  private isResuming = false;

  constructor(
    clock: Clock,
    deliveries: Pick<DeliveryQueue, 'bytes'> = { bytes: 0 },
    skippedTurnsMax = SKIPPED_TURNS_MAX,
  ) {
    this.skippedTurnsMax = skippedTurnsMax;
    this.deliveries = deliveries;
    this.clock = clock;
    this.turns = new Turns(clock);
  }

  /** Counts a step and returns true if it may run now. Otherwise, call `wait`. */
  admit(): boolean {
    if (this.clock.nextTurn === undefined) return true;
    if (this.isTurnOver || (this.waiting.size > 0 && !this.isResuming)) return false;
    this.count();
    return true;
  }

  /** Runs a step that was not admitted in a later turn. It must not throw. */
  wait(step: () => void): void {
    this.waiting.add(step);
  }

  run<T>(step: () => Promise<T>): Promise<T> {
    if (this.admit()) return step();
    const attempt = async (): Promise<T> => step();
    return new Promise((resolve) => this.wait(() => resolve(attempt())));
  }

  private get isTurnOver(): boolean {
    if (this.startedMs === undefined) return false;
    if (this.deliveries.bytes > BACKLOG_BYTES_MAX) return true;
    return this.steps >= TURN_STEPS_MAX || this.clock.monotonic() - this.startedMs >= TURN_MS_MAX;
  }

  private count(): void {
    this.steps += 1;
    if (this.startedMs !== undefined) return;
    this.startedMs = this.clock.monotonic();
    void this.turns
      .next(this.waiting.size > 0 ? this.skippedTurnsMax : 0)
      .then(() => this.resume());
  }

  private async resume(): Promise<void> {
    this.steps = 0;
    this.startedMs = undefined;
    for (const step of this.waiting) {
      if (this.isTurnOver) return;
      this.waiting.delete(step);
      this.count();
      this.isResuming = true;
      step();
      this.isResuming = false;
      // Let the promises of the earlier steps advance, so that their time counts.
      await Promise.resolve();
    }
  }
}
