/**
 * Throttles compaction, because it shares its thread with client requests. Compaction works in
 * short time slices, and lets the event loop run after each. If nothing else wanted the thread, it
 * continues at once. Otherwise it pauses, so that it takes a quarter of the time, or more while its
 * backlog grows. Its disk throughput is limited too.
 *
 * Compaction also tries to pause while appends are in flight. Writing and syncing an append takes
 * up to ten turns of the event loop, so compaction could otherwise delay one append by ten time
 * slices.
 */
import { sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';

/**
 * The longest time that compaction works without yielding. It is short because a request needs
 * several turns of the event loop and may wait for compaction in each of them.
 */
const SLICE_MS = 0.5;
const PAUSE_PER_WORK = 3;
/** The minimum length of a pause, which is the shortest delay that a timer supports. */
const PAUSE_MS_MIN = 1;
/**
 * The maximum length of a single sleep. Longer pauses are split, so that a compaction pass notices
 * within this time that it was canceled.
 */
const PAUSE_MS_MAX = 100;
/** The most that compaction pauses in a row to let appends go first. */
const YIELD_MS_MAX = 20;
/** A turn of the event loop that takes this long has run other work. */
const TURN_MS = 0.1;
/** At full urgency, slices are this many times as long, and the pauses stay the same. */
const BOOST_MAX = 16;

export class CompactionThrottle {
  private readonly bytesPerSecond: number;
  private readonly clock: Clock;
  private readonly urgency: () => number;
  private isWorking = false;
  private countedToMs: number;
  /** How long compaction has been working since it last yielded to the event loop. */
  private sliceMs = 0;
  private boost = 1;
  /**
   * How much longer compaction may pause for others. This budget grows only while compaction is
   * working, so a constant stream of requests cannot starve compaction.
   */
  private yieldMs = 0;
  /** The earliest time at which copying may continue without exceeding the rate limit. */
  private dueMs = 0;

  /** `urgency` is 0 while compaction keeps up, and rises to 1 as it falls behind. */
  constructor(bytesPerSecond: number, clock: Clock, urgency = (): number => 0) {
    this.bytesPerSecond = bytesPerSecond;
    this.clock = clock;
    this.urgency = urgency;
    this.countedToMs = clock.monotonic();
  }

  /**
   * Runs `task`, and counts its running time toward compaction's share of the thread. If the task
   * pauses by calling `spent`, that pause is not counted.
   */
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

  /**
   * Counts `bytes` against the rate limit, and pauses if necessary. Resolves when compaction may
   * continue, or when `shouldContinue` returns false.
   */
  async spent(
    bytes: number,
    shouldContinue: () => boolean,
    hasAppends = (): boolean => false,
  ): Promise<void> {
    const nowMs = this.count(this.isWorking);
    this.dueMs = Math.max(this.dueMs, nowMs) + (1000 * bytes) / this.bytesPerSecond;
    for (let leftMs = this.dueMs - nowMs; leftMs >= PAUSE_MS_MIN && shouldContinue();) {
      leftMs -= await this.pause(Math.min(leftMs, PAUSE_MS_MAX));
    }
    if (this.sliceMs >= SLICE_MS * this.boost) await this.endSlice();
    while (this.yieldMs >= PAUSE_MS_MIN && hasAppends()) await this.pause(PAUSE_MS_MIN);
  }

  private async endSlice(): Promise<void> {
    const owedMs = Math.min((PAUSE_PER_WORK * this.sliceMs) / this.boost, this.yieldMs);
    const turnMs = await this.pause(0);
    const leftMs = Math.round(owedMs - turnMs);
    if (turnMs >= TURN_MS && leftMs >= PAUSE_MS_MIN) await this.pause(leftMs);
  }

  /** Returns how long the pause actually took. */
  private async pause(delayMs: number): Promise<number> {
    const { clock, countedToMs: fromMs } = this;
    await ((delayMs === 0 ? clock.nextTurn?.() : undefined) ?? sleep(clock, delayMs));
    this.sliceMs = 0;
    this.boost = BOOST_MAX ** this.urgency();
    return this.count(false) - fromMs;
  }

  /**
   * Counts the time since the last call as compaction work if `isWork` is true, and as a pause
   * otherwise. Returns the current time.
   */
  private count(isWork: boolean): number {
    const nowMs = this.clock.monotonic();
    const ms = nowMs - this.countedToMs;
    this.countedToMs = nowMs;
    if (isWork) {
      this.sliceMs += ms;
      this.yieldMs = Math.min(this.yieldMs + (PAUSE_PER_WORK * ms) / this.boost, YIELD_MS_MAX);
    } else {
      // Waiting for the disk gives the others a turn too.
      if (ms >= TURN_MS) this.sliceMs = 0;
      this.yieldMs = Math.max(this.yieldMs - ms, 0);
    }
    return nowMs;
  }
}
