/** Remembers what extra runs of a schema have shown about a kind of field. */
import { kindOf, type Path } from './fields.ts';
import type { MaybePromise } from './maybe-promise.ts';

/** Only names that are data, or that a transform invents, add more kinds than this. */
const KINDS_MAX = 1000;
/** The keys on the way to a field may be data, so further paths to one kind share a verdict. */
const PATHS_MAX = 16;
const SHARED = '*';

export class Verdicts {
  /** By kind, and then by path. */
  private readonly known = new Map<string, Map<string, MaybePromise<boolean>>>();

  /** Returns undefined if the kind is new and there is no room for it. A rejection is forgotten. */
  of(kind: string, path: Path, test: () => Promise<boolean>): MaybePromise<boolean> | undefined {
    const { known } = this;
    if (!known.has(kind) && known.size < KINDS_MAX) known.set(kind, new Map());
    const byPath = known.get(kind);
    if (byPath === undefined) return undefined;
    const own = kindOf(path);
    const key = byPath.has(own) || byPath.size < PATHS_MAX ? own : SHARED;
    if (!byPath.has(key)) {
      const verdict = test();
      byPath.set(key, verdict);
      verdict.then(
        (result) => byPath.set(key, result),
        () => byPath.delete(key),
      );
    }
    return byPath.get(key)!;
  }
}
