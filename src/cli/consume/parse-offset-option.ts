/** The values that `consume -o` and `group seek --to` accept. */
import { InvalidArgumentError } from 'commander';
import { parsePosition, type Position } from '../../model/position.ts';

export type StartAt = Exclude<Position, { kind: 'offsets' }>;

export function parseStartAt(text: string): StartAt {
  const position = parsePosition(text, Date.now());
  if (position !== undefined && position.kind !== 'offsets') return position;
  throw new InvalidArgumentError(
    'It must be start, end, an offset, -N for the last N offsets, a duration before now such as 15m, or a time: 2026-01-31T08:00 (local time without a zone), @14:03, or @ and ms or seconds since 1970.',
  );
}
