/** Reads the records of one archived partition, and reports the ranges that are damaged. */
import type {
  Head,
  HeadEntry,
  ObjectRef,
} from '../../features/archive/format/partition-manifest.ts';
import {
  ArchiveDamage,
  type StoredPartition,
} from '../../features/archive/format/stored-partition.ts';
import { baseOffsetAt } from '../../record/batch-header.ts';

export interface DamagedRange {
  readonly from: number;
  /** Exclusive. Undefined if the head is damaged, so that the end is unknown. */
  readonly to: number | undefined;
  readonly reason: string;
}

/** Returns to skip the range, or throws to stop reading. */
export type DamageHandler = (range: DamagedRange) => void;

export class PartitionReader {
  private readonly stored: StoredPartition;
  private readonly head: Head;
  private readonly atMs: number | undefined;
  private readonly onDamage: DamageHandler;
  private readonly pageErrors = new Map<string, ArchiveDamage>();

  constructor(
    stored: StoredPartition,
    { head, atMs }: { readonly head: Head; readonly atMs: number | undefined },
    onDamage: DamageHandler,
  ) {
    this.atMs = atMs;
    this.stored = stored;
    this.head = head;
    this.onDamage = onDamage;
  }

  get end(): number {
    return this.head.end;
  }

  /** Yields the objects in offset order. A damaged page is yielded in place of its objects. */
  async *entries(): AsyncGenerator<HeadEntry> {
    for (const entry of this.head.entries) {
      const objects = entry.kind === 'page' ? await orDamage(this.stored.readPage(entry)) : [entry];
      if (objects instanceof ArchiveDamage) this.pageErrors.set(entry.name, objects);
      yield* objects instanceof ArchiveDamage
        ? [entry]
        : objects.filter(({ from }) => from < this.end);
    }
  }

  /**
   * Returns the intact batches of an entry that lie below the head's end.
   * Throws ArchiveDamage if the entry has left the head,
   * which means that a running cluster has deleted it.
   */
  async batchesOf(entry: HeadEntry): Promise<readonly Uint8Array[]> {
    const batches = await this.intactBatches(entry);
    return entry.to <= this.end ? batches : batches.filter((one) => baseOffsetAt(one) < this.end);
  }

  private async intactBatches(entry: HeadEntry): Promise<readonly Uint8Array[]> {
    const { stored } = this;
    const found =
      entry.kind === 'page'
        ? this.pageErrors.get(entry.name)!
        : await orDamage(stored.readObject(entry));
    if (!(found instanceof ArchiveDamage)) return found;
    if (!(await stored.isListed(await this.currentHead(), entry))) throw found;
    return (entry.kind === 'object' && (await this.intactBlocks(entry))) || this.skip(entry, found);
  }

  private async currentHead(): Promise<Head> {
    const { stored, atMs } = this;
    return atMs === undefined ? (await stored.readHead()).head : stored.readHeadAt(atMs);
  }

  private async intactBlocks(object: ObjectRef): Promise<Uint8Array[] | undefined> {
    const blocks = await orDamage(this.stored.readIndex(object));
    if (blocks instanceof ArchiveDamage) return undefined;
    const batches: (readonly Uint8Array[])[] = [];
    for (const block of blocks) {
      const found = await orDamage(this.stored.readBlock(object, block));
      batches.push(found instanceof ArchiveDamage ? this.skip(block, found) : found);
    }
    return batches.flat();
  }

  private skip({ from, to }: Pick<HeadEntry, 'from' | 'to'>, error: ArchiveDamage): [] {
    const range = { from: Math.max(from, this.head.start), to: Math.min(to, this.end) };
    if (range.from < range.to) this.onDamage({ ...range, reason: error.message });
    return [];
  }
}

export function orDamage<T>(read: Promise<T>): Promise<T | ArchiveDamage> {
  return read.catch((error: unknown) => {
    if (error instanceof ArchiveDamage) return error;
    throw error;
  });
}
