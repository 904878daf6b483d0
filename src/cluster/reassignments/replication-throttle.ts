/**
 * Throttles the copying of new replicas during partition moves (reassignments). Each move has a
 * rate limit. The throttle protects the leader's network and disk, so all moving partitions that
 * this broker leads share the bandwidth: together they never exceed the highest of their rate
 * limits. Newly appended records do not count toward the limit (raft/learner-throttle.ts), so a
 * move finishes under any write load.
 */
import type { CopyRate } from '../../model/replication-throttle-rate.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';

export interface Copy {
  readonly replica: Pick<Replica, 'raft' | 'step'>;
  readonly rate: CopyRate;
}

type Learner = Copy & ReturnType<Copy['replica']['raft']['followers']>[number];

const REFILL_INTERVAL_MS = 20;
/**
 * The most elapsed time that counts toward one refill of the throttle's byte allowance. For
 * example, after the process stalls for 5 seconds, the refill grants only 200 ms worth of bytes.
 */
const LATE_MS_MAX = 200;

export class ReplicationThrottle {
  private readonly clock: Clock;
  private copies: readonly Copy[] = [];
  private timer: Timer | undefined;
  private sinceMs = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Sets the partition moves to throttle. Call this periodically, with all moving partitions that
   * this broker leads.
   */
  update(copies: readonly Copy[]): void {
    this.copies = copies.filter(({ rate }) => rate > 0);
    for (const copy of copies) this.begin(copy);
    if (this.timer !== undefined) return;
    this.sinceMs = this.clock.monotonic();
    this.schedule();
  }

  /**
   * Starts throttling the learners of a partition that is being moved, or stops throttling them if
   * the move's rate limit is 0 (unlimited).
   *
   * Call this as soon as this broker becomes the partition's leader. Otherwise, the broker would
   * replicate at full speed until the next `update`.
   */
  begin(copy: Copy): void {
    for (const learner of learnersOf([copy])) {
      if (copy.rate === 0 && learner.allowance !== undefined) allow(learner, undefined);
      if (copy.rate > 0 && learner.allowance === undefined) allow(learner, 0);
    }
  }

  stop(): void {
    this.copies = [];
    this.timer?.cancel();
  }

  private schedule(): void {
    this.timer = undefined;
    if (learnersOf(this.copies).length === 0) return;
    this.timer = this.clock.setTimer(REFILL_INTERVAL_MS, () => {
      this.refill();
      this.schedule();
    });
  }

  private refill(): void {
    const nowMs = this.clock.monotonic();
    const seconds = Math.min(nowMs - this.sinceMs, LATE_MS_MAX) / 1000;
    this.sinceMs = nowMs;
    const waiting = learnersOf(this.copies).filter(({ allowance = 0 }) => allowance <= 0);
    for (const learner of waiting) allow(learner, (learner.rate * seconds) / waiting.length);
  }
}

function learnersOf(copies: readonly Copy[]): Learner[] {
  return copies.flatMap((copy) => {
    if (copy.replica.raft.configuration.learners.length === 0) return [];
    const learners = copy.replica.raft.followers().filter(({ isVoter }) => !isVoter);
    return learners.map((learner) => ({ ...copy, ...learner }));
  });
}

function allow({ replica, nodeId }: Learner, bytes: number | undefined): void {
  replica.step({ kind: 'copy-allowed', to: nodeId, bytes });
}
