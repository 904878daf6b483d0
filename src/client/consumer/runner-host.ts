import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Offsets } from '../types/producer.ts';
import type { PartitionWorker, Worker } from './partition-worker.ts';

/** The consumer operations that a handler can trigger. */
export interface RunnerHost {
  isRunning(): boolean;
  isPaused(tp: TopicPartition): boolean;
  /** Returns a function that resumes the partition. */
  pause(tp: TopicPartition): () => void;
  /** True if the worker ended in a rebalance, and this member has its partition again. */
  hasRegained(worker: Worker): boolean;
  commitIfDue(): Promise<void>;
  /**
   * Runs an automatic offset commit if one is due, and returns undefined otherwise. If the commit
   * fails, the error goes to the consumer and not to the application's handler.
   */
  autoCommitIfDue(): Promise<void> | undefined;
  /**
   * Commits the offsets. Rejects if the worker's partition was revoked, because the partition's new
   * owner might already have committed a later offset. Without `topics`, it commits the resolved
   * offsets, as kafkajs does for any other argument.
   */
  commit(offsets: Partial<Offsets>, worker: PartitionWorker): Promise<void>;
  uncommittedOffsets(): Offsets;
}
