/**
 * Commits only the offsets that the application has resolved: after a number of records, after an
 * interval, or at the end of each batch. At most one commit is in flight. Offsets resolved in the
 * meantime go into the next one, so that many small batches do not need a commit each.
 */
import type { OffsetToCommit } from '../../api/group/requests.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Positions } from './positions.ts';

export interface OffsetCommitterOptions {
  readonly clock: Clock;
  readonly positions: Positions;
  /**
   * The consumer's `autoCommit` option. If false, offsets are committed only when the application
   * asks for a commit.
   */
  readonly isAutomatic: boolean;
  readonly intervalMs: number | undefined;
  readonly threshold: number | undefined;
  /** The minimum time from one commit to the next background commit. */
  readonly paceMs: number;
  /** With `mayWait`, the coordinator may hold the commit briefly, to write it with other records. */
  readonly commit: (offsets: readonly OffsetToCommit[], mayWait: boolean) => Promise<void>;
  /** Makes the coordinator write such a commit now. */
  readonly hurry: (offsets: readonly OffsetToCommit[]) => void;
  /** Called when an automatic commit fails permanently. */
  readonly failed: (error: unknown) => void;
}

export class OffsetCommitter {
  private readonly options: OffsetCommitterOptions;
  private last: Promise<void> = Promise.resolve();
  private queued: Promise<void> | undefined;
  /** True if somebody waits for the queued commit, or for its turn. */
  private isAwaited = false;
  /** The offsets of the commit in flight, if the coordinator may be holding it. */
  private held: readonly OffsetToCommit[] | undefined;
  private lastCommitTookMs = Infinity;
  private lastCommitMs: number;
  private timer: Timer | undefined;
  private pacedUntilMs = -Infinity;
  private paceTimer: Timer | undefined;
  private isClosed = false;

  constructor(options: OffsetCommitterOptions) {
    this.options = options;
    this.lastCommitMs = options.clock.monotonic();
    // With an interval of 0, every record is committed anyway, so no timer is needed.
    if (options.isAutomatic && options.intervalMs) this.arm(options.intervalMs);
  }

  async ifDue(): Promise<void> {
    if (this.isDue()) await this.all();
  }

  /**
   * Runs an auto-commit if one is due. Errors are reported to the `failed` callback, not to the
   * caller. If no commit is due, this returns undefined to avoid creating a promise for every
   * message.
   */
  automaticallyIfDue(): Promise<void> | undefined {
    if (!this.options.isAutomatic || !this.isDue()) return undefined;
    return this.all().catch(this.options.failed);
  }

  /** Schedules a background commit. */
  soon(): void {
    const { isAutomatic, clock, failed } = this.options;
    if (!isAutomatic || this.isClosed || this.paceTimer) return;
    const waitMs = Math.ceil(this.pacedUntilMs - clock.monotonic());
    if (waitMs <= 0) return void this.enqueue().catch(failed);
    this.paceTimer = clock.setTimer(waitMs, () => {
      this.paceTimer = undefined;
      this.soon();
    });
  }

  /**
   * Queues an offset commit. It covers all offsets that the application has resolved by the time
   * the commit request is sent.
   */
  all(): Promise<void> {
    const commit = this.enqueue();
    this.hurry();
    return commit;
  }

  /** Resolves when all commits requested so far have completed. */
  settled(): Promise<void> {
    this.hurry();
    return this.last;
  }

  /** Commits the remaining offsets before the partitions move to another member. */
  async finish(): Promise<void> {
    this.timer?.cancel();
    await this.flush();
  }

  /**
   * Commits the remaining offsets like `finish`, but keeps the timer running. Used when only some
   * partitions are revoked.
   */
  flush(): Promise<void> {
    return this.options.isAutomatic ? this.all() : this.settled();
  }

  /** No commits are sent after this. */
  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
    this.paceTimer?.cancel();
  }

  /**
   * True if a commit is due, because the number of uncommitted records has reached the threshold or
   * the commit interval has elapsed.
   */
  private isDue(): boolean {
    const { clock, positions, intervalMs, threshold } = this.options;
    if (threshold !== undefined && positions.uncommittedCount() >= threshold) return true;
    return intervalMs !== undefined && clock.monotonic() - this.lastCommitMs >= intervalMs;
  }

  private enqueue(): Promise<void> {
    if (this.queued) return this.queued;
    this.isAwaited = false;
    const commit = this.last.then(() => {
      this.queued = undefined;
      return this.send();
    });
    this.queued = commit;
    this.last = commit.catch(() => undefined);
    return commit;
  }

  private hurry(): void {
    this.isAwaited = true;
    if (this.held) this.options.hurry(this.held);
    this.held = undefined;
  }

  private async send(): Promise<void> {
    const { clock, positions, commit, paceMs } = this.options;
    const offsets = this.isClosed ? [] : positions.toCommit();
    if (offsets.length > 0) {
      const sentMs = clock.monotonic();
      this.pacedUntilMs = sentMs + paceMs;
      // The wait must not delay the next commit, or a crash would repeat more.
      const mayWait = !this.isAwaited && this.lastCommitTookMs < paceMs / 2;
      if (mayWait) this.held = offsets;
      await commit(offsets, mayWait).finally(() => (this.held = undefined));
      this.lastCommitTookMs = clock.monotonic() - sentMs;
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
