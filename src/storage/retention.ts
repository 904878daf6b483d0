/**
 * The rules that make a log's size follow its retention: how large a segment may grow, which
 * segments to delete, and when to rewrite the first one. Nothing here changes a file.
 */
import type { Offset } from '../model/ids.ts';
import { isBefore, type Position } from '../model/log-position.ts';
import type { LogSettings, SegmentView } from './log.ts';
import type { KnownBoundary, Segment } from './segments/segment.ts';
import type { SparseIndex } from './segments/sparse-index.ts';

/** No segment is rolled early below this size, so that a quiet partition has few files. */
export const SEGMENT_BYTES_FLOOR = 4 * 1024 * 1024;
const SEGMENTS_PER_LOG = 10;
/** The deleted records that a log may keep on disk, as a fraction of the remaining ones. */
const DELETED_SHARE_MAX = 0.2;

export function floorOf({ segmentBytesFloor }: LogSettings): number {
  return segmentBytesFloor ?? SEGMENT_BYTES_FLOOR;
}

/** A segment is young for this long after its first write. A bulk load is probably filling it. */
export const YOUNG_SEGMENT_MS = 30_000;
/** To keep a log within its limits, its writer spends up to this share of its time on rolling. */
const ROLLING_SHARE_MAX = 1 / 50;
/** A bulk load may fill a young segment to this many times the floor. */
const BULK_FLOORS = 32;
/** But only to this share of the free space, because a full disk can free only whole segments. */
const BULK_FREE_SHARE_MAX = 1 / 16;

export interface ActiveSegment {
  /** The time since its first write, by the wall clock. */
  readonly ageMs: number;
  /** The same by the monotonic clock. Infinite if an earlier process began the segment. */
  readonly openMs: number;
  /** How long the writer last had to pause in order to begin a segment. */
  readonly rollMs: number;
  /** How far its timestamps have advanced. */
  readonly spanMs?: number;
  /** The free space on the disk when the segment began, if it is known. */
  readonly freeBytes?: number | undefined;
}

const SETTLED: ActiveSegment = { ageMs: 0, openMs: Infinity, rollMs: 0 };

/**
 * The size at which a segment is rolled. With `followsRetention`, a segment holds about a tenth of
 * what the limits allow. It also holds at most a tenth of the log, or half while it is young, so
 * that a trim or a limit that is set later finds segments to delete.
 */
export function segmentBytesMax(
  settings: LogSettings,
  logBytes: number,
  { ageMs, openMs, rollMs, spanMs = 0, freeBytes = Infinity } = SETTLED,
): number {
  const { segmentBytes, retentionMs, retentionBytes, followsRetention = false } = settings;
  if (!followsRetention) return segmentBytes;
  // A replica that catches up writes hours of records in seconds, and they expire over hours.
  const isSpread = retentionMs >= 0 && spanMs >= retentionMs / SEGMENTS_PER_LOG;
  const isYoung = openMs < YOUNG_SEGMENT_MS && !isSpread;
  const isOld = retentionMs >= 0 && ageMs >= retentionMs / SEGMENTS_PER_LOG;
  const roomBytes = Math.floor(BULK_FREE_SHARE_MAX * freeBytes);
  const bulkBytes = Math.min(floorOf(settings) * BULK_FLOORS, roomBytes);
  const youngBytes = isYoung ? Math.max(Math.min(logBytes / 2, roomBytes), bulkBytes) : 0;
  const byLog = Math.max(logBytes / SEGMENTS_PER_LOG, youngBytes);
  const bySize = retentionBytes < 0 ? Infinity : retentionBytes / SEGMENTS_PER_LOG;
  const bytes = isOld ? 0 : Math.floor(Math.min(byLog, bySize));
  const isRollCostly = isYoung && rollMs > ROLLING_SHARE_MAX * openMs;
  return Math.min(segmentBytes, Math.max(bytes, floorOf(settings), isRollCostly ? bulkBytes : 0));
}

