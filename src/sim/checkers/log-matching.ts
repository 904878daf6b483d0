/**
 * Checks Log Matching (Raft, Figure 3): logs that have the same term at a position are equal up to
 * that position.
 *
 * It is enough to check that entries with the same position and term always have the same content
 * and the same preceding entry. Each entry is checked when a replica appends it, and again when it
 * is synced to disk.
 *
 * Compaction replaces removed batches with a placeholder, called a gap entry. A gap entry must
 * cover only whole batches, all from the same term as the gap entry.
 */
import { isBefore, isSamePosition, showPosition, type Position } from '../../model/log-position.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';
import { Checker } from './checker-base-class.ts';

export interface NamedEntry {
  readonly prev: Position;
  readonly prevTerm: number;
  readonly end: Position;
  readonly term: number;
  /**
   * Identifies the entry's content. For a batch, this is its CRC, which covers everything except
   * the fields that follow from the entry's position in the log.
   */
  readonly content: number | string;
  /** Set for a gap, which is an entry that replaces batches removed by compaction. */
  readonly isGap?: true;
  readonly batch?: Uint8Array | undefined;
}

const ORDINALS = 1 << 16;

export class LogMatching extends Checker {
  /**
   * The partitions that are compacted. A batch in such a partition is allowed to lack some of its
   * original records.
   */
  readonly compacted = new Set<string>();
  private readonly partitions = new Map<string, Map<number, Map<number, NamedEntry>>>();

  appended(partition: string, entry: NamedEntry): void {
    this.countCheck();
    if (entry.isGap) return this.checkGap(partition, entry);
    const terms = this.partitions.getOrInsertComputed(partition, () => new Map());
    const ends = terms.getOrInsertComputed(entry.term, () => new Map());
    const key = keyOf(entry.end);
    const known = ends.get(key);
    if (known === undefined) {
      ends.set(key, entry);
      return;
    }
    const isSame =
      (known.content === entry.content ||
        (this.compacted.has(partition) && isPartOf(entry, known))) &&
      known.prevTerm === entry.prevTerm &&
      known.prev.nextOffset === entry.prev.nextOffset &&
      known.prev.ordinal === entry.prev.ordinal;
    if (isSame) return;
    const name = `${showPosition(entry.end)}^${entry.term} of ${partition}`;
    this.broken(`${name} is ${meaningOf(known)}, and also ${meaningOf(entry)}`);
  }

  /**
   * A gap entry replaces batches that compaction removed. It must cover consecutive batches of its
   * own term, and nothing else.
   */
  private checkGap(partition: string, gap: NamedEntry): void {
    const ends = this.partitions.get(partition)?.get(gap.term);
    let last = ends?.get(keyOf(gap.end));
    while (last !== undefined && spansOffsets(last) && isBefore(gap.prev, last.prev)) {
      last = last.prevTerm === gap.term ? ends?.get(keyOf(last.prev)) : undefined;
    }
    const isWhole =
      last !== undefined &&
      spansOffsets(last) &&
      isSamePosition(last.prev, gap.prev) &&
      last.prevTerm === gap.prevTerm;
    if (isWhole) return;
    const bounds = `${showPosition(gap.prev)}^${gap.prevTerm} to ${showPosition(gap.end)}^${gap.term}`;
    this.broken(`the gap from ${bounds} of ${partition} stands for something else than batches`);
  }
}

function keyOf({ nextOffset, ordinal }: Position): number {
  return nextOffset * ORDINALS + ordinal;
}

/**
 * True if the first entry's batch could be a compacted copy of the second entry's batch (`whole`),
 * that is, if all of its records are also in `whole`.
 *
 * The reverse check is not needed, because the checker always sees the original batch before any
 * compacted copy.
 */
function isPartOf({ batch }: NamedEntry, { batch: whole }: NamedEntry): boolean {
  if (batch === undefined || whole === undefined) return false;
  const before = new Map(Array.from(iterateRecords(whole), (one) => [one.offset, textOf(one)]));
  return [...iterateRecords(batch)].every((one) => before.get(one.offset) === textOf(one));
}

function textOf({ key, value, timestampMs }: RecordView): string {
  return `${timestampMs} ${key?.join(',')} ${value?.join(',')}`;
}

function spansOffsets({ prev, end }: NamedEntry): boolean {
  return prev.nextOffset < end.nextOffset;
}

function meaningOf({ prev, prevTerm, content }: NamedEntry): string {
  return `[behind ${showPosition(prev)}^${prevTerm}: ${content}]`;
}
