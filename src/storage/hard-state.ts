import type { HardState } from '../model/log-entry.ts';
import type { PartitionKey } from '../model/topic-partition.ts';

/**
 * Stores term and vote of all partitions of a broker. Writes that come during a sync go out together with the next one.
 */
export interface HardStateStore {
  read(id: PartitionKey): HardState | undefined;
  /** Resolves when the state is synced. After a failure of the file, this and every later write is rejected. */
  write(id: PartitionKey, hardState: HardState): Promise<void>;
  /** For a partition that was deleted. */
  forget(id: PartitionKey): Promise<void>;
  /** Says why nothing can be stored any more. Undefined while the store works. */
  readonly fault: string | undefined;
  /** Says why writes have to wait: the disk is full. Undefined when they do not. */
  readonly obstacle: string | undefined;
  close(): Promise<void>;
}
