/**
 * Commits what the application has resolved, and nothing else: after so many records, after so much time, at the end of
 * each batch. One commit is on its way at a time; what is resolved meanwhile goes with the next one, so that many small
 * batches do not cost a commit each.
 */
import type { OffsetToCommit } from '../../group/requests.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Positions } from './positions.ts';

export interface CommitterOptions {
  readonly clock: Clock;
  readonly positions: Positions;
  /** False if only the application commits. */
  readonly isAutomatic: boolean;
  readonly intervalMs: number | undefined;
  readonly threshold: number | undefined;
  readonly commit: (offsets: readonly OffsetToCommit[]) => Promise<void>;
  /** An automatic commit failed for good. */
  readonly failed: (error: unknown) => void;
}

export class Committer {
  private readonly options: CommitterOptions;
  private last: Promise<void> = Promise.resolve();
  private queued: Promise<void> | undefined;
  private lastCommitMs: number;
  private timer: Timer | undefined;
  private isClosed = false;

  constructor(options: CommitterOptions) {
    this.options = options;
    this.lastCommitMs = options.clock.monotonic();
    // At 0 there is a commit after each record anyway.
    if (options.isAutomatic && options.intervalMs) this.arm(options.intervalMs);
  }

  async ifDue(): Promise<void> {
    if (this.isDue()) await this.all();
  }

  /**
   * Commits for the consumer itself. A failure is its own, and not one of the caller's. Undefined when nothing is due, since
   * this is asked after each message.
   */
  automaticallyIfDue(): Promise<void> | undefined {
    if (!this.options.isAutomatic || !this.isDue()) return undefined;
    return this.all().catch(this.options.failed);
  }

  /** Commits soon, in the background. */
  soon(): void {
    if (this.options.isAutomatic) this.all().catch(this.options.failed);
  }

  /** All that is resolved when its turn comes. */
  all(): Promise<void> {
    if (this.queued) return this.queued;
    const commit = this.last.then(() => {
      this.queued = undefined;
      return this.send();
    });
    this.queued = commit;
    this.last = commit.catch(() => undefined);
    return commit;
  }

  /** Resolves when the commits that were asked for so far have their answers. */
  settled(): Promise<void> {
    return this.last;
  }

  /** Commits the rest before the partitions go to another member. */
  async finish(): Promise<void> {
    this.timer?.cancel();
    await this.flush();
  }

  /** The same if only some of them go. */
  flush(): Promise<void> {
    return this.options.isAutomatic ? this.all() : this.last;
  }

  /** Stops: nothing is sent any more. */
  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
  }

  /** When the threshold or the interval is reached. */
  private isDue(): boolean {
    const { clock, positions, intervalMs, threshold } = this.options;
    if (threshold !== undefined && positions.uncommittedCount() >= threshold) return true;
    return intervalMs !== undefined && clock.monotonic() - this.lastCommitMs >= intervalMs;
  }

  private async send(): Promise<void> {
    const { clock, positions, commit } = this.options;
    const offsets = this.isClosed ? [] : positions.toCommit();
    if (offsets.length > 0) {
      await commit(offsets);
      positions.committed(offsets);
    }
    this.lastCommitMs = clock.monotonic();
  }

  private arm(intervalMs: number): void {
    this.timer = this.options.clock.setTimer(intervalMs, () => {
      this.soon();
      if (!this.isClosed) this.arm(intervalMs);
    });
  }
}
