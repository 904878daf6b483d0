/**
 * The playback state of a timeline: position, speed and whether it is playing. The page calls `pass` as
 * real time elapses.
 */
import { computed, signal } from '@preact/signals';
import type { Timeline } from './playback-types.ts';

export const SPEEDS = [0.25, 0.5, 1, 2, 4] as const;

export class Playback {
  readonly timeline: Timeline;
  /** The current time on the timeline, in ticks. It is often fractional. */
  readonly time = signal(0);
  readonly isPlaying = signal(false);
  readonly speed = signal(1);
  /**
   * Incremented when the timeline changes, so that computed values update. The timeline itself is
   * not a reactive signal.
   */
  private readonly changes = signal(0);
  readonly moment = computed(() => {
    void this.changes.value;
    return this.timeline.at(this.time.value);
  });
  /**
   * The end of the timeline. The timeline may grow during playback, so this reads the `time` signal
   * in order to be recomputed whenever playback advances.
   */
  readonly end = computed(() => {
    void this.changes.value;
    void this.time.value;
    return this.timeline.end;
  });

  constructor(timeline: Timeline, time = 0) {
    this.timeline = timeline;
    this.goTo(time);
  }

  toggle(): void {
    const isAtEnd = this.time.value >= this.timeline.end;
    if (!this.isPlaying.value && isAtEnd) {
      this.timeline.extend(this.timeline.end + 1);
      if (this.time.value >= this.timeline.end) this.time.value = 0;
    }
    this.isPlaying.value = !this.isPlaying.value;
  }

  /**
   * Advances playback by `ms` of real time. Pauses at the start of each chapter, so that the user
   * can read the chapter's text first.
   */
  pass(ms: number): void {
    const { timeline } = this;
    const from = this.time.value;
    const to = from + (ms / 1000) * timeline.ticksPerSecond * this.speed.value;
    timeline.extend(Math.ceil(to) + 1);
    const stop = Math.min(timeline.end, ...timeline.chapterStarts.filter((start) => start > from));
    this.time.value = Math.min(to, stop);
    if (to >= stop) this.isPlaying.value = false;
  }

  goTo(time: number): void {
    this.timeline.extend(time);
    this.isPlaying.value = false;
    this.time.value = Math.min(Math.max(0, time), this.timeline.end);
  }

  /** Moves to the next or previous event. */
  step(direction: 1 | -1): void {
    const { timeline, time } = this;
    if (direction === -1) {
      this.goTo(timeline.previous(time.value));
      return;
    }
    // Simulate far enough ahead to find the next event. Even an idle cluster sends a heartbeat
    // within this time.
    timeline.extend(Math.ceil(time.value) + 4 * timeline.ticksPerSecond);
    this.goTo(timeline.next(time.value));
  }

  /**
   * Jumps to the nearest chapter start after the current time (`direction` 1) or before it (-1).
   * From the last chapter, a forward jump goes to the end of the timeline.
   */
  leap(direction: 1 | -1): void {
    const { timeline, time } = this;
    const starts = [0, ...timeline.chapterStarts, timeline.end];
    const next = starts.find((start) => start > time.value);
    const previous = starts.findLast((start) => start < time.value);
    this.goTo((direction === 1 ? next : previous) ?? time.value);
  }

  /** Call this after the timeline's contents have changed. */
  changed(): void {
    this.changes.value += 1;
  }
}
