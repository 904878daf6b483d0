/**
 * Chooses the small objects to merge. A slow partition adds one in every round, so without merging
 * its head and the requests to read it would grow with its age instead of its size.
 */
import { agesFromMs, bytesOf, type HeadEntry, type ObjectRef } from './partition-manifest.ts';

export interface MergeLimits {
  readonly bytesMax: number;
  /** Only objects from the same period of this length are merged, because an object expires as a whole. */
  readonly periodMs: number;
}

/** The newest objects are left alone until there are this many. */
const TAIL_OBJECTS_MIN = 8;
const OBJECTS_MAX = 128;

/** Returns runs of adjacent objects, each of which is to become one object. Pages are not opened. */
export function planMerges(entries: readonly HeadEntry[], limits: MergeLimits): ObjectRef[][] {
  const runs = runsOf(entries, limits);
  const tail = runs.at(-1) ?? [];
  if (tail.at(-1) === entries.at(-1)) {
    // This run is still growing. Merge an object again only once that doubles its size, so that a
    // record is not uploaded again with every merge.
    while (tail.length > 0 && 2 * tail[0]!.bytes > bytesOf(tail)) tail.shift();
    if (tail.length < TAIL_OBJECTS_MIN) runs.pop();
  }
  let objects = 0;
  return runs.filter(({ length }) => length > 1 && (objects += length) <= OBJECTS_MAX);
}

function runsOf(entries: readonly HeadEntry[], { bytesMax, periodMs }: MergeLimits): ObjectRef[][] {
  const periodOf = (object: ObjectRef): number => Math.floor(agesFromMs(object) / periodMs);
  const runs: ObjectRef[][] = [];
  for (const [at, entry] of entries.entries()) {
    if (entry.kind === 'page' || entry.bytes > bytesMax / 2) continue;
    const run = runs.at(-1);
    const fits =
      run !== undefined &&
      run.at(-1) === entries[at - 1] &&
      run.length < OBJECTS_MAX &&
      periodOf(run[0]!) === periodOf(entry) &&
      bytesOf(run) + entry.bytes <= bytesMax;
    if (fits) run.push(entry);
    else runs.push([entry]);
  }
  return runs;
}
