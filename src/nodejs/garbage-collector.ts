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
