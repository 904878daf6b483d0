// Goal: the release command tells apart what passed, failed or could not run, and resumes.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Unsupported } from '../../suites/interop/client.ts';
import { Results } from '../../suites/interop/results.ts';
import { runSteps, type Step } from '../../suites/release.ts';
import { skipsIn } from '../../suites/skips.ts';

const step = (name: string, script: string): Step => ({
  name,
  command: () => [process.execPath, '-e', script],
});

test('a second run repeats only the steps that failed or could not run', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-release-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const run = async (...steps: Step[]) => {
    const lines: string[] = [];
    const isComplete = await runSteps(steps, directory, (line) => lines.push(line));
    return [isComplete, ...lines.map((line) => line.replace(/: \S+\.log$/, ''))];
  };
  const skip = 'console.log("skipped windows: it needs wine")';
  const missing: Step = { name: 'd', command: () => [join(directory, 'no-such-program')] };
  expect(await run(step('a', ''), step('b', 'process.exit(1)'), step('c', skip), missing)).toEqual([
    false,
    'passed          a',
    'FAILED          b',
    'could not run   c',
    '                skipped windows: it needs wine',
    'FAILED          d',
    '1 of 4 steps have passed.',
  ]);
  expect(await run(step('a', 'process.exit(1)'), step('b', ''), step('c', ''))).toEqual([
    true,
    'passed earlier  a',
    'passed          b',
    'passed          c',
    '3 of 3 steps have passed.',
  ]);
});

test('a skip counts whatever its reason says, but a feature that a client lacks does not', async () => {
  const lines = ['skipped: partition (not root)', 'SKIPPED: the slips, which need Linux'];
  const results = new Results((line) => lines.push(line));
  results.skip('java: no JDK');
  await results.try('kcat', () => Promise.reject(new Unsupported('it needs a password')));
  expect(skipsIn([...lines, ...results.summary()].join('\n'))).toEqual([
    ...lines.slice(0, 2),
    'skipped: java: no JDK',
  ]);
});
