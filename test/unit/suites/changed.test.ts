// Goal: CI adds the most relevant slow files within a fixed budget, in any kind of checkout.
// Method: select from made-up durations, and ask git about temporary repositories.
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { BUDGET_SECONDS, changedPaths, select } from '../../suites/changed/select.ts';
import { EXTENDED_FILES } from '../../suites/test-files.ts';
import { git } from '../../support/git.ts';

const ERRORS = 'test/e2e/cli/errors.test.ts';
const QUEUE = 'test/e2e/cli/queue.test.ts';
const SCHEDULED = 'test/e2e/cli/scheduled.test.ts';
const QUICK_START = 'test/e2e/docs/quick-start.test.ts';
const PREFETCH = 'test/sim/share/prefetch.test.ts';
const SWARM = 'test/sim/cluster/swarm.test.ts';
const FILES = Object.entries({
  [ERRORS]: 40,
  [QUEUE]: 20,
  [SCHEDULED]: 50,
  [QUICK_START]: 10,
  [PREFETCH]: 60,
  [SWARM]: 15,
}).map(([path, seconds]) => ({ path, seconds }));

it.each([
  ['src/cli/commands/scheduled.ts', [SCHEDULED, QUEUE, ERRORS, SWARM]],
  ['src/features/share/share-router.ts', [PREFETCH, SWARM]],
  ['src/raft/raft.ts', [SWARM]],
  ['README.md', [QUICK_START]],
  [ERRORS, [ERRORS, QUEUE, SCHEDULED]],
  ['LICENSE', []],
])('a change to %s selects its files, the most relevant first', (path, selected) => {
  expect(select(FILES, [path])).toEqual({ selected, leftOut: [] });
});

it('a changed helper selects the files that import it', () => {
  const { selected } = select(FILES, ['test/support/run-command.ts']);
  expect(selected).toContain(SCHEDULED);
  expect(selected).not.toContain(PREFETCH);
});

it('a file that does not fit is reported, and a shorter one takes its place', () => {
  expect(select(FILES, ['src/cli/commands/scheduled.ts'], 85)).toEqual({
    selected: [SCHEDULED, QUEUE, SWARM],
    leftOut: [ERRORS],
  });
});

it('without history, every file is selected or reported, and the budget holds', () => {
  const { selected, leftOut } = select(EXTENDED_FILES, undefined);
  expect(selected.length + leftOut.length).toBe(EXTENDED_FILES.length);
  const seconds = EXTENDED_FILES.filter(({ path }) => selected.includes(path)).reduce(
    (sum, file) => sum + file.seconds,
    0,
  );
  expect(seconds).toBeGreaterThan(0);
  expect(seconds).toBeLessThanOrEqual(BUDGET_SECONDS);
});

it('the change is found on a branch and on main, and missing history is no error', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'flotilla-changed-'));
  const root = join(directory.path, 'full');
  mkdirSync(root);
  const commit = (path: string): string => {
    writeFileSync(join(root, path), path);
    git(['add', '.'], root);
    const author = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgsign=false'];
    git([...author.flatMap((one) => ['-c', one]), 'commit', '--no-verify', '-m', 'Change'], root);
    return git(['rev-parse', 'HEAD'], root);
  };
  expect(changedPaths(undefined, root)).toBeUndefined();
  git(['init', '--initial-branch=main'], root);
  const first = commit('a');
  expect(changedPaths(undefined, root)).toBeUndefined();

  commit('b');
  commit('c');
  expect(changedPaths(undefined, root)).toEqual(['c']);
  expect(changedPaths(first, root)).toEqual(['b', 'c']);
  expect(changedPaths('0'.repeat(40), root)).toEqual(['c']);

  git(['clone', '--depth=1', pathToFileURL(root).href, 'shallow'], directory.path);
  expect(changedPaths(first, join(directory.path, 'shallow'))).toBeUndefined();

  git(['switch', '--create', 'feature'], root);
  commit('d');
  commit('e');
  writeFileSync(join(root, 'a'), 'uncommitted');
  expect(changedPaths(undefined, root)).toEqual(['a', 'd', 'e']);
});
