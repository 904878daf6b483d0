// Goal: no test is forgotten, and none runs twice. Method: compare the files in test/ with those
// that `npm test` and the suites select.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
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

it('CI runs every test file that the table of guarantees names', () => {
  const page = readFileSync(`${ROOT}docs/internals/testing.md`, 'utf8');
  const table = page.split('\n## ').find((part) => part.startsWith('Where each guarantee'))!;
  const named = Array.from(table.matchAll(/`(\w+\/[\w/.-]+)`/g), ([, name]) => `test/${name}`);
  expect(named.length).toBeGreaterThan(20);
  const isNamed = (path: string): boolean =>
    named.some((name) => path === `${name}.test.ts` || path.startsWith(`${name}/`));
  expect(testFiles('extended').filter(isNamed)).toEqual([]);
});

it('package.json has at most 12 scripts', () => {
  const { scripts } = readJson('package.json') as { scripts: object };
  expect(Object.keys(scripts).length).toBeLessThanOrEqual(12);
});
