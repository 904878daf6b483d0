/**
 * Briefly holds back one coordinator's commits, so that the archive can record a transaction cut
 * (features/archive/cut-recorder.ts). Before the pause, it tracks the partitions in which transactions
 * commit, so that only those have to be read during the pause.
 */
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { Condition } from '../../platform/timers.ts';

/** Commits continue after this long, even if the controller has failed. */
export const PAUSE_MS_MAX = 2000;
const TRACKING_MS_MAX = 300_000;

interface Attempt {
  readonly id: string;
  readonly partitions: Set<string>;
  isPaused: boolean;
  expiry: Timer;
}

export class CommitPause {
  private readonly clock: Clock;
  private readonly resumed: Condition;
  private attempt: Attempt | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
    this.resumed = new Condition(clock);
  }

  get isPaused(): boolean {
    return this.attempt?.isPaused === true;
  }

  /** Ends any earlier attempt. */
  track(id: string): void {
    this.end();
    const expiry = this.clock.setTimer(TRACKING_MS_MAX, () => this.end());
    this.attempt = { id, partitions: new Set(), isPaused: false, expiry };
  }

  committing(partitions: readonly PartitionId[]): void {
    if (this.attempt === undefined) return;
    for (const partition of partitions) this.attempt.partitions.add(partitionKey(partition));
  }

  /** Returns the keys of the tracked partitions, or undefined if the attempt has ended. */
  pause(id: string): readonly string[] | undefined {
    const { attempt } = this;
    if (attempt?.id !== id || attempt.isPaused) return undefined;
    attempt.isPaused = true;
    attempt.expiry.cancel();
    attempt.expiry = this.clock.setTimer(PAUSE_MS_MAX, () => this.end());
    return [...attempt.partitions];
  }

  /** Returns true if the pause has lasted until now. */
  resume(id: string): boolean {
    if (this.attempt?.id !== id) return false;
    const { isPaused } = this;
    this.end();
    return isPaused;
  }

  async untilResumed(): Promise<void> {
    await this.resumed.wait({ until: () => !this.isPaused });
  }

  end(): void {
    this.attempt?.expiry.cancel();
    this.attempt = undefined;
    this.resumed.notifyAll();
  }
}
