/**
 * Implements group commit for durable streams. All stream writers of a broker append their batches
 * together, in rounds.
 *
 * For a small batch, most of the cost is the disk sync and the network frame to each follower. The
 * batches of one round share that cost. If no round is running, a write starts one immediately.
 */
import type { Clock } from '../../platform/clock.ts';
import { withTimeout } from '../../platform/timers.ts';

/** The next round starts after this long at the latest, so a slow partition cannot block the others. */
const ROUND_MS_MAX = 50;

/** Appends one batch, and resolves when it is committed or has failed. Never rejects. */
type WriteBatch = () => Promise<void>;

export class GroupCommit {
  private readonly clock: Clock;
  private readonly scheduled: WriteBatch[] = [];
  private isRunning = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Calls `write` when the next round starts. */
  schedule(write: WriteBatch): void {
    this.scheduled.push(write);
    if (!this.isRunning) void this.runRounds();
  }

  private async runRounds(): Promise<void> {
    this.isRunning = true;
    while (this.scheduled.length > 0) {
      const round = Promise.all(this.scheduled.splice(0).map((write) => write()));
      await withTimeout(this.clock, ROUND_MS_MAX, round, () => undefined);
    }
    this.isRunning = false;
  }
}
