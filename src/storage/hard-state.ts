import type { HardState } from '../model/log-entry.ts';
import type { PartitionKey } from '../model/topic-partition.ts';

/**
 * Stores the term and vote of all partitions of a broker. Writes that arrive during a sync are
 * batched into the next one.
 */
export interface HardStateStore {
  read(id: PartitionKey): HardState | undefined;
  keys(): Iterable<PartitionKey>;
  /**
   * Resolves when the state is synced. If writing to the file fails, this call and all later writes
   * are rejected.
   */
  write(id: PartitionKey, hardState: HardState): Promise<void>;
  /** Removes the state of a deleted partition. */
  forget(id: PartitionKey): Promise<void>;
  /**
   * The reason why the store has failed and rejects all writes. Undefined while the store is
   * working.
   */
  readonly fault: string | undefined;
  /** The reason why writes are waiting. Set only while the disk is full. */
  readonly obstacle: string | undefined;
  close(): Promise<void>;
}
