/** Decides whether a replica's log needs compaction, and how urgently. */
import type { CompactionStatus } from '../../model/compaction-status.ts';
import type { Offset } from '../../model/ids.ts';
import { isAtOrBefore, type Position } from '../../model/log-position.ts';
import type { EndsKey } from '../../record/compact-batch.ts';
import type { Rewriter, SegmentView } from '../../storage/log.ts';

/** The topic's compaction settings, as in Kafka. */
export interface CompactionSettings {
  readonly minCleanableDirtyRatio: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly deleteRetentionMs: number;
  readonly segmentMs: number;
  readonly maxMessageBytes: number;
  readonly endsKey?: EndsKey;
}

export interface CompactionInput {
  readonly ageOf: (dateMs: number) => number;
  readonly committed: Position;
  /**
   * The start of the earliest open transaction. The outcome of the records from this offset on is
   * not known yet.
   */
  readonly firstOpenOffset?: number | undefined;
  /** The first offset that the archive needs uncompacted. */
  readonly heldFrom?: number;
  readonly cleanEverywhere: Offset;
  /** The time since the last write. */
  readonly idleMs: number;
}

export interface CompactionNeed {
  /** The segments that a compaction pass would cover: closed, committed and old enough. */
  readonly segments: readonly SegmentView[];
  readonly isDue: boolean;
  /** The fraction of bytes that have not been compacted yet. */
  readonly dirtyRatio: number;
  /**
   * True if the compaction pass includes the active segment, which must therefore be rolled first.
   */
  readonly needsOpen: boolean;
}

/**
 * After this long without a write, the active segment can be closed so that it can be compacted.
 */
const IDLE_MS = 5 * 60_000;

export function needOf(
  { closed, open, compacted }: Pick<Rewriter, 'closed' | 'open' | 'compacted'>,
  settings: CompactionSettings,
  input: CompactionInput,
): CompactionNeed {
  const {
    ageOf,
    committed,
    cleanEverywhere,
    firstOpenOffset = Infinity,
    heldFrom = Infinity,
  } = input;
  const { passedTo, lastDeletion, horizonMs } = compacted;
  const isOldEnough = ({ to, maxTimestampMs }: SegmentView): boolean =>
    isAtOrBefore(to, committed) &&
    to.nextOffset <= firstOpenOffset &&
    to.nextOffset <= heldFrom &&
    (settings.minCompactionLagMs === 0 || ageOf(maxTimestampMs) >= settings.minCompactionLagMs);
  const mayClose = open !== undefined && isOldEnough(open) && isLeft(open, settings, input);
  const all = mayClose ? [...closed, open] : closed;
  const firstTooRecent = all.findIndex((segment) => !isOldEnough(segment));
  const ripe = firstTooRecent === -1 ? all : all.slice(0, firstTooRecent);

  const dirty = ripe.filter(({ to }) => to.nextOffset > passedTo);
  const dirtyBytes = sum(dirty, (segment) => dirtyBytesOf(segment, passedTo));
  const bytes = sum(ripe, (segment) => segment.bytes);
  const dirtyRatio = bytes === 0 ? 0 : dirtyBytes / bytes;
  const oldestMs = dirty[0]?.createdMs;
  const isTooOld = oldestMs !== undefined && ageOf(oldestMs) > settings.maxCompactionLagMs;
  // A compaction pass is also due once all tombstones have expired. It waits for the last tombstone
  // to expire, so that one pass can remove them all.
  const areDeletionsOver =
    lastDeletion >= 0 &&
    lastDeletion < Math.min(cleanEverywhere, ripe.at(-1)?.to.nextOffset ?? 0) &&
    hasPassed(horizonMs, settings.deleteRetentionMs, ageOf);
  const isDirty = dirtyRatio > settings.minCleanableDirtyRatio || isTooOld;
  // If the only goal is to remove expired tombstones, skip the segments that have never been
  // compacted. Those segments might hold newer tombstones, which would then require yet another
  // pass once they expire.
  const isForDeletions = areDeletionsOver && !isDirty;
  const segments = isForDeletions ? ripe.filter(({ from }) => from.nextOffset < passedTo) : ripe;
  const isDue = segments.length > 0 && (isDirty || areDeletionsOver);
  return {
    segments,
    isDue,
    dirtyRatio,
    needsOpen: isDue && mayClose && segments.at(-1) === open,
  };
}

export function progressOf({
  closed,
  compacted: { passedTo, lastPassMs },
}: Pick<Rewriter, 'closed' | 'compacted'>): CompactionStatus {
  const dirty = closed.filter(({ to }) => to.nextOffset > passedTo);
  const oldestDirtyMs = dirty[0]?.createdMs;
  return {
    closedBytes: sum(closed, (segment) => segment.bytes),
    dirtyBytes: sum(dirty, (segment) => dirtyBytesOf(segment, passedTo)),
    ...(oldestDirtyMs === undefined ? {} : { oldestDirtyMs }),
    ...(lastPassMs === 0 ? {} : { lastPassMs }),
  };
}

/** Time that was skipped after a delete horizon was set does not count toward it. */
export function hasPassed(
  horizonMs: number,
  retentionMs: number,
  ageOf: CompactionInput['ageOf'],
): boolean {
  return ageOf(horizonMs - retentionMs) >= retentionMs;
}

/**
 * True if the active segment is idle or old enough to be rolled, so that it can be compacted. Kafka
 * rolls a segment only on the next write. With that rule, an idle topic would never be compacted.
 */
function isLeft(
  open: SegmentView,
  { segmentMs, maxCompactionLagMs }: CompactionSettings,
  { ageOf, idleMs }: CompactionInput,
): boolean {
  const ageMs = ageOf(open.createdMs);
  return idleMs >= IDLE_MS || ageMs >= segmentMs || ageMs > maxCompactionLagMs;
}

/**
 * Estimates the uncompacted bytes of a segment. The previous pass may have ended in the middle of
 * it.
 */
function dirtyBytesOf({ from, to, bytes }: SegmentView, passedTo: Offset): number {
  const whole = to.nextOffset - from.nextOffset;
  const dirty = Math.min(to.nextOffset - passedTo, whole);
  return whole === 0 ? 0 : Math.round((bytes * Math.max(dirty, 0)) / whole);
}

function sum(segments: readonly SegmentView[], of: (segment: SegmentView) => number): number {
  return segments.reduce((total, segment) => total + of(segment), 0);
}
