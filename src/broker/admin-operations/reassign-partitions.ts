import type { CopyRate } from '../../model/replication-throttle-rate.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { byController } from './define-controller-operation.ts';

export interface MoveOptions {
  /** Why the partitions are being moved, as human-readable text of at most 200 characters. */
  readonly reason: string;
  /**
   * The rate limit for copying. If undefined, moves in progress keep their rate, and new moves use
   * the default rate of the broker that leads the partition.
   */
  readonly rate?: CopyRate;
  readonly validateOnly?: boolean;
}

/**
 * Starts the requested partition moves atomically: either all of them start or none does. Responds
 * once the controller has accepted the moves, without waiting for the data to be copied.
 */
export const movePartitions = byController('move-partitions', ({ moves, reason, validateOnly }) =>
  validateOnly === true
    ? undefined
    : { partitions: moves.map(showTopicPartition).join(' '), reason },
);
