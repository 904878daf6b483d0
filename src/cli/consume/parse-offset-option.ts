/** The options with which `consume` and `group seek` choose offsets. */
import { InvalidArgumentError, Option } from 'commander';
import { isValidUntil, parsePosition, type Position } from '../../model/position.ts';

export type StartAt = Exclude<Position, { kind: 'offsets' }>;

export function parseStartAt(text: string): StartAt {
  const position = parsePosition(text, Date.now());
  if (position !== undefined && position.kind !== 'offsets') return position;
  throw new InvalidArgumentError(
    'It must be start, end, an offset, -N for the last N offsets, a duration before now such as 15m, or a time: 2026-01-31T08:00 (local time without a zone), @14:03, or @ and ms or seconds since 1970.',
  );
}

export function parseUntil(text: string): Position {
  const position = parsePosition(text, Date.now());
  if (isValidUntil(position, Date.now())) return position!;
  throw new InvalidArgumentError(
    'It must be now, a duration before now such as 15m, or a time in the past such as 2026-01-31T08:00.',
  );
}

export type GapPolicy = 'continue' | 'fail';

export function gapPolicyOption(description: string): Option {
  return new Option('--gap-policy <policy>', description).choices(['continue', 'fail']);
}
