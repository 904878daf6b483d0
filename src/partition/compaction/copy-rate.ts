/**
 * Throttles compaction. It shares its thread with client requests, so it processes records in short slices, and for at most a
 * quarter of the time. Waiting for the disk counts as rest. It also reads and writes no more bytes per second than it may.
 */
import type { Clock } from '../../platform/clock.ts';

/** A request needs several turns of the event loop, and can wait for one slice in each. */
const SLICE_MS = 0.5;
const REST_PER_WORK = 3;
/** A timer takes at least this long. */
const REST_MS_MIN = 1;
/** A pass that is cancelled notices it within this time. */
const REST_MS_MAX = 100;
/** Timers fire late on a busy broker. So much of the excess shortens later rests. */
const CREDIT_MS_MAX = 10;
/** A longer gap between two pieces of work means that the event loop has had a turn. */
const TURN_MS = 0.1;

export class CopyRate {
  private readonly bytesPerSecond: number;
  private readonly clock: Clock;
  private isWorking = false;
  private countedToMs: number;
  /** The work since the last turn of the event loop. */
  private sliceMs = 0;
  private owedRestMs = 0;
  /** When the bytes so far may have been copied. */
  private dueMs = 0;

  constructor(bytesPerSecond: number, clock: Clock) {
    this.bytesPerSecond = bytesPerSecond;
    this.clock = clock;
    this.countedToMs = clock.monotonic();
  }

  /** Counts the time of `task` as work, except for the rests that it takes by calling `spent`. */
  async work<T>(task: () => Promise<T>): Promise<T> {
    this.count(this.isWorking);
    this.isWorking = true;
    try {
      return await task();
    } finally {
      this.count(true);
      this.isWorking = false;
    }
  }

  /** Resolves when the work may go on, or when `goesOn` says that it is to end. */
  async spent(bytes: number, goesOn: () => boolean): Promise<void> {
    const nowMs = this.count(this.isWorking);
    this.dueMs = Math.max(this.dueMs, nowMs) + (1000 * bytes) / this.bytesPerSecond;
    const forOthersMs = Math.max(this.owedRestMs, this.sliceMs < SLICE_MS ? 0 : REST_MS_MIN);
    const restMs = Math.max(forOthersMs, this.dueMs - nowMs);
    for (let leftMs = restMs; leftMs >= REST_MS_MIN && goesOn();) {
      const delayMs = Math.min(leftMs, REST_MS_MAX);
      await new Promise<void>((resolve) => this.clock.setTimer(delayMs, resolve));
      leftMs = nowMs + restMs - this.count(false);
    }
  }

  /** Books the time since the last call, and returns the current time. */
  private count(isWork: boolean): number {
    const nowMs = this.clock.monotonic();
    const ms = nowMs - this.countedToMs;
    this.countedToMs = nowMs;
    if (isWork) {
      this.sliceMs += ms;
      this.owedRestMs += REST_PER_WORK * Math.min(ms, REST_MS_MAX);
    } else {
      if (ms >= TURN_MS) this.sliceMs = 0;
      this.owedRestMs = Math.max(this.owedRestMs - ms, -CREDIT_MS_MAX);
    }
    return nowMs;
  }
}
