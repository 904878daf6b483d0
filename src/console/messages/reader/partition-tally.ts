import type { Range } from './broker-fetch-interface.ts';

export interface Counts {
  scanned: number;
  matches: number;
  /** Batches whose records could not be read. */
  damaged: number;
  /** Records that did not match, but might have if they had been decoded with their schema. */
  undecoded: number;
}

export function noCounts(): Counts {
  return { scanned: 0, matches: 0, damaged: 0, undecoded: 0 };
}

/**
 * What a query has found in one partition. It remembers which offsets it has counted, so each
 * record counts once, however often and in whatever order it is read.
 */
export class PartitionTally {
  readonly counts = noCounts();
  /** The lowest offset that was counted as anything but `scanned`. */
  firstFound = Infinity;
  /** Sorted, and no two of them touch. */
  private covered: Range[] = [];

  /** Call `cover` once all records of a range are counted. */
  count(offset: number, kind: Exclude<keyof Counts, 'scanned'> | undefined): void {
    if (this.covered.some(({ start, end }) => offset >= start && offset < end)) return;
    if (kind !== 'damaged') this.counts.scanned += 1;
    if (kind === undefined) return;
    this.counts[kind] += 1;
    this.firstFound = Math.min(this.firstFound, offset);
  }

  cover({ start, end }: Range): void {
    if (start >= end) return;
    const before = this.covered.filter((one) => one.end < start);
    const after = this.covered.filter((one) => one.start > end);
    const touched = this.covered.slice(before.length, this.covered.length - after.length);
    const merged = {
      start: Math.min(start, touched[0]?.start ?? start),
      end: Math.max(end, touched.at(-1)?.end ?? end),
    };
    this.covered = [...before, merged, ...after];
  }

  /** The parts of `range` that have not been counted. */
  gapsIn(range: Range): Range[] {
    const gaps: Range[] = [];
    let { start } = range;
    for (const one of [...this.covered, { start: range.end, end: range.end }]) {
      const end = Math.min(one.start, range.end);
      if (start < end) gaps.push({ start, end });
      start = Math.max(start, one.end);
    }
    return gaps;
  }
}
