import { partitionForKey } from '../../record/murmur2.ts';

/**
 * Chooses a record's partition. In order of precedence: the command-line option, the partition in
 * the record, then the hash of its key. Records without a key go to one partition until its batch
 * is closed, like in Kafka's sticky partitioner.
 */
export class PartitionChooser {
  private readonly partitionCount: number;
  private readonly fixed: number | undefined;
  private sticky: number;
  private leaderless: ReadonlySet<number> = new Set();
  /**
   * The last key and its partition are cached, because all records of one command may have the same
   * key.
   */
  private lastKey: Uint8Array | undefined;
  private ofLastKey = 0;

  constructor(partitionCount: number, options: { fixed?: number; first: number }) {
    this.partitionCount = partitionCount;
    this.fixed = options.fixed;
    this.sticky = options.first % partitionCount;
  }

  choose(key: Uint8Array | null, named?: number): number {
    const wanted = this.fixed ?? named;
    if (wanted !== undefined) return wanted;
    if (key === null) return this.sticky;
    if (key !== this.lastKey) {
      this.lastKey = key;
      this.ofLastKey = partitionForKey(key, this.partitionCount);
    }
    return this.ofLastKey;
  }

  /** Records without a key skip these partitions from now on, unless there is no other. */
  avoid(leaderless: readonly number[]): void {
    const known = leaderless.filter((partition) => partition < this.partitionCount);
    this.leaderless = new Set(known.length < this.partitionCount ? known : []);
    if (this.leaderless.has(this.sticky)) this.batchClosed(this.sticky);
  }

  batchClosed(partition: number): void {
    if (partition !== this.sticky) return;
    do this.sticky = (this.sticky + 1) % this.partitionCount;
    while (this.leaderless.has(this.sticky));
  }
}
