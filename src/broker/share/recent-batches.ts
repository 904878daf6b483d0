/** The batches that share partitions have read last, so that a fetch of a few records neither reads nor decompresses. */
import { readNow } from '../../partition/reader.ts';
import type { Replica } from '../../partition/replica.ts';
import { OpenBatch } from '../../record/open-batch.ts';

/** What one read found from an offset on. */
interface Stretch {
  readonly reader: BatchReader;
  readonly from: number;
  readonly batches: OpenBatch[];
  readonly readCommitted: boolean;
  bytes: number;
}

const BYTES_MAX = 32 * 1024 * 1024;
const READ_BYTES = 128 * 1024;
/** Besides its bytes. */
const BATCH_OVERHEAD_BYTES = 200;
/** New records, retries and dead letters are in different places. */
const STRETCHES_MAX = 3;

/** The memory that all readers of a broker share. The oldest stretch goes first. */
export class RecentBatches {
  private readonly stretches = new Set<Stretch>();
  private bytes = 0;

  add(stretch: Stretch): void {
    this.stretches.add(stretch);
    for (const { bytes } of stretch.batches)
      this.grow(stretch, bytes.length + BATCH_OVERHEAD_BYTES);
  }

  /** Keeps this stretch whatever its size: somebody is about to use it. */
  grow(stretch: Stretch, bytes: number): void {
    if (!this.stretches.has(stretch)) return;
    stretch.bytes += bytes;
    this.bytes += bytes;
    for (const old of this.stretches) {
      if (this.bytes <= BYTES_MAX) break;
      if (old !== stretch) old.reader.forget(old);
    }
  }

  remove(stretch: Stretch): void {
    if (this.stretches.delete(stretch)) this.bytes -= stretch.bytes;
  }
}

export class BatchReader {
  private readonly replica: Replica;
  private readonly recent: RecentBatches;
  /** The one that was used last is the last. */
  private readonly stretches = new Set<Stretch>();

  constructor(replica: Replica, recent: RecentBatches) {
    this.replica = replica;
    this.recent = recent;
  }

  /** The first batch that ends behind `offset`, if it is in memory. The reader gets no records between the two. */
  known(offset: number, readCommitted: boolean): OpenBatch | undefined {
    for (const stretch of this.stretches) {
      const { from, batches } = stretch;
      const isWithin = offset >= from && offset < batches.at(-1)!.endOffset;
      if (!isWithin || stretch.readCommitted !== readCommitted) continue;
      this.stretches.delete(stretch);
      this.stretches.add(stretch);
      return firstBehind(batches, offset);
    }
    return undefined;
  }

  /** As `known`, from the log. Undefined at its end. Throws BrokerErrors. */
  async read(from: number, readCommitted: boolean): Promise<OpenBatch | undefined> {
    const wanted = { offset: from, bytesMax: READ_BYTES, readUncommitted: !readCommitted };
    const found = await readNow(this.replica, wanted);
    if (found.batches.length === 0) return undefined;
    const stretch: Stretch = { reader: this, from, batches: [], readCommitted, bytes: 0 };
    const grew = (bytes: number): void => this.recent.grow(stretch, bytes);
    for (const bytes of found.batches) stretch.batches.push(new OpenBatch(bytes, grew));
    const [oldest] = this.stretches;
    if (this.stretches.size >= STRETCHES_MAX) this.forget(oldest!);
    this.stretches.add(stretch);
    this.recent.add(stretch);
    return stretch.batches[0];
  }

  forget(stretch: Stretch): void {
    this.stretches.delete(stretch);
    this.recent.remove(stretch);
  }

  clear(): void {
    for (const stretch of this.stretches) this.forget(stretch);
  }
}

function firstBehind(batches: readonly OpenBatch[], offset: number): OpenBatch {
  let [low, high] = [0, batches.length - 1];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (batches[middle]!.endOffset <= offset) low = middle + 1;
    else high = middle;
  }
  return batches[low]!;
}
