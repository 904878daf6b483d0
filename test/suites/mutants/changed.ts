/** Selects the mutants whose result may have changed, so that a release need not run them all. */
import { helpersOf } from '../test-files.ts';
import type { Finder, Mutant } from './mutant.ts';

/** A test file's checks may be in its helpers, and a golden test's are in the folder of its name. */
function pathsOf(finder: Finder): string[] {
  if (finder.kind === 'swarm') return ['src/sim/'];
  if (finder.kind !== 'tests') return [`test/suites/${finder.kind}/`];
  const path = `test/${finder.file}`;
  return [path, path.replace(/\.test\.ts$/, '/'), ...helpersOf(path)];
}

/** True if one of the paths is a file that the mutant edits, or belongs to one of its finders. */
export function isAffected({ edits, finders }: Mutant, changedPaths: readonly string[]): boolean {
  const own = [...edits.map(({ file }) => `src/${file}`), ...finders.flatMap(pathsOf)];
  return changedPaths.some((changed) => own.some((path) => changed.startsWith(path)));
}
