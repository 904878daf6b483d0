/**
 * Supports truncating a log in the middle of a run, which is a group of entries that share one
 * header (seal) in a segment file.
 */
import { cutEntries } from '../../model/compaction-gap-entry.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import {
  isAtOrBefore,
  isSamePosition,
  showPosition,
  type Position,
} from '../../model/log-position.ts';
import { LogDamage } from '../log.ts';
import { openRun, walkRuns, type RunSource } from './read-segment-blocks.ts';

export interface SplitRun {
  readonly filePosition: number;
  readonly kept: readonly LogEntry[];
}

/**
 * Finds the run (a group of entries that share one header) in which the log is to be truncated.
 * Returns the run's file position and its entries before the log position `to`. There are no such
 * entries if `to` is at the start of the run.
 *
 * The search starts at byte `from` of the segment file.
 */
export async function splitRun(
  path: string,
  source: RunSource,
  { from, to }: { readonly from: number; readonly to: Position },
): Promise<SplitRun> {
  let found: SplitRun | undefined;
  const walk = await walkRuns(source, from, (run) => {
    const entries = openRun(run);
    if (isAtOrBefore(entries.at(-1)!.end, to)) return true;
    cutEntries(entries, to);
    if (isSamePosition(entries.at(-1)?.end ?? run.seal.prev, to)) {
      found = { filePosition: run.filePosition, kept: entries };
    }
    return false;
  });
  if (found !== undefined) return found;
  throw new LogDamage(
    `${path} cannot be cut at ${showPosition(to)}: it ${walk.fault ?? 'has no such boundary'}`,
  );
}
