/**
 * A mutant is a known bug, expressed as a source edit, together with the tests that must catch it.
 * The edit is applied to a copy, so production code needs no switches. Its search text must match
 * exactly once, which keeps mutants in sync with the sources.
 */
import type { KnownFault } from '../../support/known-faults.ts';

export interface Edit {
  /** Relative to `src/`. */
  readonly file: string;
  readonly search: string;
  readonly replace: string;
}

export type Finder =
  /**
   * The model checker (test/suites/model-check) must catch the bug. The bug's entry in `PLANTED_BUGS` says
   * which model to check and which property must fail.
   */
  | { readonly kind: 'model-check' }
  /**
   * The bug must be caught by randomized simulation (`npm run sim`) within `seedsMax` seeds. Set
   * `firstSeed` to skip seeds that are known not to expose the bug.
   */
  | { readonly kind: 'swarm'; readonly seedsMax: number; readonly firstSeed?: number }
  /** The storage crash suite, run as `npm run suite -- storage-crashes SUBJECT --images N`. */
  | { readonly kind: 'storage-crashes'; readonly subject: string; readonly imagesMax: number }
  /** A file under `test/`. With a title, only the tests whose names contain it are run. */
  | { readonly kind: 'tests'; readonly file: string; readonly title?: string };

export interface Mutant {
  readonly what: string;
  readonly faults: readonly KnownFault[];
  readonly edits: readonly Edit[];
  /** The tests or test suites that are run against the mutant. Each of them must catch the bug. */
  readonly finders: readonly Finder[];
}

export type Mutants = Readonly<Record<string, Mutant>>;
