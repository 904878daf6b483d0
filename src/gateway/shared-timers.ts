/**
 * Coarse timers for periodic work on idle connections. Waking the event loop costs more than that
 * work, so the timers that are due at about the same time fire together.
 */
import type { Clock, Timer } from '../platform/clock.ts';
import type { DeliveryQueue } from '../platform/delivery-queue.ts';

const SLOT_MS = 100;

/** The tasks with the same interval that are due at the same time. */
interface Slot {
  readonly tasks: Set<() => void>;
  timer?: Timer;
}

export class SharedTimers {
  private readonly clock: Clock;
  private readonly deliveries: DeliveryQueue;
  private readonly slots = new Map<string, Slot>();

  constructor(clock: Clock, deliveries: DeliveryQueue) {
    this.clock = clock;
    this.deliveries = deliveries;
  }

  /** Rounds the interval down to a multiple of `SLOT_MS`. `task` must not throw. */
  repeat(intervalMs: number, task: () => void): Timer {
    const periodMs = roundDown(intervalMs);
    const phaseMs = roundDown(this.clock.monotonic()) % periodMs;
    const name = `${periodMs} ${phaseMs}`;
    const slot: Slot = this.slots.get(name) ?? { tasks: new Set() };
    this.slots.set(name, slot);
    slot.tasks.add(task);
    if (slot.timer === undefined) this.schedule(slot, periodMs);
    return {
      cancel: () => {
        if (!slot.tasks.delete(task) || slot.tasks.size > 0) return;
        slot.timer?.cancel();
        this.slots.delete(name);
      },
    };
  }

  private schedule(slot: Slot, periodMs: number): void {
    slot.timer = this.clock.setTimer(periodMs, () => {
      this.schedule(slot, periodMs);
      this.deliveries.add('timers', [...slot.tasks], (task) => {
        if (slot.tasks.has(task)) task();
      });
    });
  }
}

function roundDown(ms: number): number {
  return Math.floor(ms / SLOT_MS) * SLOT_MS;
}
