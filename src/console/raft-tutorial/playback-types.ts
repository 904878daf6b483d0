/**
 * The interface for playing back a Raft run. A timeline is one run, either simulated in this page
 * or recorded elsewhere, and a moment is the state of that run at one point in time.
 */
import type { RaftPicture } from '../raft-diagram/diagram-model.ts';

export interface TimelineFrame {
  readonly picture: RaftPicture;
  /** The most recent events, oldest first, each with its time. */
  readonly recentEvents: readonly LogEvent[];
  /**
   * The zero-based chapter of the scenario. Undefined if there is no script, or if the user has
   * deviated from it.
   */
  readonly chapter: number | undefined;
}

export interface LogEvent {
  readonly at: number;
  readonly sentence: string;
}

/**
 * A Raft run that can be played back. All times are measured in Raft ticks, and may be fractional.
 */
export interface Timeline {
  /** The current end of the timeline. */
  readonly end: number;
  /** True if playback can still extend the timeline. Always false for a recorded run. */
  readonly isOpen: boolean;
  /**
   * The start time of each chapter of the tutorial scenario. Empty if the timeline has no chapters.
   */
  readonly chapterStarts: readonly number[];
  readonly ticksPerSecond: number;
  /** Formats `time` for display as a clock reading, such as "1.5 s". */
  clock(time: number): string;
  /** Extends the timeline to `to`, if it can grow. */
  extend(to: number): void;
  at(time: number): TimelineFrame;
  /** The next moment after `time` at which something happens; `end` if there is none. */
  next(time: number): number;
  /** The previous moment before `time` at which something happens; 0 if there is none. */
  previous(time: number): number;
}
