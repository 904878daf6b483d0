/**
 * Converts Raft log positions to Kafka offsets. No other file does this. A Raft position and a
 * Kafka end offset both point just past the last record, so the conversion never needs to add or
 * subtract one.
 */
import type { Offset } from '../model/ids.ts';
import type { Position } from '../model/log-position.ts';

/** Returns the high watermark, which is the first offset that a consumer may not read yet. */
export function highWatermark(commitIndex: Position): Offset {
  return commitIndex.nextOffset;
}

/** Returns the log end offset, which is the first offset that has not been written yet. */
export function logEndOffset(lastPosition: Position): Offset {
  return lastPosition.nextOffset;
}

/**
 * Converts a Raft log position to the `[nextOffset, ordinal]` pair that is shown to clients. Raft's
 * own entries take up no offset, so several positions can have the same `nextOffset`. The ordinal
 * tells those positions apart.
 */
export function positionPair(position: Position): readonly [number, number] {
  return [position.nextOffset, position.ordinal];
}
