/**
 * Keeps the space for new objects small. Under load V8 lets it grow to 32 MB, and in Node 24 to 128 MB, because a broker's
 * batches survive for a while in any case. That saves no CPU time, and batches that nobody needs stay longer.
 *
 * The size can only be given when the process starts, and nobody should need a flag for that. But V8 reads the factor by
 * which the space grows after each collection, so this sets it to 1 while the space is large enough. It hears of
 * collections between turns, so within a long turn the space can still double.
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** What fits between two collections. The space has two halves of that size, and a little of each is not for objects. */
const HALF_BYTES = 4 * 1024 * 1024;
const LARGE_ENOUGH_BYTES = 0.75 * HALF_BYTES;

/**
 * For as long as the process lives, unless its flags give a size. V8 shrinks the space of an idle process, and then it may grow
 * again.
 */
export function limitYoungSpace(): void {
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (/semi[-_]space/.test(flags)) return;
  let mayGrow = true;
  const look = (): void => {
    const space = getHeapSpaceStatistics().find((one) => one.space_name === 'new_space');
    if (space === undefined) return;
    const isSmall = space.space_used_size + space.space_available_size < LARGE_ENOUGH_BYTES;
    if (isSmall === mayGrow) return;
    mayGrow = isSmall;
    setFlagsFromString(`--semi-space-growth-factor=${mayGrow ? 2 : 1}`);
  };
  new PerformanceObserver(look).observe({ entryTypes: ['gc'] });
  look();
}
