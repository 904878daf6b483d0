/**
 * Checks two properties of every fetch response. The high watermark never decreases within a leader
 * epoch, and the response contains no record at or above its high watermark.
 *
 * Concurrent responses may arrive out of order, so each response is compared only with those that
 * arrived before its request was sent.
 */
import { Checker, type Tally } from './checker-base-class.ts';

export class HighWatermarkMonotone extends Checker {
  private readonly partition: string;
  private readonly highest = new Map<number, number>();

  constructor(tally: Tally, partition: string) {
    super(tally);
    this.partition = partition;
  }

  /**
   * Returns the highest high watermark seen so far in each epoch. Call this when sending a request,
   * and pass the result to `answered`.
   */
  asking(): ReadonlyMap<number, number> {
    return new Map(this.highest);
  }

  answered(
    whenAsked: ReadonlyMap<number, number>,
    shown: {
      readonly leaderEpoch: number;
      readonly highWatermark: number;
      readonly end: number;
    },
  ): void {
    this.countCheck();
    const { leaderEpoch, highWatermark, end } = shown;
    const before = whenAsked.get(leaderEpoch) ?? 0;
    if (highWatermark < before) {
      this.broken(
        `${this.partition}: epoch ${leaderEpoch} showed ${before}, and now shows ${highWatermark}`,
      );
    }
    if (end > highWatermark) {
      this.broken(`${this.partition}: served up to ${end} with high watermark ${highWatermark}`);
    }
    const highest = Math.max(this.highest.get(leaderEpoch) ?? 0, highWatermark);
    this.highest.set(leaderEpoch, highest);
  }
}
