/**
 * Keeps V8's young generation small. V8 grows it when many objects survive a collection, as they do
 * while a broker writes to many partitions. With 100 busy partitions, that adds about 40 MB of
 * resident memory and saves no CPU time. A load on one partition hardly shows the difference.
 *
 * The maximum size can only be set with a command-line flag, which users should not have to pass.
 * But the growth factor can be changed at run time. So this module stops the growth by setting the
 * factor to 1 once the young generation is large enough.
 *
 * The size is checked only between turns of the event loop, so it can still double during a long
 * turn.
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/**
 * The target size of each of the young generation's two semi-spaces. V8 runs a minor collection
 * when one semi-space is full. The usable size is slightly smaller because of overhead.
 */
const HALF_BYTES = 4 * 1024 * 1024;
const LARGE_ENOUGH_BYTES = 0.75 * HALF_BYTES;

/**
 * Stops V8's young generation from growing once it has reached the target size. If V8 later shrinks
 * it, growth is enabled again until it is back at that size.
 *
 * Does nothing if a command-line flag already sets the semi-space size.
 */
export function limitYoungSpace(): void {
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (/semi[-_]space/.test(flags)) return;
  let mayGrow = true;
  const check = (): void => {
    const space = getHeapSpaceStatistics().find((one) => one.space_name === 'new_space');
    if (space === undefined) return;
    const isSmall = space.space_used_size + space.space_available_size < LARGE_ENOUGH_BYTES;
    if (isSmall === mayGrow) return;
    mayGrow = isSmall;
    setFlagsFromString(`--semi-space-growth-factor=${mayGrow ? 2 : 1}`);
  };
  new PerformanceObserver(check).observe({ entryTypes: ['gc'] });
  check();
}
