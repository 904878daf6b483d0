/** An append request to a leader, and its result. */
import type { Offset, Term } from '../model/ids.ts';
import type { BatchTrace } from './produce-latency-tracer.ts';
import type { Sequence } from './producer-table.ts';

export interface Append {
  /**
   * One complete batch that spans `offsetCount` offsets, already validated by the caller. Its base
   * offset and leader epoch are set in place.
   */
  readonly bytes: Uint8Array;
  readonly offsetCount: number;
  /** Only for idempotent producers: the producer fields of the batch header. */
  readonly sequence?: Sequence | undefined;
  /** The producer's transactional id. Set only if the batch is part of a transaction. */
  readonly transactionalId?: string | undefined;
  /**
   * True if the client may reuse the sequence numbers of an aborted batch for new records, as
   * kafkajs does. The leader then appends a batch with those sequence numbers as a new batch,
   * instead of treating it as a retry.
   */
  readonly reusesSequences?: boolean | undefined;
  /**
   * True if the producer might have written to an earlier topic of the same name, which has since
   * been deleted. Such a producer does not reset its sequence numbers, so its first batch in this
   * log is allowed to start above sequence 0.
   */
  readonly hasPast?: boolean;
  /**
   * True if the producer may continue its sequence although this partition might have evicted its
   * state. Some Kafka clients never recover from a rejection. As in Kafka, the price is that a
   * retry of a batch from before the eviction is written again.
   */
  readonly resumesSequence?: boolean | undefined;
  /** As in `ProduceRequest`. */
  readonly isEarliest?: boolean | undefined;
  /**
   * True if the batch looks like a retry but contains different records. This happens when kafkajs
   * reuses sequence numbers (reused-sequences.ts). The leader then appends the batch
   * instead of discarding it as a duplicate.
   */
  readonly isRenumbered?: boolean;
  /** Append only if the log ends at this offset. */
  readonly ifEndOffset?: number | undefined;
  /**
   * Wait until at least `replicasMin` replicas have the batch, but no longer than `deadlineMs` on
   * the monotonic clock. Undefined if the caller does not wait for the commit.
   */
  readonly wait: { readonly deadlineMs: number; readonly replicasMin: number } | undefined;
  /**
   * True if the write and its replication may wait for the broker's next append, whose sync and
   * messages they then share. The next Raft tick or `Replica.hurry` ends the wait too.
   */
  readonly mayWait?: boolean;
  /** An optional tracer that is notified as the batch passes each stage of the append. */
  readonly trace?: BatchTrace | undefined;
}

/** The result of an append. If the batch was a retry, all fields describe the original write. */
export interface Appended {
  readonly baseOffset: Offset;
  readonly leaderEpoch: Term;
  /**
   * Resolves when the batch is on disk on a majority of the replicas, and on at least `replicasMin`
   * of them. Resolves immediately if the request did not ask to wait.
   */
  readonly committed: Promise<void>;
  /**
   * Set only if the batch is a retry. It is the log append time of the original write, or NONE if
   * the topic did not use LogAppendTime.
   */
  readonly firstAppendTimeMs?: number;
}
