/**
 * Tracks a group of input lines until the produce requests for all of them have completed. The
 * lines of a group were read together and go to the same partition, but can be spread over several
 * batches.
 */
import type { BatchSlice, SliceOwner } from '../../client/producer/batch-result.ts';
import type { NewRecord } from '../../record/batch-builder.ts';

export class LineGroup implements SliceOwner {
  readonly partition: number;
  /**
   * The records made from the lines. The array is cleared once they have been added to batches,
   * because a record can keep its whole input chunk in memory.
   */
  readonly records: NewRecord[] = [];
  /** The estimated size of the records in bytes. */
  bytes = 0;
  private readonly lines: number[] = [];
  private readonly settled: (bytes: number) => void;
  private openParts = 0;

  constructor(partition: number, settled: (bytes: number) => void) {
    this.partition = partition;
    this.settled = settled;
  }

  add(record: NewRecord, line: number, bytes: number): void {
    this.records.push(record);
    this.lines.push(line);
    this.bytes += bytes;
  }

  /** Returns the first and last input line of the records that went into one batch. */
  linesOf({ firstAdded, recordsCount }: BatchSlice): readonly [first: number, last: number] {
    return [this.lines[firstAdded]!, this.lines[firstAdded + recordsCount - 1]!];
  }

  addPartition(): undefined {
    return undefined;
  }

  sliceAdded(): void {
    this.openParts += 1;
  }

  settle(): void {
    this.openParts -= 1;
    if (this.openParts === 0) this.settled(this.bytes);
  }
}