export interface RetentionInput {
  readonly nowMs: number;
  /**
   * Returns how many milliseconds the wall clock has skipped by jumping forward since `dateMs`.
   * That time does not count toward the age of a segment.
   */
  readonly skippedSince?: ((dateMs: number) => number) | undefined;
  /**
   * Everything up to this position is committed and durable on this broker. Nothing after it may be
   * deleted.
   */
  readonly limit: Position;
  readonly settings: LogSettings;
}

type SegmentTimes = Pick<SegmentView, 'createdMs' | 'maxTimestampMs' | 'writtenMs'>;

/** A record ages from the later of its timestamp and its write. -1 if neither is known. */
export function agesFromMs({ maxTimestampMs, writtenMs }: SegmentTimes): number {
  return Math.max(maxTimestampMs, writtenMs);
}

/**
 * The time from which a segment's newest record ages. If that is not known, it was written before
 * the next segment was created.
 */
export function newestMsOf(segment: SegmentTimes, next: SegmentTimes | undefined): number {
  const newestMs = agesFromMs(segment);
  return newestMs >= 0 ? newestMs : (next ?? segment).createdMs;
}

/** How many of the oldest segments to delete. As in Kafka, the age of a segment is that of its newest record. */
export function segmentsToDrop(segments: readonly Segment[], query: RetentionInput): number {
  const { nowMs, skippedSince = () => 0, limit, settings } = query;
  let bytes = 0;
  for (const segment of segments) bytes += segment.bytes;
  let count = 0;
  for (const segment of segments) {
    if (!segment.spansAnOffset || isBefore(limit, segment.end)) break;
    const newestMs = newestMsOf(segment, segments[count + 1]);
    const isTooOld =
      settings.retentionMs >= 0 && nowMs - newestMs - skippedSince(newestMs) > settings.retentionMs;
    const isTooMuch =
      settings.retentionBytes >= 0 && bytes - segment.bytes >= settings.retentionBytes;
    if (!isTooOld && !isTooMuch) break;
    bytes -= segment.bytes;
    count += 1;
  }
  return count;
}

/** How many of the oldest segments to delete when DeleteRecords moves the log start to `startOffset`. */
export function segmentsBelow(
  segments: readonly Segment[],
  startOffset: Offset,
  limit: Position,
): number {
  const kept = segments.findIndex(
    (segment) =>
      !segment.spansAnOffset ||
      isBefore(limit, segment.end) ||
      segment.end.nextOffset > startOffset,
  );
  return kept === -1 ? segments.length : kept;
}

/**
 * Returns an offset in the log's first segment below which all records are past retention.
 * `writtenBefore` lowers an offset until the records below it were written before a date.
 */
export async function expiredBefore(
  { segment, index }: { readonly segment: Segment; readonly index: SparseIndex },
  logBytes: number,
  { nowMs, skippedSince = () => 0, settings }: RetentionInput,
  writtenBefore: (dateMs: number, offset: number) => Promise<number>,
): Promise<number> {
  const { retentionMs, retentionBytes } = settings;
  const keptFromMs = nowMs - retentionMs - skippedSince(0);
  // An index that an older version wrote leaves out the records without a timestamp.
  const byTimestamp =
    retentionMs < 0 || segment.untimedMs >= Math.max(keptFromMs, 0)
      ? 0
      : (index.offsetBefore(keptFromMs) ?? 0);
  const bySize =
    retentionBytes < 0
      ? 0
      : (index.offsets[index.floorOfFilePosition(logBytes - retentionBytes)] ?? 0);
  if (byTimestamp <= bySize) return bySize;
  return Math.max(await writtenBefore(keptFromMs, byTimestamp), bySize);
}

/**
 * True if the log's first segment should be rewritten without its records before `cut`. Regular
 * segments are deleted whole before it comes to that. It takes a trim, a shortened retention, or a
 * segment that was written with other settings.
 */
export function isWorthRewriting(
  first: Segment,
  { filePosition: deletedBytes }: KnownBoundary,
  {
    logBytes,
    isDiskFull,
    floorBytes,
  }: { readonly logBytes: number; readonly isDiskFull: boolean; readonly floorBytes: number },
): boolean {
  if (isDiskFull) return deletedBytes > Math.min(floorBytes, first.bytes - deletedBytes);
  return deletedBytes > floorBytes + DELETED_SHARE_MAX * (logBytes - deletedBytes);
}
