/** Selects the mutants whose result may have changed, so that a release need not run them all. */
import type { Finder, Mutant } from './mutant.ts';

function pathOf(finder: Finder): string {
  if (finder.kind === 'tests') return `test/${finder.file.replace(/\.test\.ts$/, '')}`;
  return finder.kind === 'swarm' ? 'src/sim/' : `test/suites/${finder.kind}/`;
}

/** True if one of the paths is a file that the mutant edits, or belongs to one of its finders. */
export function isAffected({ edits, finders }: Mutant, changedPaths: readonly string[]): boolean {
  const own = [...edits.map(({ file }) => `src/${file}`), ...finders.map(pathOf)];
  return changedPaths.some((changed) => own.some((path) => changed.startsWith(path)));
}
