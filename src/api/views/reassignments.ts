/** Partition reassignments that are in progress. */
import type { CopyRate } from '../../model/replication-throttle-rate.ts';
import type { NodeId } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';

export interface MovingPartition extends TopicPartition {
  /** Every broker that has or is getting a replica. */
  readonly replicas: readonly NodeId[];
  /** The target replicas, in order. The first is the preferred leader. */
  readonly target: readonly NodeId[];
  readonly before: readonly NodeId[];
  readonly reason: string;
  readonly startedAtMs: number;
  readonly rate?: CopyRate;
}

export interface MoveProgress {
  /**
   * The percentage of the log's offsets that the slowest new replica has copied. Undefined while
   * nothing is being copied.
   */
  readonly percent: number | undefined;
  /** Bytes that the new replicas have received from the current leader. */
  readonly copiedBytes?: number;
  /** What the move is doing, or what it is waiting for. */
  readonly state: string;
  /**
   * True if the move cannot continue until something else changes, such as a broker returning or
   * disk space being freed.
   */
  readonly isBlocked: boolean;
}

export interface MovesNow {
  readonly count: number;
  /**
   * The reassignments in progress. If there are many, only the first few are listed
   * (broker/diagnostics/reassignment-progress.ts).
   */
  readonly moves: readonly (MovingPartition & MoveProgress)[];
}
