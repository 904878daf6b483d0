import { constants, PerformanceObserver, type PerformanceEntry } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The type of V8's `gc` function. Called without options, it collects the whole heap. */
type Collect = (options?: { readonly type: 'minor' }) => void;

let collect: Collect | undefined;

/**
 * Returns V8's `gc` function. Node exposes it only with a startup flag, or in contexts that are
 * created while that flag is set.
 */
export function garbageCollector(): Collect {
  if (collect !== undefined) return collect;
  setFlagsFromString('--expose-gc');
  collect = runInNewContext('globalThis.gc') as Collect | undefined;
  setFlagsFromString('--no-expose-gc');
  // `gc` may be missing because all threads share the flag and another thread may have cleared it.
  // Return a no-op in that case; the next call tries again.
  return collect ?? (() => undefined);
}

/**
 * Returns a function that tells whether V8 is in the incremental marking phase of a full garbage
 * collection. The answer can be slightly out of date, because Node reports GC events only at the
 * end of the event loop turn. The observer of those events is never disconnected.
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
    // Fetch the pending entries directly, because the observer's callback would only run in the
    // next turn of the event loop.
    note(observer.takeRecords());
    return isMarking;
  };
}
