/**
 * Finds the entries to keep when a log is truncated. A segment file stores entries in groups
 * (called runs) that share one header, and the truncation point can fall in the middle of such a
 * group.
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
 * Finds the run (a group of entries that share one header) that contains the truncation point `to`.
 * The search starts at byte `from` of the segment file.
 *
 * Returns the run's file position, and the entries of that run that survive the truncation. That
 * list is empty if `to` is at the start of the run.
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
