// Goal: no test is forgotten, and none runs twice. Method: compare the files in test/ with those
// that `npm test` and the suites select.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MUTANTS } from '../../suites/mutants/mutants.ts';
import { SUITES } from '../../suites/suites.ts';
import { LISTED_FILES, testFiles } from '../../suites/test-files.ts';
import { readJson, ROOT, sourceFiles } from '../../tidy/sources.ts';

const files = sourceFiles('test')
  .map(({ path }) => path)
  .filter((path) => path.endsWith('.test.ts'));

it('each test file runs in `npm test` or in exactly one suite', () => {
  // `runtime` repeats some of the quick tests.
  const { runtime: _, ...others } = SUITES;
  const inSuites = Object.values(others).flatMap(({ command }) =>
    command.filter((word) => word.endsWith('.test.ts')),
  );
  expect([...testFiles('quick'), ...inSuites].toSorted()).toEqual(files.toSorted());
});

it('the lists of smoke tests and slow tests name only existing files', () => {
  expect(LISTED_FILES.filter((path) => !files.includes(path))).toEqual([]);
});

const inGate = new Set(testFiles('extended'));

/** `name` is a file or a folder below `test/`. */
function runsInCi(name: string): boolean {
  const prefix = `test/${name.replace(/\.test\.ts$/, '')}`;
  const isNamed = (path: string) => path === `${prefix}.test.ts` || path.startsWith(`${prefix}/`);
  return files.some((path) => isNamed(path) && !inGate.has(path));
}

it('CI runs a test of every row in the table of guarantees', () => {
  const page = readFileSync(`${ROOT}docs/internals/testing.md`, 'utf8');
  const table = page.split('\n## ').find((part) => part.startsWith('Where each guarantee'))!;
  const rows = table.match(/^\|.*/gm)!.slice(2);
  expect(rows.length).toBeGreaterThan(20);
  const namesIn = (row: string) =>
    Array.from(row.matchAll(/`(\w+\/[\w/.-]+)`/g), ([, name]) => name!);
  expect(rows.filter((row) => !namesIn(row).some(runsInCi))).toEqual([]);
});

it('CI runs a finder of every mutant that a test file finds', () => {
  const leftToGate = Object.entries(MUTANTS).filter(([, { finders }]) => {
    const tests = finders.filter((finder) => finder.kind === 'tests');
    return tests.length > 0 && !tests.some(({ file }) => runsInCi(file));
  });
  expect(leftToGate.map(([name]) => name)).toEqual([]);
});

it('CI or the gate runs every suite of test files in full', () => {
  const { runtime: _, ...others } = SUITES;
  const partial = Object.entries(others).filter(
    ([, { command, ci = [], gate = [] }]) =>
      command.some((word) => word.endsWith('.test.ts')) &&
      ![...ci, ...gate].some((args) => args.length === 0),
  );
  expect(partial.map(([name]) => name)).toEqual([]);
});

it('package.json has at most 12 scripts', () => {
  const { scripts } = readJson('package.json') as { scripts: object };
  expect(Object.keys(scripts).length).toBeLessThanOrEqual(12);
});
