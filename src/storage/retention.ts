/** Decides how many whole segments to delete (Kafka's retention.ms and retention.bytes). It deletes nothing itself. */
import type { Offset } from '../model/ids.ts';
import { isBefore, type Position } from '../model/log-position.ts';
import type { LogSettings } from './log.ts';
import type { Segment } from './segments/segment.ts';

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

/** How many of the oldest segments to delete. As in Kafka, the age of a segment is that of its newest record. */
export function segmentsToDrop(segments: readonly Segment[], query: RetentionInput): number {
  const { nowMs, skippedSince = () => 0, limit, settings } = query;
  let bytes = 0;
  for (const segment of segments) bytes += segment.bytes;
  let count = 0;
  for (const segment of segments) {
    if (!segment.spansAnOffset || isBefore(limit, segment.end)) break;
    const newestMs = segment.maxTimestampMs >= 0 ? segment.maxTimestampMs : segment.createdMs;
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

/**
 * Returns how many of the oldest segments to delete when DeleteRecords moves the log start to
 * `startOffset`.
 *
 * A segment that ends exactly at `startOffset` is kept, even though all of its records are deleted.
 * So after DeleteRecords, the log start lies past the beginning of the first segment, whereas after
 * retention, the two are equal. A restarted broker uses this difference to tell which of the two
 * moved the log start.
 */
export function segmentsBelow(
  segments: readonly Segment[],
  startOffset: Offset,
  limit: Position,
): number {
  const kept = segments.findIndex(
    (segment) =>
      !segment.spansAnOffset ||
      isBefore(limit, segment.end) ||
      segment.end.nextOffset >= startOffset,
  );
  return kept === -1 ? segments.length : kept;
}
