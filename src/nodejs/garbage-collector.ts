import { constants, PerformanceObserver, type PerformanceEntry } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Without options, it collects the whole heap. */
type Collect = (options?: { readonly type: 'minor' }) => void;

let collect: Collect | undefined;

/** Node offers it only to programs that were started with a flag, or to contexts that are made while that is set. */
export function garbageCollector(): Collect {
  if (collect !== undefined) return collect;
  setFlagsFromString('--expose-gc');
  collect = runInNewContext('globalThis.gc') as Collect | undefined;
  setFlagsFromString('--no-expose-gc');
  // All threads share the flag, so another one may have cleared it. Then the next call tries again.
  return collect ?? (() => undefined);
}

/**
 * Returns a function that says whether V8 is marking the whole heap. Node reports the start and the end of that at the end of
 * the turn in which they happen. It watches for as long as this thread lives.
 */
export function watchMarking(): () => boolean {
  let isMarking = false;
  const note = (entries: readonly PerformanceEntry[]): void => {
    for (const entry of entries) {
      const { kind } = (entry as PerformanceEntry & { detail: { kind: number } }).detail;
      if (kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL) isMarking = true;
      if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) isMarking = false;
    }
  };
  const observer = new PerformanceObserver((list) => note(list.getEntries()));
  observer.observe({ entryTypes: ['gc'] });
  return () => {
    // The observer itself is called a turn later.
    note(observer.takeRecords());
    return isMarking;
  };
}
