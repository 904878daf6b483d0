/** Parses a position in a topic as users type it: start, end, an offset or a time. */
import * as model from '../../model/position.ts';
import { EPOCH_SECONDS_END, parseTime } from '../../model/time.ts';

export type Position = Exclude<model.Position, { kind: 'last' | 'offsets' }>;

export const POSITION_HINT =
  'Enter an offset (1500), a time (14:03, 2 h ago, 2026-01-31 08:00), or start or end.';

/** Returns undefined if the text cannot be parsed. */
export function parsePosition(given: string, nowMs: number): Position | undefined {
  const text = given.trim();
  const position = model.parsePosition(text, nowMs);
  if (position === undefined || position.kind === 'last') return undefined;
  // Here, 14:03 is a time of day, and so large a number is a pasted timestamp.
  if (position.kind === 'offsets' || Number(text) >= EPOCH_SECONDS_END) {
    const timestampMs = parseTime(text, nowMs);
    return timestampMs === undefined ? undefined : { kind: 'time', timestampMs };
  }
  return position;
}
