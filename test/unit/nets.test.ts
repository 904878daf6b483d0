// Goal: no test is forgotten, and none runs twice. Method: compare the files in test/ with those
// that `npm test` and the suites of `.ci/run` select.
import { expect, it } from 'vitest';
import { FIRST_PROCESSES, LONG } from '../nets/core.ts';
import { NETS } from '../nets/nets.ts';
import { sourceFiles } from '../tidy/sources.ts';

it('each test file runs in `npm test` or in exactly one suite', () => {
  const files = sourceFiles('test')
    .map(({ path }) => path)
    .filter((path) => path.endsWith('.test.ts'));
  const withinOne = files.filter((path) => !path.startsWith('test/e2e/') && !LONG.includes(path));
  const inNets = Object.values(NETS)
    .filter(({ isByHand }) => isByHand !== true)
    .flatMap(({ scripts }) => scripts.filter((script) => script.startsWith('test -- ')))
    .flatMap((script) => script.split(' ').slice(2));
  expect([...withinOne, ...FIRST_PROCESSES, ...inNets].toSorted()).toEqual(files.toSorted());
});
