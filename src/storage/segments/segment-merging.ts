/** Decides which adjacent segments compaction merges into one. */
import type { LogSettings } from '../log.ts';
import { agesFromMs } from '../retention.ts';
import type { Segment } from './segment.ts';

/** Segments are merged only if their ages differ by at most this fraction of `retention.ms`. */
const AGE_SPREAD = 0.1;

/**
 * True if compaction may merge segment `next` into the current output segment. The output began
 * with segment `first` and holds `copyBytes` so far.
 *
 * It is not known yet how much of `next` will survive compaction, so `next` is assumed to fit if
 * the output is at most half full. As a result, the output can grow to 1.5 times `segment.bytes`.
 */
export function mayMerge(
  { first, next, copyBytes }: { first: Segment; next: Segment; copyBytes: number },
  { segmentBytes, retentionMs }: LogSettings,
): boolean {
  const fits = copyBytes + Math.min(next.bytes, segmentBytes / 2) <= segmentBytes;
  const isOversized = copyBytes + next.bytes > 1.5 * segmentBytes;
  // Only merge segments of a similar age. Retention is based on a segment's newest record, so
  // repeatedly merging with newer segments would keep old keys forever.
  const hasSimilarAge = retentionMs < 0 || ageDifferenceMs(first, next) <= AGE_SPREAD * retentionMs;
  return fits && !isOversized && hasSimilarAge;
}

/**
 * Returns the age difference between two segments. It compares both their creation times and the
 * ages of their newest records, and returns the larger difference.
 *
 * Creation times alone are not enough, because a new replica creates all of its segments at about
 * the same time. Record ages alone are not enough either, because earlier merges might have
 * added newer records to `first`, which makes it look younger.
 */
function ageDifferenceMs(first: Segment, next: Segment): number {
  const byRecords = agesFromMs(first) < 0 ? 0 : agesFromMs(next) - agesFromMs(first);
  return Math.max(next.createdMs - first.createdMs, byRecords);
}
