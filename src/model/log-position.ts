/**
 * A position is a point between two log entries, written `(nextOffset, ordinal)`. An offset alone
 * is not enough, because Raft's own entries (term starts and configuration changes) do not take an
 * offset. The ordinal counts those entries since the last batch.
 *
 * For example, after a batch that ends at offset 4, the position is `(5, 0)`. If a term start
 * follows, the position becomes `(5, 1)`.
 *
 * Positions are ordered by offset, then by ordinal. All arithmetic that advances a position is in
 * this file. See docs/internals/raft.md.
 */
import { invariant } from '../base/invariant.ts';
import { offset, type Offset } from './ids.ts';

export interface Position {
  readonly nextOffset: Offset;
  readonly ordinal: number;
}

export const ORIGIN: Position = Object.freeze({ nextOffset: offset(0), ordinal: 0 });

export function position(nextOffset: number, ordinal: number): Position {
  invariant(Number.isInteger(ordinal) && ordinal >= 0, 'an ordinal counts markers');
  return { nextOffset: offset(nextOffset), ordinal };
}

/** Returns a negative number, zero or a positive number, as `Array.prototype.sort` expects. */
export function comparePositions(a: Position, b: Position): number {
  return a.nextOffset === b.nextOffset ? a.ordinal - b.ordinal : a.nextOffset - b.nextOffset;
}

export function isBefore(a: Position, b: Position): boolean {
  return comparePositions(a, b) < 0;
}

export function isAtOrBefore(a: Position, b: Position): boolean {
  return comparePositions(a, b) <= 0;
}

export function isSamePosition(a: Position, b: Position): boolean {
  return a.nextOffset === b.nextOffset && a.ordinal === b.ordinal;
}

export function earlier(a: Position, b: Position): Position {
  return comparePositions(a, b) <= 0 ? a : b;
}

export function later(a: Position, b: Position): Position {
  return comparePositions(a, b) >= 0 ? a : b;
}

/** Returns the position after a batch that begins at `start` and spans `offsetCount` offsets. */
export function afterBatch(start: Position, offsetCount: number): Position {
  invariant(offsetCount > 0, 'a batch spans at least one offset');
  return position(start.nextOffset + offsetCount, 0);
}

export function afterMarker(start: Position): Position {
  return position(start.nextOffset, start.ordinal + 1);
}

/**
 * Formats a position for traces and error messages. For example, offset 3 with ordinal 1 becomes
 * `(3,1)`.
 */
export function showPosition(p: Position): string {
  return `(${p.nextOffset},${p.ordinal})`;
}
