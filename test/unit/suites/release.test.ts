// Goal: the release command tells apart what passed, failed or could not run, and repeats a step
// exactly when something that it depends on has changed.
import { outputFileSync } from 'fs-extra/esm';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Unsupported } from '../../suites/interop/client.ts';
import { Results } from '../../suites/interop/results.ts';
import { inputsOf, releaseSteps } from '../../suites/release.ts';
import { skipsIn } from '../../suites/skips.ts';
import { runSteps, type Step } from '../../suites/steps.ts';
import { git } from '../../support/git.ts';
import { ROOT } from '../../tidy/sources.ts';

const step = (name: string, script: string, more: Partial<Step> = {}): Step => ({
  name,
  command: () => [process.execPath, '-e', script],
  inputs: () => 'first',
  ...more,
});

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-release-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

async function run(directory: string, ...steps: Step[]): Promise<(boolean | string)[]> {
  const lines: string[] = [];
  const isComplete = await runSteps(steps, directory, (line) => lines.push(line));
  const results = lines.filter((line) => !line.startsWith('running'));
  return [isComplete, ...results.map((line) => line.replace(/(, \d+ s)?: .*\.log$/, ''))];
}

test('a second run repeats only the steps that failed or could not run', async () => {
  const directory = newDirectory();
  const skip = 'console.log("skipped windows: it needs wine")';
  const missing = step('d', '', { command: () => [join(directory, 'no-such-program')] });
  const first = [step('a', ''), step('b', 'process.exit(1)'), step('c', skip), missing];
  expect(await run(directory, ...first)).toEqual([
    false,
    'passed          a',
    'FAILED          b',
    'could not run   c',
    '                skipped windows: it needs wine',
    'FAILED          d',
    '1 of 4 steps have passed.',
  ]);
  expect(await run(directory, step('a', 'process.exit(1)'), step('b', ''), step('c', ''))).toEqual([
    true,
    'passed earlier  a',
    'passed          b',
    'passed          c',
    '3 of 3 steps have passed.',
  ]);
});

test('a step runs again when its inputs change, and a failure then cancels its pass', async () => {
  const directory = newDirectory();
  await run(directory, step('a', ''));
  const changed = step('a', 'process.exit(1)', { inputs: () => 'second' });
  expect(await run(directory, changed)).toContain('FAILED          a');
  expect(await run(directory, step('a', ''))).toContain('passed          a');
});

test('a step names its log when it starts, and runs again once that is deleted', async () => {
  const directory = newDirectory();
  await run(directory, step('a', ''));
  rmSync(join(directory, 'a.log'));
  const lines: string[] = [];
  await runSteps([step('a', '')], directory, (line) => lines.push(line));
  expect(lines[0]).toBe(`running         a: ${join(directory, 'a.log')}`);
});

test('a step learns the inputs of its last pass', async () => {
  const directory = newDirectory();
  const seen: unknown[] = [];
  const command: Step['command'] = (doneInputs) => {
    seen.push(doneInputs);
    return [process.execPath, '-e', ''];
  };
  for (const inputs of ['first', 'second'])
    await run(directory, { name: 'a', command, inputs: () => inputs });
  expect(seen).toEqual([undefined, 'first']);
});

test('no step passes on files that were edited during the run', async () => {
  const directory = newDirectory();
  const edited = join(directory, 'edited');
  const inputs = () => (existsSync(edited) ? undefined : 'first');
  const edits = step('a', `fs.writeFileSync(${JSON.stringify(edited)}, '')`, { inputs });
  expect(await run(directory, edits, step('b', '', { inputs }))).toEqual([
    false,
    'could not run   a',
    '                its files were changed while it ran',
    'not run         b: there are uncommitted changes',
    '0 of 2 steps have passed.',
  ]);
});

test('a table is shown on every run and is no pass, and so is an unused exception', async () => {
  const directory = newDirectory();
  const steps = [
    step('a', 'console.log("| ok |\\nunused exception: old")'),
    step('speed', 'console.log("warms up\\n| 0.5 |")', { isTable: true }),
  ];
  const lines = (when: string) => [
    true,
    `${`passed${when}`.padEnd(16)}a`,
    '                unused exception: old',
    `${`table${when}`.padEnd(16)}speed`,
    '                | 0.5 |',
    '1 of 1 steps have passed.',
    '1 of 1 tables are measured. No figure fails, so read them.',
  ];
  expect(await run(directory, ...steps)).toEqual(lines(''));
  expect(await run(directory, ...steps)).toEqual(lines(' earlier'));
});

test('steps that share the machine run at the same time, and the next one waits for both', async () => {
  const directory = newDirectory();
  const path = (name: string): string => JSON.stringify(join(directory, name));
  const meet = (own: string, other: string): Step =>
    step(
      own,
      `fs.writeFileSync(${path(own)}, ''); setInterval(() => fs.existsSync(${path(other)}) && process.exit(), 10)`,
      { sharesMachine: true },
    );
  const alone = step('c', `fs.statSync(${path('a.done')}); fs.statSync(${path('b.done')})`);
  expect(await run(directory, meet('a', 'b'), meet('b', 'a'), alone)).toContain(true);
});

test('any change outside docs/ resets the gate, and only a watched one resets another step', () => {
  const root = newDirectory();
  const commit = (...paths: string[]): string[] => {
    for (const path of paths) outputFileSync(join(root, path), String(Math.random()));
    git(['add', '.'], root);
    const author = ['user.name=test', 'user.email=test@example.com', 'commit.gpgsign=false'];
    git([...author.flatMap((one) => ['-c', one]), 'commit', '--no-verify', '-m', 'Change'], root);
    return [inputsOf({}, root), inputsOf({ watches: ['src/gateway/kafka', 'src/raft'] }, root)];
  };
  git(['init'], root);
  let before = commit('docs/README.md', 'src/gateway/kafka/a', 'src/gateway/ws/a');
  const resets = (path: string): boolean[] => {
    const after = commit(path);
    const isChanged = after.map((inputs, at) => inputs !== before[at]);
    before = after;
    return isChanged;
  };
  const ofDocs = inputsOf({ watches: ['docs'] }, root);
  expect(resets('docs/README.md')).toEqual([false, false]);
  expect(inputsOf({ watches: ['docs'] }, root)).not.toBe(ofDocs);
  for (const path of [
    'test/a',
    'package-lock.json',
    '.ci/run',
    'src/gateway/ws/a',
    'test/e2e/docs/a',
  ])
    expect(resets(path), path).toEqual([true, false]);
  for (const path of ['src/gateway/kafka/deep/b', 'src/raft/a'])
    expect(resets(path), path).toEqual([true, true]);
});

test('every step has its own name, and watches only folders that exist', () => {
  const steps = releaseSteps();
  expect(new Set(steps.map(({ name }) => name)).size).toBe(steps.length);
  const watched = steps.flatMap(({ watches = [] }) => watches);
  expect(watched.filter((path) => !existsSync(ROOT + path))).toEqual([]);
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
