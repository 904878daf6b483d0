/** Selects the files of `extended` that CI adds for a change. */
import { git } from '../../support/git.ts';
import { helpersOf, type SlowFile } from '../test-files.ts';

/**
 * The sum of the listed durations. They are measured with four files running at a time, so this adds
 * about 100 seconds to CI on two cores.
 */
export const BUDGET_SECONDS = 400;

/**
 * The paths that differ from `base`, or else from the main branch, or else from the previous commit.
 * Undefined if the checkout has no history to compare with.
 */
export function changedPaths(base: string | undefined, root?: string): string[] | undefined {
  for (const commit of [...(base ? [base] : []), 'origin/main', 'main', 'HEAD^']) {
    try {
      const options = ['--name-only', '--no-renames', '--relative', '--merge-base'];
      const paths = git(['diff', ...options, commit, '--'], root);
      if (paths !== '') return paths.split('\n');
    } catch {
      // A shallow clone lacks the commit, and a copy of the sources lacks git.
    }
  }
  return undefined;
}

const wordsOf = (path: string): string[] => path.replace(/\..*/, '').split(/[/-]/);

/** A test in `test/sim/share` is for each folder named `share`. Zero means that it is unrelated. */
function relevanceOf(test: string, changed: readonly string[]): number {
  if (changed.includes(test)) return 4;
  const [area, ...name] = wordsOf(test).slice(2);
  const inArea = changed
    .map((path) => wordsOf(path === 'README.md' ? 'docs/quick-start.md' : path))
    .filter((words) => words.slice(0, -1).includes(area!));
  if (inArea.some((words) => name.some((word) => word !== area && words.includes(word)))) return 3;
  if (inArea.length > 0 || !helpersOf(test).isDisjointFrom(new Set(changed))) return 2;
  // These tests also cover the folders that have no tests under their own name, such as src/raft.
  return area === 'cluster' && changed.some((path) => /^(src\/|config\/|package)/.test(path))
    ? 1
    : 0;
}

/** Takes the most relevant files first, and then the shortest. Without `changed`, all are relevant. */
export function select(
  files: readonly SlowFile[],
  changed: readonly string[] | undefined,
  budgetSeconds = BUDGET_SECONDS,
): { selected: string[]; leftOut: string[] } {
  const relevant = files
    .map((file) => ({ ...file, relevance: changed ? relevanceOf(file.path, changed) : 1 }))
    .filter(({ relevance }) => relevance > 0)
    .toSorted((a, b) => b.relevance - a.relevance || a.seconds - b.seconds);
  const selected: string[] = [];
  const leftOut: string[] = [];
  let secondsLeft = budgetSeconds;
  for (const { path, seconds } of relevant) {
    const fits = seconds <= secondsLeft;
    if (fits) secondsLeft -= seconds;
    (fits ? selected : leftOut).push(path);
  }
  return { selected, leftOut };
}
