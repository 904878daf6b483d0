/**
 * Tells whether a batch is its producer's earliest (`ProduceRequest.isEarliest`). A client resends
 * in order, so that is the case unless an earlier write to the partition on the same connection is
 * unanswered or has failed.
 */
import type { WriteOrigin } from '../../api/broker-api.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';

const FAILED_MAX = 10_000;

export class WriteOrder {
  /** Identifies the connection to the broker, which keeps its writes in order. */
  readonly origin: WriteOrigin;
  /** The number of unanswered writes, by partition. */
  private readonly unanswered = new Map<string, number>();
  /** The partitions whose latest answered write has failed. Undefined if that is not known. */
  private failed: Set<string> | undefined = new Set();

  constructor(closed?: AbortSignal) {
    this.origin = { waitingWrites: 0, closed };
  }

  track<T>(tp: TopicPartition, write: (isEarliest: boolean) => Promise<T>): Promise<T> {
    const name = showTopicPartition(tp);
    const before = this.unanswered.get(name) ?? 0;
    const outcome = write(before === 0 && this.failed?.has(name) === false);
    this.unanswered.set(name, before + 1);
    outcome.then(
      () => this.answered(name, false),
      () => this.answered(name, true),
    );
    return outcome;
  }

  /** Call this for a failed write whose partition is not known. */
  loseTrack(): void {
    this.failed = undefined;
  }

  private answered(name: string, hasFailed: boolean): void {
    const left = this.unanswered.get(name)! - 1;
    if (left === 0) this.unanswered.delete(name);
    else this.unanswered.set(name, left);
    if (!hasFailed) this.failed?.delete(name);
    else if ((this.failed?.add(name).size ?? 0) > FAILED_MAX) this.loseTrack();
  }
}
