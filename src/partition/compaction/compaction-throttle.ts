/**
 * Throttles compaction, because it shares its thread with client requests. Compaction works in
 * short time slices, and uses the thread for at most a quarter of the time. Its disk throughput is
 * limited too.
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
/**
 * The maximum credit that compaction can earn by pausing longer than necessary. For example, if a
 * timer fires 3 ms late, compaction earns 3 ms of credit, which shortens its next pause.
 */
const CREDIT_MS_MAX = 20;
/**
 * The minimum idle time after which compaction starts a new time slice. After a break this long,
 * the event loop is assumed to have had a chance to run other work.
 */
const TURN_MS = 0.1;

export class CompactionThrottle {
  private readonly bytesPerSecond: number;
  private readonly clock: Clock;
  private isWorking = false;
  private countedToMs: number;
  /** How long compaction has been working since it last yielded to the event loop. */
  private sliceMs = 0;
  private owedPauseMs = 0;
  /**
   * How much longer compaction may pause to let appends go first. This budget grows only while
   * compaction is working, so a constant stream of appends cannot starve compaction.
   */
  private yieldMs = 0;
  /** The earliest time at which copying may continue without exceeding the rate limit. */
  private dueMs = 0;

  constructor(bytesPerSecond: number, clock: Clock) {
    this.bytesPerSecond = bytesPerSecond;
    this.clock = clock;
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
    const forOthersMs = Math.max(this.owedPauseMs, this.sliceMs < SLICE_MS ? 0 : PAUSE_MS_MIN);
    const restMs = Math.max(forOthersMs, this.dueMs - nowMs);
    for (let leftMs = restMs; leftMs >= PAUSE_MS_MIN && shouldContinue();) {
      leftMs -= await this.pause(Math.min(leftMs, PAUSE_MS_MAX));
    }
    while (this.yieldMs >= PAUSE_MS_MIN && hasAppends()) {
      const restedMs = await this.pause(PAUSE_MS_MIN);
      this.yieldMs = Math.max(this.yieldMs - restedMs, 0);
    }
  }

  /** Returns how long the pause actually took. */
  private async pause(delayMs: number): Promise<number> {
    const fromMs = this.countedToMs;
    await sleep(this.clock, delayMs);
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
      const restMs = PAUSE_PER_WORK * Math.min(ms, PAUSE_MS_MAX);
      this.owedPauseMs += restMs;
      this.yieldMs = Math.min(this.yieldMs + restMs, CREDIT_MS_MAX);
    } else {
      if (ms >= TURN_MS) this.sliceMs = 0;
      this.owedPauseMs = Math.max(this.owedPauseMs - ms, -CREDIT_MS_MAX);
    }
    return nowMs;
  }
}
